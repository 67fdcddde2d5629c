import { checkCatalog } from '../../../checkers/catalog.ts'
import type { CheckSpec } from '../../../checkers/checker.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { ownChecksOf } from '../../../protocol/mode-checks.ts'

/** Returns undefined for a check of the mode's own. A protocol's guarantee may have the name of a built-in check, such as `at-least-once`. */
export function builtInCheckOf(mode: Pick<Mode, 'checks'>, name: string): CheckSpec | undefined {
  return ownChecksOf(mode).some((own) => own.name === name) ? undefined : checkCatalog.get(name)
}
