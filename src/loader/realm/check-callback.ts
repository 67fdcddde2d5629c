/** Returns the callback, or throws the error that Node throws for a value that is no function. */
export function checkCallback(callback: unknown): CallableFunction {
  if (typeof callback === 'function') return callback
  const error = new TypeError(`The "callback" argument must be of type function. Received ${typeof callback}`)
  throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' })
}
