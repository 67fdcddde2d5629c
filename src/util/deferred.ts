/** A promise with its `resolve` and `reject` functions, which may be rejected before anyone awaits it. */
export interface Deferred<T> {
  readonly promise: Promise<T>
  resolve(value: T): void
  reject(error: Error): void
}

export function deferred<T>(): Deferred<T> {
  const resolvers = Promise.withResolvers<T>()
  // Prevent an unhandled rejection if the promise is never awaited. Callers that await it still get the error.
  resolvers.promise.catch(() => {})
  return resolvers
}
