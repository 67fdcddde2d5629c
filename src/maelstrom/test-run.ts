/** Performs one run of `maelstrom test`, from starting the nodes to the result files, or judges a stored run again. */

import { join, relative } from 'node:path'
import { problemsOf, routerOf } from '../drivers/maelstrom/driver.ts'
import { NodeEndedTest, type NodeFailure, nodeFailureOf } from '../drivers/maelstrom/node-failure.ts'
import type { NodeProblem } from '../drivers/maelstrom/problems.ts'
import type { HistoryEvent } from '../history/event-types.ts'
import { loadHistory } from '../history/history-loader.ts'
import { evidenceEvent, findEvidence } from '../lab/checks/maelstrom/violation-evidence.ts'
import { Run } from '../lab/run/run.ts'
import type { RunOptions } from '../lab/run/run-options.ts'
import type { LabEvent } from '../language/answer-types.ts'
import { workloads } from '../modes/maelstrom/workloads/index.ts'
import type { Router } from '../network/stdio/router.ts'
import { assert } from '../protocol/assert.ts'
import { initialNodeIds } from '../protocol/endpoint-ids.ts'
import { PreparedPage, writePage } from '../report/page/page-writer.ts'
import { messageOf } from '../util/error-message.ts'
import { plural } from '../util/plural.ts'
import { commandLineOf } from './command-line.ts'
import { NodeLogs } from './node-logs.ts'
import type { OverheadMeter } from './overhead-meter.ts'
import { type Analysis, analyse, type Validity } from './results/analysis.ts'
import { type Evidence, explainChecks, formatSeconds, quoteLogs, warningsOf } from './results/explanation.ts'
import { HistoryFiles, writeHistoryFiles } from './results/history-files.ts'
import type { RecordedHistory } from './results/jepsen-history.ts'
import { writeVerdict } from './results/result-files.ts'
import { makeStoreFolder, writeStoreFile } from './results/store-folder.ts'
import { readTestRecord, TEST_RECORD_FILE, type TestRecord } from './results/test-record.ts'
import { TestLog, type TestOutput } from './test-log.ts'
import type { TestOptions } from './test-options.ts'
import { TestPhases, workerCountOf } from './test-phases.ts'
import { runOptionsOfTest } from './test-settings.ts'

export interface TestEnvironment {
  /** The folder in which `store/` is created. */
  readonly baseDir: string
  readonly output: TestOutput
  readonly signal: AbortSignal
  readonly meter: OverheadMeter
  /** Called with true before the first operation, and with false after the last. */
  onOperations?(areRunning: boolean): void
}

export type TestOutcome =
  | { readonly ending: Validity; readonly analysis: Analysis; readonly record: TestRecord; readonly evidence: Evidence }
  | { readonly ending: 'interrupted' }
  | { readonly ending: 'crashed'; readonly why: string; readonly nodeFailure: NodeFailure | null }

/** The last line of the output and of jepsen.log. Scripts look for the first two. */
export const LAST_LINES: Readonly<Record<Validity, string>> = {
  valid: 'Everything looks good!',
  invalid: 'Analysis invalid!',
  unknown: 'Analysis inconclusive: no anomaly was found, but a check reached no verdict.',
}

const TICK_MS = 1_000
/** The types of the run's events that the user sees. Others with a text go only to jepsen.log. */
const PRINTED_EVENTS: ReadonlySet<string> = new Set(['fault', 'undone', 'note', 'node'])
/** The limits of the copy of results.edn that is printed. */
const MAX_PRINTED_LINES = 250
const MAX_PRINTED_WIDTH = 160
/** Of the nodes that left a request unanswered, this many have their standard error quoted. */
const MAX_QUOTED_LOGS = 2

/** Rejects only if `store/` cannot be written. Any other failure is the outcome `crashed`, and leaves no node running. */
export async function performTest(options: TestOptions, environment: TestEnvironment): Promise<TestOutcome> {
  const folder = makeStoreFolder(environment.baseDir, options.workload, new Date())
  const log = new TestLog(folder, options.loggingJson, environment.output)
  log.info(
    `${options.workload} on ${plural(options.nodes.length, 'node')}, seed ${options.seed}, in ${relative(environment.baseDir, folder)}`,
  )
  log.record(commandLineOf(options))
  const page = new PreparedPage(folder, join(folder, 'report.html'))
  try {
    return await runAndJudge(options, folder, log, page, environment)
  } catch (error) {
    log.record(messageOf(error), 'ERROR')
    if (environment.signal.aborted) return { ending: 'interrupted' }
    return { ending: 'crashed', why: messageOf(error), nodeFailure: nodeFailureOf(error) }
  } finally {
    page.close()
    log.flush()
  }
}

