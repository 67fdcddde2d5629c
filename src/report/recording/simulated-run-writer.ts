/**
 * Saves a run that did not use the lab, such as a simulation, as a run folder that `replay` and `report` can read. The saved run does not
 * become the `latest` run.
 */
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import type { LabEvent, SampledStatusRow } from '../../events/event-types.ts'
import { FOLDER_SCHEDULE, formatSavedSteps, STEPS_FILE } from '../../events/saved-steps.ts'
import { startingNode } from '../../events/scene/scene.ts'
import type { RunDescription, RunMoment } from '../../events/simulated-run-data.ts'
import { EVENTS_FILE, EVENTS_HEADER } from '../../events/stored/event-format.ts'
import { packageVersion } from '../../package.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { isFolder } from '../../util/io/is-folder.ts'
import { RESULT_FORMAT } from '../formats/json.ts'
import type { CheckResult } from '../result.ts'
import type { SavedResult } from './model.ts'

/** The name of a marker file that `saveRun` leaves in each folder it writes. It may later overwrite a folder that has the marker. */
export const MARK_FILE = '.saved-run'
/** Messages are recorded in batches that each span this many microseconds, the same interval at which a live lab samples them. */
const BATCH_US = 100_000

export class UnusableFolder extends Error {
  static override readonly name = 'UnusableFolder'
  /** Makes the CLI exit with the code for a usage error. */
  readonly code = 'usage'
}

/** Throws UnusableFolder unless the folder is new, empty, or holds an earlier saved run. Call it before the work starts. */
export function checkOutFolder(folder: string): void {
  const refuse = (why: string): never => {
    throw new UnusableFolder(`--out ${folder}: ${why}. Name a new or an empty folder`)
  }
  if (folder === '') refuse('the name is empty')
  if (`${resolve(folder)}${sep}`.includes(`${sep}${join('.splitbrain', 'runs')}${sep}`))
    refuse('that folder is reserved for the runs that the lab saves itself')
  if (!existsSync(folder)) return
  if (!isFolder(folder)) refuse('it is a file')
  const names = readdirSync(folder)
  if (names.length > 0 && !names.includes(MARK_FILE)) refuse('the folder contains files that are not from a simulated run')
}

/** Writes the run into the folder. Throws UnusableFolder or EnvironmentFailure. */
export function saveRun(folder: string, run: RunDescription): void {
  checkOutFolder(folder)
  writeRunFiles(folder, run)
}

/** Writes the run into a folder that the caller owns. Throws EnvironmentFailure. */
export function writeRunFiles(folder: string, run: RunDescription): void {
  const lines = (items: readonly object[]): string => items.map((item) => `${JSON.stringify(item)}\n`).join('')
  try {
    mkdirSync(folder, { recursive: true })
    writeFileAtomically(join(folder, MARK_FILE), '')
    if (run.steps) writeFileAtomically(join(folder, STEPS_FILE), formatSavedSteps(run.steps))
    if (run.scheduleText) writeFileAtomically(join(folder, FOLDER_SCHEDULE), run.scheduleText)
    writeFileAtomically(join(folder, EVENTS_FILE), lines([EVENTS_HEADER, ...eventsOf(run)]))
    writeFileAtomically(join(folder, 'history.jsonl'), lines(run.history))
    writeFileAtomically(
      join(folder, 'result.json'),
      lines([{ format: RESULT_FORMAT, ...resultOf(run, folder), version: packageVersion() }]),
    )
    // The files of an earlier run that this one has not replaced would no longer match.
    const outdated = ['report.html', ...(run.steps ? [] : [STEPS_FILE]), ...(run.scheduleText ? [] : [FOLDER_SCHEDULE])]
    for (const name of outdated) rmSync(join(folder, name), { force: true })
  } catch (cause) {
    throw new EnvironmentFailure(`cannot write the run folder ${folder}: ${systemReasonOf(cause)}`, cause)
  }
}

