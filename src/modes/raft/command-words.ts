/** The commands of the log, as people read them. */
import type { OperationValue } from '../limits.ts'
import type { Command } from './entry.ts'

const LONGEST_VALUE = 120
/** In a row of the screen, beside what became of it. */
const LONGEST_WRITE = 32

/** `put city Roma` */
export function writeWords(command: Extract<Command, { kind: 'write' }>): string {
  return cutTo(`${command.f} ${command.key} ${valueIn(command) ?? ''}`.trimEnd(), LONGEST_WRITE) ?? ''
}

export function valueIn(command: Command): string | null {
  if (command.kind === 'members') return cutTo(command.membership.words, LONGEST_VALUE)
  return command.kind === 'write' ? withFence(valueForPeople(command.value), command.fence) : null
}

/** `late (fence printer:1)` */
function withFence(value: string | null, fence: string | undefined): string | null {
  return fence === undefined ? value : `${value ?? ''} (fence ${fence})`.trimStart()
}

function valueForPeople(value: OperationValue): string | null {
  if (value === null || typeof value === 'string') return cutTo(value, LONGEST_VALUE)
  const [old, next] = value
  return `${cutTo(old, LONGEST_VALUE) ?? 'none'} → ${cutTo(next, LONGEST_VALUE) ?? 'none'}`
}

export function cutTo(text: string | null, length: number): string | null {
  return text === null || text.length <= length ? text : `${text.slice(0, length - 1)}…`
}
