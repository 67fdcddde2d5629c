/** Reads from a run folder what a replay needs: the settings, the commands, the load's requests, and the violations. */

import { join } from 'node:path'
import type { EventOf, LabEvent } from '../../../events/event-types.ts'
import { collectEvents } from '../../../events/stored/event-reader.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { isFinalRead } from '../../../history/final-reads.ts'
import { optionsFromSettings } from '../../../lab/run/options-from-settings.ts'
import { MASKED_SETTINGS_FILE, readMaskedSettings } from '../../../lab/run/recording/masked-settings.ts'
import { printCommand } from '../../../language/command-parts.ts'
import { loadMode } from '../../../modes/load-mode.ts'
import { endpointOf } from '../../../protocol/endpoint-ids.ts'
import { leaderLabelsOf } from '../../../protocol/leader-labels.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Mode, Settings } from '../../../protocol/mode.ts'
import { readSavedResult } from '../../../report/recording/result-reader.ts'
import type { SuiteResult } from '../../../report/result.ts'
import { readJsonLines } from '../../../util/io/json-lines.ts'
import { UsageError } from '../../../util/usage-error.ts'
import type { RecordedStep } from '../script.ts'
import type { Violation } from '../violation.ts'
import { type RecordedRequest, recordedRequests } from './recorded-requests.ts'
import { recordedSteps } from './recorded-steps.ts'
import { recordedViolations } from './recorded-violations.ts'

export interface Election {
  readonly atMs: number
  readonly node: EndpointId
}

export interface Recording {
  readonly mode: Mode
  readonly settings: Settings
  readonly seed: number
  /** Set if the system promises to survive only faults up to some length. No fault may then grow, or follow another sooner. */
  readonly limitsFaults: boolean
  /** Null for a run on real processes. */
  readonly timing: number | null
  /** The commands of the user and of chaos. */
  readonly steps: readonly RecordedStep[]
  /** The text of those commands, which may have passwords that a report must mask. */
  readonly labCommands: readonly string[]
  /** The operations of the load, and the final reads. */
  readonly requests: readonly (RecordedRequest & RecordedStep)[]
  readonly operationCount: number
  /** The command that repeats the run. Null for a session. */
  readonly reproduce: string | null
  readonly violations: readonly Violation[]
  /** Null for a session that still runs, or that was killed. */
  readonly result: SuiteResult | null
  /** The folder in which its `exec` commands ran, if it has any and the run recorded that folder. */
  readonly labDir?: string | undefined
  /** Each election, oldest first. In a mode with replica groups, a leader leads only its group. */
  readonly elections: readonly Election[]
}

const NEEDED_EVENTS = new Set([
  'started',
  'answer',
  'scheduled',
  'fault',
  'undone',
  'cluster',
  'node',
  'check',
  'broken',
  'always',
  'exit',
  'zones',
])

/** Rejects with a UsageError if the folder holds no run that a lab can repeat. `refuse` may throw before the run's protocol is loaded. */
export async function readRecording(
  folder: string,
  knownMode?: Mode,
  refuse?: (found: Recording['violations']) => void,
): Promise<Recording> {
  const events = await collectEvents(folder, ({ type }) => NEEDED_EVENTS.has(type))
  const started = events.find(({ type }) => type === 'started')
  if (started?.settings === undefined) throw new UsageError(`${folder} holds no run of a lab's cluster, so it cannot be minimised`)
  const history = await readLines<HistoryEvent>(join(folder, 'history.jsonl'), ({ process }) => process !== undefined)
  const result = readSavedResult(folder)
  const violations = recordedViolations(result, events, history)
  refuse?.(violations)
  const real = readMaskedSettings(folder)
  // A run without a violation has not saved its real settings, and is never replayed.
  const settings = violations.length === 0 ? (started.settings as Settings) : realSettingsOf(started, real)
  const mode = knownMode ?? (await modeOf(started, settings))
  const elections = electionsIn(events, mode)
  const leaderAt = (ms: number): EndpointId | null => (elections.findLast(({ atMs }) => atMs <= ms) ?? elections[0])?.node ?? null
  const placements = events.filter((event): event is LabEvent & EventOf<'zones'> => event.type === 'zones')
  const steps = recordedSteps(
    events.map((event) => withRealCommand(event, real)),
    mode,
    leaderAt,
  )
  return {
    mode,
    settings,
    seed: Number(started.seed),
    limitsFaults: mode.chaos?.(settings, Number(settings.nodes)).longestFaultMs !== undefined,
    timing: typeof started.timing === 'number' ? started.timing : null,
    steps,
    labCommands: [...steps.map(({ command }) => printCommand(command)), ...realCommandsOf(started, real)],
    requests: recordedRequests(history, mode).map((request, at) => ({
      ...request,
      id: steps.length + at,
      leader: leaderAt(request.endMs),
      zone: zoneOfSender(request, placements),
    })),
    operationCount: history.filter((event) => event.type === 'invoke' && !isFinalRead(event)).length,
    reproduce: result?.reproduce ?? null,
    violations,
    result,
    labDir: steps.some(({ command }) => command.name === 'exec') ? (started.folder as string | undefined) : undefined,
    elections,
  }
}

