import { BadHistory } from '../bad-history-error.ts'
import type { ChunkParser } from './chunk-parser.ts'
import { lineParser } from './chunk-parser.ts'
import type { HistoryBuilder } from './history-builder.ts'
import { type JepsenLogOperation, parseJepsenLine } from './syntax/jepsen-log-line.ts'
import { BadForm, Unfinished } from './syntax/json-edn-reader.ts'

const MAX_QUOTED_CHARS = 40

/** Parses Jepsen's text formats: history.txt, in which every line is an operation, and the log, whose non-operation lines are skipped. */
export function jepsenLogParser(builder: HistoryBuilder, file: string): ChunkParser {
  /** The error for the first line that is no operation. */
  let firstOther: BadHistory | undefined
  let otherLines = 0
  /** Whether the file is a log and not history.txt; undefined before the first operation. */
  let isLog: boolean | undefined
  const formatError = (text: string, line: number): BadHistory =>
    new BadHistory(line, `not JSON, not EDN, and not a Jepsen log line: ${text.trim().slice(0, MAX_QUOTED_CHARS)}`, file)
  const lines = lineParser(file, (text, line, ended) => {
    if (text.trim() === '') return
    let operation: JepsenLogOperation | null
    try {
      operation = parseJepsenLine(text)
    } catch (error) {
      if (!(error instanceof Unfinished || error instanceof BadForm)) throw error
      if (ended) throw new BadHistory(line, 'the value of this operation cannot be read (write nil for no value)', file)
      return builder.addTruncated(text, line)
    }
    if (operation !== null) {
      isLog ??= !operation.bare
      return builder.add(operation.fields, line)
    }
    firstOther ??= formatError(text, line)
    otherLines += 1
    // Reject a damaged operation line instead of skipping it as log output.
    if (isLog === false || /\t:[a-z]/.test(text)) throw formatError(text, line)
  })
  return {
    push: lines.push,
    end() {
      lines.end()
      if (firstOther !== undefined && isLog !== true) throw firstOther
      if (otherLines > 0) builder.countSkipped('line of a log', 'lines of a log', otherLines)
    },
  }
}
