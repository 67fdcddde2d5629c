/** Replaces the nondeterministic globals (clocks, randomness, timers) with ones that throw while protocol code runs. */

const FORBIDDEN_FUNCTIONS = ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask', 'fetch', 'requestAnimationFrame'] as const

export class ImpureCall extends Error {
  static override readonly name = 'ImpureCall'
  readonly code = 'impure'
}

function forbidden(name: string): () => never {
  return () => {
    throw new ImpureCall(`${name} was called during a protocol step, which must be deterministic`)
  }
}

interface Replacement {
  readonly owner: object
  readonly name: string
}

/** Node has `Temporal` from version 26. */
const TEMPORAL_NOW: object = Reflect.get(globalThis, 'Temporal')?.Now ?? {}
const TEMPORAL_READINGS = ['instant', 'zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO']

const REPLACED: readonly Replacement[] = [
  { owner: Math, name: 'random' },
  { owner: performance, name: 'now' },
  { owner: crypto, name: 'getRandomValues' },
  { owner: crypto, name: 'randomUUID' },
  { owner: process, name: 'hrtime' },
  { owner: process, name: 'nextTick' },
  ...TEMPORAL_READINGS.map((name) => ({ owner: TEMPORAL_NOW, name })),
  ...FORBIDDEN_FUNCTIONS.map((name) => ({ owner: globalThis, name })),
]

/** Returns a Date that supports `instanceof`, but throws when constructed or asked for the time. */
function forbiddenDate(real: DateConstructor): DateConstructor {
  const refuse = forbidden('Date')
  return new Proxy(real, {
    apply: refuse,
    construct: refuse,
    get: (target, name, receiver) => (name === 'now' ? refuse : Reflect.get(target, name, receiver)),
  })
}

/** Runs synchronous work with the nondeterministic globals replaced, and always restores them. */
export function withPureGlobals<T>(work: () => T): T {
  const undo: (() => void)[] = []
  const replace = (owner: object, name: string, value: unknown): void => {
    const before = Object.getOwnPropertyDescriptor(owner, name)
    Object.defineProperty(owner, name, { value, configurable: true, writable: true })
    undo.push(() => {
      if (before === undefined) Reflect.deleteProperty(owner, name)
      else Object.defineProperty(owner, name, before)
    })
  }
  try {
    replace(globalThis, 'Date', forbiddenDate(Date))
    for (const { owner, name } of REPLACED) {
      if (Reflect.get(owner, name) !== undefined) replace(owner, name, forbidden(name))
    }
    return work()
  } finally {
    for (const restore of undo.reverse()) restore()
  }
}
