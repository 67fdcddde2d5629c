/** The program that judges a history file for `in-child.ts`. Arguments: the model, and the name of the history on its standard input. */
import { BadHistory } from '../history/bad-history.ts'
import { checkHistoryBytes } from './check-file.ts'
import type { Verdict } from './types.ts'

export type CheckAnswer =
  | { readonly verdict: Verdict }
  | { readonly badHistory: Pick<BadHistory, 'line' | 'why' | 'file'> }
  | { readonly error: string }

const [model = '', name = ''] = process.argv.slice(2)
// Nobody waits for the verdict any more.
process.on('disconnect', () => process.exit(0))

async function answer(): Promise<CheckAnswer> {
  try {
    return { verdict: await checkHistoryBytes(process.stdin, name, model) }
  } catch (error) {
    if (error instanceof BadHistory) return { badHistory: { line: error.line, why: error.why, file: error.file } }
    return { error: error instanceof Error ? error.message : String(error) }
  }
}

process.send?.(await answer(), () => process.exit(0))
