/** The outcomes that earlier versions saved for the same steps, so that their schedule files replay without a warning. */
import type { Step } from '../../events/step-types.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Json } from '../../util/exact-json.ts'
import { checksumOf } from '../../util/io/bytes.ts'
import { describeChoice } from './choice-text.ts'
import { changesBetween } from './handler-parts.ts'
import type { Choice } from './schedule.ts'

/** Earlier versions did not say that a client gives up, and listed the losses of a crash and a wipe again at the restart. */
export class EarlierSteps {
  /** The last state of each process while it was up. */
  readonly #states = new Map<EndpointId | null, Json>()
  readonly #crashed = new Set<EndpointId | null>()

  constructor(starts: readonly Step[]) {
    for (const { process, state } of starts) this.#states.set(process, state)
  }

  /** Returns the forms that the step had in earlier versions. Call for each step, in order. */
  of(choice: Choice, step: Step): Step[] {
    const { kind, process, state } = step
    if (kind === 'crash') this.#crashed.add(process)
    const hasRestarted = step.handlers.length > 0 && this.#crashed.delete(process)
    const changes = hasRestarted ? changesBetween(this.#states.get(process) ?? null, state) : step.changes
    if (!this.#crashed.has(process)) this.#states.set(process, state)
    const handlers = step.handlers.filter(({ givesUp }) => !givesUp)
    const oldest = { ...step, handlers, changes, ...(kind === 'timer' && { text: describeChoice(choice, { handlers }) }) }
    return [step, oldest].map(withHandlerNamedByWords)
  }
}

/** Earlier versions left out of an outcome the first handler whose words were all in the sentence, which could be another or none. */
function withHandlerNamedByWords(step: Step): Step {
  const namedHandler = step.handlers.findIndex(({ cause }) => cause.split(' ').every((word) => step.text.includes(word)))
  return { ...step, namedHandler }
}

/** A string in either kind of quotes, which may be cut off; or the name before a value of an operation. */
const STRING_OR_NAME = /"(?:[^"\\]|\\.)*(?:"|\\?$)|'[[{(][^']*(?:'|$)|(?<= )[^\s="]+=/g
/** The description of bytes, in double quotes: its size, and then hexadecimal digits or text, and perhaps a checksum. */
const BYTES = /^"\((\d+) bytes?(?: ([\da-f]+))?(?:: )?(.*?)(?: #([\da-f]+))?\)"$/
/** Where a long value was cut off. Bytes and long strings have ellipses of their own. */
const CUT = /(?<!characters\))…(?! #[\da-f]+\)|\(\d+ characters\))/
const TEXT_BYTES = /\(\d+ bytes: /
/** What earlier versions did not write: names of values, bytes as text, and single quotes. */
const NEWER_FORMS = [/ [^\s="]+=/, TEXT_BYTES, /\(\d bytes? [\da-f]+: /, /'[[{(]/]

/** Dynamo's event `hints-kept`, and its sentence in version 0.7.0. */
const FIRST_HINT = [/ keeps a copy of key (.*) as a hint, until it reaches (\w+)$/, ' keeps hints for $2, first for key $1'] as const

/** The note of Dynamo's get about siblings, and its words up to version 0.8.0. */
const SIBLINGS_NOTE = [' concurrent values (siblings): put ', ' values side by side: put '] as const
/** The sentence that explains a refusal, in a message or after the code of a failed operation. Any version may word it differently. */
const REASON = /(?<=\bwhy: )"[^" ]* (?:[^"\\]|\\.)*"|(?<= ends: (?:failed|outcome unknown), [\w-]+, )(?!found ).*/g

/** The answer of a write or of an empty read. Up to version 0.8.0, both were `ok null`. */
const EMPTY_ANSWER = /(?<= ends: |\breply <\S+ )(?:ok|none)(?=$|>| \()/
const EARLIER_EMPTY_ANSWER = 'ok null'

/** The id of a call, after the fields of its message. */
const CALL = / \(call ([^\s)]+)\)/
/** Up to version 0.8.0, the id of a call was the last field of its message. */
const CALL_FIELD = /(?:(, )| \{)\$(?:call|replyTo): "([^"]*)"\}/
/** The end of a long message that was cut off before or within that field. */
const CUT_FIELDS = /(?:,(?: (?:\$[^…]*)?)?)?…(?=(?: (?:to|from|for) [^…]*)?$)/

/** Returns a saved line with the id of its call where today's line has it. */
function withCallAsNow(saved: string, now: string): string {
  if (CALL.test(saved) || !CALL.test(now)) return saved
  if (CALL_FIELD.test(saved)) return saved.replace(CALL_FIELD, (_, comma, id) => `${comma === undefined ? '' : '}'} (call ${id})`)
  const [head = '', tail] = saved.split(CUT_FIELDS)
  const [, , tailNow] = now.split(CALL)
  return now.startsWith(head) && tail === tailNow ? now : saved
}

/** Whether a saved line of an outcome says the same as today's line, perhaps in the words of an earlier version. */
export function isSameLine(savedLine: string, lineNow: string): boolean {
  const answered = savedLine.includes(EARLIER_EMPTY_ANSWER) ? lineNow.replace(EMPTY_ANSWER, EARLIER_EMPTY_ANSWER) : lineNow
  const now = answered.replace(REASON, '""')
  const saved = withCallAsNow(savedLine.replace(REASON, '""'), now)
  if (saved === now.replace(...FIRST_HINT).replace(...SIBLINGS_NOTE)) return true
  if (saved === now || !NEWER_FORMS.some((form) => form.test(now) && !form.test(saved))) return saved === now
  // An outcome has one space for each run of spaces. The checksum of such text is lost, so only its size can be compared with hex.
  const sizesOnly = !TEXT_BYTES.test(saved) && TEXT_BYTES.test(canonical(now, false).text)
  const [before, after] = [canonical(saved, sizesOnly), canonical(now, sizesOnly)]
  // With other wording, a long value is cut off at another place.
  return (
    before.text === after.text ||
    (before.isCut && after.text.startsWith(before.text)) ||
    (after.isCut && before.text.startsWith(after.text))
  )
}

/** Returns the line in a form that is the same for all versions, up to its first cut. */
function canonical(line: string, sizesOnly: boolean): { readonly text: string; readonly isCut: boolean } {
  const [head = '', ...rest] = line.split(CUT)
  const text = head.replace(STRING_OR_NAME, (token) => (/^["']/.test(token) ? canonicalString(token, sizesOnly) : ''))
  // The last word before a cut may be the beginning of a name.
  return rest.length === 0 ? { text, isCut: false } : { text: text.replace(/ [^\s"]*$/, ' '), isCut: true }
}

/** Puts a string in double quotes, and gives bytes by their size and checksum. */
function canonicalString(token: string, sizesOnly: boolean): string {
  const quoted = token.startsWith("'") ? token.replaceAll('"', '\\"').replaceAll("'", '"') : token
  if (!/^"(?:[^"\\]|\\.)*"$/.test(quoted)) return /^"(?:\(|$)/.test(quoted) ? '' : quoted
  const [, size, hex, text = '', checksum] = BYTES.exec(quoted) ?? []
  if (size === undefined) return quoted
  if (sizesOnly) return `(${size} bytes)`
  const bytes = hex === undefined ? Buffer.from(text.replace(/\\(.)/g, '$1')) : Buffer.from(hex, 'hex')
  return checksum === undefined && bytes.length !== Number(size) ? quoted : `(${size} bytes #${checksum ?? checksumOf(bytes)})`
}
