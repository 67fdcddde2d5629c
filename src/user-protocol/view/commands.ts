/** What a user's protocol adds to the prompt: the command `state`, the welcome banner, and event texts. */

import type { EndpointId, MachineEvent } from '../../protocol/machine.ts'
import type { ModeBanner, ModeCommandSpec } from '../../protocol/mode.ts'
import { messageOf } from '../../util/error-message.ts'
import { runUserCallback } from '../../util/user-callbacks.ts'
import { isKeyValue, type Program } from '../resolved-definition.ts'
import { KV_EXAMPLES, operationExample } from './declared-commands.ts'
import { isEmitted, withoutRuntimeStamp } from './inspected-machine.ts'
import { toCell } from './row.ts'

export const stateCommand: ModeCommandSpec = {
  name: 'state',
  usage: ['state [S]'],
  help: 'shows the data that a process has on disk and in memory',
  examples: ['state', 'state n1'],
  kind: 'view',
  args: { 'S?': 'nodes' },
  async run(cluster, args) {
    const ids = Array.isArray(args.S) ? args.S.map(String) : cluster.nodes().map(({ id }) => id)
    const answers = await Promise.all(ids.map((id) => cluster.inspect(id, { what: 'mode', about: 'lines', args: {} })))
    const lines = ids.flatMap((id, at) => {
      const answer = answers[at]
      return Array.isArray(answer) ? answer.map((line) => `${id} ${line}`) : [`${id} does not answer`]
    })
    return { ok: true, lines }
  },
}

/** Builds the welcome banner, which suggests a write, a fault and a read if the protocol supports them. */
export function bannerOf(program: Program): ModeBanner {
  const { operations, nodeCount, name, definition } = program
  const names = [...new Set([...Object.keys(KV_EXAMPLES), ...Object.keys(operations)])].filter((f) => Object.hasOwn(operations, f))
  const write = names.find((f) => operations[f]?.readOnly !== true)
  const read = names.find((f) => operations[f]?.readOnly === true)
  const tries = [
    write === undefined ? 'state n1' : operationExample(program, write),
    nodeCount === 1 ? 'restart n1' : `kill n${Math.min(2, nodeCount)}`,
    read === undefined ? 'state' : operationExample(program, read),
  ]
  const means = definition.view === undefined ? 'the rows of all processes, in full' : `the view of ${name}`
  const { claim = `run ${name}`, alone = `runs ${name}`, tries: ownTries = tries } = definition.about ?? {}
  const [first, , last] = ownTries
  const triesHelp = [
    helpOfLine(program, first) ?? 'writes a key',
    helpOfLine(program, last) ?? 'reads the key: is it still there?',
  ] as const
  return { claim, alone, tries: ownTries, triesHelp, keeps: { word: 'view', means } }
}

/** Returns the first sentence of the help for the command that a line begins with. Null for an operation on keys. */
function helpOfLine(program: Program, line: string): string | null {
  const { operations, definition } = program
  const [name = ''] = line.split(' ')
  if (isKeyValue(program, name)) return null
  const commands = { state: stateCommand, ...definition.queries, ...definition.actions, ...operations }
  return (commands as Record<string, { readonly help?: string }>)[name]?.help?.split('. ')[0] ?? `see help ${name}`
}

export function describeEvent({ definition: { describe } }: Program, node: EndpointId, event: MachineEvent): string | null {
  if (!isEmitted(node, event)) return null
  try {
    const sentence = describe && runUserCallback(() => describe(withoutRuntimeStamp(event)))
    if (sentence !== undefined) return sentence === null ? null : String(toCell(sentence))
  } catch (error) {
    return `your describe() function failed for the event ${event.type}: ${toCell(messageOf(error))}`
  }
  const { type, from: _, ...fields } = withoutRuntimeStamp(event)
  return String(toCell([node, type, ...Object.entries(fields).map(([name, value]) => `${name}=${toCell(value) ?? 'none'}`)].join(' ')))
}