export async function readLines<Line>(file: string, isNeeded: (line: Line) => boolean): Promise<Line[]> {
  const lines: Line[] = []
  for await (const line of readJsonLines(file, { lines: 0 })) if (isNeeded(line as Line)) lines.push(line as Line)
  return lines
}

/** `load start zone=` may put a client into another zone than its id says, and a later load may move it. */
function zoneOfSender({ command, invokedNs }: RecordedRequest, placements: readonly (LabEvent & EventOf<'zones'>)[]): string | undefined {
  const sender = endpointOf(command.options.as ?? '')
  const placement = placements.findLast(({ time }) => time <= invokedNs)
  return placement?.zones.find(({ members }) => members.some((id) => id === sender))?.name
}

function withRealCommand(event: LabEvent, real: Settings): LabEvent {
  const { command } = event
  return typeof command === 'string' && Object.hasOwn(real, command) ? { ...event, command: real[command] } : event
}

/** These include a masked command that is no step, such as an `exec` that has not answered. */
function realCommandsOf(started: LabEvent, real: Settings): string[] {
  return Object.entries(real).flatMap(([name, text]) => (Object.hasOwn(started.settings as Settings, name) ? [] : text))
}

function realSettingsOf(started: LabEvent, real: Settings): Settings {
  const { maskedSettings = [] } = started as EventOf<'started'>
  const lost = maskedSettings.find((name) => real[name] === undefined)
  if (lost !== undefined)
    throw new UsageError(
      `${lost} is masked in the record, and its value cannot be read from ${MASKED_SETTINGS_FILE} in the run folder. Run the lab again: a run with a violation writes that file if the folder is writable and the disk has room`,
    )
  return Object.fromEntries(Object.entries(started.settings as Settings).map(([name, value]) => [name, real[name] ?? value]))
}

async function modeOf({ source, mode }: LabEvent, settings: Settings): Promise<Mode> {
  const changes = Object.entries(settings).flatMap(([name, value]) => (name === 'mode' ? [] : { name, value }))
  return optionsFromSettings(await loadMode(String(source ?? mode)), changes).mode
}

/** A protocol that announces no election shows its leader only in the samples of the cluster. */
function electionsIn(events: readonly LabEvent[], mode: Mode): Election[] {
  const isElection = ({ type, event }: LabEvent): boolean => type === 'node' && Object(event).type === leaderLabelsOf(mode).event
  const announced = events.filter(isElection).map(({ time, node }) => ({ atMs: time / 1e6, node: String(node) }))
  const sampled = events.flatMap(({ type, time, leader }) =>
    type === 'cluster' && typeof leader === 'string' ? { atMs: time / 1e6, node: leader } : [],
  )
  const firstAnnouncedMs = announced[0]?.atMs ?? Number.POSITIVE_INFINITY
  return [...sampled.filter(({ atMs }) => atMs < firstAnnouncedMs), ...announced]
}
