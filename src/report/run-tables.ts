/** Decides which tables a run has. */
import { comparisonTables } from './comparison-table.ts'
import { suiteLabel } from './exit-codes.ts'
import { failoverTable, isFailoverSuite } from './failover-table.ts'
import { formatHealthTimeline, formatReportDuration } from './formats/reporter-phrases.ts'
import { describeExercised } from './formats/scope-phrases.ts'
import { describeSimulation, hasSimulated, simulationNotes } from './formats/simulation-phrases.ts'
import type { RunResult, SuiteResult } from './result.ts'
import { runName } from './run-name.ts'
import type { Table, TableLayout } from './table.ts'
import { verdictTables } from './verdict-table.ts'

/** In a document, the first table has one row for each suite, in their order. */
export function tablesOf({ suites }: Pick<RunResult, 'suites'>, layout: TableLayout): readonly Table[] {
  const failovers = isFailoverSuite(suites) ? [failoverTable(suites, layout)] : []
  const comparisons = comparisonTables(suites, layout)
  const others = suites.filter(({ configuration }) => configuration === undefined)
  const verdicts = others.length === 0 && comparisons.length > 0 ? [] : verdictTables(others, layout)
  if (layout === 'text') return [...failovers, ...verdicts, ...comparisons]
  return [failovers[0] ?? withSimulationColumn(resultTable(suites), suites), ...comparisons, ...verdicts]
}

/** Adds a last column to a table that has one row for each suite, if any suite ran on a simulated computer. */
export function withSimulationColumn<T extends Pick<Table, 'head' | 'rows'>>(table: T, suites: readonly SuiteResult[]): T {
  if (!hasSimulated(suites)) return table
  const cells = suites.map(({ simulated }) => (simulated === undefined ? 'real' : describeSimulation(simulated)))
  return { ...table, head: [...table.head, 'computer'], rows: table.rows.map((row, at) => [...row, cells[at] ?? '']) }
}

function resultTable(suites: readonly SuiteResult[]): Table {
  const hasExercised = suites.some(({ exercised }) => exercised !== undefined)
  const head = ['lab', 'mode', 'result', 'time', 'observed health', ...(hasExercised ? ['exercised'] : [])]
  const rows = suites.map((suite) => [
    ...[suite.title, runName(suite), suiteLabel(suite), formatReportDuration(suite.ms), formatHealthTimeline(suite.ribbon)],
    ...(hasExercised ? [suite.exercised === undefined ? '–' : describeExercised(suite.exercised)] : []),
  ])
  return { kind: 'result', title: null, head, rows, notes: simulationNotes(suites) }
}
