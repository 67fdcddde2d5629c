/** The program of a worker thread that enforces a stage's resource limits, even if the student's code loops forever. */
import { REPORT_FD, type StageLimits, type StageReport } from './stage-messages-and-limits.ts'

export interface WatchdogData {
  readonly limits: StageLimits
  /** Its first element holds the seed being simulated. */
  readonly current: Int32Array
}

const CHECK_EVERY_MS = 50

function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

export default function watchLimits(): void {
  const { limits, current }: WatchdogData = process.getBuiltinModule('node:worker_threads').workerData
  let start: { seed: number | undefined; cpuMs: number; wallMs: number } | undefined
  setInterval(() => {
    if (start === undefined || start.seed !== current[0]) start = { seed: current[0], cpuMs: cpuMs(), wallMs: performance.now() }
    const used: StageLimits = {
      memoryMb: process.memoryUsage.rss() / 2 ** 20,
      seedCpuMs: cpuMs() - start.cpuMs,
      stageCpuMs: cpuMs(),
      seedWallMs: performance.now() - start.wallMs,
    }
    const limit = (Object.keys(used) as (keyof StageLimits)[]).find((name) => used[name] > limits[name])
    if (limit === undefined) return
    const report: StageReport = { kind: 'limit', limit }
    process.getBuiltinModule('node:fs').writeSync(REPORT_FD, `${JSON.stringify(report)}\n`)
    process.kill(process.pid, 'SIGKILL')
  }, CHECK_EVERY_MS)
}
