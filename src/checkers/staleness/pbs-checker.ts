/** Compares measured read freshness with the prediction of Probabilistically Bounded Staleness (Bailis et al., VLDB 2012). */
import { seededRandom } from '../../protocol/random.ts'
import type { CheckContext, Checker, Verdict } from '../checker.ts'
import { eventsOfOperations } from '../explain/value-format.ts'
import { undecided, valid } from '../judgement.ts'
import { clientOperations } from '../operation-helpers.ts'
import { hasLineage, SIBLING_OPERATIONS } from '../versions/version-graph.ts'
import { empiricalDelay, type FreshnessPrediction, predictFreshness, type WarsQuorum } from './pbs-wars.ts'
import { type FreshnessSample, freshnessSamplesOf } from './staleness-report.ts'
import { wilsonInterval } from './wilson-interval.ts'

const TRIALS = 40_000
/** Minimum sample sizes. With fewer samples, the verdict is `unknown`. */
const MIN_READS = 500
const MIN_IMMEDIATE_READS = 400
const MIN_DELAY_SAMPLES = 300
/** A read counts as immediate if the time since the write is below this fraction of the mean message delay. */
const IMMEDIATE_FRACTION = 1 / 3
/**
 * Allowed difference between the measured and the predicted probability that a read right after a write is fresh. TIME_SCALE_TOLERANCE
 * bounds the relative error of the time scale.
 */
const PROBABILITY_TOLERANCE = 0.05
const TIME_SCALE_TOLERANCE = 0.25
/**
 * The prediction ignores time spent waiting for a CPU, so it does not apply if that time exceeds this fraction of the mean message delay.
 */
const MAX_CPU_WAIT_FRACTION = 0.1
/** To fit the predicted curve to the measured reads, its time axis is scaled by each factor 2^(i/SCALE_STEPS) between 1/4 and 4. */
const SCALE_STEPS = 16
/** Probabilities are clamped this far from 0 and 1, so that one outlier cannot dominate the likelihood. */
const MIN_PROBABILITY = 0.002
const TARGET_FRESHNESS = 0.9
const WITNESS_READS = 3
/** Bucket boundaries of the report's table: time since the write's acknowledgement, in multiples of the mean message delay. */
const BUCKET_EDGES = [0, IMMEDIATE_FRACTION, 2 / 3, 1, 1.5, 2, 3, 5]

export interface PredictedRead {
  /** Time from the write's completion to the read's invocation, at the clients. */
  readonly askedMs: number
  /** Time from the write's completion to the start of the read, at the coordinators. */
  readonly tMs: number
  readonly fresh: boolean
  readonly likely: (tMs: number) => number
}

export interface PbsComparison {
  readonly atOnce: { readonly reads: number; readonly measured: number; readonly predicted: number }
  /** The factor by which the predicted freshness curve must be stretched in time to best fit the measured reads. */
  readonly stretch: number
}

export const pbsChecker: Checker = {
  name: 'pbs',
  needs: SIBLING_OPERATIONS,
  wantsScene: true,
  help: 'network delays predict the share of fresh reads just after a write (±0.05), and the time until 90 % are fresh (±25 %)',
  check: (history, _limits, _faults, context) => {
    const { operations, counts } = clientOperations(history)
    const unknown = (why: string): Verdict => ({ ...undecided(why), ...counts })
    if (context === undefined) return unknown('the history does not record the delays between nodes')
    if (!hasLineage(history)) return unknown('this check needs the version of each value, but the history records no versions')
    const quorum = quorumOf(context)
    if (quorum === null) return unknown('this check needs the quorum settings n, r and w, which this mode does not have')
    const { sinceMs, samplesMs } = context.delays
    if (samplesMs.length < MIN_DELAY_SAMPLES)
      return unknown(`${samplesMs.length} delays between nodes were measured, but at least ${MIN_DELAY_SAMPLES} are needed`)
    const probes = freshnessSamplesOf(operations).filter(({ write }) => write.invoke.time >= sinceMs * 1e6)
    if (probes.length < MIN_READS)
      return unknown(`${probes.length} reads were made since the last link change, but at least ${MIN_READS} are needed`)
    return { ...checkAgainstPrediction(probes, samplesMs, quorum), ...counts }
  },
}

