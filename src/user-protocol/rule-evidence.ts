/** Tells whether a protocol's rules have anything to judge. A rule that is shown no data holds for a broken protocol too. */

import type { Guarantee, HistoryEntry, Role, Rule, Run, World } from '../protocol/public/types.ts'
import { attempt } from '../util/attempt.ts'
import { ownCopy } from './frozen-data.ts'
import { GUARANTEE_PARTS } from './guarantees.ts'
import type { Program } from './resolved-definition.ts'

/** The simulator adds this event to a trace. */
const CRASH_EVENT = 'crashed'

export interface RuleEvidence {
  readonly name: string
  readonly hasJudged: boolean
  /** The types of event that the rule asked for, and that no line of the protocol emits. */
  readonly unknownEvents: readonly string[]
}

/** What a rule's stand-ins report to, and ask for the events of a type that has none. */
interface Watch {
  onRead(): void
  noEvents(types: readonly string[]): readonly never[]
}

/** Evaluates a rule on watched data, and returns whether it holds; undefined if it does not decide. */
type Trial = (watch: Watch) => boolean | undefined

/** Returns the evidence of each rule and guarantee at the end of a run. */
export function evidenceOfRun(program: Program, world: World, run: Run): RuleEvidence[] {
  const { always = {}, atEnd = {}, history = {}, guarantees = {} } = program.definition
  return [
    ...[...Object.entries(always), ...Object.entries(atEnd)].map(([name, rule]) => evidenceOfWorld(program, name, rule, world)),
    ...Object.entries(history).map(([name, rule]) => ({ name, hasJudged: judgesHistory(rule, run.history), unknownEvents: [] })),
    ...Object.entries(guarantees).map(([name, guarantee]) => evidenceOfGuarantee(program, name, guarantee, run)),
  ]
}

export function evidenceOfWorld(program: Program, name: string, rule: Rule<World>, world: World): RuleEvidence {
  return { name, ...evidenceOf(program, (watch) => rule(watchedWorld(world, watch.onRead, watch.noEvents)) === true) }
}

/** Whether the rule reads a successful operation. An error of the rule is ignored, since the run's own evaluation of it reports that. */
export function judgesHistory(rule: Rule<readonly HistoryEntry[]>, history: readonly HistoryEntry[]): boolean {
  let hasRead = false
  const onRead = (): void => {
    hasRead = true
  }
  attempt(() => rule(watchedHistory(history, onRead)))
  return hasRead
}

function evidenceOfGuarantee(program: Program, name: string, guarantee: Guarantee, run: Run): RuleEvidence {
  const parts = GUARANTEE_PARTS.flatMap((part) => guarantee[part] ?? [])
  const found = parts.map((judge) =>
    evidenceOf(program, (watch) => {
      const verdict = judge(watchedRun(run, watch))
      if (typeof verdict !== 'object') return verdict === true
      return 'valid' in verdict ? true : undefined
    }),
  )
  return { name, hasJudged: found.some(({ hasJudged }) => hasJudged), unknownEvents: found.flatMap(({ unknownEvents }) => unknownEvents) }
}

function evidenceOf(program: Program, trial: Trial): Omit<RuleEvidence, 'name'> {
  let hasRead = false
  let holds: boolean | undefined
  const absent = new Set<string>()
  const watch: Watch = {
    onRead() {
      hasRead = true
    },
    noEvents(types) {
      for (const type of types) absent.add(type)
      return []
    },
  }
  attempt(() => {
    holds = trial(watch)
  })
  const unknownEvents = [...absent].filter((type) => type !== CRASH_EVENT && program.file?.emittedTypes?.has(type) === false)
  const hasJudged = holds !== undefined && (hasRead || (unknownEvents.length < absent.size && forbidsEvents(trial)))
  return { hasJudged, unknownEvents }
}

/**
 * Whether a rule that has met no event fails as soon as there is one, so that their absence is what it judges. The list that it gets has
 * the length 1, but nothing to iterate over. A rule about the fields of events therefore still holds.
 */
function forbidsEvents(trial: Trial): boolean {
  const noEvents = (): never[] => Object.assign(new Array<never>(1), { [Symbol.iterator]: () => [].values() })
  try {
    return trial({ onRead() {}, noEvents }) === false
  } catch {
    // The rule has tried to name the first event.
    return true
  }
}

/** Returns a world that calls `onRead` whenever it hands out a process or an event. */
export function watchedWorld(world: World, onRead: () => void, noEvents: Watch['noEvents'] = () => []): World {
  return {
    ...world,
    all: (role?: Role) => (reportIfAny(role === undefined ? world.all() : world.all(role), onRead) ?? []) as never[],
    events: (type) => reportIfAny(world.events(type), onRead) ?? noEvents([type]),
  }
}

function watchedRun({ history, world, trace }: Run, { onRead, noEvents }: Watch): Run {
  return {
    history: watchedHistory(history, onRead),
    world: watchedWorld(world, onRead, noEvents),
    trace: (...types) => reportIfAny(trace(...types), onRead) ?? noEvents(types),
  }
}

function watchedHistory(history: readonly HistoryEntry[], onRead: () => void): readonly HistoryEntry[] {
  return history.map((entry) => watchedEntry(ownCopy(entry), onRead))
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

function reportIfAny<Item>(items: readonly Item[], onRead: () => void): readonly Item[] | null {
  if (items.length === 0) return null
  onRead()
  return items
}
