/** Performs a read that is a shell line, such as a query of the database. */

import { LINES } from '../../../protocol/answer-statements.ts'
import type { EndpointId, Operation } from '../../../protocol/machine.ts'
import { isCredentialName } from '../../../secrets/credential-search.ts'
import { describeExit } from '../../../util/io/exit-status.ts'
import { parseJson } from '../../../util/json-path.ts'
import type { ScriptExit, ScriptRequest } from '../../driver.ts'
import type { ClientContext, Outcome, Session } from '../types.ts'
import { MAX_ANSWER_BYTES, TOO_LARGE } from './exchange.ts'
import { excerptOf, UnusableAnswer, unusableOutcome } from './failures.ts'
import { type ListingContext, listingOutcome } from './listing.ts'
import type { CredentialStore } from './login/credential-store.ts'
import { fillCommand, namesInCommand, type Values } from './request-values.ts'

export interface ReadCommand extends ListingContext, Pick<ScriptRequest, 'script' | 'cwd'> {
  /** The copy at which a new login would run. */
  readonly server: EndpointId
  readonly credentials: CredentialStore | undefined
  runScript(request: ScriptRequest): Promise<ScriptExit>
}

const WHO = 'the command under "read:"'

export function commandSession(command: ReadCommand): Session {
  return {
    isClosed: true,
    abandon: () => ({ outcome: 'info', code: 'timeout', why: `${WHO} did not end in time` }),
    close: () => {},
    perform(operation, client) {
      const read = (values: Values): Promise<Outcome> =>
        runRead(command, values, operation, client).catch((error: unknown) => unusableOutcome(WHO, error))
      if (command.credentials === undefined) return read(new Map())
      return command.credentials.perform(command.server, client.signal, async ({ values }) => {
        const outcome = await read(values)
        // An exit code does not say why a command failed, so one that uses a token may have lost it.
        const usesToken = namesInCommand(command.script).some((name) => values.has(name) && isCredentialName(name))
        return { outcome, access: outcome.code === 'exit' && usesToken ? 'refused' : 'granted' }
      })
    },
  }
}

async function runRead(command: ReadCommand, values: Values, { key }: Operation, { id: client, signal }: ClientContext): Promise<Outcome> {
  const { script, cwd, read, secrets } = command
  const chunks: Buffer[] = []
  let bytes = 0
  const onStdout = (chunk: Buffer): void => {
    bytes += chunk.length
    if (bytes <= MAX_ANSWER_BYTES) chunks.push(chunk)
  }
  const exit = await command.runScript({ ...fillCommand(script, values), cwd, client, signal, onStdout })
  if (bytes > MAX_ANSWER_BYTES) throw new UnusableAnswer(TOO_LARGE)
  if (exit.code !== 0)
    return { outcome: 'fail', code: 'exit', why: `${WHO} ended with ${describeExit(exit)} (${excerptOf(exit.output, secrets)})` }
  const body = Buffer.concat(chunks).toString()
  const isColumnOfNumbers = body.split('\n').every((line) => /^\d*$/.test(line.trim()))
  const ids = read.ids ?? (isColumnOfNumbers ? LINES : null)
  return listingOutcome([{ body, json: parseJson(body) }], { ...command, read: { ...read, ids } }, key)
}
