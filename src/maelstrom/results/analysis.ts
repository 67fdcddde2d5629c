/** Judges a run of `maelstrom test`, and builds the map that results.edn holds. */
import type { Verdict } from '../../checkers/checker.ts'
import { workloadCheckers } from '../../checkers/maelstrom/index.ts'
import type { WorkloadResult } from '../../checkers/maelstrom/types.ts'
import { workloadVerdict } from '../../checkers/maelstrom/workload-verdict.ts'
import type { FaultEvent, HistoryEvent } from '../../history/event-types.ts'
import { type EdnValue, ednFloat, keyword } from '../../history/formats/syntax/edn-writer.ts'
import { CHECK_LIMITS } from '../../lab/run/checking/checker-thread.ts'
import { messageOf } from '../../util/error-message.ts'
import type { Figures } from '../glomers-challenges.ts'
import { nodeIdsOfTest } from '../test-settings.ts'
import { faultPeriods } from './fault-periods.ts'
import { checkAvailability, checkStats, type NamedCheck } from './operation-stats.ts'
import { checkFigures, findProtocolErrors, findUntested } from './run-checks.ts'
import type { MessageCounts, TestRecord } from './test-record.ts'

export type Validity = Verdict['verdict']

export interface Analysis {
  /** The worst verdict of all checks. */
  readonly validity: Validity
  readonly checks: readonly NamedCheck[]
  readonly figures: Figures
  readonly results: EdnValue
}

const VALID_IN_EDN: Readonly<Record<Validity, EdnValue>> = { valid: true, invalid: false, unknown: keyword('unknown') }

export function analyse(history: readonly HistoryEvent[], record: TestRecord, faults: readonly FaultEvent[] = []): Analysis {
  const { options, net, malformed } = record
  const stats = checkStats(history)
  const workload = checkWorkload(history, record, faults)
  const results: WorkloadResult['results'] = {
    ...workload.results,
    ...(workload.gaps.length > 0 && { gaps: workload.gaps.map(({ why }) => why) }),
  }
  const { operations } = stats.verdict
  const latencies = results['stable-latencies']
  const latencyAt = (quantile: number): number | null => (latencies instanceof Map ? (latencies.get(quantile) ?? null) : null)
  const figures: Figures = {
    messagesPerOperation: operations === 0 ? null : net.servers.sent / operations,
    medianLatencyMs: latencyAt(0.5),
    maxLatencyMs: latencyAt(1),
  }
  const checks = [
    stats,
    checkAvailability(withoutExtraRequests(history, record), options.availability),
    { name: 'workload', verdict: workloadVerdict(workload, options.strict), results },
    ...(options.limits === null ? [] : [checkFigures(figures, options.limits, record, operations)]),
  ].map((check) => (record.incomplete === null ? check : { ...check, verdict: { ...check.verdict, verdict: 'unknown' as const } }))
  const verdicts = checks.map((check) => check.verdict.verdict)
  const validity = verdicts.includes('invalid') ? 'invalid' : verdicts.includes('unknown') ? 'unknown' : 'valid'
  const exceptions = malformed.map(({ f, why, count }) => ({
    class: keyword('malformed-rpc-response'),
    count,
    f: keyword(f),
    example: why,
  }))
  return {
    validity,
    checks,
    figures,
    results: {
      perf: { 'valid?': true },
      timeline: { 'valid?': true },
      exceptions: { 'valid?': true, ...(exceptions.length > 0 && { exceptions }) },
      net: netResults(net, operations),
      ...Object.fromEntries(checks.map((check) => [check.name, { 'valid?': VALID_IN_EDN[check.verdict.verdict], ...check.results }])),
      'valid?': VALID_IN_EDN[validity],
    },
  }
}

/** Whether a check failed because of a wrong answer, and not because something had not arrived yet. */
export function isSafetyViolation({ name, verdict }: NamedCheck): boolean {
  return name === 'workload' && verdict.verdict === 'invalid' && verdict.missed !== true
}

/** Returns the check that explains a run that is not valid. A safety violation goes before a timeout in the same run. */
export function decisiveCheck({ validity, checks }: Pick<Analysis, 'validity' | 'checks'>): NamedCheck | undefined {
  if (validity === 'valid') return undefined
  return checks.find(isSafetyViolation) ?? checks.find(({ verdict }) => verdict.verdict === validity)
}

/** The extra requests meet no fault, so they would raise the share of operations that succeed. */
function withoutExtraRequests(history: readonly HistoryEvent[], { extraRequests }: TestRecord): readonly HistoryEvent[] {
  return extraRequests === undefined ? history : history.filter(({ time }) => time < extraRequests.fromNs || time > extraRequests.toNs)
}

function checkWorkload(history: readonly HistoryEvent[], record: TestRecord, faults: readonly FaultEvent[]): WorkloadResult {
  const { options, incomplete } = record
  const unknown = (why: string): WorkloadResult => ({
    verdict: { verdict: 'unknown', why, witness: [], operations: 0, open: 0 },
    gaps: [],
    results: { error: why },
  })
  // Without its final phase, a history shows losses that are only delays.
  if (incomplete !== null) return unknown(`the history is incomplete: ${incomplete}`)
  const checker = workloadCheckers.get(options.workload)
  if (checker === undefined) return unknown(`there is no checker for the workload ${options.workload}`)
  try {
    const { consistencyModels, latencyMs } = options
    const nodes = nodeIdsOfTest(options)
    const periods = faultPeriods(faults)
    const outages = periods.flatMap(({ fault, fromNs, toNs }) => (fault.kind === 'partition' ? [] : [{ nodes: fault.nodes, fromNs, toNs }]))
    const result = checker(history, { consistencyModels, latencyMs, nodes, faultPeriods: periods, outages, limits: CHECK_LIMITS })
    return {
      ...result,
      gaps: [...findProtocolErrors(record), ...result.gaps],
      leftOut: [...(result.leftOut ?? []), ...findUntested(history, periods, options)],
    }
  } catch (error) {
    return unknown(`the checker failed: ${messageOf(error)}`)
  }
}

function netResults({ clients, servers }: TestRecord['net'], operations: number): EdnValue {
  const counts = ({ sent, received }: MessageCounts) => ({ 'send-count': sent, 'recv-count': received, 'msg-count': sent })
  const withRatio = (of: MessageCounts) => ({ ...counts(of), ...(operations > 0 && { 'msgs-per-op': ednFloat(of.sent / operations) }) })
  const all = { sent: clients.sent + servers.sent, received: clients.received + servers.received }
  return { all: withRatio(all), clients: counts(clients), servers: withRatio(servers), 'valid?': true }
}
