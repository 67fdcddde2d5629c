/** The `read` of the workloads that test one replicated object: broadcast, g-set and the counters. */
import type { Generator, WorkloadCommand, WorkloadOperation } from './types.ts'

export const READ: WorkloadOperation = { f: 'read', value: null }

export function readCommand(help: string): WorkloadCommand {
  return { f: 'read', help, args: {}, example: 'read', readOnly: true, toOperation: () => READ }
}

/** The final phase of these workloads: one read on each worker. */
export const finalRead: NonNullable<Generator['finalPhase']> = () => [{ ...READ, final: true }]
