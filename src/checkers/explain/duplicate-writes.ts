/** Explains violations caused by writes without a sequence number. Servers cannot deduplicate them, so each retry is applied again. */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { sentCopiesOf } from '../../protocol/rpc-semantics.ts'
import type { KvOperation } from '../linearizability/register-model.ts'
import { describeOperation } from './violation-phrases.ts'

/** Returns how often a write without a sequence number was sent, or 0 for any other operation. */
export function unsequencedSendsOf({ completion }: HistoryOperation): number {
  return sentCopiesOf(completion?.facts) ?? 0
}

/** Returns a sentence to append to a violation that names a write which may have been applied twice. Empty if there is none. */
export function explainDuplicateWrite(witness: readonly KvOperation[], all: readonly HistoryOperation[]): string {
  const inWitness = mostOftenSent(witness.map(({ operation }) => operation))
  // A write that was sent once can be repeated only by the network, so a retried one is the likelier cause.
  const operation = inWitness !== null && unsequencedSendsOf(inWitness) > 1 ? inWitness : mostOftenSent([inWitness ?? [], all].flat())
  if (operation === null) return ''
  const sends = unsequencedSendsOf(operation)
  return `. ${describeOperation(operation)} was sent ${sends === 1 ? 'once' : `${sends} times`} without a request number, so the servers apply every copy that arrives`
}

function mostOftenSent(operations: readonly HistoryOperation[]): HistoryOperation | null {
  return operations.reduce<HistoryOperation | null>(
    (best, operation) => (unsequencedSendsOf(operation) > (best === null ? 0 : unsequencedSendsOf(best)) ? operation : best),
    null,
  )
}
