/** Entry point of the subprocess that checks a history on its standard input. The arguments are the model, the history's name, the parent's pid and the model's options as JSON. */
import { BadHistory } from '../../history/bad-history-error.ts'
import { messageOf } from '../../util/error-message.ts'
import { exitWithParent } from '../../util/io/exit-with-parent.ts'
import { checkHistoryBytes } from './check-file.ts'
import type { FileVerdict } from './file-verdict.ts'

export type CheckSubprocessResult =
  { readonly verdict: FileVerdict } | { readonly badHistory: Pick<BadHistory, 'line' | 'why' | 'file'> } | { readonly error: string }

const [model = '', name = '', parentPid, options = '{}'] = process.argv.slice(2)
exitWithParent(Number(parentPid))
process.on('disconnect', () => process.exit(0))

async function runCheck(): Promise<CheckSubprocessResult> {
  try {
    return { verdict: await checkHistoryBytes(process.stdin, name, model, undefined, JSON.parse(options)) }
  } catch (error) {
    if (error instanceof BadHistory) return { badHistory: { line: error.line, why: error.why, file: error.file } }
    return { error: messageOf(error) }
  }
}

process.send?.(await runCheck(), () => process.exit(0))
