/** What `recovers` and `progress` demand of each kind of operation. */
import { MS } from '../protocol/time.ts'
import { isKeyValue, type Program } from '../user-protocol/resolved-definition.ts'
import { RECOVERY_US } from './recovery-wait.ts'

export function recoveryUs({ definition: { recovers } }: Program): number {
  return typeof recovers === 'object' && recovers.withinMs !== undefined ? recovers.withinMs * MS : RECOVERY_US
}

/** Returns the operations of which the protocol says that they are always answered. */
export function mustAnswer(program: Program): readonly string[] {
  const { recovers } = program.definition
  const named = typeof recovers === 'object' ? (recovers.mustAnswer ?? false) : false
  return typeof named === 'boolean' ? Object.keys(named ? program.operations : {}).filter((f) => !mayWait(program, f)) : named
}

/** Whether the protocol says that the operation may get no answer for good, as when it waits for a lock. */
export function mayWait({ definition: { recovers } }: Program, f: string): boolean {
  return typeof recovers === 'object' && recovers.mayWait?.includes(f) === true
}

/** Whether nothing rules out that the operation rightly waits. */
export function isWaitingPlausible(program: Program, f: string): boolean {
  return mayWait(program, f) || (!isKeyValue(program, f) && !mustAnswer(program).includes(f))
}
