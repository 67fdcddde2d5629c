/**
 * Guesses short traces. Removing a little from a long trace costs a long run, while a bold guess costs a short one. A guess keeps a few
 * chains: an operation, timer or fault with the deliveries that it causes. It favours rare chains, such as elections, and late ones.
 */
import type { Random } from '../../protocol/random.ts'
import { processOf } from '../schedule/schedule.ts'
import { directRequests } from './cluster-passes.ts'
import { type Flush, originsOf, type Plan, type Trace, type TraceStep, withInstantSync, without } from './plan.ts'
import type { Pass, ShrinkState } from './shrink-state.ts'

/** The most deliveries that replace those of one chain. */
const MAX_FLUSH = 40
const MIN_CHAINS = 2

interface Chain {
  readonly root: TraceStep
  readonly steps: readonly TraceStep[]
  /** The number of chains with the same kind of root and the same types of message, and how many of them come later. */
  readonly alike: number
  readonly later: number
  /** Whether the chain is an operation on the same key as the trace's last one. */
  readonly hasLastKey: boolean
}

function chainsOf(steps: readonly TraceStep[]): Chain[] {
  const origins = originsOf(steps)
  const chains = [...Map.groupBy(steps, ({ id }) => origins[id - 1] as TraceStep)]
  const keyOf = ({ choice }: TraceStep): string | null => (choice.does === 'invoke' ? choice.request.key : null)
  const lastKey = keyOf(origins.findLast((origin) => keyOf(origin) !== null) ?? (origins[0] as TraceStep))
  const kinds = Map.groupBy(chains, ([{ choice }, members]) => {
    const types = new Set(members.flatMap((member) => ('type' in member.choice ? [member.choice.type] : [])))
    return `${choice.does === 'invoke' ? choice.request.f : `${choice.does} ${[...types].sort()}`}`
  })
  return [...kinds.values()].flatMap((alike) =>
    alike.map(([root, members], at) => {
      const hasLastKey = lastKey !== null && keyOf(root) === lastKey
      return { root, steps: members, alike: alike.length, later: alike.length - 1 - at, hasLastKey }
    }),
  )
}

function drawGuess(state: ShrinkState, { steps, scenario }: Trace, chains: readonly Chain[], random: Random): Plan {
  const last = steps.at(-1) as TraceStep
  const [rarity, recency] = [random.pick([0.5, 1, 1.5]), random.pick([0, 0.5, 1, 2])]
  const [operations, lastKey, faults] = [random.pick([0.3, 1, 5, 30]), random.pick([1, 10, 100]), random.pick([0.1, 1, 10, 100])]
  const weightOf = ({ root, steps: members, alike, later, hasLastKey }: Chain): number => {
    const { does } = root.choice
    if (members.at(-1) === last) return Number.POSITIVE_INFINITY
    const ofKind = does === 'invoke' ? operations * (hasLastKey ? lastKey : 1) : does === 'timer' || does === 'deliver' ? 1 : faults
    const isIdle = (does === 'timer' || does === 'sync') && members.length === 1
    return (ofKind * (isIdle ? 0.2 : 1)) / (alike ** rarity * (1 + later) ** recency)
  }
  // Weighted sampling without replacement, after Efraimidis and Spirakis (2006). Small samples are cheap, and so are drawn more often.
  const count = Math.round(MIN_CHAINS * (chains.length / MIN_CHAINS) ** (0.15 + 0.75 * random.next() ** 1.5))
  const ranked = chains.map((chain) => ({ chain, rank: -Math.log(1 - random.next()) / weightOf(chain) })).sort((a, b) => a.rank - b.rank)
  const kept = ranked.slice(0, count).map(({ chain }) => chain)
  const tail = random.chance(0.5) ? steps.slice(-Math.ceil(Math.min(steps.length / 3, 100) ** random.next())) : [last]
  const tailId = (tail[0] as TraceStep).id
  const [isTimed, isFlushed, reachesAll] = [random.chance(0.6), random.chance(0.7), random.pick([0, 0, 0.5, 1])]
  const planned = kept.flatMap(({ root, steps: members }): { id: number; parts: (TraceStep | Flush)[] }[] => {
    if (!isFlushed || root.choice.does === 'deliver') return members.map((step) => ({ id: step.id, parts: [step] }))
    const receivers = new Set(members.map(({ choice }) => processOf(choice)))
    const except = random.chance(reachesAll) ? [] : [...scenario.nodes, ...scenario.spares].filter((id) => !receivers.has(id))
    return [{ id: root.id, parts: [root, { after: 1, limit: MAX_FLUSH, except }] }]
  })
  const inOrder = planned.filter(({ id }) => id < tailId).sort((a, b) => a.id - b.id)
  const pinned = random.chance(0.7) ? pinnedSteps(state, steps) : steps
  const edit = (step: TraceStep | Flush): (TraceStep | Flush)[] => {
    if ('limit' in step) return [step]
    const own = pinned[step.id - 1] as TraceStep
    const synced = step.id >= tailId && !isFlushed ? own : withInstantSync(own)
    return synced === null ? [] : [isTimed ? synced : without(synced, 'atUs')]
  }
  const end = last.choice.does === 'recover' ? [] : [{ after: 3, limit: MAX_FLUSH / 2, except: [] }]
  return {
    steps: [...inOrder.flatMap(({ parts }) => parts), ...tail, ...end].flatMap(edit),
    matching: random.pick(['nearest', 'newest', 'any-link']),
  }
}

const pinnedCache = new WeakMap<readonly TraceStep[], readonly TraceStep[]>()

function pinnedSteps(state: ShrinkState, steps: readonly TraceStep[]): readonly TraceStep[] {
  return pinnedCache.getOrInsertComputed(steps, () => directRequests(state, steps))
}

/** Tries guesses until they have cost as much as `runs` runs of the current trace without finding a shorter one. */
export function* sampleChains(state: ShrinkState, random: Random, runs: number): Pass {
  for (let trace: Trace | null = null; trace !== state.current;) {
    trace = state.current
    const chains = chainsOf(trace.steps)
    const lastWork = state.work + runs * state.workOfCurrent
    while (chains.length > MIN_CHAINS && state.current === trace && state.work < lastWork)
      yield* state.attempt(drawGuess(state, trace, chains, random), Math.floor(0.8 * trace.steps.length))
  }
}
