/** Builds JavaScript's and Node's functions for time and randomness on the given sources, so that a seed repeats their results. */

import { ProtocolMistake } from '../user-protocol/protocol-errors.ts'
import { handlerSources, runningProcess, type Sources } from '../user-protocol/sources.ts'
import { perComputer } from '../util/per-computer.ts'
import { overlay } from './overlay.ts'
import { observerClass } from './performance-observer.ts'
import { type Defer, seededCrypto } from './seeded-crypto.ts'
import { setClockOf, standInDate, standInIntl, temporalGlobal } from './seeded-dates.ts'
import { histogramFactory, monitorEventLoopDelay, seededPerformance, Timeline } from './seeded-performance.ts'
import { OS_MEMBERS } from './virtual-host.ts'

const NS_PER_MS = 1e6
const NS_PER_SECOND = 1_000_000_000n

export interface SeededGlobals {
  /** Takes the place of `Math.random`. */
  readonly random: () => number
  readonly Date: DateConstructor
  readonly performance: object
  /** Further globals: those of the performance timeline, `Temporal`, and `Intl` in a shared context. */
  readonly classes: Readonly<Record<string, unknown>>
  readonly crypto: object
  /** The members to replace in `process`. */
  readonly process: Pick<NodeJS.Process, 'hrtime' | 'uptime'>
  /** The members to replace in Node's modules. */
  readonly modules: Readonly<Record<'crypto' | 'os' | 'perf_hooks', Readonly<Record<string, unknown>>>>
}

/**
 * `global` is the context that gets these globals. A realm's own `Date` and `Intl` are changed; this context's get stand-ins. `defer` runs
 * callbacks such as that of `randomBytes`.
 */
export function seededGlobals(sources: Sources, global: typeof globalThis = globalThis, defer: Defer = refuseCallback): SeededGlobals {
  const random = (): number => sources.random()
  const now = (): number => Math.floor(sources.wallMs())
  const uptime = (): number => sources.nowMs() / 1000
  const nodeCrypto = seededCrypto(random, defer, now)
  // Several processes may share these functions. They are frozen, so that none can carry a value.
  for (const shared of [random, now, uptime, ...Object.values(nodeCrypto)]) Object.freeze(shared)
  const webcrypto = overlay('crypto', () => crypto, { getRandomValues: nodeCrypto.getRandomValues, randomUUID: nodeCrypto.randomUUID })
  const isShared = global === globalThis
  const timeline = isShared ? null : new Timeline(() => sources.nowMs())
  const timing = seededPerformance(sources, timeline === null ? runningTimeline : () => timeline, global)
  const timingClasses = { ...timing.classes, ...(timeline && { PerformanceObserver: observerClass(timeline, defer, global.Array) }) }
  const { timerify, eventLoopUtilization } = timing.members
  const ownPerformance = overlay('performance', () => performance, timing.members, !isShared)
  return {
    random,
    Date: isShared ? standInDate(now) : setClockOf(global, now),
    performance: ownPerformance,
    classes: { ...timingClasses, ...temporalGlobal(global, now), ...(isShared && 'Intl' in global && { Intl: standInIntl(now) }) },
    crypto: webcrypto,
    process: { hrtime: seededHrtime(sources), uptime },
    modules: {
      crypto: { ...nodeCrypto, webcrypto },
      os: { ...OS_MEMBERS, uptime },
      perf_hooks: {
        ...timingClasses,
        performance: ownPerformance,
        timerify,
        eventLoopUtilization,
        monitorEventLoopDelay,
        createHistogram: histogramFactory(sources),
      },
    },
  }
}

/** The timelines of processes with plain roles. */
const timelines = new WeakMap<object, Timeline>()
/** The marks that were set outside a handler, as while a file loads. Their time is 0, and every process starts with them. */
const atLoad = perComputer(() => ({ marks: new Map<string, number>() }))

function runningTimeline(): Timeline {
  const key = runningProcess()
  if (key === null) return new Timeline(() => 0, atLoad.marks)
  return timelines.getOrInsertComputed(key, () => new Timeline(handlerSources.nowMs, new Map(atLoad.marks)))
}

function refuseCallback(): never {
  throw new ProtocolMistake('this callback would run after the handler has returned. Use the form of the function that has no callback')
}

function seededHrtime(sources: Sources): NodeJS.HRTime {
  const bigint = (): bigint => BigInt(Math.round(sources.nowMs() * NS_PER_MS))
  const hrtime = ([seconds, nanoseconds]: [number, number] = [0, 0]): [number, number] => {
    const elapsed = bigint() - BigInt(seconds) * NS_PER_SECOND - BigInt(nanoseconds)
    return [Number(elapsed / NS_PER_SECOND), Number(elapsed % NS_PER_SECOND)]
  }
  return Object.freeze(Object.assign(hrtime, { bigint: Object.freeze(bigint) }))
}
