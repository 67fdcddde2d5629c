/** Shrinks the failure of a recorded run to a short lab, and tries that lab. `search/strategy.ts` has the method. */
import { isMachineMode } from '../../protocol/machine-mode.ts'
import { LinkedAbortSignal } from '../../util/io/linked-abort-signal.ts'
import { poorOutlookOf } from './outlook.ts'
import type { Recording } from './recording/recording.ts'
import { type LabRunner, Replayer, type ReplayTally } from './replayer.ts'
import { Strategy } from './search/strategy.ts'
import { MAX_REAL_JOBS, type TriedLab, trialTimeMs, tryBest } from './trials.ts'

/** The share of the time that is kept for the trials. Within this range, it follows from the length of the best lab so far. */
const TRIAL_SHARE = { least: 0.25, most: 0.5 }
const DEADLINE_POLL_MS = 100

export interface MinimiseOptions {
  readonly recording: Recording
  readonly run: LabRunner
  readonly limitMs: number
  /** How many simulated replays run at once. */
  readonly jobs: number
  /** The folder in which `run` keeps its run folders. */
  readonly baseDir: string
  readonly signal: AbortSignal
  /** Receives a sentence as soon as it is clear that the result will be poor. */
  onOutlook(text: string): void
  /** `commands` is the length of the best lab so far; null if the failure has not come back yet. */
  onProgress(progress: { readonly label: string; readonly replays: number; readonly commands: number | null }): void
}

export interface Minimised {
  /** Null if the failure did not come back, or only in labs that fail without the deliberate bug too. */
  readonly lab: TriedLab | null
  readonly hasComeBack: boolean
  readonly tally: Readonly<ReplayTally>
  readonly stoppedBy: 'time-limit' | 'interrupt' | 'start-failure' | null
}

export async function minimise(options: MinimiseOptions): Promise<Minimised> {
  const { recording, run, limitMs, jobs, baseDir, signal, onProgress, onOutlook } = options
  let label = ''
  const show = (newLabel = label): void => {
    label = newLabel
    const [best] = strategy.ranked
    onProgress({ label, replays: replayer.tally.started, commands: best === undefined ? null : strategy.lengthOf(best) })
  }
  const replayer: Replayer = new Replayer(recording, (...args) => run(...args).finally(show))
  const searchTime = new AbortController()
  const allTime = new AbortController()
  using trying = new LinkedAbortSignal(signal, replayer.cannotStart, allTime.signal)
  using searching = new LinkedAbortSignal(trying.signal, searchTime.signal)
  const strategy: Strategy = new Strategy({
    recording,
    replayer,
    jobs: isMachineMode(recording.mode) ? jobs : Math.min(jobs, MAX_REAL_JOBS),
    limitMs,
    baseDir,
    signal: searching.signal,
    onProgress: show,
    onReplayed(failing) {
      const outlook = poorOutlookOf(failing, endMs - performance.now() - reservedMs(strategy, limitMs))
      if (outlook !== null) onOutlook(outlook)
    },
  })
  const endMs = performance.now() + limitMs
  using _deadlines = setInterval(() => {
    const leftMs = endMs - performance.now()
    if (leftMs <= reservedMs(strategy, limitMs)) searchTime.abort()
    if (leftMs <= 0) allTime.abort()
  }, DEADLINE_POLL_MS)
  await strategy.run()
  const isCutShort = searchTime.signal.aborted
  show('trying the result')
  const lab = await tryBest(strategy.search, strategy.ranked, trying.signal)
  let stoppedBy: Minimised['stoppedBy'] = isCutShort || allTime.signal.aborted ? 'time-limit' : null
  if (replayer.cannotStart.aborted) stoppedBy = 'start-failure'
  if (signal.aborted) stoppedBy = 'interrupt'
  return { lab, hasComeBack: strategy.ranked.length > 0, tally: replayer.tally, stoppedBy }
}

/** Returns the time to keep for the trials. Until the failure has come back, there is nothing to try. */
function reservedMs({ search, ranked: [best] }: Strategy, limitMs: number): number {
  if (best === undefined) return 0
  return Math.min(TRIAL_SHARE.most * limitMs, Math.max(TRIAL_SHARE.least * limitMs, trialTimeMs(search, best)))
}
