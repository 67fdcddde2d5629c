/** The entries of the transcript: commands, events and notes. */
import type { LabEvent } from '../../language/answer-types.ts'
import type { CommandOutcome } from '../prompt/pending-commands.ts'

export interface CommandItem {
  readonly type: 'command'
  readonly line: string
  readonly sinceMs: number
  /** Set while the command waits for earlier ones, as the lines of a pasted script do. */
  readonly isQueued?: boolean
  /** Set if a lesson ran the command. The lesson shows the answer itself. */
  readonly isScripted?: true
  /** Start time and length for the command's progress bar. Set once the command is running, if its duration is known in advance. */
  readonly run?: { readonly fromMs: number; readonly lengthMs: number }
  /** What a pending check is waiting for. */
  readonly waitsFor?: string
  readonly outcome: CommandOutcome | null
}

export interface EventItem {
  readonly type: 'event'
  readonly event: LabEvent
  /** Other nodes that reported the same event, in order of arrival. */
  readonly others: readonly string[]
}

export type TranscriptItem = CommandItem | EventItem | { readonly type: 'note'; readonly text: string }

export function isQueuedCommand(item: TranscriptItem): boolean {
  return item.type === 'command' && item.isQueued === true
}
