/** `events.once` and `events.on`, with the promises of the context. */
import type { EventEmitter } from 'node:events'

type Source = EventEmitter | EventTarget
type Listener = (...args: unknown[]) => void
type Result = IteratorResult<unknown[], undefined>

export interface Abortable {
  readonly signal?: AbortSignal | undefined
}

interface EventOptions extends Abortable {
  /** The events that end the iteration. */
  readonly close?: readonly string[]
}

interface Reader {
  resolve(result: Result): void
  reject(error: unknown): void
}

export const nothing = (): void => {}
const isEmitter = (source: Source): source is EventEmitter => typeof (source as EventEmitter).on === 'function'

export function abortError(signal: AbortSignal): Error {
  return Object.assign(new Error('The operation was aborted', { cause: signal.reason }), { name: 'AbortError', code: 'ABORT_ERR' })
}

/** Adds a listener, and returns the function that removes it. */
function listen(source: Source, name: string, listener: Listener): () => void {
  if (isEmitter(source)) source.on(name, listener)
  else source.addEventListener(name, listener)
  return () => (isEmitter(source) ? source.removeListener(name, listener) : source.removeEventListener(name, listener))
}

/** Like `listen`, for the error of an abort. */
export function onAbort(signal: AbortSignal | undefined, listener: (error: Error) => void): () => void {
  return signal === undefined ? nothing : listen(signal, 'abort', () => listener(abortError(signal)))
}

function subscribe(
  source: Source,
  name: string,
  { signal, close = [] }: EventOptions,
  handlers: { event(args: unknown[]): void; error(error: unknown): void; close?(): void },
): () => void {
  if (signal?.aborted) throw abortError(signal)
  const removers = [
    listen(source, name, (...args) => handlers.event(args)),
    name !== 'error' && isEmitter(source) ? listen(source, 'error', handlers.error) : nothing,
    onAbort(signal, handlers.error),
    ...close.map((event) => listen(source, event, () => handlers.close?.())),
  ]
  return () => {
    for (const remove of removers) remove()
  }
}

export async function once(source: Source, name: string, options: Abortable = {}): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const ending = (settle: Listener) => (value: unknown) => {
      unsubscribe()
      settle(value)
    }
    const unsubscribe = subscribe(source, name, { signal: options.signal }, { event: ending(resolve), error: ending(reject) })
  })
}

export function on(source: Source, name: string, options: EventOptions = {}): AsyncIterable<unknown[]> {
  const END: Result = { value: undefined, done: true }
  const unread: ((reader: Reader) => void)[] = []
  const readers: Reader[] = []
  let isClosed = false
  const deliver = (settle: (reader: Reader) => void): void => {
    const reader = readers.shift()
    if (reader === undefined) unread.push(settle)
    else settle(reader)
  }
  const close = (): Promise<Result> => {
    isClosed = true
    unsubscribe()
    for (const reader of readers.splice(0)) reader.resolve(END)
    return Promise.resolve(END)
  }
  const fail = (error: unknown): void => {
    deliver((reader) => reader.reject(error))
    close()
  }
  const event = (value: unknown[]): void => deliver((reader) => reader.resolve({ value, done: false }))
  const unsubscribe = subscribe(source, name, options, { event, error: fail, close })
  const next = (): Promise<Result> =>
    new Promise((resolve, reject) => {
      if (unread.length > 0) unread.shift()?.({ resolve, reject })
      else if (isClosed) resolve(END)
      else readers.push({ resolve, reject })
    })
  const iterator = { next, return: close, throw: fail, [Symbol.asyncIterator]: (): AsyncIterator<unknown[]> => iterator as never }
  return iterator
}
