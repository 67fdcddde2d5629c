/** Puts the id of a write, and the values of `setup` and of the login, into a request or a command. Other text in braces stays. */
import { protectSelections } from '../../../application/graphql-selections.ts'
import type { HttpRequestTemplate } from '../../../protocol/mode.ts'
import type { HttpRequest } from './exchange.ts'
import { UnusableAnswer } from './failures.ts'

export type Values = ReadonlyMap<string, string>

const PLACEHOLDER = /\{([A-Za-z_]\w*)\}/g
/** In a shell line, `${NAME}` is a variable. */
const SHELL_PLACEHOLDER = /(?<!\$)\{([A-Za-z_]\w*)\}/g
const SHELL_VARIABLE = /\$\{?([A-Za-z_]\w*)/g
/** These characters mean the same to a shell within any quotes and outside them. */
const SHELL_WORD = /^[\w@%+=:,./-]*$/

/** Returns the names that stand in braces. */
export function namesIn(text: string): string[] {
  return [...text.matchAll(PLACEHOLDER)].map(([, name = '']) => name)
}

export function namesInCommand(script: string): string[] {
  return [...namesIn(script), ...[...script.matchAll(SHELL_VARIABLE)].map(([, name = '']) => name)]
}

/** Each value is escaped as its place requires. */
export function fillRequest({ method, path, headers, body }: HttpRequestTemplate, values: Values): HttpRequest {
  const fill = (text: string, encode = (value: string): string => value): string =>
    text.replace(PLACEHOLDER, (placeholder, name: string) => (values.has(name) ? encode(values.get(name) ?? '') : placeholder))
  const [folders = '', query] = path.split(/(?=\?)(.*)/)
  const target = fill(folders, (value) => percentEncoded(value).replaceAll('%2F', '/')) + fill(query ?? '', percentEncoded)
  const given = Object.fromEntries(Object.entries(headers).map(([name, text]) => [name.toLowerCase(), fill(text)]))
  if (body === null) return { method, path: target, headers: given, body }
  const template = protectSelections(body, [...values.keys()])
  const type = given['content-type'] ?? contentTypeOf(fill(template, percentEncoded))
  const encode = /json/i.test(type) ? inJsonString : /urlencoded/i.test(type) ? percentEncoded : undefined
  return { method, path: target, headers: { 'content-type': type, ...given }, body: fill(template, encode) }
}

/** Returns the shell line, and the values as its variables. Throws UnusableAnswer rather than let a value become shell code. */
export function fillCommand(line: string, values: Values): { readonly script: string; readonly variables: Record<string, string> } {
  const script = line.replace(SHELL_PLACEHOLDER, (placeholder, name: string) => {
    const value = values.get(name)
    if (value === undefined || SHELL_WORD.test(value)) return value ?? placeholder
    throw new UnusableAnswer(`cannot take {${name}}, whose value has characters that a shell would interpret; write "$${name}" instead`)
  })
  return { script, variables: Object.fromEntries(values) }
}

function percentEncoded(value: string): string {
  return encodeURIComponent(value.toWellFormed())
}

function inJsonString(value: string): string {
  return JSON.stringify(value).slice(1, -1)
}

function contentTypeOf(body: string): string {
  if (/^\s*[{[]/.test(body)) return 'application/json'
  return /^[\w.%[\]-]+=\S*$/.test(body) ? 'application/x-www-form-urlencoded' : 'text/plain; charset=utf-8'
}
