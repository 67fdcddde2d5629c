/** Builds the `SuiteResult` of a lab that was run or played. */

import { hasApp } from '../application/app-spec.ts'
import { isLost, listedWrites } from '../checkers/application/listed-writes.ts'
import { countCrashes, databaseOutages, tallyWrites } from '../lab/application/application-facts.ts'
import { withDiagnoses } from '../lab/application/diagnosis/diagnose.ts'
import type { Evidence } from '../lab/application/diagnosis/evidence.ts'
import { lossCausesOf } from '../lab/application/failover-losses.ts'
import { actionWarnings } from '../lab/exercised/chaos-coverage.ts'
import { lateCommandNotes } from '../lab/exercised/late-commands.ts'
import type { ServerResult } from '../lab/results/server-result.ts'
import { labComputer } from '../lab/run/host/lab-computer.ts'
import type { Run } from '../lab/run/run.ts'
import type { RunOptions } from '../lab/run/run-options.ts'
import { demandsRecovery } from '../language/command-ast-queries.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import { formatConfiguration } from '../language/lab-file/matrix.ts'
import { isMachineMode } from '../protocol/machine-mode.ts'
import { type DilationTotals, dilationField } from '../report/dilation.ts'
import { failedCommand } from '../report/formats/reporter-phrases.ts'
import { simulationFlags } from '../report/formats/simulation-phrases.ts'
import type { CaseResult, CheckResult, EarlyEnd, HealthSpan, Incident, Simulation, SuiteResult } from '../report/result.ts'
import { type LabWarning, warningsOfFile } from '../report/warning.ts'
import { shellQuote } from '../util/io/command-hint.ts'
import type { BlockState } from './block-state.ts'
import type { IncidentCollector } from './incident-collector.ts'
import type { LabSource } from './lab-loader.ts'
import { notesOfResult, type SessionNotes } from './result-notes.ts'

export type ApplicationResult = Pick<SuiteResult, 'outage' | 'writeCounts' | 'crashes'>

/** What the tables need to compare the runs of a lab. */
export type ComparisonResult = Pick<SuiteResult, 'figures' | 'historyVerdicts' | 'configurationChanges'>

export interface SuiteResultInput {
  readonly source: LabSource
  readonly labRun: LabRun
  readonly run: RunOptions
  readonly round: number
  readonly blocks: readonly BlockState[]
  readonly witness: IncidentCollector
  readonly checks: readonly CheckResult[]
  readonly outOfScope?: readonly string[]
  readonly warnings: readonly LabWarning[]
  readonly session?: SessionNotes | undefined
  /** Overrides `strict` of the lab's front matter. */
  readonly strict?: boolean | undefined
  readonly appFlags?: string | undefined
  readonly exercised: SuiteResult['exercised']
  readonly verdicts: SuiteResult['verdicts']
  readonly operations: SuiteResult['operations']
  readonly comparison?: ComparisonResult
  readonly healthTimeline: readonly HealthSpan[]
  readonly servers?: ServerResult
  readonly application?: ApplicationResult
  readonly evidence?: Evidence | undefined
  /** Default: that of the computer on which this code runs. */
  readonly simulation?: Simulation
  readonly dilation?: DilationTotals | undefined
  readonly cut: EarlyEnd
  readonly folder: string | null
  readonly earlier?: readonly string[]
  readonly ms: number
}

export function buildSuiteResult(input: SuiteResultInput): SuiteResult {
  const { source, labRun, run, round, blocks, witness, checks, verdicts, operations, healthTimeline, cut, folder, earlier = [], ms } = input
  const { outOfScope = [], application, exercised, appFlags = '', simulation = labComputer().simulation() } = input
  const { file, lab } = source
  const warnings = warningsOfFile(file, [...input.warnings, ...actionWarnings(exercised?.chaos)])
  const cases = blocks.map((block) => block.result(witness.stalls))
  const ofSession = input.session === undefined ? [] : notesOfResult(input.session, cases, checks)
  const notes = [...blocks.flatMap(({ block }) => lateCommandNotes(block)), ...ofSession].map((note) => ({ ...note, file }))
  const unprepared = unpreparedReason(cases)
  const isAboutApplication = unprepared !== undefined && hasApp(labRun.settings)
  const isStrict = input.strict ?? lab.strict
  const strictFlag = isStrict === lab.strict ? '' : ` --${isStrict ? '' : 'no-'}strict`
  const result: SuiteResult = {
    file,
    title: lab.title,
    mode: labRun.mode,
    ...(run.mode.driver !== undefined && { driver: run.mode.driver }),
    ...(labRun.configuration && { configuration: labRun.configuration.name, configurationIndex: labRun.configuration.index }),
    nodes: run.nodes,
    seed: String(run.seed),
    settings: Object.fromEntries(run.given.map(({ name, value }) => [name, value])),
    round,
    cases,
    checks: isAboutApplication ? checks.map(withoutServerFailure) : checks,
    ...(outOfScope.length === 0 ? {} : { outOfScope }),
    ...(warnings.length > 0 && { warnings }),
    ...(notes.length > 0 && { notes }),
    ...(isStrict && { strict: true }),
    ...(exercised !== undefined && { exercised }),
    verdicts,
    operations,
    ...input.servers,
    ...input.comparison,
    ribbon: healthTimeline,
    ...application,
    ...recoveryOf(labRun, cases),
    ...(lab.cure !== undefined && { cure: lab.cure }),
    ...(lab.prerequisite && { prerequisite: true }),
    stalls: witness.stalls,
    ...dilationField(input.dilation),
    incidents: isAboutApplication ? explainServerIncidents(witness, unprepared) : witness.incidents,
    hostLoss: witness.hostLoss,
    cut,
    reproduce: reproductionCommand(file, String(run.seed), run, simulation) + matrixFlag(labRun) + strictFlag + appFlags,
    ...(simulation === null ? isMachineMode(run.mode) && { canBeSimulated: true } : { simulated: simulation }),
    folder,
    ...(earlier.length === 0 ? {} : { earlier }),
    ms,
  }
  return withDiagnoses(result, input.evidence)
}

