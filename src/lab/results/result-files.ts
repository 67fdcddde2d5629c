/** Writes `result.json` and `lab.md` to the run folder, for reports and other tools. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { modeArgument } from '../../modes/load-mode.ts'
import { packageVersion } from '../../package.ts'
import { dilationField } from '../../report/dilation.ts'
import { exitOfSuite, suiteLabel } from '../../report/exit-codes.ts'
import { RESULT_FORMAT } from '../../report/formats/json.ts'
import { simulationFlags } from '../../report/formats/simulation-phrases.ts'
import type { CheckResult, SuiteResult } from '../../report/result.ts'
import { exit } from '../../util/exit-code-table.ts'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { shellQuote } from '../../util/io/command-hint.ts'
import { endOpenTransactions } from '../commands/transactions/open-transactions.ts'
import { type AlwaysResult, alwaysResultToCheck } from '../expect/always-monitor.ts'
import { sessionChecks } from '../run/checking/unchecked-operations.ts'
import { labComputer } from '../run/host/lab-computer.ts'
import { stallOf } from '../run/host/stall-log.ts'
import { resumeCommandLine } from '../run/resume/resume-command-line.ts'
import type { CloseOptions, Run } from '../run/run.ts'
import { healthTimelineOf, operationCountsOf } from './run-totals.ts'
import { serverResultOf } from './server-result.ts'

/** How long a closing lab waits for its open transactions to end. Those that remain expire in the store. */
const END_TRANSACTIONS_MS = 2_000

/** Writes `result.json` to the run folder. Pruning reads the status in it, and deletes the runs that did not pass last. */
export function writeSuiteResult(result: SuiteResult): void {
  if (result.folder !== null) writeResultFile(result.folder, 'lab', result)
}

/** Stores the lab's text as it ran, so that a report stays correct if the source file changes. */
export function writeLabText(folder: string, text: string): void {
  writeFileAtomically(join(folder, 'lab.md'), text)
}

export interface SessionRecord extends Required<Pick<SuiteResult, 'warnings' | 'exercised'>> {
  readonly alwaysResults: readonly AlwaysResult[]
}

/** Writes the run's result, unless `record` is null, and closes the run even if writing fails. */
export async function endSession(run: Run, record: SessionRecord | null, options?: CloseOptions): Promise<void> {
  try {
    await run.endSlowMotion()
    // A held commit is stored on disk, and would keep its locks in a resumed run.
    await endOpenTransactions(run, END_TRANSACTIONS_MS)
    if (record !== null) writeSessionResult(run, record)
  } finally {
    await run.close(options)
  }
}

export function checksOfSession(run: Run, { alwaysResults }: SessionRecord): readonly CheckResult[] {
  return [...sessionChecks(run.record.checked, run.history.events(), run.mode), ...alwaysResults.map(alwaysResultToCheck)]
}

/**
 * Writes result.json for an interactive session, a test, or a cluster replaced by `reset`. If a lab file is being run, its own result later
 * overwrites this one.
 */
function writeSessionResult(run: Run, record: SessionRecord): void {
  const { warnings, exercised } = record
  const { mode, nodes, seed, given } = run.options
  const settings = Object.fromEntries(
    given.filter(({ name }) => !['mode', 'nodes', 'seed'].includes(name)).map(({ name, value }) => [name, value]),
  )
  const flags = Object.entries(settings).map(([name, value]) => ` --${name} ${shellQuote(value)}`)
  const nowNs = run.clock.nowNs()
  const simulated = labComputer().simulation()
  const events = run.events.recent()
  const result: SuiteResult = {
    file: '',
    title: `A session of ${mode.name}`,
    mode: mode.name,
    ...(mode.driver !== undefined && { driver: mode.driver }),
    nodes,
    seed: String(seed),
    settings,
    round: 1,
    cases: [],
    checks: checksOfSession(run, record),
    ...(warnings.length > 0 && { warnings }),
    exercised,
    verdicts: [],
    operations: operationCountsOf({ run }),
    ...serverResultOf(run),
    ribbon: healthTimelineOf({ run }, 0),
    // The event that explains an election by a stall has no duration.
    stalls: events.flatMap((event) => (event.type === 'stall' && typeof event.ms === 'number' ? [stallOf(event, event.time)] : [])),
    ...dilationField(run.dilation?.totals),
    incidents: [],
    hostLoss: [],
    cut: 'none',
    reproduce:
      (resumeCommandLine(run.options) ||
        `splitbrain --mode ${shellQuote(modeArgument(mode))} --nodes ${nodes} --seed ${seed}${flags.join('')}`) +
      (run.options.realTime === true ? ' --real-time' : '') +
      simulationFlags(simulated),
    ...(simulated !== null && { simulated }),
    folder: run.folder.path,
    ms: nowNs / 1e6,
  }
  writeResultFile(run.folder.path, 'session', run.credentials.mask(result))
}

/** Writes `result.json`, unless the run folder is gone: another lab may have pruned it, or the user deleted it. */
function writeResultFile(folder: string, kind: 'lab' | 'session', result: SuiteResult): void {
  if (!existsSync(folder)) return
  const { version, platform, arch } = process
  const header = {
    format: RESULT_FORMAT,
    kind,
    status: kind === 'session' ? sessionStatus(result) : suiteLabel(result),
    version: packageVersion(),
    node: version,
    platform: `${platform} ${arch}`,
  }
  writeFileAtomically(join(folder, 'result.json'), `${JSON.stringify({ ...header, ...result }, null, 2)}\n`)
}

/** A session passes only if it ran at least one check, and all of its checks are valid for the whole history. */
function sessionStatus(result: SuiteResult): 'passed' | 'failed' | 'unknown' {
  const code = exitOfSuite(result)
  if (code === exit.unknown || (code === exit.passed && result.checks.length === 0)) return 'unknown'
  return code === exit.passed ? 'passed' : 'failed'
}
