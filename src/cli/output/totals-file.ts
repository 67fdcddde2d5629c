/**
 * Writes the file of totals, unless someone has edited it. The table of marks cannot tell that, since the teacher may have corrected the
 * table since. So a file in the state folder records the hashes of the rows that were written.
 */

import { createHash } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { editedRows, readTotalsRows, type TotalsRow } from '../../marking/csv/totals-edits.ts'
import { sanitiseLine } from '../../marking/mark-row.ts'
import { attempt } from '../../util/attempt.ts'
import { exit } from '../../util/exit-code-table.ts'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { isStoredFile } from '../../util/io/output-guard.ts'
import { stateFolder } from '../../util/io/state-folder.ts'
import { decodeText } from '../../util/io/text-decoding.ts'
import { type CliContext, printLine } from '../context.ts'
import { writeOutputOrPrint } from './output-files.ts'

const MAX_NAMED_ROWS = 5

/** `earlier` are the files that the table gave before this run. They recognise a file without a record. Returns an exit code. */
export function writeTotals(context: CliContext, file: string, text: string, earlier: readonly string[]): number {
  const isStored = (): boolean => file !== '-' && isStoredFile(file)
  const recordPath = recordPathOf(file, context.env)
  const refusal = isStored() ? refusalOf(file, recordPath, [text, ...earlier]) : null
  if (refusal !== null) {
    printLine(context.stderr, `splitbrain: ${refusal}`)
    return exit.usage
  }
  writeOutputOrPrint(context, file, text)
  // Without its record, the file is only refused more often, so a read-only folder is no error.
  if (isStored()) attempt(() => writeRecord(recordPath, text))
  return exit.passed
}

function refusalOf(file: string, recordPath: string, ofTable: readonly string[]): string | null {
  const record = attempt(() => readBounded(recordPath).toString().split(/\s+/).filter(Boolean))
  const rows = attempt(() => readTotalsRows(decodeText(readBounded(file))))
  if (rows === undefined) return `${file} is not replaced, since it cannot be read as CSV in UTF-8. Rename or delete it, and mark again`
  const edited = editedRows(rows, [record ?? [], ...ofTable.map(hashesOf)])
  if (edited === null) return null
  const why = record === undefined ? 'it differs from the table of marks, and may have been edited' : 'it has been edited'
  const advice = 'Make any corrections in the table of marks, then rename or delete this file, and mark again'
  return `${file} is not replaced and lacks this run's marks, since ${why} (${describe(edited)}). ${advice}`
}

function describe(edited: readonly TotalsRow[]): string {
  if (edited.length === 0) return 'rows were deleted or repeated'
  const labels = edited.slice(0, MAX_NAMED_ROWS).map(({ label }) => sanitiseLine(label))
  const more = edited.length - labels.length
  return `see ${labels.join(', ')}${more === 0 ? '' : ` and ${more} more`}`
}

function hashesOf(text: string): string[] {
  return readTotalsRows(text).map(({ hash }) => hash)
}

function writeRecord(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  writeFileAtomically(path, hashesOf(text).join('\n'))
}

function recordPathOf(file: string, env: CliContext['env']): string {
  return join(stateFolder(env), 'totals', createHash('sha256').update(resolve(file)).digest('hex').slice(0, 32))
}
