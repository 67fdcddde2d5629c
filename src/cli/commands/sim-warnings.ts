/** Gives the simulator's commands and reports their warnings. */

import { warningLine } from '../../report/formats/scope-phrases.ts'
import { reportWarnings, type WarningOutput, warningsOfGaps } from '../../report/protocol-warnings.ts'
import type { SimReport } from '../../sim/cli/json-report.ts'
import type { WarningRule } from '../../sim/runner/seed-scope.ts'
import { mergeScopes } from '../../sim/runner/seed-scope.ts'
import { gapsOf } from '../../verdict/protocol-evidence.ts'

export function warningRule(output: WarningOutput): WarningRule {
  return { applyWarnings: (code, scope, extent) => reportWarnings(code, warningsOfGaps(gapsOf(scope, extent)), output) }
}

export function withWarnings(report: SimReport, strict = true): SimReport {
  const extent = report.shard !== undefined || report.done === 1 ? 'part' : 'sample'
  const warnings = report.invalid.length === 0 ? warningsOfGaps(gapsOf(report, extent)) : []
  return { ...report, ...(warnings.length > 0 && { warnings }), ...(strict && { strict }) }
}

/** Gives the last shard of each split run the warnings about what none of its shards has tested. */
export function withJoinedWarnings(reports: readonly SimReport[]): SimReport[] {
  const runs = Map.groupBy(reports, ({ mode, bug, allSeeds, shard }) =>
    shard === undefined ? null : JSON.stringify([mode, bug, allSeeds]),
  )
  runs.delete(null)
  return reports.map((report) => {
    const shards = runs.values().find((parts) => parts.at(-1) === report)
    if (shards === undefined || shards.some(({ invalid }) => invalid.length > 0)) return report
    const warnings = warningsOfGaps(gapsOf(mergeScopes(shards), 'sample'))
    return warnings.length === 0 ? report : { ...report, warnings }
  })
}

export function simWarningLines(reports: readonly SimReport[]): string[] {
  return [...new Set(reports.flatMap(({ mode, warnings = [] }) => warnings.map((warning) => `${mode}: ${warningLine(warning)}`)))]
}
