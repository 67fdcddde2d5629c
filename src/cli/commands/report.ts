/** `splitbrain report [RUN]`: regenerates a run's HTML page. The folder of an ended run always yields the same bytes. */

import { statSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { SharingOptions } from '../../report/sharing/shared-view.ts'
import { exit } from '../../util/exit-code-table.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { guardOutputs } from '../../util/io/output-guard.ts'
import { outputKinds } from '../../util/io/output-kinds.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLine } from '../context.ts'

export async function reportCommand(context: CliContext, run: string, out: string | null, sharing: SharingOptions): Promise<number> {
  const folder = await context.modules.findRun(run)
  const file = out ?? join(folder, 'report.html')
  if (statSync(file, { throwIfNoEntry: false })?.isDirectory() === true) throw new UsageError(`--out ${file} is a folder; name a file`)
  if (out === null) guardOutputs([{ option: 'report', path: file, kind: outputKinds.page }])
  const bytes = await context.modules.writePage(folder, file, sharing).catch((error: unknown) => {
    // If the page cannot be written to the run folder (another owner, a full disk), suggest `--out`. Rethrow other errors.
    if (out !== null || !(error instanceof EnvironmentFailure)) throw error
    throw new EnvironmentFailure(`${error.message}. Use --out FILE to write the report somewhere else`, error)
  })
  printLine(context.stdout, `wrote ${relative('', file)} (${Math.ceil(bytes / 1000)} kB)`)
  return exit.passed
}
