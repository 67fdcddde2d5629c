/** Formats a recorded answer for a report: `ok killed n3; undo: restart n3`, `ok 7`, or just the value. */
import type { RecordedAnswer } from '../../events/event-types.ts'
import { UPDATE_COMMANDS } from '../../protocol/mode-commands.ts'
import { failureForReport } from '../../util/answer-failure.ts'
import { showRead, showValue } from '../../util/quoted-text.ts'

export function formatRecordedAnswer(command: string, answer: RecordedAnswer): string {
  const { status, code, text, value = null } = answer
  const [, commandName = ''] = /^(?:at \S+ +)*(\S+)/.exec(command.trim()) ?? []
  if (status === 'ok' && commandName === 'get') return showRead(answer)
  if (status === 'ok' && value !== null)
    return UPDATE_COMMANDS.includes(commandName) && answer.verbatim !== true ? `ok ${showValue(value)}` : value
  const prefix = code ? `${status} ${code}` : status
  if (!text) return prefix
  return status === 'ok' ? `${prefix} ${text}` : failureForReport({ status, code: code || undefined, reason: text })
}
