/** Tracks the memory and CPU usage of each process. Small changes are ignored, so that an idle process shows constant values. */
import type { SampledStatusRow } from '../../../events/event-types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ProcessUsage } from '../../../util/io/procfs.ts'

export type ResourceUsage = Pick<SampledStatusRow, 'rssMb' | 'cpuPercent'>

const NO_USAGE: ResourceUsage = { rssMb: null, cpuPercent: null }
const WINDOW_MS = 2_000
/** Smaller changes, in megabytes or percent of a core, are not reported. */
const MIN_CHANGE = 2

interface UsageReading {
  readonly shown: ResourceUsage
  readonly cpuUs: number
  readonly atMs: number
}

export class ResourceUsageTracker {
  readonly #readings = new Map<EndpointId, UsageReading>()

  /** Returns a process's memory and CPU usage. `host` holds its reported metrics, or null if it is dead or has not reported yet. */
  read(id: EndpointId, host: ProcessUsage | null, nowMs: number): ResourceUsage {
    if (host === null) {
      this.#readings.delete(id)
      return NO_USAGE
    }
    const { rssBytes, cpuUs } = host
    const last = this.#readings.get(id)
    if (last !== undefined && cpuUs >= last.cpuUs && nowMs - last.atMs < WINDOW_MS) return last.shown
    const before = last === undefined || cpuUs < last.cpuUs ? null : last
    const percent = before === null ? null : (cpuUs - before.cpuUs) / 10 / (nowMs - before.atMs)
    const shown = {
      rssMb: withHysteresis(before?.shown.rssMb, rssBytes / 2 ** 20),
      cpuPercent: withHysteresis(before?.shown.cpuPercent, percent),
    }
    this.#readings.set(id, { shown, cpuUs, atMs: nowMs })
    return shown
  }

  retainOnly(ids: readonly EndpointId[]): void {
    for (const id of this.#readings.keys()) if (!ids.includes(id)) this.#readings.delete(id)
  }
}

function withHysteresis(shown: number | null | undefined, current: number | null): number | null {
  if (current === null) return null
  return typeof shown === 'number' && Math.abs(current - shown) < MIN_CHANGE ? shown : Math.round(current)
}
