/** Notes that the author of a lab file must see, although `run` shows no answers. */
import type { LabNote } from '../../report/warning.ts'
import type { CommandOutcome } from '../run/command-outcome.ts'
import type { CommandScope } from './command-context.ts'

/** Adds the note to the lab's result. A line that `every` repeats is reported once. */
export function noteOnce({ session, author, line }: CommandScope, note: LabNote): void {
  const isReported = session.notes.some((known) => known.code === note.code && known.line === line)
  if (author === 'person' && !isReported) session.notes.push({ ...note, ...(line !== undefined && { line }) })
}

/** Adds the note to the answer, and to the lab's result. */
export function withReportedNote(scope: CommandScope, outcome: CommandOutcome, note: LabNote): CommandOutcome {
  noteOnce(scope, note)
  return { ...outcome, note: note.message }
}
