/** What a user's protocol adds to the prompt: its own operations, the command `state`, the welcome banner, and event texts. */
import type { EndpointId, MachineEvent } from '../../../protocol/machine.ts'
import type { DataCommandSpec, ModeBanner, ViewCommandSpec } from '../../../protocol/mode.ts'
import { KV_OPERATIONS, type Program } from '../resolved-definition.ts'
import { isEmitted } from './inspected-machine.ts'
import { toCell } from './row.ts'

const EXAMPLE_ARGUMENTS = { text: 'Oslo', number: '1', json: '[1,2]' }
const KV_EXAMPLES: Readonly<Record<string, string>> = {
  put: 'put city Oslo',
  append: 'append city Oslo',
  cas: 'cas city none Oslo',
  add: 'add city 1',
  del: 'del city',
  get: 'get city',
}

function exampleOf({ operations }: Program, name: string): string {
  if (KV_OPERATIONS.includes(name)) return KV_EXAMPLES[name] ?? name
  const args = Object.entries(operations[name]?.args ?? {})
  return [name, ...args.map(([arg, kind]) => (arg === 'key' && kind === 'text' ? 'city' : EXAMPLE_ARGUMENTS[kind]))].join(' ')
}

export function dataCommandsOf(program: Program): DataCommandSpec[] {
  return Object.entries(program.operations)
    .filter(([name]) => !KV_OPERATIONS.includes(name))
    .map(([name, { args = {}, help = `an operation of ${program.name}`, readOnly }]) => ({
      name,
      usage: [[name, ...Object.keys(args).map((arg) => arg.toUpperCase())].join(' ')],
      help,
      examples: [exampleOf(program, name)],
      ...(readOnly === true && { readOnly }),
      value: { kind: 'arguments', args },
    }))
}

export const stateCommand: ViewCommandSpec = {
  name: 'state',
  usage: ['state [S]'],
  help: "shows a process's disk and memory",
  examples: ['state', 'state n1'],
  args: [{ name: 'S', kind: 'nodes', optional: true }],
  async run(cluster, args) {
    const ids = typeof args.S === 'object' ? args.S : cluster.nodes().map(({ id }) => id)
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
    write === undefined ? 'state n1' : exampleOf(program, write),
    nodeCount === 1 ? 'restart n1' : `kill n${Math.min(2, nodeCount)}`,
    read === undefined ? 'state' : exampleOf(program, read),
  ]
  const means = definition.view === undefined ? 'the rows of all processes, in full' : `the view of ${name}`
  return { claim: `run ${name}`, alone: `runs ${name}`, tries, keeps: { word: 'view', means } }
}

export function describeEvent(node: EndpointId, event: MachineEvent): string | null {
  if (!isEmitted(node, event)) return null
  // Leave out `from` and `stamp` (the event's logical clocks), which the runtime added.
  const { type, from: _, stamp: __, ...fields } = event
  return String(toCell([node, type, ...Object.entries(fields).map(([name, value]) => `${name}=${toCell(value) ?? 'none'}`)].join(' ')))
}
