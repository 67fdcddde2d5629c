/** The `table` statement, which shows how a table is fragmented and which rows each fragment has. */

import { formatFieldValue } from '../../../../models/tables/field-syntax.ts'
import { comparePrimaryKeys } from '../../../../models/tables/primary-keys.ts'
import { parseFragmentScan, type TableRow } from '../../../../models/tables/table-row.ts'
import { isHashed, type TableFragment } from '../../../../models/tables/table-schema.ts'
import { alignColumns } from '../../../../util/aligned-columns.ts'
import { plural } from '../../../../util/plural.ts'
import {
  formatGroupsAsked,
  formatUnanswered,
  fragmentScanRequest,
  groupsOfFragments,
  hasTooManyRows,
  type StatementContext,
  type StatementRun,
} from './statement-steps.ts'

const MAX_SHOWN_KEYS = 10

export function* describeTable(context: StatementContext): StatementRun {
  const { table } = context
  const { fragments, rangeColumn } = table
  const answers = yield fragments.map((fragment) => fragmentScanRequest(context, fragment))
  const rows = answers.map(({ outcome, value = null }) => (outcome === 'ok' ? parseFragmentScan(value ?? '') : null))
  const count = formatGroupsAsked(context, fragments)
  const unanswered = fragments.filter((_, i) => rows[i] === null)
  const cells = fragments.map((fragment, i) =>
    fragmentCells(context, fragment, rows[i] ?? null, hasTooManyRows(answers[i]) ? 'too many rows' : 'no answer'),
  )
  if (unanswered.length > 0) {
    const received = cells.map((line) => line.join(' ')).join('; ')
    return {
      outcome: 'info',
      code: 'partial',
      why: `${formatUnanswered(context, unanswered, answers)}, so the result is incomplete; ${received} (${count})`,
    }
  }
  const head = `${table.name} is split by ${isHashed(table) ? 'the hash of ' : ''}${rangeColumn ?? 'columns'}`
  const facts = {
    asked: count,
    cut: table.told,
    ...Object.fromEntries(answers.map(({ value }, i) => [`rows${i}`, value ?? ''])),
  }
  return { outcome: 'ok', value: [head, ...alignColumns(cells), count].join('\n'), facts }
}

function fragmentCells(
  context: StatementContext,
  fragment: TableFragment,
  rows: ReadonlyMap<string, TableRow> | null,
  errorText: string,
): readonly string[] {
  const where = [fragment.name, context.shardOf(fragment)?.id ?? fragment.part, groupsOfFragments(context, [fragment]).join()]
  if (rows === null) return [...where, errorText]
  const keys = [...rows.keys()].toSorted((a, b) => comparePrimaryKeys(context.table, a, b))
  const shown = keys.slice(0, MAX_SHOWN_KEYS).map(formatFieldValue).join(' ')
  const more = keys.length > MAX_SHOWN_KEYS ? ` and ${keys.length - MAX_SHOWN_KEYS} more` : ''
  return [...where, `${plural(keys.length, 'row')}${keys.length === 0 ? '' : `: ${shown}${more}`}`]
}
