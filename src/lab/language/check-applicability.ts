/** Decides whether a mode has the kind of data that a history checker judges. */
import { checkCatalog } from '../../checkers/catalog.ts'
import { TRANSACTIONS } from '../../checkers/transactions/recorded/check-specs.ts'
import type { Mode } from '../../protocol/mode.ts'
import { isOwnOperation } from '../../protocol/mode-commands.ts'

/** The operations whose outcome reveals a key's value. */
const KEY_READS = ['get', 'cas', 'add', 'append']

export function whyNothingToJudge(mode: Mode, name: string): string | null {
  const store = checkCatalog.get(name)?.of
  if (store === 'keys' && !mode.operations.some((f) => KEY_READS.includes(f) && !isOwnOperation(mode, f)))
    return `${mode.name} mode stores no values, so the check "${name}" has nothing to judge`
  if (store === TRANSACTIONS && mode.data?.transactions === undefined)
    return `${mode.name} mode has no transactions, so the check "${name}" has nothing to judge`
  return null
}
