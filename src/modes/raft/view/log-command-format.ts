/** Formats log commands for display. */
import type { OperationValue } from '../../../protocol/size-limits.ts'
import { truncate } from '../../shared/value-truncation.ts'
import type { RaftCommand } from '../storage/wal-records.ts'

const MAX_VALUE_LENGTH = 120
/** Maximum displayed length of a write, so that the write and its outcome fit on one screen row. */
const MAX_WRITE_LENGTH = 32

export function formatWrite(command: Extract<RaftCommand, { kind: 'write' }>): string {
  return truncateNullable(`${command.f} ${command.key} ${formatCommandValue(command) ?? ''}`.trimEnd(), MAX_WRITE_LENGTH) ?? ''
}

export function formatCommandValue(command: RaftCommand): string | null {
  if (command.kind === 'members') return truncateNullable(command.membership.description, MAX_VALUE_LENGTH)
  return command.kind === 'write' ? withFence(formatValue(command.value), command.fence) : null
}

/** Appends a write's fencing token to its value for display, as in `late (fence printer:1)`. */
function withFence(value: string | null, fence: string | undefined): string | null {
  return fence === undefined ? value : `${value ?? ''} (fence ${fence})`.trimStart()
}

function formatValue(value: OperationValue): string | null {
  if (value === null || typeof value === 'string') return truncateNullable(value, MAX_VALUE_LENGTH)
  const [old, next] = value
  return `${truncateNullable(old, MAX_VALUE_LENGTH) ?? 'none'} → ${truncateNullable(next, MAX_VALUE_LENGTH) ?? 'none'}`
}

function truncateNullable(text: string | null, length: number): string | null {
  return text === null ? null : truncate(text, length)
}
