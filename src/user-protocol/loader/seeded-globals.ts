/** Builds JavaScript's and Node's functions for time and randomness on the given sources, so that a seed repeats their results. */
import { ProtocolMistake } from '../protocol-errors.ts'
import type { Sources } from '../sources.ts'
import { overlay } from './overlay.ts'
import { type Defer, seededCrypto } from './seeded-crypto.ts'

const NS_PER_MS = 1e6
const NS_PER_SECOND = 1_000_000_000n

export interface SeededGlobals {
  /** Takes the place of `Math.random`. */
  readonly random: () => number
  readonly Date: DateConstructor
  readonly performance: object
  readonly crypto: object
  /** The members to replace in `process`. */
  readonly process: Pick<NodeJS.Process, 'hrtime' | 'uptime'>
  /** The members to replace in Node's modules. */
  readonly modules: Readonly<Record<'crypto' | 'perf_hooks', Readonly<Record<string, unknown>>>>
}

/** `BaseDate` is the `Date` of the context that gets these globals. `defer` runs callbacks such as that of `randomBytes`. */
export function seededGlobals(sources: Sources, BaseDate: DateConstructor = Date, defer: Defer = refuseCallback): SeededGlobals {
  const random = (): number => sources.random()
  const now = (): number => sources.nowMs()
  const uptime = (): number => sources.nowMs() / 1000
  const nodeCrypto = seededCrypto(random, defer)
  // Several processes may share these functions. They are frozen, so that none can carry a value.
  for (const shared of [random, now, uptime, ...Object.values(nodeCrypto)]) Object.freeze(shared)
  const webcrypto = overlay('crypto', () => crypto, { getRandomValues: nodeCrypto.getRandomValues, randomUUID: nodeCrypto.randomUUID })
  const seededPerformance = overlay('performance', () => performance, {
    now,
    get timeOrigin() {
      return sources.wallMs() - sources.nowMs()
    },
  })
  return {
    random,
    Date: seededDate(sources, BaseDate),
    performance: seededPerformance,
    crypto: webcrypto,
    process: { hrtime: seededHrtime(sources), uptime },
    modules: { crypto: { ...nodeCrypto, webcrypto }, perf_hooks: { performance: seededPerformance } },
  }
}

function refuseCallback(): never {
  throw new ProtocolMistake('this callback would run after the handler has returned. Use the form of the function that has no callback')
}

function seededDate(sources: Sources, BaseDate: DateConstructor): DateConstructor {
  const now = (): number => Math.floor(sources.wallMs())
  Object.freeze(now)
  return new Proxy(BaseDate, {
    apply: () => new BaseDate(now()).toString(),
    construct: (target, args, subclass) => Reflect.construct(target, args.length === 0 ? [now()] : args, subclass),
    get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
  })
}

function seededHrtime(sources: Sources): NodeJS.HRTime {
  const bigint = (): bigint => BigInt(Math.round(sources.nowMs() * NS_PER_MS))
  const hrtime = ([seconds, nanoseconds]: [number, number] = [0, 0]): [number, number] => {
    const elapsed = bigint() - BigInt(seconds) * NS_PER_SECOND - BigInt(nanoseconds)
    return [Number(elapsed / NS_PER_SECOND), Number(elapsed % NS_PER_SECOND)]
  }
  return Object.freeze(Object.assign(hrtime, { bigint: Object.freeze(bigint) }))
}
