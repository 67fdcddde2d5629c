/** A line of a real server's log that names a finding: the first fatal one of a crash, or one that its service file forbids. */

/** The type of the node event for a forbidden line. It comes again, with `isUpdate`, when the excerpt is complete. */
export const FATAL_LINE_EVENT = 'fatal-line'

/** All texts are without secrets. */
export interface FatalLine {
  readonly line: string
  /** The line without what differs from run to run. Equal signatures are one finding. */
  readonly signature: string
  /** The log from just before the line on, which has the stack. */
  readonly excerpt: string
}

/** What precedes the time of day is the logger's own, such as a pid, a role and a date. */
const UP_TO_TIME = /^.{0,40}?\d\d:\d\d:\d\d[.,\d]*/
/** A place in the source tells two assertions apart. Any other word with a digit may be an address, an id or a count. */
const PLACE_OR_WORD = /(\.[a-z]{1,5}:\d+)|\w+/g

export function signatureOf(line: string): string {
  const general = (word: string, place: string | undefined): string => place ?? (/\d/.test(word) ? 'N' : word)
  return line.replace(UP_TO_TIME, '').replace(PLACE_OR_WORD, general).trim()
}

/** Returns the fatal line that an event of a run has, if any. */
export function fatalLineOf({ type, fatal, event }: Readonly<Record<string, unknown>>): FatalLine | undefined {
  if (type === 'exit') return fatal as FatalLine | undefined
  return type === 'node' && Object(event).type === FATAL_LINE_EVENT ? (event as FatalLine) : undefined
}