/** Judges a stored run again, and rewrites its result files. Rejects with UsageError if the folder holds no run. */
export async function analyseStoredRun(folder: string, changes: Partial<TestOptions>, output: TestOutput): Promise<Validity> {
  const stored = readTestRecord(folder)
  const record = { ...stored, options: { ...stored.options, ...changes } }
  const history = await loadHistory(join(folder, 'history.jsonl'))
  const log = new TestLog(folder, record.options.loggingJson, output)
  const analysis = analyse(history.events, record, history.faults)
  const results = writeVerdict(folder, analysis, record, history)
  writeHistoryFiles(folder, history, record.startNs)
  await writePage(folder, join(folder, 'report.html'))
  report(log, output, results, analysis, record, { faults: history.faults, messages: new Map() })
  log.record(LAST_LINES[analysis.validity])
  log.flush()
  return analysis.validity
}

async function runAndJudge(
  options: TestOptions,
  folder: string,
  log: TestLog,
  page: PreparedPage,
  environment: TestEnvironment,
): Promise<TestOutcome> {
  const { baseDir, output, signal, meter } = environment
  const runOptions = runOptionsOfTest(options)
  const nodeLogs = new NodeLogs(folder, initialNodeIds(runOptions.mode, runOptions.nodes, runOptions.settings), options.nodes)
  output.progress('starting the nodes')
  const run = await openUnlessAborted({ ...runOptions, baseDir, folder }, signal)
  const router = routerOf(run.driver)
  const { record, failure, events, historyFiles } = await drive(run, router, options, { folder, log, nodeLogs, page, environment })
  writeStoreFile(join(folder, TEST_RECORD_FILE), `${JSON.stringify(record, null, 2)}\n`)
  output.progress('checking the history')
  meter.lap('stop')
  const history: RecordedHistory = { events, faults: run.history.recorder.faults() }
  const analysis = analyse(history.events, record, history.faults)
  meter.lap('checking')
  // The run is closed, so the verdicts are appended to its events here. The replay finds the moment of a violation by them.
  const violated = analysis.checks.filter(({ verdict }) => verdict.witness.length > 0)
  const messages = new Map(violated.map(({ name, verdict }) => [name, findEvidence(verdict, router.journal)]))
  const checkEvents = [
    ...[...messages].map(([name, found]) => evidenceEvent(name, found)),
    ...analysis.checks.map(({ name, verdict }) => ({ type: 'check', name, verdict })),
  ].map((event) => JSON.stringify({ time: run.clock.nowNs(), ...event }))
  writeStoreFile(run.folder.events, `${checkEvents.join('\n')}\n`, 'append')
  const results = writeVerdict(folder, analysis, record, history)
  historyFiles.finish()
  await page.write()
  if (failure !== null) throw failure
  if (signal.aborted && record.incomplete !== null) return { ending: 'interrupted' }
  const evidence = { faults: history.faults, messages }
  report(log, output, results, analysis, record, evidence)
  meter.lap('files and report')
  log.record(meter.describe(run.cluster.start.readyMs))
  output.print(`report: ${relative(baseDir, join(folder, 'report.html'))}`)
  if (analysis.validity !== 'valid') output.print(`again: ${commandLineOf(options)}`)
  log.record(LAST_LINES[analysis.validity])
  return { ending: analysis.validity, analysis, record, evidence }
}

/** A node may take the whole init timeout to start, and ctrl-c does not wait for that. Nodes that are still starting are killed at exit. */
function openUnlessAborted(options: RunOptions, signal: AbortSignal): Promise<Run> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(new Error('the test was interrupted while the nodes started'))
    signal.addEventListener('abort', abort)
    Run.open(options)
      .then((run) => (signal.aborted ? run.close().then(abort) : resolve(run)))
      .catch(reject)
      .finally(() => signal.removeEventListener('abort', abort))
  })
}

interface Observers {
  readonly folder: string
  readonly page: PreparedPage
  readonly log: TestLog
  readonly nodeLogs: NodeLogs
  readonly environment: TestEnvironment
}

