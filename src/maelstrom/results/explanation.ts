/** Explains an analysis in words: a sentence for each check, and for a violation its operations, the active faults and the messages. */
import type { Verdict } from '../../checkers/checker.ts'
import { formatMeasurements } from '../../checkers/explain/verdict-format.ts'
import type { FaultEvent, HistoryEvent } from '../../history/event-types.ts'
import { toEdn } from '../../history/formats/syntax/edn-writer.ts'
import { pairOperations } from '../../history/operation-pairing.ts'
import { MAX_OPERATIONS, type ViolationEvidence } from '../../lab/checks/maelstrom/violation-evidence.ts'
import { abbreviateIds } from '../../protocol/endpoint-ids.ts'
import { alignColumns } from '../../util/aligned-columns.ts'
import { escapeControls } from '../../util/control-characters.ts'
import { plural } from '../../util/plural.ts'
import { ellipsize } from '../../util/text-width.ts'
import { formatMessagesPerOperation } from '../glomers-challenges.ts'
import { judgePace } from '../pace.ts'
import type { Analysis } from './analysis.ts'
import { type FaultPeriod, faultPeriods } from './fault-periods.ts'
import { jepsenValueOf } from './jepsen-history.ts'
import type { NamedCheck } from './operation-stats.ts'
import type { TestRecord } from './test-record.ts'

export interface Evidence {
  readonly faults: readonly FaultEvent[]
  /** The messages of each check's violation, by the check's name. Empty for a stored run. */
  readonly messages: ReadonlyMap<string, ViolationEvidence>
}

const MAX_MESSAGES = 24
const MAX_VALUE_WIDTH = 60
const MAX_BODY_WIDTH = 100

export function explainChecks({ checks, figures }: Analysis, { options }: TestRecord, evidence: Evidence): string[] {
  const shown = checks.filter(({ name }) => name !== 'availability' || options.availability !== null)
  const lines = shown.flatMap(({ name, verdict }) => [
    `${name === 'workload' ? options.workload : name}: ${verdict.verdict}: ${verdict.why}`,
    ...formatMeasurements(verdict),
    ...(verdict.notes ?? []).map((note) => `  note: ${note}`),
    ...explainWitness(verdict, evidence.faults, evidence.messages.get(name)),
  ])
  const { messagesPerOperation, medianLatencyMs, maxLatencyMs } = figures
  if (options.limits !== null || messagesPerOperation === null) return lines
  const latencies = medianLatencyMs === null ? '' : `; median latency ${medianLatencyMs} ms; maximum latency ${maxLatencyMs} ms`
  return [...lines, `between servers: ${formatMessagesPerOperation(messagesPerOperation)}${latencies}`]
}

/** Returns a short explanation of one failed check: the path of a lost value, or else the operations that show the violation. */
export function counterexampleOf({ name, verdict }: NamedCheck, { faults, messages }: Evidence): string[] {
  const found = messages.get(name)
  if (found?.path == null) return explainWitness(verdict, faults, undefined)
  return explainPath(found.path)
}

export function quoteLogs({ unanswered = [] }: TestRecord): string[] {
  return unanswered.flatMap(({ name, stderr }) => [
    `${name} left a request unanswered. It wrote this to standard error at that time (the full log is in node-logs/${name}.log):`,
    ...stderr.map((line) => `  ${line}`),
  ])
}

export function warningsOf({ options, problems, pace, incomplete }: TestRecord): string[] {
  const { labFaults, slowNodes } = judgePace(incomplete === null ? pace : undefined, options)
  const mistakes = [...new Set(problems.map(({ kind }) => kind))]
    .filter((kind) => kind !== 'unanswered')
    .map((kind) => {
      const all = problems.filter((problem) => problem.kind === kind)
      const times = plural(
        all.reduce((sum, { count }) => sum + count, 0),
        'time',
      )
      return `${kind.replace('-', ' ')}: ${times}, at ${abbreviateIds(all.map(({ node }) => node))}; see jepsen.log for the first case`
    })
  return [
    ...mistakes,
    ...labFaults.map(
      (clause) => `${clause}, so the latencies and the rate do not show the real speed of your nodes. Is the computer busy?`,
    ),
    ...(slowNodes === null ? [] : [slowNodes]),
  ]
}

function explainWitness({ witness }: Verdict, faults: readonly FaultEvent[], found: ViolationEvidence | undefined): string[] {
  const all = pairOperations(witness)
  const operations = all.slice(0, MAX_OPERATIONS)
  if (operations.length === 0) return []
  const periods = faultPeriods(faults)
  const rows = operations.map(({ invoke, completion }) => [
    formatSeconds(invoke.time),
    `${invoke.client ?? invoke.process}${completion?.node === undefined ? '' : ` to ${completion.node}`}`,
    `${invoke.f} ${invoke.value === null && invoke.key === null ? '' : formatValue(invoke)}`,
    completion === null ? 'no answer' : `${completion.type} ${formatOutcome(completion)}`,
    activeFaults(periods, invoke.time),
  ])
  const { messages = [], path = null } = found ?? {}
  const messageRows = messages
    .slice(0, MAX_MESSAGES)
    .map(({ time, from, to, fate, body }) => [
      formatSeconds(time),
      `${from} to ${to}`,
      `${fate === 'passed' ? '' : `DROPPED (${fate === 'unmapped' ? 'receiver gone' : fate}) `}${ellipsize(body, MAX_BODY_WIDTH)}`,
    ])
  const heading = all.length > operations.length ? `The first ${operations.length} of ${all.length} operations:` : 'The operations:'
  return [...table(heading, rows), ...table('The related messages:', messageRows), ...(path === null ? [] : explainPath(path))]
}

function explainPath({ summary, hops }: NonNullable<ViolationEvidence['path']>): string[] {
  const rows = hops.map(({ text, message }) => [message === null ? '' : formatSeconds(message.left), escapeControls(text)])
  return table(escapeControls(summary), rows)
}

function table(heading: string, cells: readonly (readonly string[])[]): string[] {
  if (cells.length === 0) return []
  return [`  ${heading}`, ...alignColumns(cells, (column) => column === 0).map((line) => `    ${line.trimEnd()}`)]
}

function activeFaults(periods: readonly FaultPeriod[], atNs: number): string {
  const active = periods.filter(({ fromNs, toNs }) => fromNs <= atNs && atNs < toNs)
  return active.length === 0 ? '' : `during ${active.map(({ fault }) => fault.text).join(' and ')}`
}

function formatOutcome(completion: HistoryEvent): string {
  const text = completion.facts?.errorText
  if (completion.error === undefined) return formatValue(completion)
  return text ? `${completion.error}: ${ellipsize(escapeControls(String(text)), MAX_VALUE_WIDTH)}` : completion.error
}

function formatValue(event: HistoryEvent): string {
  return ellipsize(toEdn(jepsenValueOf(event)), MAX_VALUE_WIDTH)
}

/** Formats a time since the run began, the clock of the report and the replay. */
export function formatSeconds(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(3)} s`
}
