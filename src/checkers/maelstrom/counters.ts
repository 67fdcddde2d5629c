/**
 * The checker of the g-counter and pn-counter workloads. These counters are only eventually consistent, so the bounds of `counterChecker`
 * do not apply. A final read must equal the sum of the acknowledged deltas plus some subset of those with an unknown outcome.
 */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { type Json, numberText, parseExact } from '../../util/exact-json.ts'
import { plural } from '../../util/plural.ts'
import type { Verdict } from '../checker.ts'
import { includesSum, type Range, withAnyOf } from '../counters/subset-sums.ts'
import { EXPLAINED, invalid, type Judgement, judgeEach, undecided } from '../judgement.ts'
import { witnessOf } from '../operation-helpers.ts'
import type { Gap, WorkloadChecker } from './types.ts'
import { argumentOf, eventAsEdn, finding, resultOf, whereAndWhen, workloadOperations } from './workload-operations.ts'

/** Large and different deltas of unknown outcome can each double the number of ranges. Beyond this number, the verdict is `unknown`. */
const MAX_RANGES = 100_000
/** Beyond this number, a read before the end is compared only with the lowest and the highest sum. */
const MAX_EARLY_RANGES = 256
const MAX_SHOWN_RANGES = 5

const toBigInt = (value: Json): bigint => BigInt(numberText(value) ?? Number(value))
const deltaOf = (add: HistoryOperation): bigint => toBigInt(argumentOf(add))
const valueRead = (read: HistoryOperation): bigint => toBigInt(resultOf(read))

/** Returns every sum that the adds allow, or null if that takes more than MAX_RANGES ranges. */
function acceptableSums(adds: readonly HistoryOperation[]): readonly Range[] | null {
  const sum = adds.reduce((total, add) => (add.outcome === 'ok' ? total + deltaOf(add) : total), 0n)
  return withAnyOf([[sum, sum]], adds.filter(({ outcome }) => outcome === 'info').map(deltaOf), MAX_RANGES)
}

function formatRanges(ranges: readonly Range[]): string {
  const shown = ranges.slice(0, MAX_SHOWN_RANGES).map(([low, high]) => (low === high ? `${low}` : `${low} to ${high}`))
  return `${shown.join(' or ')}${ranges.length > MAX_SHOWN_RANGES ? ' or …' : ''}`
}

export const checkCounter: WorkloadChecker = (history) => {
  const { operations, judge } = workloadOperations(history)
  const adds = operations.filter(({ f }) => f === 'add')
  // A running lab can add again after a round of final reads. Those reads are then no longer final.
  const lastAddBegin = adds.at(-1)?.begin ?? -1
  const attempted = operations.filter(({ f, invoke, begin }) => f === 'read' && invoke.final && begin > lastAddBegin)
  const finalReads = attempted.filter(({ outcome }) => outcome === 'ok')
  const acceptable = acceptableSums(adds)
  const errors = finalReads.filter((read) => acceptable !== null && !includesSum(acceptable, valueRead(read)))
  const verdict = (): Verdict => {
    if (acceptable === null)
      return judge(
        'unknown',
        `the counter cannot be checked: so many adds have an unknown outcome that over ${MAX_RANGES} sums are possible`,
      )
    if (attempted.length === 0) return judge('unknown', 'the counter had no final read after the last add')
    const allowed = `${plural(adds.length, 'add allows', 'adds allow')} ${formatRanges(acceptable)}`
    const impossible = errors.find((read) => judgeEarlyReads([read], adds).verdict === 'invalid')
    const first = impossible ?? errors[0]
    if (first === undefined) return judge('valid', `${allowed}, and ${plural(finalReads.length, 'final read fits', 'final reads fit')}`)
    const why = `the final read ${whereAndWhen(first)} answered ${valueRead(first)}, but ${allowed}`
    return judge('invalid', { why, witness: witnessOf([...adds, first]), ...(impossible === undefined && { missed: true }) })
  }
  const judged = new Set(finalReads)
  const earlierReads = operations.filter((read) => read.f === 'read' && read.outcome === 'ok' && !judged.has(read))
  const early = judgeEarlyReads(earlierReads, adds)
  return {
    verdict: verdict(),
    leftOut: early.verdict === 'unknown' ? [early.why] : [],
    gaps: [
      early.verdict === 'invalid' ? { why: early.why, witness: early.witness } : null,
      errors.length > 0 ? null : findDisagreement(finalReads),
      findUnanswered(attempted),
    ].filter((gap) => gap !== null),
    results: {
      errors: errors.length === 0 ? null : errors.map(({ completion, end }) => eventAsEdn(completion, end)),
      'final-reads': finalReads.map(resultOf),
      acceptable: acceptable?.map((range) => range.map((end) => parseExact(String(end)))) ?? null,
    },
  }
}

/** A read may miss any add, but it must be a sum of deltas that were sent before it ended. */
function judgeEarlyReads(reads: readonly HistoryOperation[], adds: readonly HistoryOperation[]): Judgement {
  let sums: readonly Range[] | null = [[0n, 0n]]
  let [low, high, next] = [0n, 0n, 0]
  return judgeEach(
    reads.toSorted((a, b) => a.end - b.end),
    (read) => {
      for (let add = adds[next]; add !== undefined && add.begin < read.end; add = adds[++next]) {
        if (add.outcome === 'fail') continue
        const delta = deltaOf(add)
        if (delta < 0n) low += delta
        else high += delta
        sums &&= withAnyOf(sums, [delta], MAX_EARLY_RANGES)
      }
      const value = valueRead(read)
      const allowed = sums ?? [[low, high]]
      if (!includesSum(allowed, value)) {
        const why = `a read ${whereAndWhen(read)} answered ${value}, but the adds sent by then allow only ${formatRanges(allowed)}`
        return invalid(why, [...adds.slice(0, next), read])
      }
      const isSum = sums !== null || value === low || value === high
      return isSum ? EXPLAINED : undecided('the adds have too many possible sums to check each read before the final ones')
    },
  )
}

function findDisagreement([first, ...others]: readonly HistoryOperation[]): Gap | null {
  const other = first && others.find((read) => valueRead(read) !== valueRead(first))
  if (first === undefined || other === undefined) return null
  const [one, another] = [first, other].map((read) => `${valueRead(read)} ${whereAndWhen(read)}`)
  return { ...finding(`the final reads disagree: ${one}, but ${another}`, first, other), missed: true }
}

function findUnanswered(finalReads: readonly HistoryOperation[]): Gap | null {
  const unanswered = finalReads.filter(({ outcome }) => outcome !== 'ok')
  const [first] = unanswered
  if (first === undefined) return null
  const count = `${unanswered.length} of ${plural(finalReads.length, 'final read')}`
  return { ...finding(`${count} returned no value and could not be checked; the first was ${whereAndWhen(first)}`, first), missed: true }
}
