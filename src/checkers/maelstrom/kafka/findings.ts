/** Collects the kafka checker's findings by name, and words the parts that their explanations share. */
import type { EdnValue } from '../../../history/formats/syntax/edn-writer.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { clientNameOf, formatHistoryValue } from '../../explain/value-format.ts'
import type { KeyLog, LogEntry, Message } from './kafka-history.ts'

export interface Finding {
  /** One sentence without its full stop. */
  readonly why: string
  readonly operations: readonly (HistoryOperation | null | undefined)[]
  /** Set if something had only not arrived yet, which a delay can cause. */
  readonly missed?: true
  /** The finding's entry in results.edn. */
  readonly details?: Readonly<Record<string, EdnValue>>
}

const MAX_EXAMPLES = 8

/** Counts every finding, but builds only the first few of each name. */
export class Findings<Name extends string> {
  readonly byName = new Map<Name, { count: number; readonly examples: [Finding, ...Finding[]] }>()

  add(name: Name, build: () => Finding): void {
    const found = this.byName.get(name)
    if (found === undefined) this.byName.set(name, { count: 1, examples: [build()] })
    else if (found.count++ < MAX_EXAMPLES) found.examples.push(build())
  }
}

export function clientOf(operation: HistoryOperation): string {
  return clientNameOf(operation.invoke)
}

export function describeKey({ key }: Pick<KeyLog, 'key'>): string {
  return `key ${formatHistoryValue(key)}`
}

/** A string is always quoted, because a node that returns "7" for 7 has returned another message. */
export function describeMessage({ value }: Message): string {
  const text = formatHistoryValue(value)
  return `message ${text === value ? `"${text}"` : text}`
}

/** Returns text such as `message 7 at offset 3 of key 9`. */
export function describeEntry({ message, offset, log }: LogEntry): string {
  return `${describeMessage(message)} at offset ${offset} of ${describeKey(log)}`
}

export function offsetToEdn(offset: bigint): EdnValue {
  return Number.isSafeInteger(Number(offset)) ? Number(offset) : { $number: String(offset) }
}