function checkAgainstPrediction(
  probes: readonly FreshnessSample[],
  samplesMs: readonly number[],
  quorum: WarsQuorum,
): Omit<Verdict, 'operations' | 'open'> {
  const meanMs = samplesMs.reduce((sum, item) => sum + item, 0) / samplesMs.length
  const reads = predictReads(probes, samplesMs, quorum)
  const { atOnce, stretch } = compareWithPrediction(reads, meanMs)
  const predictedT90Ms = timeToTargetFreshness(reads, meanMs)
  const rows = rowsOf(reads, meanMs)
  const summary =
    `just after a write, ${atOnce.measured.toFixed(3)} of ${atOnce.reads} reads were fresh, predicted ${atOnce.predicted.toFixed(3)}; ` +
    `90 % were fresh after ${(stretch * predictedT90Ms).toFixed(0)} ms, predicted ${predictedT90Ms.toFixed(0)} ms (a message takes ${meanMs.toFixed(1)} ms on average)`
  if (atOnce.reads < MIN_IMMEDIATE_READS)
    return {
      ...undecided(`${atOnce.reads} reads directly followed a write, but at least ${MIN_IMMEDIATE_READS} are needed; ${summary}`),
      rows,
    }
  const isWithinTolerance =
    Math.abs(atOnce.measured - atOnce.predicted) <= PROBABILITY_TOLERANCE && Math.abs(stretch - 1) <= TIME_SCALE_TOLERANCE
  if (isWithinTolerance) return { ...valid(summary), rows }
  const waitedMs = estimateCpuWaitMs(probes, quorum)
  if (waitedMs <= MAX_CPU_WAIT_FRACTION * meanMs)
    return { verdict: 'invalid', why: summary, witness: leastLikelyReads(probes, reads), rows }
  const busy = `a read that needs no other server waited ${waitedMs.toFixed(0)} ms on average. This distorts the measurement. If your computer is busy, use longer link delays. If the client links have jitter, remove the jitter`
  return { ...undecided(`${summary}; but ${busy}`), rows }
}

/**
 * Estimates the mean time that a read waited for a CPU, as its mean latency minus the lowest. This works only for R=1, where all reads on
 * an idle machine take about equally long; otherwise returns 0.
 */
function estimateCpuWaitMs(probes: readonly FreshnessSample[], { r }: WarsQuorum): number {
  if (r !== 1) return 0
  const latenciesMs = probes.map(({ read }) => 2 * halfLatencyMs(read))
  return mean(latenciesMs) - latenciesMs.reduce((least, item) => Math.min(least, item))
}

/** Picks the least likely reads (late but stale, or early but fresh) as evidence, since no single read proves a statistical mismatch. */
function leastLikelyReads(probes: readonly FreshnessSample[], reads: readonly PredictedRead[]): Verdict['witness'] {
  const chance = reads.map(({ tMs, fresh, likely }) => (fresh ? likely(tMs) : 1 - likely(tMs)))
  const byLikelihood = probes.map((_, at) => at).sort((a, b) => (chance[a] ?? 1) - (chance[b] ?? 1) || a - b)
  return eventsOfOperations(
    byLikelihood
      .slice(0, WITNESS_READS)
      .flatMap((at) => probes[at] ?? [])
      .flatMap(({ write, read }) => [write, read]),
  )
}

/** Attaches a freshness prediction to each read, depending on whether the write and the read had the same coordinator. */
export function predictReads(
  probes: readonly FreshnessSample[],
  samplesMs: readonly number[],
  quorum: WarsQuorum,
): readonly PredictedRead[] {
  const delay = empiricalDelay(samplesMs)
  const wars = { w: delay, a: delay, r: delay, s: delay }
  const predicted = (coordinators: 'same' | 'different'): FreshnessPrediction =>
    predictFreshness(wars, { ...quorum, coordinators }, TRIALS, seededRandom(`pbs/${coordinators}`))
  const [same, different] = [predicted('same'), predicted('different')]
  return probes.map((probe): PredictedRead => {
    // Count a read as fresh if it shows the newest write, even if it lacks concurrent versions: the model predicts nothing about those.
    const { read, write, showsNewest: fresh } = probe
    const tMs = probe.tMs + clientTransitMs(probe, quorum)
    const { fresh: likely } = read.completion?.node === write.completion?.node ? same : different
    return { askedMs: probe.tMs, tMs, fresh, likely }
  })
}

