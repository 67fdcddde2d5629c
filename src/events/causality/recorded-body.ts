/** Reads the body of a recorded datagram, which has one line of JSON for each message. */
import { isObject } from '../../util/schema.ts'

/** Returns the fields of one message. Of a line that was cut short, it returns those that are left. */
export function parseBodyLine(line: string): Readonly<Record<string, unknown>> {
  return parseFields(line) ?? parseCutBody(line)
}

/** Parses the start of a body that was cut short: all before its last comma. The field `…` says that more followed. */
export function parseCutBody(line: string): Readonly<Record<string, unknown>> {
  let [closers, start] = ['', '{}']
  for (const { 0: token, index } of line.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"?|[{}[\],]/g)) {
    if (token === '{' || token === '[') closers = `${token === '{' ? '}' : ']'}${closers}`
    else if (token === '}' || token === ']') closers = closers.slice(1)
    else if (token === ',') start = `${line.slice(0, index)}${closers}`
  }
  return { ...parseFields(start), '…': 'cut short' }
}

function parseFields(text: string): Readonly<Record<string, unknown>> | null {
  try {
    const value: unknown = JSON.parse(text)
    return isObject(value) ? value : null
  } catch {
    return null
  }
}
