/** Decides whether a mode has the kind of data that a history checker judges. */
import type { Mode } from '../protocol/mode.ts'
import { isOwnOperation } from '../protocol/mode-commands.ts'

/** The operations whose outcome reveals a key's value. */
const KEY_READS = ['get', 'cas', 'add', 'append']

/** `store` is what the checker judges. Returns null if the mode has it. */
export function whyNothingToJudge(mode: Mode, name: string, store: string | undefined): string | null {
  if (store === 'keys' && !mode.operations.some((f) => KEY_READS.includes(f) && !isOwnOperation(mode, f)))
    return `${mode.name} mode stores no values, so the check "${name}" has nothing to judge`
  if (store === 'transactions' && mode.data?.transactions === undefined)
    return `${mode.name} mode has no transactions, so the check "${name}" has nothing to judge`
  return null
}