/** Runs the phases and closes the run. `failure` is what ended the test early, unless that was ctrl-c. */
async function drive(run: Run, router: Router, options: TestOptions, { folder, log, nodeLogs, page, environment }: Observers) {
  const { output, signal, meter } = environment
  // Keeping the events as they are recorded saves decoding the run's compact history afterwards.
  const events: HistoryEvent[] = []
  const { recorder } = run.history
  recorder.listen((event) => recorder.full || events.push(event))
  recorder.numberProcessesByWorker(workerCountOf(options))
  const phases = new TestPhases(run, options)
  const stop = new AbortController()
  let historyFiles = new HistoryFiles(folder, 0)
  const onStart = (): void => {
    historyFiles = new HistoryFiles(folder, phases.startNs)
    historyFiles.writeInBackground((error) => stop.abort(error))
    recorder.onWritten = (entry) => historyFiles.add(entry)
    meter.lap('start')
    environment.onOperations?.(true)
  }
  const interrupt = (): void => stop.abort('the test was interrupted')
  const onEvent = ({ type, text, time }: LabEvent): void => {
    if (text === undefined) return
    if (type === 'failure') stop.abort(new Error(text))
    else if (PRINTED_EVENTS.has(type)) log.info(`${formatSeconds(time).padStart(9)}  ${text}`)
    else log.record(text)
  }
  const printStderr = (): void => {
    for (const line of options.logStderr ? nodeLogs.readNewLines() : []) log.info(run.credentials.mask(line))
  }
  const timer = setInterval(() => {
    try {
      page.prepare()
      printStderr()
      output.progress(phases.progress)
      log.flush()
    } catch (error) {
      stop.abort(error)
    }
  }, TICK_MS)
  const problems = problemsOf(run.driver)
  // Maelstrom notices an exit only at the end, and then gives no verdict either. A malformed reply to `topology` stops its test too.
  const onProblem = ({ text, failure }: NodeProblem): void => {
    if (failure !== undefined) stop.abort(new NodeEndedTest(text, failure))
  }
  problems.reported.forEach(onProblem)
  problems.onProblem(onProblem)
  for (const event of run.events.recent()) onEvent(event)
  const stopListening = run.events.listen(onEvent)
  router.imitatesMaelstromDelivery = true
  if (options.logNetSend) router.onSend = (line) => log.info(`send ${line}`)
  if (options.logNetRecv) router.onReceive = (line) => log.info(`recv ${line}`)
  signal.addEventListener('abort', interrupt)
  if (signal.aborted) interrupt()
  try {
    const workload = workloads.get(options.workload)
    assert(workload !== undefined, 'the options name a known workload')
    await phases.perform(workload, stop, onStart)
    await run.sceneTracker.catchUp()
  } catch (error) {
    stop.abort(error)
  }
  meter.lap(null)
  environment.onOperations?.(false)
  clearInterval(timer)
  stopListening()
  signal.removeEventListener('abort', interrupt)
  const { clients, servers } = router.counts()
  await run.close()
  printStderr()
  nodeLogs.close()
  const { aborted, reason } = stop.signal
  const overflow = recorder.full ? 'it reached the limit on recorded events' : null
  const record: TestRecord = {
    options,
    incomplete: aborted ? (messageOf(reason).split('\n')[0] ?? '') : overflow,
    startNs: phases.startNs,
    ...(phases.extraRequests !== undefined && { extraRequests: phases.extraRequests }),
    net: {
      clients: { sent: clients.sendCount, received: clients.recvCount },
      servers: { sent: servers.sendCount, received: servers.recvCount },
    },
    malformed: [...phases.malformed.values()],
    problems: problems.counts(),
    ...(phases.pace !== undefined && { pace: phases.pace }),
    unanswered: problems.reported
      .flatMap(({ node, stderr }) => (stderr === undefined ? [] : [{ name: options.nodes[run.cluster.ids.indexOf(node)] ?? node, stderr }]))
      .slice(0, MAX_QUOTED_LOGS),
  }
  return { record, events, historyFiles, failure: reason instanceof Error ? reason : null }
}

function report(log: TestLog, output: TestOutput, results: string, analysis: Analysis, record: TestRecord, evidence: Evidence): void {
  const lines = results.split('\n')
  const cut = [...lines.slice(0, MAX_PRINTED_LINES), '… (the rest is in results.edn)']
  for (const line of lines.length > MAX_PRINTED_LINES ? cut : lines)
    output.print(line.length > MAX_PRINTED_WIDTH ? `${line.slice(0, MAX_PRINTED_WIDTH)} …` : line)
  log.record(results)
  output.print('')
  for (const line of quoteLogs(record)) log.info(line)
  for (const warning of warningsOf(record)) log.warn(warning)
  for (const line of explainChecks(analysis, record, evidence)) log.info(line)
}
