/** A simple breadth-first model checker that copies each state as JSON. Benchmarks and tests compare `explore` against it. */

import { nodeIds } from '../../protocol/endpoint-ids.ts'
import type { Id, Role } from '../../protocol/public/types.ts'
import { seededRandom } from '../../protocol/random.ts'
import { type Program, roleOf } from '../../user-protocol/resolved-definition.ts'
import { firstBrokenRule, toWorld } from '../../user-protocol/rules-and-workload.ts'
import { handle, initialState, type ProcessEvent, type ProcessState } from '../../user-protocol/run-handler.ts'

/** What to search, and the limits. This search models no clients, clocks or randomness, and at most one timer per process. */
export interface NaiveOptions {
  readonly program: Program
  readonly bug: string
  readonly crashes: number
  readonly timers: number
  readonly maxStates: number
}

export interface NaiveResult {
  readonly states: number
  /** Total length of all serialized states, as an estimate of memory use. */
  readonly bytes: number
  /** Number of steps in the shortest trace that breaks a rule; null if none was found. */
  readonly failsAt: number | null
}

interface GlobalState {
  processes: Record<Id, { up: boolean; incarnation: number; state: ProcessState }>
  /** The messages in flight, each as the JSON text of `[from, to, message]`, sorted. */
  network: string[]
  crashes: number
  timers: number
}

export function naiveSearch({ program, bug, crashes, timers, maxStates }: NaiveOptions): NaiveResult {
  const nodes = nodeIds(program.nodeCount)
  const ids = [...nodes, ...program.helpers]
  const duplicates = program.definition.faults?.duplicate !== false
  const random = seededRandom(1)
  const fresh = (id: Id): ProcessState => initialState(roleOf(program, id) as Role)
  const run = (global: GlobalState, id: Id, event: ProcessEvent): void => {
    const process = global.processes[id]
    if (process === undefined) return
    if (event.kind === 'start') Object.assign(process, { up: true, incarnation: process.incarnation + 1 })
    const environment = { id, nodes, incarnation: process.incarnation, lostDisk: false, nowMs: 0, wallMs: 0, random, settings: {}, bug }
    const { sends } = handle(program, process.state, event, environment)
    const network = [...global.network, ...sends.map(({ to, message }) => JSON.stringify([id, to, message]))]
    global.network = (duplicates ? [...new Set(network)] : network).sort()
  }
  const successors = (text: string): GlobalState[] => {
    const found: GlobalState[] = []
    const copy = (): GlobalState => found[found.push(JSON.parse(text)) - 1] as GlobalState
    const global: GlobalState = JSON.parse(text)
    for (const [at, sent] of global.network.entries()) {
      const [from, to, message] = JSON.parse(sent)
      if (!global.processes[to]?.up) continue
      const next = copy()
      if (!duplicates) next.network.splice(at, 1)
      const before = JSON.stringify(next)
      run(next, to, { kind: 'message', from, message })
      // Skip a delivery that has no effect. It is equivalent to losing the message, and the search already covers that by never delivering
      // it.
      if (JSON.stringify(next) === before) found.pop()
    }
    for (const [id, { up, incarnation, state }] of Object.entries(global.processes)) {
      if (!up) run(copy(), id, { kind: 'start' })
      for (const name of global.timers < timers ? Object.keys(state.timers) : [])
        run(Object.assign(copy(), { timers: global.timers + 1 }), id, { kind: 'timer', name })
      if (!up || global.crashes >= crashes) continue
      const next = Object.assign(copy(), { crashes: global.crashes + 1 })
      next.processes[id] = { up: false, incarnation, state: { ...fresh(id), durable: state.durable } }
    }
    return found
  }
  const breaksRule = ({ processes }: GlobalState): boolean => {
    const observed = Object.entries(processes).map(([id, { up, state }]) => ({
      id,
      up,
      hasLied: false,
      now: 0,
      wall: 0,
      disk: state.durable.disk,
      memory: state.memory,
    }))
    const world = toWorld(program, { nodes, settings: {}, processes: () => observed, events: () => [] })
    return firstBrokenRule(program.definition.always, world) !== null
  }

  const processes = Object.fromEntries(ids.map((id) => [id, { up: false, incarnation: 0, state: fresh(id) }]))
  const initial: GlobalState = { processes, network: [], crashes: 0, timers: 0 }
  for (const id of ids) run(initial, id, { kind: 'start' })
  const depths = new Map([[JSON.stringify(initial), 0]])
  let bytes = 0
  // `depths` doubles as the breadth-first queue, because a Map's iterator also visits entries added during the loop.
  for (const [text, depth] of depths) {
    for (const next of successors(text)) {
      const key = JSON.stringify(next)
      if (depths.has(key)) continue
      depths.set(key, depth + 1)
      bytes += key.length
      if (breaksRule(next)) return { states: depths.size, bytes, failsAt: depth + 1 }
    }
    if (depths.size >= maxStates) break
  }
  return { states: depths.size, bytes, failsAt: null }
}
