/** The format of the values that a load writes. Stored histories have it, so it must not change. */
import type { EndpointId } from '../../protocol/machine.ts'

const UNIQUE_VALUE = /\bl\d+\.\d+\.\d+/g

/** `epoch` is the number of the load within the run, and `count` that of the value within the load of the client's endpoint. */
export function uniqueValue(client: EndpointId, epoch: number, count: number): string {
  return `${client}.${epoch}.${count}`
}

/** Replaces them in an operation's argument. A mode's own generator may have put them anywhere in it. */
export function replaceUniqueValues(argument: string, replacementOf: (value: string) => string): string {
  return argument.replace(UNIQUE_VALUE, replacementOf)
}
