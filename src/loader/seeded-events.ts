/** The web classes whose instances record when they were made: events, also those of an abort, and files. */

type Stamp = (made: object, args: readonly unknown[]) => void

const EVENT_CLASSES = ['Event', 'CustomEvent', 'MessageEvent', 'CloseEvent', 'ErrorEvent']

/**
 * Returns a stand-in for one of Node's global classes, which calls `stamp` for each instance. It reads the class only when it is used,
 * because Node loads its HTTP client for `MessageEvent`.
 */
function stampingClass(name: string, stamp: Stamp): unknown {
  const real = (): ObjectConstructor => Reflect.get(globalThis, name)
  // A bound function can be constructed, and has no `prototype` that the proxy would have to report.
  const StandIn: object = new Proxy(Object.bind(null), {
    apply: (_, self, args) => Reflect.apply(real(), self, args),
    construct(_, args, subclass) {
      const made: object = Reflect.construct(real(), args, subclass === StandIn ? real() : subclass)
      if (subclass === StandIn) hide(made, 'constructor', StandIn)
      stamp(made, args)
      return made
    },
    get: (_, key, receiver) => Reflect.get(real(), key, receiver),
    set: (_, key, value, receiver) => Reflect.set(real(), key, value, receiver === StandIn ? real() : receiver),
    has: (_, key) => key in real(),
  })
  return StandIn
}

/** Adds a member that is not enumerable, like the one of the prototype that it hides. */
function hide<T extends object>(owner: T, key: string, value: unknown): T {
  return Object.defineProperty(owner, key, { value, writable: true, configurable: true })
}

/** Returns the event classes, `AbortController` and `AbortSignal` on the monotonic clock `nowMs`. */
export function eventClasses(nowMs: () => number, timeout: (ms: number) => AbortSignal): Record<string, unknown> {
  const stampEvent = (event: object): void => void hide(event, 'timeStamp', nowMs())
  const classes = EVENT_CLASSES.filter((name) => name in globalThis).map((name) => [name, stampingClass(name, stampEvent)])
  // Node makes the event of an abort itself, and passes it to this method at once.
  const stampAborts = (signal: AbortSignal): AbortSignal =>
    hide(signal, 'dispatchEvent', (event: Event) => {
      if (event.isTrusted) stampEvent(event)
      return EventTarget.prototype.dispatchEvent.call(signal, event)
    })
  const statics = { timeout, any: Object.freeze((signals: AbortSignal[]) => stampAborts(AbortSignal.any(signals))) }
  return {
    ...Object.fromEntries(classes),
    AbortController: stampingClass('AbortController', (made) => stampAborts((made as AbortController).signal)),
    AbortSignal: new Proxy(AbortSignal, { get: (target, key) => Reflect.get(Object.hasOwn(statics, key) ? statics : target, key) }),
  }
}

/** Returns a `File` whose `lastModified` is by default the time of the wall clock `wallMs`. */
export function fileClass(wallMs: () => number): unknown {
  return stampingClass('File', (file, [, , options]) => {
    if (Object(options).lastModified === undefined) hide(file, 'lastModified', Math.floor(wallMs()))
  })
}
