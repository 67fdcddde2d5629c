/** Performs the runs of one challenge against a built node, each in a child process, and measures how the machine treats them. */
import { rmSync } from 'node:fs'
import { RECOVERY_S } from '../../maelstrom/test-phases.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { describeExit } from '../../util/io/exit-status.ts'
import { parseJsonObject } from '../../util/io/json-lines.ts'
import type { KeyChallenge } from './glomers-key.ts'
import { machineFaultOfNode } from './machine-faults.ts'
import {
  failedUnless,
  type GlomersReport,
  type HostConditions,
  judgeRun,
  type Outcome,
  PEAK_WINDOW_MS,
  type RunEnding,
} from './run-judgement.ts'
import { MAX_PROCESSES, type UsageMeter } from './usage-meter.ts'
import type { Workspace } from './workspace.ts'

export interface GlomersJob {
  readonly challenge: KeyChallenge
  /** The built copy of the submission. */
  readonly folder: string
  readonly run: string
  readonly memoryMb: number
  readonly patience: number
}

/** Maelstrom's time for the answer to `init`. */
const INIT_TIMEOUT_S = 10
/** The real time for a run beyond its requests. The lab has timeouts of its own, so only a stopped machine takes this long. */
const SPARE_TIME_S = 300

/** A challenge is passed if all its runs are. `restore` is called before each. */
export async function runChallenge(workspace: Workspace, job: GlomersJob, restore: () => void, signal: AbortSignal): Promise<Outcome> {
  for (const index of job.challenge.runs.keys()) {
    restore()
    const scratch = workspace.newFolder()
    const outcome = await performRun(workspace, job, index, scratch, signal)
    rmSync(scratch, { recursive: true, force: true })
    if (outcome.result !== 'passed') return outcome
  }
  return { result: 'passed' }
}

async function performRun(workspace: Workspace, job: GlomersJob, index: number, scratch: string, signal: AbortSignal): Promise<Outcome> {
  const { challenge, folder, run, memoryMb, patience } = job
  const timeline = new Timeline()
  const passed = workspace.passEnv.map((name) => `--pass-env=${name}`)
  const words = [...challenge.words, ...passed, '--init-timeout', String(INIT_TIMEOUT_S * patience), `--run=${run}`]
  const exit = await workspace.run(
    {
      argv: [process.execPath, bundlePath('challenge.js'), scratch, String(index), ...words],
      cwd: folder,
      env: { TMPDIR: scratch },
      isLab: true,
      memoryMb,
      ownTimeMs: Number.POSITIVE_INFINITY,
      wallTimeMs: (challenge.timeLimitS + SPARE_TIME_S * patience) * 1000,
      onStdout: (text, meter) => timeline.read(text, meter),
    },
    signal,
  )
  if (exit.exceeded === 'processes') return failedUnless(null, `the nodes started more than ${MAX_PROCESSES} processes`)
  const { meter } = exit
  const { ending, hasStarted, fromMs, toMs = performance.now(), longestStallMs } = timeline
  const host = {
    wait: meter.waitShare(fromMs, toMs),
    recoveryWait: meter.waitShare(Math.max(fromMs, toMs - RECOVERY_S * 1000), toMs),
    // Starting keeps all CPUs busy for a moment, on any machine.
    peakWait: hasStarted ? meter.peakWaitShare(fromMs, toMs, PEAK_WINDOW_MS) : 0,
    longestStallMs: hasStarted || longestStallMs > PEAK_WINDOW_MS ? longestStallMs : 0,
  }
  if (exit.exceeded === 'memory') return failedUnless(null, `the nodes used more than ${memoryMb} MB of memory together`)
  if (ending === null) return { result: 'disturbed', why: `the lab ended with ${describeExit(exit)} before it gave a verdict` }
  return ending.kind === 'crashed' ? judgeCrash(ending, host, hasStarted, folder) : judgeRun(ending, host)
}

/** Decides who is at fault for a run that ended without a verdict. `hasStarted` says whether its operations had begun. */
export function judgeCrash(
  ending: Extract<RunEnding, { kind: 'crashed' }>,
  host: HostConditions,
  hasStarted: boolean,
  folder: string,
): Outcome {
  const { nodeFailure } = ending
  const [why = '', ...lines] = ending.why.split('\n')
  if (nodeFailure === null) return { result: 'disturbed', why: `the lab failed: ${why}` }
  const fault = machineFaultOfNode(nodeFailure, folder)
  if (fault !== null) return fault
  if (nodeFailure.kind === 'timeout') return judgeRun(ending, host)
  // A delay causes no wrong reply, and no exit before the first operation. Later, a node may exit on a timeout of its own.
  if (nodeFailure.kind === 'wrong-reply' || !hasStarted) return failedUnless(null, why, lines)
  // A few milliseconds are a large share of a run that ends at its first request. The peak is a share of a whole window.
  return judgeRun(ending, { ...host, wait: Math.min(host.wait, host.peakWait) })
}

/** Collects the reports of a run. Its period is that of the operations, or that of the start if the run got no further. */
class Timeline {
  ending: RunEnding | null = null
  hasStarted = false
  fromMs = performance.now()
  toMs: number | undefined
  longestStallMs = 0
  #unfinishedLine = ''

  read(text: string, meter: UsageMeter): void {
    const lines = (this.#unfinishedLine + text).split('\n')
    this.#unfinishedLine = lines.pop() ?? ''
    for (const line of lines) {
      const report = parseJsonObject(line) as GlomersReport | null
      if (report !== null) this.#add(report, meter)
    }
  }

  #add(report: GlomersReport, meter: UsageMeter): void {
    if (report.kind === 'judged' || report.kind === 'crashed') this.ending = report
    else if (report.kind === 'stall') {
      // A stall is reported after its end, so it may have begun before the operations, or be reported after them.
      const nowMs = performance.now()
      this.longestStallMs = Math.max(this.longestStallMs, Math.min(nowMs, this.toMs ?? nowMs) - Math.max(nowMs - report.ms, this.fromMs))
    } else {
      meter.sample()
      if (report.kind === 'stopped') this.toMs = performance.now()
      else [this.hasStarted, this.fromMs, this.longestStallMs] = [true, performance.now(), 0]
    }
  }
}
