/** Gives the simulator's commands and reports their warnings. */
import { warningLine } from '../../report/formats/scope-phrases.ts'
import { reportWarnings, type WarningOutput, warningsOfScope } from '../../report/protocol-warnings.ts'
import type { SimReport } from '../../sim/cli/json-report.ts'
import type { WarningRule } from '../../sim/runner/seed-scope.ts'

export function warningRule(output: WarningOutput): WarningRule {
  return { applyWarnings: (code, runs) => reportWarnings(code, warningsOfScope(runs), output) }
}

export function withWarnings(report: SimReport, strict = true): SimReport {
  const warnings = report.invalid.length === 0 ? warningsOfScope(report) : []
  return { ...report, ...(warnings.length > 0 && { warnings }), ...(strict && { strict }) }
}

export function simWarningLines(reports: readonly SimReport[]): string[] {
  return [...new Set(reports.flatMap(({ mode, warnings = [] }) => warnings.map((warning) => `${mode}: ${warningLine(warning)}`)))]
}