/** Returns why a step could not prepare the test, if one could not. */
function unpreparedReason(cases: readonly CaseResult[]): string | undefined {
  return cases.flatMap(({ commands }) => commands).find(({ unprepared }) => unprepared !== undefined)?.unprepared
}

/** Servers that a failed preparation has left unhealthy say nothing about the application that the lab tests. */
function withoutServerFailure(check: CheckResult): CheckResult {
  return check.name === 'termination' && !check.passed ? { ...check, verdict: 'unknown' } : check
}

function explainServerIncidents({ incidents, ofServers }: IncidentCollector, unprepared: string): readonly Incident[] {
  return incidents.map((incident) => (ofServers.has(incident) ? { ...incident, explained: incident.explained ?? unprepared } : incident))
}

/** Returns the flag that selects this one of a lab's runs. */
function matrixFlag({ mode, configuration, hasOtherModes }: LabRun): string {
  if (configuration === undefined && hasOtherModes !== true) return ''
  return ` --matrix ${shellQuote(configuration?.name ?? formatConfiguration(mode, []))}`
}

export function reproductionCommand(
  file: string,
  seed: string,
  { patience, realTime }: Pick<RunOptions, 'patience' | 'realTime'>,
  simulation: Simulation | null = null,
): string {
  const timeFlags = `${patience === 1 ? '' : ` --patience ${patience}`}${realTime === true ? ' --real-time' : ''}`
  return `splitbrain run ${shellQuote(file)} --seed ${seed}${timeFlags}${simulationFlags(simulation)}`
}

/** Returns what the users of the application saw; nothing if the run has none. */
export function applicationResultOf({ run }: { readonly run: Run }): ApplicationResult {
  if (run.mode.driver === undefined || !hasApp(run.settings)) return {}
  const crashes = countCrashes(run)
  const { tracker, timedOut, unclear } = tallyWrites(run)
  const outage = run.mode.data?.http?.isApplication === true ? tracker.summary() : undefined
  if (outage === undefined) return { crashes }
  const ofDatabase = databaseOutages(run)
  const writes = listedWrites(run.history.events())
  const missing = writes.filter(isLost)
  const causeOf = lossCausesOf(run)
  const withinRpo = missing.filter(({ write }) => causeOf(write) === 'replication').length
  return {
    crashes,
    outage: { ...outage, ...(unclear > 0 && { unclear }), ...(ofDatabase && { databaseMs: tracker.overlapMs(ofDatabase) }) },
    writeCounts: {
      lost: missing.length - withinRpo,
      doubled: writes.filter(({ count }) => count > 1).length,
      hung: timedOut,
      ...(withinRpo > 0 && { withinRpo }),
    },
  }
}

function recoveryOf({ parts }: LabRun, cases: readonly CaseResult[]): Pick<SuiteResult, 'recovered'> {
  const steps = parts.flatMap((part) => (part.kind === 'lab' ? part.steps : [])).filter(({ command }) => demandsRecovery(command))
  if (steps.length === 0) return {}
  const failedLines = cases.flatMap((block) => (block.status === 'failed' ? [failedCommand(block)?.line] : []))
  if (steps.some(({ line }) => failedLines.includes(line))) return { recovered: 'no' }
  if (unpreparedReason(cases) !== undefined) return { recovered: 'unknown' }
  // A step with an expected answer may pass by expecting the failure.
  const held = cases.flatMap(({ commands }) => commands.filter(({ passed, expected }) => passed && (expected ?? 'ok') === 'ok'))
  return { recovered: steps.every((step) => held.some(({ line }) => line === step.line)) ? 'yes' : 'unknown' }
}
