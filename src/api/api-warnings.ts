/** The warnings of the TypeScript API. Earlier releases ignored what these report, so only a strict caller gets an error. */
import type * as Api from '../api-types.ts'
import { nearestWord } from '../util/nearest-word.ts'

/** The error codes of `expect`, `check` and `run`. */
const ASSERTION_CODES = ['expected', 'check', 'lab']

export class WarningLog {
  readonly warnings: Api.LabWarning[] = []
  readonly strict: boolean

  constructor({ strict }: { readonly strict: boolean }) {
    this.strict = strict
  }

  add(warning: Api.LabWarning): void {
    this.warnings.push(warning)
    process.emitWarning(warning.message, { type: 'SplitbrainWarning', code: warning.code })
  }

  /** Reports each property of `options` that is not among `known`. */
  checkOptions(method: string, options: object, known: readonly string[]): void {
    for (const name of Object.keys(options)) this.checkName(`${method} has no option`, name, known)
  }

  checkName(problem: string, name: string, known: readonly string[]): void {
    if (known.includes(name)) return
    const near = nearestWord(name, known)
    this.reportIgnored(`${problem} "${name}". ${near === undefined ? `Available: ${known.join(', ')}` : `Did you mean "${near}"?`}`)
  }

  /** Reports a second argument of a method that takes one. A number is left alone, because `map` and `forEach` pass an index. */
  checkNoMoreArguments(method: string, [extra]: readonly unknown[]): void {
    if (extra !== undefined && typeof extra !== 'number') this.reportIgnored(`${method} takes one string, and has no options`)
  }

  /** `do` only returns its answer, which a caller can overlook. Callers that are not strict may well test for these answers. */
  checkAnswer(line: string, { status, code = '', text }: Api.Answer): void {
    if (!this.strict || (status !== 'refused' && !ASSERTION_CODES.includes(code))) return
    const advice = status === 'refused' ? 'Correct the command' : 'Assert with lab.expect(), with "not" if the claim should be false'
    this.add({ code: 'hidden-failure', message: `"${line}" answered ${status}: ${text?.split('\n')[0]}. ${advice}` })
  }

  /** Warns of an argument that has no effect. Throws instead if the caller is strict. */
  reportIgnored(message: string): void {
    const warning = { code: 'unknown-option', message }
    if (this.strict) throw Object.assign(new TypeError(message), { code: 'usage', warnings: [warning] })
    if (!this.warnings.some((earlier) => earlier.message === message)) this.add(warning)
  }
}
