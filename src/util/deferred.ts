/** A promise with its `resolve` and `reject` functions. Node 20 lacks `Promise.withResolvers`. */
export interface Deferred<T> {
  readonly promise: Promise<T>
  resolve(value: T): void
  reject(error: Error): void
}

export function deferred<T>(): Deferred<T> {
  let resolve: (value: T) => void = () => {}
  let reject: (error: Error) => void = () => {}
  const promise = new Promise<T>((onResolve, onReject) => {
    resolve = onResolve
    reject = onReject
  })
  // Prevent an unhandled rejection if the promise is never awaited. Callers that await it still get the error.
  promise.catch(() => {})
  return { promise, resolve, reject }
}
