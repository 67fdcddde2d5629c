/** Formats the part of a cluster's state that broke a rule. */
import type { RuleStateRow } from '../protocol/display-types.ts'
import { alignColumns } from '../util/aligned-columns.ts'

export function formatRuleState(rows: readonly RuleStateRow[]): string[] {
  const cells = rows.map(({ process, what, value }) => [process, what, value])
  return alignColumns(cells, () => false)
}
