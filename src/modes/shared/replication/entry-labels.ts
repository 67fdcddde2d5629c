/** Says in a word what the newest entries of a replicated log hold, for the picture of the logs. */
import { truncate } from '../value-truncation.ts'
import type { ClientCommand } from './client-command.ts'

/** A status labels about as many entries as the picture has columns. */
const MAX_LABELS = 10
const MAX_PART_LENGTH = 10

type LoggedCommand = ClientCommand | { readonly kind: 'noop' | 'members' }

const KIND_LABELS = { noop: 'no-op', members: 'config', open: 'session' } as const
/** What stands between the key and the value of each write that has one. */
const SIGNS: Readonly<Record<string, string>> = { put: '=', append: ' …', add: '+=', mul: '*=', cas: ' ' }

/** Returns the labels of the newest entries, oldest first. They end at index `last`. */
export function entryLabels(first: number, last: number, commandAt: (index: number) => LoggedCommand | undefined): readonly string[] {
  const labels: string[] = []
  for (let index = Math.max(first, last - MAX_LABELS + 1); index <= last; index++) labels.push(labelOf(commandAt(index)))
  return labels
}

function labelOf(command: LoggedCommand | undefined): string {
  if (command === undefined) return ''
  if (command.kind !== 'write') return KIND_LABELS[command.kind]
  const key = truncate(command.key, MAX_PART_LENGTH)
  const sign = Object.hasOwn(SIGNS, command.f) ? SIGNS[command.f] : undefined
  // The operand of a compare-and-set is the expected value and the new one.
  const value = [command.value]
    .flat()
    .map((part) => truncate(String(part ?? 'none'), MAX_PART_LENGTH))
    .join('→')
  return sign === undefined ? `${command.f} ${key}` : `${key}${sign}${value}`
}
