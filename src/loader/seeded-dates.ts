/** `Date`, `Intl.DateTimeFormat` and `Temporal.Now` on a node's wall clock. */

type Global = typeof globalThis
type Format = Intl.DateTimeFormat

/** The parts of `Temporal` that are needed here. Node has it from version 26. */
interface TemporalNamespace {
  readonly Now: { timeZoneId(): string }
  readonly Instant: { fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): ZonedDateTime } }
}
type ZonedDateTime = Record<'toPlainDateTime' | 'toPlainDate' | 'toPlainTime', () => object>

/** Returns a `Date` for which `now` is the present. */
function dateOn(Base: DateConstructor, now: () => number, handler: ProxyHandler<DateConstructor> = {}): DateConstructor {
  return new Proxy(Base, {
    apply: () => new Base(now()).toString(),
    construct: (target, args, subclass) => Reflect.construct(target, args.length === 0 ? [now()] : args, subclass),
    ...handler,
  })
}

/** Returns the members of `Intl.DateTimeFormat.prototype` that read the clock if they get no date. */
function formatMembers(prototype: Format, now: () => number): PropertyDescriptorMap {
  const { format, formatToParts } = Object.getOwnPropertyDescriptors(prototype)
  const bound = new WeakMap<Format, Format['format']>()
  return {
    format: {
      configurable: true,
      get(this: Format) {
        const real = format.get?.call(this)
        if (!bound.has(this)) bound.set(this, (date = now()) => real?.(date) ?? '')
        return bound.get(this)
      },
    },
    formatToParts: {
      ...formatToParts,
      value(this: Format, date = now()) {
        return formatToParts.value?.call(this, date)
      },
    },
  }
}

/** Changes the classes of a context that belongs to one node, and returns its `Date`. */
export function setClockOf(global: Global, now: () => number): DateConstructor {
  const Seeded = dateOn(global.Date, now)
  Seeded.now = now
  Seeded.prototype.constructor = Seeded
  const prototype = global.Intl?.DateTimeFormat.prototype
  if (prototype !== undefined) Object.defineProperties(prototype, formatMembers(prototype, now))
  return Seeded
}

/** Returns a stand-in for one of this context's classes, which must not change. Its instances get `members`, and name it as their class. */
function withOwnMembers<Class extends DateConstructor | typeof Intl.DateTimeFormat>(
  Base: Class,
  members: PropertyDescriptorMap = {},
): Class {
  const StandIn: Class = new Proxy(Base, {
    apply: (target, self, args) => mark(Reflect.apply(target, self, args)),
    construct: (target, args, subclass) => mark(Reflect.construct(target, args, subclass)),
  })
  function mark<T>(made: T): T {
    if (typeof made !== 'object') return made
    if (Object.getPrototypeOf(made) === Base.prototype)
      Object.defineProperty(made, 'constructor', { value: StandIn, writable: true, configurable: true })
    return Object.defineProperties(made, members)
  }
  return StandIn
}

/** Returns a `Date` for code that shares this context with Splitbrain. */
export function standInDate(now: () => number): DateConstructor {
  return withOwnMembers(dateOn(Date, now, { get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)) }))
}

/** Returns an `Intl` for code that shares this context with Splitbrain. */
export function standInIntl(now: () => number): typeof Intl {
  const Real = Intl.DateTimeFormat
  const StandIn = withOwnMembers(Real, formatMembers(Real.prototype, now))
  const get = (target: object, key: PropertyKey): unknown => {
    const value = Reflect.get(target, key)
    return value === Real ? StandIn : value
  }
  return new Proxy<typeof Intl>(Intl, { get })
}

/** Returns a copy of a namespace in which `members` take the place of its own. */
function copyWith(namespace: object, members: object): object {
  return Object.assign(Object.create(Object.getPrototypeOf(namespace), Object.getOwnPropertyDescriptors(namespace)), members)
}

/** Returns the global `Temporal` of a context with `now` as the present, or nothing if Node lacks it. Its time zone is that of `Date`. */
export function temporalGlobal(global: Global, now: () => number): { Temporal?: object } {
  const real: TemporalNamespace | undefined = Reflect.get(global, 'Temporal')
  if (real === undefined) return {}
  const { Now, Instant } = real
  const instant = () => Instant.fromEpochMilliseconds(now())
  const zonedDateTimeISO = (zone: unknown = Now.timeZoneId()): ZonedDateTime => instant().toZonedDateTimeISO(zone)
  const readings = {
    instant,
    zonedDateTimeISO,
    plainDateTimeISO: (zone?: unknown) => zonedDateTimeISO(zone).toPlainDateTime(),
    plainDateISO: (zone?: unknown) => zonedDateTimeISO(zone).toPlainDate(),
    plainTimeISO: (zone?: unknown) => zonedDateTimeISO(zone).toPlainTime(),
  }
  const own = copyWith(Now, readings)
  const Temporal = copyWith(real, { Now: own })
  // In this context several processes share the copy. It is frozen, so that none can carry a value.
  if (global === globalThis) for (const shared of [Temporal, own, ...Object.values(readings)]) Object.freeze(shared)
  return { Temporal }
}
