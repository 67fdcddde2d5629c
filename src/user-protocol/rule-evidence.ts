/** Tells whether a protocol's rules have anything to judge. A rule that is shown no data holds for a broken protocol too. */
import type { Definition, HistoryEntry, Role, Rule, Run, World } from '../protocol/public/types.ts'
import { attempt } from '../util/attempt.ts'
import { evaluateGuarantee, GUARANTEE_PARTS } from './guarantees.ts'

/** Whether one of the rules reads a process or an event of this world. */
export function judgesWorld(rules: readonly Rule<World>[], world: World): boolean {
  return rules.some((rule) => readsData((onRead) => rule(watchedWorld(world, onRead))))
}

/** Whether one of the `history` rules reads the history, and that has a successful operation. */
export function judgesHistory({ history: rules = {} }: Definition, history: readonly HistoryEntry[]): boolean {
  return Object.values(rules).some((rule) => readsData((onRead) => rule(watchedHistory(history, onRead))))
}

/** Whether a part of a guarantee reads some data of the run, and then decides. */
export function judgesRun({ guarantees = {} }: Definition, run: Run): boolean {
  return Object.entries(guarantees).some(([name, guarantee]) =>
    GUARANTEE_PARTS.some((part) => {
      let isDecided = false
      const hasRead = readsData((onRead) => {
        isDecided = evaluateGuarantee(name, guarantee, part, watchedRun(run, onRead))?.verdict !== 'unknown'
      })
      return hasRead && isDecided
    }),
  )
}

/** An error of the rule is ignored, since the run's own evaluation of that rule reports it. */
function readsData(evaluate: (onRead: () => void) => unknown): boolean {
  let hasRead = false
  attempt(() =>
    evaluate(() => {
      hasRead = true
    }),
  )
  return hasRead
}

/** Returns a world that calls `onRead` whenever it hands out a process or an event. */
export function watchedWorld(world: World, onRead: () => void): World {
  return {
    ...world,
    all: (role?: Role) => reportIfAny(role === undefined ? world.all() : world.all(role), onRead) as never[],
    events: (type) => reportIfAny(world.events(type), onRead),
  }
}

function watchedRun({ history, world, trace }: Run, onRead: () => void): Run {
  return {
    history: watchedHistory(history, onRead),
    world: watchedWorld(world, onRead),
    trace: (...types) => reportIfAny(trace(...types), onRead),
  }
}

function watchedHistory(history: readonly HistoryEntry[], onRead: () => void): readonly HistoryEntry[] {
  return history.map((entry) => watchedEntry(entry, onRead))
}

/** Returns a copy of the entry that calls `onRead` whenever a field of a successful operation is read. */
export function watchedEntry(entry: HistoryEntry, onRead: () => void): HistoryEntry {
  if (entry.outcome !== 'ok') return entry
  const fields = Object.entries(entry).map(([name, value]) => {
    const get = (): unknown => {
      onRead()
      return value
    }
    return [name, { get, enumerable: true }]
  })
  return Object.defineProperties({}, Object.fromEntries(fields)) as HistoryEntry
}

function reportIfAny<Item>(items: readonly Item[], onRead: () => void): readonly Item[] {
  if (items.length > 0) onRead()
  return items
}
