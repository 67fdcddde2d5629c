/** Thrown for a malformed or unreadable history. The message names the file and line. */
export class BadHistory extends Error {
  static override readonly name = 'BadHistory'
  readonly code = 'bad-history'
  /** The 1-based line in the file, or position in the event list. 0 refers to the whole file. */
  readonly line: number
  readonly why: string
  readonly file: string

  constructor(line: number, why: string, file = 'history') {
    super(`${file}${line === 0 ? '' : `:${line}`}: ${why}`)
    this.line = line
    this.why = why
    this.file = file
  }
}

export function unreadableHistoryError(path: string, cause: unknown): BadHistory {
  const { code, message } = cause as NodeJS.ErrnoException
  return new BadHistory(0, `cannot be read (${code ?? message})`, path)
}
