/** An operation as Jepsen prints it for people, in history.txt and among the lines of its log: `3	:invoke	:write	4`. */
import { BadForm, FormReader, Unfinished } from './forms.ts'

/** The name of a process has a hundred characters at most: without a bound, a long word with colons in a log would be searched again from each of them. */
const OPERATION = /(?:^|[\s\]:])([\w:.-]{1,100})[ \t]+:(invoke|ok|fail|info)[ \t]+:?([^\s:]+)(?:[ \t]+(.*))?$/

export interface PrintedOperation {
  readonly fields: Record<string, unknown>
  /** Nothing stands before it, as in history.txt. */
  readonly bare: boolean
}

/** Null for a line that is no operation. Throws Unfinished or BadForm where its value cannot be read: Jepsen prints `nil` where there is none. */
export function jepsenLine(text: string): PrintedOperation | null {
  const found = OPERATION.exec(text)
  if (found === null) return null
  const [, process, type = '', f, rest = ''] = found
  return { fields: { process, type, f, ...valueAndError(rest, type) }, bare: found.index === 0 && /^\S/.test(text) }
}

/** The value stands first, and an error may follow. Where nothing is known or nothing happened, the error may stand there alone, in whatever words. */
function valueAndError(text: string, type: string): { readonly value: unknown; readonly error?: string } {
  const reader = new FormReader(`${text}\n`, 'edn')
  try {
    const value = reader.typedValue()
    const more = reader.text.slice(reader.at)
    if (!/^ *(?:\t|\s*$)/.test(more)) throw new BadForm(reader.at, 'more than one value')
    return more.trim() === '' ? { value } : { value, error: more.trim() }
  } catch (error) {
    const told = error instanceof Unfinished || error instanceof BadForm
    if (told && (type === 'fail' || type === 'info')) return { value: text, error: text }
    throw error
  }
}
