/** Reads from a run folder what a replay needs: the settings, the commands, the load's requests, and the violations. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Verdict } from '../../checkers/checker.ts'
import type { LabEvent } from '../../events/event-types.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { isFinalRead } from '../../history/final-reads.ts'
import { loadMode } from '../../modes/load-mode.ts'
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import { isVerdict, parseSavedResult } from '../../report/recording/saved-result-schema.ts'
import { readJsonLines } from '../../util/io/json-lines.ts'
import { optionsFromSettings } from '../run/options-from-settings.ts'
import { UsageError } from '../usage-error.ts'
import { recordedCommands } from './recorded-commands.ts'
import { commandOf } from './request-commands.ts'
import type { Step } from './steps.ts'
import { byEvidence, type Violation, violationOf, violationsOf } from './violation.ts'

/** An operation of the load, or a final read. */
export interface RecordedRequest extends Step {
  readonly key: string | null
  readonly isFinal: boolean
  /** The time of its invocation in the history, by which a witness names it. */
  readonly timeNs: number
}

export interface Recording {
  readonly mode: Mode
  readonly settings: Settings
  readonly seed: number
  /** Set if the system promises to survive only faults up to some length. No fault may then grow, or follow another sooner. */
  readonly limitsFaults: boolean
  /** Null for a run on real processes. */
  readonly timing: number | null
  readonly commands: readonly Step[]
  /** Only those that a command can send. */
  readonly requests: readonly RecordedRequest[]
  readonly operationCount: number
  readonly violations: readonly Violation[]
  /** When the lab first noticed a violation or a crash while it ran. */
  readonly noticedMs: number | null
  /** Each election, oldest first. In a mode with replica groups, a leader leads only its group. */
  readonly elections: readonly { readonly atMs: number; readonly node: EndpointId }[]
}

const NEEDED_EVENTS = new Set(['started', 'answer', 'scheduled', 'fault', 'undone', 'cluster', 'node', 'check', 'broken', 'exit'])

/** Rejects with a UsageError if the folder holds no run that a lab can repeat. */
export async function readRecording(folder: string, knownMode?: Mode): Promise<Recording> {
  const events = await readLines<LabEvent>(join(folder, 'events.jsonl'), ({ type }) => NEEDED_EVENTS.has(type))
  const started = events.find(({ type }) => type === 'started')
  if (started?.settings === undefined) throw new UsageError(`${folder} holds no run of a lab's cluster, so it cannot be minimised`)
  const settings = started.settings as Settings
  const plainMode = knownMode ?? (await loadMode(String(started.source ?? started.mode)))
  const changes = Object.entries(settings).flatMap(([name, value]) => (name === 'mode' ? [] : { name, value }))
  const { mode } = knownMode === undefined ? optionsFromSettings(plainMode, changes) : { mode: knownMode }
  const elections = electionsIn(events, mode)
  const leaderAt = (ms: number): EndpointId | null => elections.findLast(({ atMs }) => atMs <= ms)?.node ?? elections[0]?.node ?? null
  const commands = recordedCommands(events, mode, leaderAt)
  const history = await readLines<HistoryEvent>(join(folder, 'history.jsonl'), () => true)
  const noticed = events.find(({ type, reason }) => type === 'broken' || (type === 'exit' && reason === 'crashed'))
  return {
    mode,
    settings,
    seed: Number(started.seed),
    limitsFaults: mode.chaos?.(settings, Number(settings.nodes)).longestFaultMs !== undefined,
    timing: typeof started.timing === 'number' ? started.timing : null,
    commands,
    requests: requestsIn(history, mode, leaderAt, commands.length),
    operationCount: history.filter((event) => event.type === 'invoke' && !isFinalRead(event)).length,
    violations: await violationsIn(folder, events),
    noticedMs: noticed === undefined ? null : noticed.time / 1e6,
    elections,
  }
}

async function readLines<Line>(file: string, isNeeded: (line: Line) => boolean): Promise<Line[]> {
  const lines: Line[] = []
  for await (const line of readJsonLines(file, { lines: 0 })) if (isNeeded(line as Line)) lines.push(line as Line)
  return lines
}

/** A protocol that announces no election shows its leader only in the samples of the cluster. */
function electionsIn(events: readonly LabEvent[], mode: Mode): Recording['elections'] {
  const isElection = ({ type, event }: LabEvent): boolean => type === 'node' && Object(event).type === leaderLabelsOf(mode).event
  const announced = events.filter(isElection).map(({ time, node }) => ({ atMs: time / 1e6, node: String(node) }))
  const sampled = events.flatMap(({ type, time, leader }) =>
    type === 'cluster' && typeof leader === 'string' ? { atMs: time / 1e6, node: leader } : [],
  )
  return [...sampled.filter(({ atMs }) => atMs < (announced[0]?.atMs ?? Number.POSITIVE_INFINITY)), ...announced]
}

function requestsIn(
  history: readonly HistoryEvent[],
  mode: Mode,
  leaderAt: (ms: number) => EndpointId | null,
  firstId: number,
): RecordedRequest[] {
  const completions = new Map<HistoryEvent, HistoryEvent>()
  const pending = new Map<number, HistoryEvent>()
  for (const event of history)
    if (event.type === 'invoke') pending.set(event.process, event)
    else completions.set(pending.get(event.process) ?? event, event)
  const invocations = history.filter((event) => event.type === 'invoke' && (isFinalRead(event) || !isUserClient(event.client ?? '')))
  return invocations.flatMap((invocation, index) => {
    const text = commandOf(invocation, mode)
    const { type, time, node } = completions.get(invocation) ?? invocation
    const [beginMs, endMs] = [invocation.time / 1e6, time / 1e6]
    if (text === null) return []
    return {
      kind: 'request',
      id: firstId + index,
      text,
      beginMs,
      endMs,
      leader: leaderAt(endMs),
      client: invocation.client,
      ...(type === 'ok' ? { via: node } : type === 'info' && { timeoutMs: Math.max(1, Math.ceil(endMs - beginMs)) }),
      key: invocation.key,
      isFinal: isFinalRead(invocation) || invocation.final === true,
      timeNs: invocation.time,
    }
  })
}

/** A lab's command `check` leaves its verdict only in the events. So does a session that still runs, or that was killed. */
async function violationsIn(folder: string, events: readonly LabEvent[]): Promise<Violation[]> {
  const result = parseSavedResult(await readFile(join(folder, 'result.json'), 'utf8').catch(() => null))
  const final = result === null ? [] : violationsOf(result)
  if (final.length > 0) return final
  const verdicts = events.flatMap(({ type, name, verdict }): [string, Verdict][] =>
    type === 'check' && isVerdict(verdict) && verdict.verdict === 'invalid' ? [[String(name), verdict]] : [],
  )
  return byEvidence([...new Map(verdicts)].map(([name, verdict]) => violationOf(name, verdict)))
}
