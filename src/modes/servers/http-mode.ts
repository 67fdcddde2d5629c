/** Adds the workload of `models/id-workload.ts` to a mode whose application or service is described by HTTP requests. */

import { requestLine } from '../../application/http-requests.ts'
import { NO_DUPLICATES, NOTHING_LOST, READ, READ_RECOVERS, WORK_COMPLETES, WRITE } from '../../models/id-workload.ts'
import { MAX_HTTP_CLIENTS } from '../../protocol/load-limits.ts'
import type { HttpWorkload, Mode, ModeCommandSpec } from '../../protocol/mode.ts'

/** Each server gets requests from two clients at once, so that a connection pool holds more than one connection. */
const CLIENTS_PER_SERVER = 2
const MIN_CLIENTS = 4

/** `servers` is the number of processes that answer the requests. */
export function withHttpWorkload(mode: Mode, http: HttpWorkload, servers: number): Mode {
  const commands = commandsOf(http)
  const { load: _refusal, ...unsupported } = mode.data?.unsupported ?? {}
  // The requests of an application replace those of its service.
  const isOther = (name: string): boolean => name !== WRITE && name !== READ
  const banner = mode.display?.banner
  return {
    ...mode,
    operations: [...mode.operations.filter(isOther), ...commands.map(({ name }) => name)],
    commands: [...(mode.commands ?? []).filter(({ name }) => isOther(name)), ...commands],
    checks: [...new Set([NOTHING_LOST, NO_DUPLICATES, ...(http.isApplication ? [WORK_COMPLETES, READ_RECOVERS] : []), ...mode.checks])],
    data: {
      ...mode.data,
      unsupported: { ...unsupported, ...(http.read === null && { [READ]: 'no HTTP request for reading is configured' }) },
      http,
    },
    // The rounds send only these requests, so the checks of other operations would have nothing to judge.
    chaos: (settings, nodes) => ({ ...mode.chaos?.(settings, nodes), checks: [], usesHighestRate: false }),
    load: { hasOwnWorkload: true, clients: Math.max(MIN_CLIENTS, CLIENTS_PER_SERVER * servers), maxClients: () => MAX_HTTP_CLIENTS },
    ...(banner !== undefined && {
      display: {
        ...mode.display,
        banner: {
          ...banner,
          tries: ['load start', banner.tries[1] ?? 'kill n1', 'expect recovered within 5s'],
          triesHelp: [`sends ${requestLine(http.write, '{id}')} all the time`, 'tests that the writes succeed again'],
        },
      },
    }),
  }
}

function commandsOf({ write, read }: HttpWorkload): readonly ModeCommandSpec[] {
  const common = { kind: 'operation', hasNamedArguments: true } as const
  const writeCommand: ModeCommandSpec = {
    ...common,
    name: WRITE,
    usage: [WRITE],
    help: `sends ${requestLine(write, '{id}')} with a new id`,
    examples: [WRITE],
  }
  if (read === null) return [writeCommand]
  const action = 'command' in read.source ? 'runs the configured read command' : `sends ${requestLine(read.source, '{id}')}`
  const readCommand: ModeCommandSpec = {
    ...common,
    name: READ,
    usage: [read.hasId ? `${READ} ID` : `${READ} [ID]`],
    help: `${action}, and counts the ids in the answer${read.hasId ? '' : ' (with ID: only that id)'}`,
    examples: [read.hasId ? `${READ} 100000001` : READ],
    readOnly: true,
    args: { [read.hasId ? 'key' : 'key?']: 'key' },
  }
  return [writeCommand, readCommand]
}