function eventsOf(run: RunDescription): LabEvent[] {
  const { mode, seed, bug, servers, endUs } = run
  const { name, passed: _, ...verdict } = checkOf(run)
  // Use an end time of at least 1 ns, because a recording that ends at time 0 would be treated as empty.
  const time = Math.max(1, endUs * 1000)
  const batches = Map.groupBy(
    run.messages.toSorted((a, b) => a[0] - b[0]),
    ([atUs]) => Math.floor(atUs / BATCH_US),
  )
  const events: LabEvent[] = [
    { time: 0, type: 'started', mode, nodes: servers.filter(isNode).length, seed, bug, tolerates: null, settings: {} },
    { time: 0, type: 'faces', ids: servers, faces: servers.map((id) => statusRowOf({ atUs: 0, kind: 'server', id, state: 'live' })) },
    ...run.moments.map((moment) => ({ time: moment.atUs * 1000, ...eventOf(moment, servers) })),
    ...healthEvents(run.moments),
    ...[...batches.values()].map((records) => ({ time: (records.at(-1)?.[0] ?? 0) * 1000, type: 'messages', records, left: 0 })),
    ...(verdict.verdict === 'invalid' ? [{ time, type: 'finding', text: `BROKEN ${name}: ${verdict.why}` }] : []),
    {
      time,
      type: 'invariants',
      rows: [{ name, holds: { valid: true, invalid: false, unknown: null }[verdict.verdict], why: verdict.why }],
    },
    { time, type: 'check', name, verdict },
  ]
  return events.sort((a, b) => a.time - b.time)
}

/** Derives health events only from crashed servers and cut links, since a run made outside the lab has no health probe. */
function healthEvents(moments: readonly RunMoment[]): LabEvent[] {
  const faulty = new Set<string>()
  const eventAt = (atUs: number): LabEvent => {
    const [state, why] = faulty.size === 0 ? ['healthy', 'no server down, no link cut'] : ['degraded', 'a server down or a link cut']
    return { time: atUs * 1000, type: 'health', which: 'observed', state, why: `simulated: ${why}` }
  }
  const events = [eventAt(0)]
  for (const moment of moments) {
    if (moment.kind !== 'server' && moment.kind !== 'links') continue
    const [subject, isFaulty] = moment.kind === 'links' ? ['links', moment.cut.length > 0] : [moment.id, moment.state !== 'live']
    if (isFaulty) faulty.add(subject)
    else faulty.delete(subject)
    const event = eventAt(moment.atUs)
    if (event.state !== events.at(-1)?.state) events.push(event)
  }
  return events
}

function eventOf(moment: RunMoment, ids: readonly string[]): { readonly type: string; readonly [field: string]: unknown } {
  switch (moment.kind) {
    case 'server':
      return { type: 'faces', ids, faces: [statusRowOf(moment)] }
    case 'links':
      return { type: 'links', bent: moment.cut.map(([from, to]) => ({ from, to, cut: true, words: 'cut' })) }
    case 'leader': {
      const predicted = { state: 'healthy', uncertain: true, spare: 0, why: 'health is not predicted for a simulated run' }
      return { type: 'cluster', leader: moment.leader, term: moment.term, facts: null, predicted, faults: [] }
    }
    default:
      return { type: moment.kind, text: moment.text }
  }
}

function statusRowOf({ id, state, row }: Extract<RunMoment, { kind: 'server' }>): SampledStatusRow {
  const { overwritten: _, ...empty } = startingNode(id)
  return { ...empty, ...row, state }
}

function checkOf({ verdict, history }: RunDescription): CheckResult {
  const operations = countOf(history, 'invoke')
  const open = operations - countOf(history, 'ok') - countOf(history, 'fail')
  const evidence = { observations: operations, lastNs: history.at(-1)?.time ?? null }
  return { witness: [], ...verdict, operations, open, evidence, passed: verdict.verdict === 'valid' }
}

function countOf(history: RunDescription['history'], type: string): number {
  return history.filter((event) => event.type === type).length
}

function resultOf(run: RunDescription, folder: string): SavedResult {
  const { title, mode, bug, reproduce, history, verdict } = run
  return {
    kind: 'session',
    status: { valid: 'passed', invalid: 'failed', unknown: 'unknown' }[verdict.verdict],
    ...{ file: title, title, mode, reproduce, folder },
    nodes: run.servers.filter(isNode).length,
    seed: String(run.seed),
    settings: bug === 'none' ? {} : { bug },
    round: 1,
    checks: [checkOf(run)],
    verdicts: [{ name: verdict.name, verdict: verdict.verdict }],
    operations: { ok: countOf(history, 'ok'), fail: countOf(history, 'fail'), info: countOf(history, 'info') },
    ...{ cases: [], ribbon: [], stalls: [], incidents: [], hostLoss: [] },
    cut: 'none',
    ms: run.endUs / 1000,
  }
}
