/** Thrown when an invariant is violated. The runtime or simulator halts the node that throws it, and reports the message. */
export class AssertionFailed extends Error {
  static override readonly name = 'AssertionFailed'
  readonly code = 'invariant'
}

/** Throws unless the condition holds, in production too, so a faulty node stops early. Pass a costly message as a function. */
export function assert(condition: unknown, message: string | (() => string)): asserts condition {
  if (!condition) throw new AssertionFailed(typeof message === 'string' ? message : message())
}

export function unreachable(value: never): never {
  throw new AssertionFailed(`unreachable: ${JSON.stringify(value)}`)
}
