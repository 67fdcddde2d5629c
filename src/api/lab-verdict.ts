/** Decides whether a lab of the TypeScript API has failed when it closes, and makes sure that the caller learns of it. */
import type * as Api from '../api-types.ts'
import { exit } from '../util/exit-code-table.ts'
import { conclude } from '../verdict/conclusion.ts'
import { labFailureOf } from './lab-failure.ts'
import type { LabEnding } from './lab-thread-messages.ts'

/** The failures that no `close()` has thrown, because a signal or the end of the program closed the lab. */
const unreported = new Set<Error>()

function reportAtExit(): void {
  for (const { message } of unreported) process.stderr.write(`splitbrain: close() was not called on a lab that failed: ${message}\n`)
  if (unreported.size > 0) process.exitCode ||= 1
}

export class LabVerdict {
  readonly warnings: Api.LabWarning[] = []
  readonly #isStrict: boolean
  #hasEnded = false
  #failure: Error | null = null

  constructor({ strict }: { readonly strict: boolean }) {
    this.#isStrict = strict
  }

  onWarning(warning: Api.LabWarning): void {
    this.warnings.push(warning)
    process.emitWarning(warning.message, { type: 'SplitbrainWarning', code: warning.code })
  }

  onEnd(ending: LabEnding): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#failure = failureOf(ending, this.warnings, this.#isStrict)
    if (this.#failure === null) return
    unreported.add(this.#failure)
    if (!process.listeners('exit').includes(reportAtExit)) process.on('exit', reportAtExit)
  }

  /** Throws only once, so that a test can expect the failure and still close the lab in its cleanup. */
  throwIfFailed(): void {
    if (this.#failure !== null && unreported.delete(this.#failure)) throw this.#failure
  }
}

function failureOf({ violated, undecided }: LabEnding, warnings: readonly Api.LabWarning[], isStrict: boolean): Error | null {
  const codes = [violated === null ? exit.passed : exit.failed, ...undecided.map(() => exit.unknown)]
  if (conclude({ codes, warnings, strict: isStrict }) === exit.passed) return null
  if (violated !== null) return labFailureOf(violated)
  const reasons = [...undecided, ...(isStrict ? warnings.map(({ message }) => message) : [])]
  const message = ['the lab has no verdict:', ...reasons].join('\n  ')
  return Object.assign(new Error(message), { code: 'unknown' as const, warnings: [...warnings] }) satisfies Api.NoVerdict
}
