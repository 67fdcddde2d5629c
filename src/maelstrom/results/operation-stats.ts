/** The checks that Maelstrom applies to every workload: `stats` and `availability`. */
import type { Verdict } from '../../checkers/checker.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { type EdnValue, ednFloat } from '../../history/formats/syntax/edn-writer.ts'
import { plural } from '../../util/plural.ts'

/** One of the checks that decide a run. */
export interface NamedCheck {
  readonly name: string
  readonly verdict: Verdict
  /** The entries of the check's map in results.edn, without `:valid?`. */
  readonly results: Readonly<Record<string, EdnValue>>
}

type Counts = Record<HistoryEvent['type'], number>

const MAX_WITNESS_OPERATIONS = 3

export function countOperations(history: readonly HistoryEvent[]): { readonly all: Counts; readonly byF: ReadonlyMap<string, Counts> } {
  const zero = (): Counts => ({ invoke: 0, ok: 0, fail: 0, info: 0 })
  const all = zero()
  const byF = new Map<string, Counts>()
  for (const { f, type } of history) {
    const counts = byF.getOrInsertComputed(f, zero)
    counts[type]++
    all[type]++
  }
  return { all, byF }
}

/** Invalid if some kind of operation was tried and never succeeded. Kafka's `crash` sends nothing, and so is exempt. */
export function checkStats(history: readonly HistoryEvent[]): NamedCheck {
  const { all, byF } = countOperations(history)
  const entries = ({ ok, fail, info }: Counts) => ({ count: ok + fail + info, 'ok-count': ok, 'fail-count': fail, 'info-count': info })
  const kinds = [...byF].sort(([a], [b]) => (a < b ? -1 : 1))
  const failing = kinds.find(([f, { ok }]) => ok === 0 && f !== 'crash')
  const results = {
    ...entries(all),
    'by-f': Object.fromEntries(kinds.map(([f, counts]) => [f, { 'valid?': counts.ok > 0, ...entries(counts) }])),
  }
  const summary = `${plural(all.invoke, 'operation')}: ${all.ok} ok, ${all.fail} failed, ${all.info} with an unknown outcome`
  if (failing === undefined) return { name: 'stats', results, verdict: verdictOf(history, summary, null) }
  const [f, { invoke }] = failing
  const failures = history.filter((event) => event.f === f && event.type !== 'invoke')
  const why = `${f} was tried ${plural(invoke, 'time')} and never succeeded${commonestError(failures)}`
  return { name: 'stats', results, verdict: verdictOf(history, why, firstOperations(history, failures)) }
}

/** Compares the fraction of invocations that ended `ok` with `required`. With null, any fraction is valid. */
export function checkAvailability(history: readonly HistoryEvent[], required: number | null): NamedCheck {
  const { all } = countOperations(history)
  const fraction = all.invoke === 0 ? 1 : all.ok / all.invoke
  const results = { 'ok-fraction': ednFloat(fraction) }
  const summary = `${all.ok} of ${plural(all.invoke, 'operation')} succeeded`
  if (required === null || fraction >= required) return { name: 'availability', results, verdict: verdictOf(history, summary, null) }
  const failures = history.filter(({ type }) => type === 'fail' || type === 'info')
  const demand = required === 1 ? 'all' : `${Number((required * 100).toPrecision(6))} %`
  const why = `${summary}, but ${demand} must${commonestError(failures)}`
  return { name: 'availability', results, verdict: verdictOf(history, why, firstOperations(history, failures)) }
}

/** The verdict is valid if `witness` is null. */
function verdictOf(history: readonly HistoryEvent[], why: string, witness: readonly HistoryEvent[] | null): Verdict {
  const { invoke, info } = countOperations(history).all
  const evidence = { observations: invoke, lastNs: history.at(-1)?.time ?? null }
  return { verdict: witness === null ? 'valid' : 'invalid', why, witness: witness ?? [], operations: invoke, open: info, evidence }
}

function commonestError(failures: readonly HistoryEvent[]): string {
  const counts = new Map<string, number>()
  for (const { error } of failures) if (error !== undefined) counts.set(error, (counts.get(error) ?? 0) + 1)
  const [commonest] = [...counts].sort(([, a], [, b]) => b - a)
  return commonest === undefined ? '' : `; ${commonest[1]} ended with ${commonest[0]}`
}

/** Returns the first few completions with their invocations, in time order. */
function firstOperations(history: readonly HistoryEvent[], completions: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const withInvocation = (end: HistoryEvent): readonly HistoryEvent[] => {
    const invocation = history.findLast(({ type, process, time }) => type === 'invoke' && process === end.process && time <= end.time)
    return invocation === undefined ? [end] : [invocation, end]
  }
  return completions
    .slice(0, MAX_WITNESS_OPERATIONS)
    .flatMap(withInvocation)
    .sort((a, b) => a.time - b.time)
}
