/** A violated invariant. The host halts the node that throws it, and reports the message. */
export class AssertionFailed extends Error {
  static override readonly name = 'AssertionFailed'
  readonly code = 'invariant'
}

/**
 * Asserts an invariant, in production too: a faulty node must stop rather than spread the damage. On hot paths, pass an interpolated
 * message as a function, since building it costs more than the test.
 */
export function assert(condition: unknown, message: string | (() => string)): asserts condition {
  if (!condition) throw new AssertionFailed(typeof message === 'string' ? message : message())
}

export function unreachable(value: never): never {
  throw new AssertionFailed(`unreachable: ${JSON.stringify(value)}`)
}
