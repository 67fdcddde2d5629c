/** Derives the verdicts of a recording that has no `verdicts` events from its `check` events. */
import { fields, oneOf, optional, text } from '../../util/schema.ts'
import type { LabEvent } from '../event-types.ts'
import type { VerdictRow } from '../history-verdicts.ts'

interface CheckFields {
  readonly name: string
  readonly verdict: Pick<VerdictRow, 'verdict' | 'why'>
}

const hasCheckFields = fields({ name: text, verdict: fields({ verdict: oneOf('valid', 'invalid', 'unknown'), why: optional(text) }) })

/** Such a recording does not say whether operations followed a check, so its verdict never claims the whole history. */
export function withRecordedCheck(rows: readonly VerdictRow[], event: LabEvent): readonly VerdictRow[] {
  if (!hasCheckFields(event)) return rows
  const { name: check, verdict: found } = event as LabEvent & CheckFields
  const { verdict, why = '' } = found
  const others = rows.filter((row) => row.check !== check)
  return [...others, { check, verdict, why, upToNs: event.time, coverage: 'behind', isRequired: true }]
}
