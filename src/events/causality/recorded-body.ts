/** Reads the body of a recorded datagram, which has one line of JSON for each message. */
import { PROBE_KEY } from '../../protocol/endpoint-ids.ts'
import { isObject } from '../../util/schema.ts'

/** Returns the fields of one message. Of a line that was cut short, it returns those that are left. */
export function parseBodyLine(line: string): Readonly<Record<string, unknown>> {
  return parseFields(line) ?? parseCutBody(line)
}

/** The key of the health probe as JSON spells it, which begins with a backslash, with the number that a mode may append. */
const PROBE_KEYS = new RegExp(`\\${JSON.stringify(PROBE_KEY).slice(1, -1)}\\d*`, 'g')

/** Like `parseBodyLine`, for display. A message may carry a request of the probe beside those of clients, as a log does. */
export function parseShownLine(line: string): Readonly<Record<string, unknown>> {
  return parseBodyLine(line.replace(PROBE_KEYS, '(health probe)'))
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
