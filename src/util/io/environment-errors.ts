/** Errors caused by the environment, and helpers that turn an error into text. */
import { getSystemErrorMap } from 'node:util'
import { messageOf } from '../error-message.ts'

/** Thrown if the operating system denies a process, folder or port. This is no fault of the store under test; the run exits with code 3. */
export class EnvironmentFailure extends Error {
  static override readonly name: string = 'EnvironmentFailure'
  readonly code = 'environment'

  constructor(message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause })
  }
}

/** A server's program, such as etcd, is not installed. `splitbrain run` skips the labs that need it. */
export class ProgramNotInstalled extends EnvironmentFailure {
  static override readonly name: string = 'ProgramNotInstalled'
}

/** Real servers cannot run on this operating system. Their labs are skipped, like those of a missing program. */
export class NeedsLinux extends ProgramNotInstalled {
  static override readonly name = 'NeedsLinux'
}

/** A node exited before it was ready. `why` is the reason that the node gave for stopping, or else how its process exited. */
export class NodeDidNotStart extends Error {
  static override readonly name = 'NodeDidNotStart'
  readonly code = 'did-not-start'
  readonly node: string
  readonly why: string
  readonly damaged: boolean

  constructor(node: string, why: string, damaged = false) {
    super(`${node} did not start: ${why}`)
    this.node = node
    this.why = why
    this.damaged = damaged
  }
}

/** The host has run out of file descriptors, processes, memory or disk space. */
const EXHAUSTION_CODES: readonly unknown[] = ['EMFILE', 'ENFILE', 'EAGAIN', 'ENOMEM', 'ENOSPC', 'EDQUOT']

export function isEnvironmentFailure(error: unknown): boolean {
  return error instanceof EnvironmentFailure || (error instanceof Error && 'code' in error && EXHAUSTION_CODES.includes(error.code))
}

/** Formats a system error as its code and description: `EACCES (permission denied)`. An EnvironmentFailure gives its cause. */
export function systemReasonOf(error: unknown): string {
  if (!(error instanceof Error) || !('code' in error)) return messageOf(error)
  if (error.code === 'environment') return error.cause === undefined ? error.message : systemReasonOf(error.cause)
  const description = 'errno' in error && typeof error.errno === 'number' ? getSystemErrorMap().get(error.errno)?.[1] : undefined
  return description === undefined ? String(error.code) : `${error.code} (${description})`
}
