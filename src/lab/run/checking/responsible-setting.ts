/** Names the setting or deliberate bug that explains a violation. The mode judges its own settings; those of all modes are judged here. */
import type { Verdict } from '../../../checkers/checker.ts'
import { unsequencedSendsOf } from '../../../checkers/explain/duplicate-writes.ts'
import { describeOperation } from '../../../checkers/explain/violation-phrases.ts'
import { forbiddenBy } from '../../../checkers/transactions/consistency-models.ts'
import type { FaultEvent } from '../../../history/event-types.ts'
import { type HistoryOperation, pairOperations } from '../../../history/operation-pairing.ts'
import { ISOLATION_LEVELS, MODEL_OF_LEVEL } from '../../../models/transactions.ts'
import {
  causeOfBug,
  faultAfterWrite,
  type MissedWrite,
  type Responsible,
  type WitnessOperation,
} from '../../../protocol/responsible-setting.ts'
import type { RunTimeline } from '../recording/run-timeline.ts'
import type { RunOptions } from '../run-options.ts'

/** The lab samples the leader a few times a second, so it may see a new one this much later than a client does. */
const LEADER_LAG_NS = 600e6
/** The checks that judge the final reads. */
const DURABILITY_CHECKS: readonly string[] = ['nothing-lost', 'versions', 'set']

export interface CheckedRun {
  readonly options: Pick<RunOptions, 'mode' | 'sync' | 'bug'>
  readonly timeline: RunTimeline
  readonly faults: readonly FaultEvent[]
  readonly atNs: number
}

export function withResponsible(verdict: Verdict, check: string, run: CheckedRun): Verdict {
  const { mode, sync } = run.options
  const operations = pairOperations(verdict.witness)
  const missed = findMissedWrite(verdict, check, operations, run)
  const responsible =
    blameIsolation(verdict, operations) ??
    blameRetries(verdict, operations, run) ??
    // A bug that this check catches explains the violation without any help from the settings.
    blameBug(check, run, true) ??
    verdict.responsible ??
    (missed === null ? null : (mode.observers?.findResponsible?.(missed) ?? (sync === 'always' ? null : blameSync(missed, sync)))) ??
    blameBug(check, run, false)
  return responsible === null ? verdict : { ...verdict, responsible }
}

/** Blames a level only if it allows the anomaly that was found. */
function blameIsolation({ anomalies: [anomaly] = [], cycle }: Verdict, operations: readonly HistoryOperation[]): Responsible | null {
  const levels = new Set(operations.map(({ completion }) => completion?.facts?.isolation))
  const level = ISOLATION_LEVELS.find((one) => levels.has(one))
  if (anomaly === undefined || level === undefined || forbiddenBy([MODEL_OF_LEVEL[level]]).has(anomaly)) return null
  const enough = ISOLATION_LEVELS.find((one) => forbiddenBy([MODEL_OF_LEVEL[one]]).has(anomaly))
  const advice = enough === undefined ? '' : ` The weakest level that forbids it is ${enough}.`
  return { name: `isolation: ${level}`, effect: `This isolation level allows ${cycle?.everydayName ?? anomaly}.${advice}` }
}

function blameRetries(verdict: Verdict, operations: readonly HistoryOperation[], { timeline }: CheckedRun): Responsible | null {
  const retried = operations.find((operation) => unsequencedSendsOf(operation) > 1)
  if (retried === undefined || isMissedWrite(verdict)) return null
  const { rpc } = timeline.settingsAt(retried.invoke.client, retried.invoke.time)
  const sent = `${describeOperation(retried)} was sent ${unsequencedSendsOf(retried)} times`
  return { name: `rpc: ${rpc}`, effect: `${sent}, and the servers apply every copy that arrives.` }
}

function blameSync(missed: MissedWrite, sync: string): Responsible | null {
  if (faultAfterWrite(missed, 'powercut') === undefined) return null
  return { name: `sync: ${sync}`, effect: `The nodes acknowledged ${missed.write.text} before it was on disk, and then the power was cut.` }
}

/** A bug is not blamed for a check that the correct protocol does not promise to pass. */
function blameBug(check: string, { options: { mode, bug } }: CheckedRun, mustBeCaught: boolean): Responsible | null {
  const spec = mode.bugs.find(({ name }) => name === bug)
  if (spec === undefined) return null
  const isCaught = spec.caughtBy.split(/[\s,;:]+/).includes(check)
  const isPromised = mode.checks.some((one) => (typeof one === 'string' ? one : one.name) === check)
  const effect = spec.effect ?? `With this deliberate bug, ${spec.breaks}.`
  return isCaught || (isPromised && !mustBeCaught) ? { name: causeOfBug(bug), effect } : null
}

function isMissedWrite({ missed, kind = '' }: Verdict): boolean {
  return missed === true || ['stale', 'lost', 'own', 'won'].includes(kind)
}

function findMissedWrite(verdict: Verdict, check: string, operations: readonly HistoryOperation[], run: CheckedRun): MissedWrite | null {
  const { timeline, faults, atNs } = run
  const acknowledged = operations.filter(({ outcome }) => outcome === 'ok')
  const reader = acknowledged.findLast(({ f }) => f === 'get') ?? acknowledged.at(-1)
  if (!isMissedWrite(verdict) || reader === undefined) return null
  const read = toWitnessOperation(reader, timeline)
  const writes = acknowledged.filter((one) => one !== reader && takesEffect(one)).map((one) => toWitnessOperation(one, timeline))
  const write = writes.findLast(({ endNs, lineage: { made = '' } }) => endNs <= read.beginNs && !read.lineage.seen?.includes(made))
  if (write === undefined) return null
  const leaders = timeline.leadersBetween(write.endNs, read.endNs + LEADER_LAG_NS)
  return {
    write,
    read,
    otherWrites: writes.filter((one) => one !== write),
    isLost: DURABILITY_CHECKS.includes(check),
    // Ignore an earlier leader that the lab still saw when the write ended.
    hasLeaderChanged: leaders.slice(leaders.indexOf(write.node ?? '') + 1).length > 0,
    hadFault: {
      atWrite: timeline.hadFault(write.beginNs, write.endNs),
      atRead: timeline.hadFault(read.beginNs, read.endNs),
      atCheck: timeline.hadFault(atNs, atNs),
    },
    faults: faults.filter(({ time }) => time <= read.endNs),
  }
}

/** The writes of an interactive transaction take effect with its `commit`, or with `go` if that was held. */
function takesEffect({ f, invoke, completion }: HistoryOperation): boolean {
  if (invoke.txn === undefined) return f !== 'get'
  return f === 'go' || (f === 'commit' && completion?.facts?.held === undefined)
}

function toWitnessOperation(operation: HistoryOperation, timeline: RunTimeline): WitnessOperation {
  const { invoke, completion } = operation
  const { time: endNs, node = null, lineage = {} } = completion ?? invoke
  const isAmongLeaders = (fromNs: number, toNs: number): boolean => node !== null && timeline.leadersBetween(fromNs, toNs).includes(node)
  return {
    text: describeOperation(operation),
    beginNs: invoke.time,
    endNs,
    node,
    role: isAmongLeaders(endNs, endNs + LEADER_LAG_NS) ? 'leader' : isAmongLeaders(0, endNs) ? 'replaced' : 'other',
    settings: timeline.settingsAt(invoke.client, invoke.time),
    lineage,
  }
}
