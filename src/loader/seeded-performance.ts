/** `performance` on a node's monotonic clock, with a timeline of marks and measures that belongs to the node. */
import type { Sources } from '../user-protocol/sources.ts'
import { argumentError, entryQueries, PerformanceEntry, PerformanceMeasure } from './performance-entries.ts'

export class Timeline {
  entries: PerformanceEntry[] = []
  /** The time of the latest mark of each name. */
  readonly marks: Map<string, number>
  readonly now: () => number
  readonly observers = new Set<(entry: PerformanceEntry) => void>()

  constructor(now: () => number, marks = new Map<string, number>()) {
    this.now = now
    this.marks = marks
  }

  notify<Entry extends PerformanceEntry>(entry: Entry): Entry {
    for (const observer of this.observers) observer(entry)
    return entry
  }

  add<Entry extends PerformanceEntry>(entry: Entry): Entry {
    this.entries.push(entry)
    if (entry.entryType === 'mark') this.marks.set(entry.name, entry.startTime)
    return this.notify(entry)
  }

  clear(type: 'mark' | 'measure', name: unknown): void {
    this.entries = this.entries.filter((entry) => entry.entryType !== type || (name !== undefined && entry.name !== String(name)))
    if (type !== 'mark') return
    if (name === undefined) this.marks.clear()
    else this.marks.delete(String(name))
  }
}

interface MeasureOptions {
  readonly start?: unknown
  readonly end?: unknown
  readonly duration?: number
  readonly detail?: unknown
}

function timestamp(value: unknown): number {
  if (typeof value !== 'number') throw argumentError('ERR_INVALID_ARG_TYPE', 'The "startTime" argument must be of type number')
  if (value < 0) throw argumentError('ERR_PERFORMANCE_INVALID_TIMESTAMP', `${value} is not a valid timestamp`)
  return value
}

/** Takes a time or the name of a mark. */
function timeOf(timeline: Timeline, mark: unknown): number {
  if (typeof mark === 'number') return timestamp(mark)
  const time = timeline.marks.get(String(mark))
  if (time === undefined) throw new DOMException(`The "${mark}" performance mark has not been set`, 'SyntaxError')
  return time
}

function spanOf(timeline: Timeline, from: unknown, endMark: unknown): { startTime: number; duration: number } {
  const hasOptions = typeof from === 'object' && from !== null
  const options: MeasureOptions = hasOptions ? from : { start: typeof from === 'string' ? from : undefined }
  const { start, end = endMark } = options
  const hasBound = hasOptions && (start !== undefined || options.end !== undefined)
  const duration = hasBound ? options.duration : undefined
  if (hasBound && (endMark !== undefined || ![start, end, duration].includes(undefined)))
    throw argumentError('ERR_PERFORMANCE_MEASURE_INVALID_OPTIONS', 'A measure takes at most two of start, end and duration')
  const given = start === undefined ? undefined : timeOf(timeline, start)
  let endTime: number
  if (end !== undefined) endTime = timeOf(timeline, end)
  else endTime = given !== undefined && duration !== undefined ? given + timestamp(duration) : timeline.now()
  const startTime = given ?? (duration === undefined ? 0 : endTime - timestamp(duration))
  return { startTime, duration: endTime - startTime }
}

/** Returns a histogram that stays empty. Node's would sample the machine's event loop, which a seed cannot repeat. */
export function monitorEventLoopDelay(): object {
  let isEnabled = false
  const switchTo = (wanted: boolean) => (): boolean => {
    const changes = isEnabled !== wanted
    isEnabled = wanted
    return changes
  }
  // Node's histogram of delays starts at 1000 ns.
  const histogram = process.getBuiltinModule('node:perf_hooks').createHistogram({ lowest: 1000 })
  return Object.assign(histogram, { enable: switchTo(true), disable: switchTo(false) })
}

/** Returns a `createHistogram` whose `recordDelta` reads the node's clock. */
export function histogramFactory(sources: Sources): (options?: object) => object {
  return Object.freeze((options?: object) => {
    const histogram = process.getBuiltinModule('node:perf_hooks').createHistogram(options)
    let lastMs: number | null = null
    const recordDelta = (): void => {
      const nowMs = sources.nowMs()
      // A step takes no time, and a histogram takes no zero.
      if (lastMs !== null) histogram.record(Math.max(1, Math.round((nowMs - lastMs) * 1e6)))
      lastMs = nowMs
    }
    return Object.assign(histogram, { recordDelta })
  })
}

/** Returns the members to replace in `performance`, and the classes of its entries. `global` is the context that gets them. */
export function seededPerformance(sources: Sources, timeline: () => Timeline, global: typeof globalThis) {
  const now = (): number => timeline().now()
  const timeOrigin = (): number => sources.wallMs() - sources.nowMs()
  const copy = (detail: unknown): unknown => (detail === undefined ? null : global.structuredClone(detail))

  class PerformanceMark extends PerformanceEntry {
    constructor(name: unknown, options?: { readonly startTime?: unknown; readonly detail?: unknown }) {
      super(
        { name: String(name), entryType: 'mark', startTime: timestamp(options?.startTime ?? now()), duration: 0 },
        copy(options?.detail),
      )
    }
  }

  function timerify(timed: CallableFunction, { histogram }: { histogram?: { record(ns: number): void } } = {}): CallableFunction {
    const timing = (args: unknown[], call: () => unknown): unknown => {
      const startTime = now()
      const record = (): void => {
        const duration = now() - startTime
        // A step takes no time, and a histogram takes no zero.
        histogram?.record(Math.max(1, Math.ceil(duration * 1e6)))
        timeline().notify(new PerformanceEntry({ name: timed.name, entryType: 'function', startTime, duration }, args))
      }
      const result = call()
      if (result instanceof global.Promise) return result.finally(record)
      record()
      return result
    }
    return new Proxy(timed, {
      apply: (target, self, args) => timing(args, () => Reflect.apply(target, self, args)),
      construct: (target, args) => timing(args, () => Reflect.construct(target, args)) as object,
    })
  }

  const functions = {
    now: () => sources.nowMs(),
    mark: (...args: ConstructorParameters<typeof PerformanceMark>) => timeline().add(new PerformanceMark(...args)),
    measure(name: string, from?: string | MeasureOptions, endMark?: string): PerformanceMeasure {
      const span = spanOf(timeline(), from, endMark)
      const detail = copy(typeof from === 'object' ? from?.detail : undefined)
      return timeline().add(new PerformanceMeasure({ name, entryType: 'measure', ...span }, detail))
    },
    clearMarks: (name?: unknown) => timeline().clear('mark', name),
    clearMeasures: (name?: unknown) => timeline().clear('measure', name),
    ...entryQueries(() => timeline().entries, global.Array),
    timerify,
    // A step takes no time, so the loop is always idle.
    eventLoopUtilization: (earlier?: { idle: number }, earliest?: { idle: number }) => ({
      idle: earlier !== undefined && earliest !== undefined ? earlier.idle - earliest.idle : now() - (earlier?.idle ?? 0),
      active: 0,
      utilization: 0,
    }),
    toJSON: () => ({ timeOrigin: timeOrigin() }),
  }
  // Several processes may share these functions. They are frozen, so that none can carry a value.
  for (const shared of Object.values(functions)) Object.freeze(shared)
  return {
    members: Object.defineProperty(functions, 'timeOrigin', { enumerable: true, get: timeOrigin }),
    classes: { PerformanceEntry, PerformanceMark, PerformanceMeasure },
  }
}
