/** Takes the values of a login from an answer, or from what a command prints. */

import type { ValueSource } from '../../../../application/login-steps.ts'
import type { Selector } from '../../../../protocol/answer-statements.ts'
import { percentDecoded } from '../../../../secrets/masking/unescaped-text.ts'
import { parseJson, select } from '../../../../util/json-path.ts'
import type { HttpAnswer } from '../exchange.ts'
import type { CookieJar } from './cookie-jar.ts'

const ASSIGNMENT = /^(?:export )?([A-Za-z_]\w*)=(?:"(.*)"|'(.*)'|(.*?))[ \t]*$/gm
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }

/** Returns the values of the lines `NAME=value`. Of several with one name, the last counts. */
export function printedValues(output: string): Map<string, string> {
  const lines = [...output.matchAll(ASSIGNMENT)].map(([, name = '', ...forms]) => [name, forms.find(Boolean) ?? ''] as const)
  return new Map(lines.filter(([, value]) => isUsable(value)))
}

/** `answers` are those to one request and its redirects. The first that has the value gives it. */
export function valueOfAnswers(source: ValueSource, answers: readonly HttpAnswer[], jar: CookieJar): string | undefined {
  if (source.part === 'body') {
    const valueIn = ({ body, headers }: HttpAnswer): string | undefined => {
      const value = valueOfText(source.selector, body)
      return value !== undefined && /html/i.test(String(headers['content-type'])) ? withoutEntities(value) : value
    }
    return answers.map(valueIn).find(isUsable)
  }
  const texts =
    source.part === 'cookie'
      ? [percentDecoded(jar.get(source.name) ?? '')]
      : answers.flatMap(({ headers }) => headers[source.name.toLowerCase()] ?? [])
  return texts.map((text) => (source.selector === null ? text : valueOfText(source.selector, text))).find(isUsable)
}

export function valueOfText(selector: Selector, text: string): string | undefined {
  if ('pattern' in selector) {
    const match = new RegExp(selector.pattern, 'm').exec(text)
    return [match?.[1] ?? match?.[0]].find(isUsable)
  }
  const scalars = select(parseJson(text, keepLongInteger), selector).filter(
    (value) => typeof value === 'string' || typeof value === 'number',
  )
  return scalars.map(String).find(isUsable)
}

/** An integer beyond 2^53, such as a Snowflake id, would lose digits as a number. */
function keepLongInteger(_key: string, value: unknown, { source = '' }: { readonly source?: string } = {}): unknown {
  return /^-?\d{16,}$/.test(source) ? source : value
}

/** A control character could not be sent in a header or a variable. */
function isUsable(value: string | undefined): value is string {
  return value !== undefined && /^\P{Cc}+$/u.test(value)
}

function withoutEntities(html: string): string {
  return html.replace(/&(?:#(\d{1,5}|x[\da-f]{1,4})|(amp|lt|gt|quot|apos));/gi, (entity, code?: string, name = '') =>
    code === undefined ? (ENTITIES[name] ?? entity) : String.fromCodePoint(Number(`0${code}`)),
  )
}
