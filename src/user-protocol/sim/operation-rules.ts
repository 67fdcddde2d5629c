/** What `recovers` and `progress` demand of each kind of operation. */
import { isKeyValue, type Program } from '../resolved-definition.ts'

/** Returns the operations of which the protocol says that they are always answered. */
export function mustAnswer({ definition: { recovers }, operations }: Program): readonly string[] {
  const named = typeof recovers === 'object' ? (recovers.mustAnswer ?? false) : false
  return typeof named === 'boolean' ? Object.keys(named ? operations : {}) : named
}

/** Whether a correct protocol may leave the operation without an answer for good, as when it waits for a lock. */
export function mayWait(program: Program, f: string): boolean {
  return !isKeyValue(program, f) && !mustAnswer(program).includes(f)
}
