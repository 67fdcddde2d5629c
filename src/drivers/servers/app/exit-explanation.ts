/** Says how a command of the application has ended, with its error and the end of its log. */

import { failedJobIn } from '../../../application/background-jobs.ts'
import { describeExit } from '../../../util/io/exit-status.ts'
import { quotation } from '../../../util/quotation.ts'
import type { ApplicationExit } from '../../driver.ts'
import { lastLinesOf, type ProgramExit, withLogTail } from '../process/program-runner.ts'

/** The line with which Node.js, Python, Java, Go and Rust report an uncaught error. */
const ERROR_LINE = /^(?:[\w.]*(?:[Ee]rror|Exception)(?: \[\w+\])?:|psycopg2?\.errors\.|Exception in thread|panic:|thread .* panicked)/
const MAX_ERROR_CHARACTERS = 200

export interface ExplainedExit extends ApplicationExit {
  readonly text: string
}

/** `name` is that of the command, or null if `start` names none. */
export function explainExit(name: string | null, programExit: ProgramExit, isStarting: boolean): ExplainedExit {
  const job = failedJobIn(programExit.output)
  const exit = job === null ? programExit : { ...job, signal: null }
  const owner = name === null ? 'the application' : `the command "${name}"`
  const subject = job === null ? owner : `a background process (&) of ${owner}`
  const when = isStarting ? 'before it was ready' : 'by itself'
  const hint = exit.code === 0 ? ' (it must stay in the foreground)' : ''
  // A runtime may print hundreds of lines after the error itself, such as a stack or the fields of an object.
  const errorLine = exit.output.split('\n').findLast((line) => ERROR_LINE.test(line.slice(0, MAX_ERROR_CHARACTERS)))
  const error = exit.code === 0 ? undefined : errorLine?.slice(0, MAX_ERROR_CHARACTERS).trim()
  const quoted = error === undefined ? '' : `, after ${quotation(error)}`
  const text = withLogTail(`${subject} ended ${when}, with ${describeExit(exit)}${hint}${quoted}`, exit.output)
  return { code: exit.code, error, lastLines: lastLinesOf(exit.output), text }
}
