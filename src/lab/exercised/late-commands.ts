/** Finds each `at` whose time the waits before it have already passed. */

import type { LabBlock } from '../../language/lab-file/lab-file-types.ts'
import type { LabNote } from '../../report/warning.ts'
import { formatDuration } from '../../util/units.ts'

export function lateCommandNotes({ steps }: LabBlock): LabNote[] {
  const notes: LabNote[] = []
  let earliestMs = 0
  for (const { command, line } of steps) {
    if (command.name === 'at' && command.ms < earliestMs) {
      const message = `"${command.text}" runs late: the commands before it take ${formatDuration(earliestMs)} or more. "at" counts from the start of the block`
      notes.push({ code: 'late-command', message, line })
    }
    if (command.background) continue
    if (command.name === 'reset') earliestMs = 0
    if (command.name === 'wait') earliestMs += command.ms
    if (command.name === 'at') earliestMs = Math.max(earliestMs, command.ms)
  }
  return notes
}