/**
 * Estimates the time that the write's response and the read's request spent between client and coordinator. Each counts as half its
 * operation's latency if that operation's quorum is 1, and as 0 otherwise.
 */
function clientTransitMs({ read, write }: FreshnessSample, { r, w }: WarsQuorum): number {
  return (r === 1 ? halfLatencyMs(read) : 0) + (w === 1 ? halfLatencyMs(write) : 0)
}

function halfLatencyMs({ invoke, completion }: FreshnessSample['read']): number {
  return completion === null ? 0 : (completion.time - invoke.time) / 2e6
}

export function compareWithPrediction(reads: readonly PredictedRead[], meanMs: number): PbsComparison {
  const early = reads.filter(({ askedMs }) => askedMs < IMMEDIATE_FRACTION * meanMs)
  return { atOnce: { reads: early.length, measured: freshFraction(early), predicted: meanPredicted(early) }, stretch: fitTimeScale(reads) }
}

/** Returns the time-axis factor that best fits all reads, by maximum likelihood. Ties go to the factor nearest to 1. */
function fitTimeScale(reads: readonly PredictedRead[]): number {
  const tried = Array.from({ length: 4 * SCALE_STEPS + 1 }, (_, i) => 2 ** ((i % 2 === 0 ? i : -i - 1) / 2 / SCALE_STEPS))
  let best = { stretch: 1, likelihood: Number.NEGATIVE_INFINITY }
  for (const stretch of tried) {
    const likelihood = reads.reduce((sum, { tMs, fresh, likely }) => {
      const p = Math.min(1 - MIN_PROBABILITY, Math.max(MIN_PROBABILITY, likely(tMs / stretch)))
      return sum + Math.log(fresh ? p : 1 - p)
    }, 0)
    if (likelihood > best.likelihood) best = { stretch, likelihood }
  }
  return best.stretch
}

/**
 * Returns the predicted time after a write at which 90 % of these reads would be fresh. Tries times up to 100 mean message delays, in steps
 * of 1/100 of one.
 */
function timeToTargetFreshness(reads: readonly PredictedRead[], meanMs: number): number {
  const curves = new Map<PredictedRead['likely'], number>()
  for (const { likely } of reads) curves.set(likely, (curves.get(likely) ?? 0) + 1)
  const fresh = (tMs: number): number => [...curves].reduce((sum, [likely, reads]) => sum + reads * likely(tMs), 0)
  for (let step = 0; step <= 10_000; step++)
    if (fresh((step * meanMs) / 100) >= TARGET_FRESHNESS * reads.length) return (step * meanMs) / 100
  return Number.POSITIVE_INFINITY
}

function rowsOf(reads: readonly PredictedRead[], meanMs: number): string[][] {
  const rows = BUCKET_EDGES.flatMap((edge, at) => {
    const [fromMs, toMs] = [edge * meanMs, (BUCKET_EDGES[at + 1] ?? Number.POSITIVE_INFINITY) * meanMs]
    const inside = reads.filter(({ askedMs }) => askedMs >= fromMs && askedMs < toMs)
    if (inside.length === 0) return []
    const fresh = inside.filter((item) => item.fresh).length
    const [low, high] = wilsonInterval(fresh, inside.length)
    const share = fresh / inside.length
    const predicted = meanPredicted(inside)
    return [
      [`${fromMs.toFixed(0)} ms`, `${inside.length}`, share.toFixed(3), `${low.toFixed(3)} to ${high.toFixed(3)}`, predicted.toFixed(3)],
    ]
  })
  return [['asked after', 'reads', 'P(fresh)', 'with 95 %', 'predicted'], ...rows]
}

function freshFraction(reads: readonly PredictedRead[]): number {
  return mean(reads.map(({ fresh }) => (fresh ? 1 : 0)))
}

function meanPredicted(reads: readonly PredictedRead[]): number {
  return mean(reads.map(({ tMs, likely }) => likely(tMs)))
}

function mean(numbers: readonly number[]): number {
  return numbers.length === 0 ? 0 : numbers.reduce((sum, item) => sum + item, 0) / numbers.length
}

function quorumOf({ settings }: CheckContext): WarsQuorum | null {
  const [n, r, w] = [settings.n, settings.r, settings.w].map(Number)
  if (n === undefined || r === undefined || w === undefined) return null
  return [n, r, w].every((item) => Number.isInteger(item) && item >= 1) && r <= n && w <= n ? { n, r, w } : null
}
