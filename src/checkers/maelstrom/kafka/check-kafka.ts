/** The checker of Maelstrom's kafka workload: logs that clients append to with `send` and read with `poll`. */
import { type EdnValue, keyword } from '../../../history/formats/syntax/edn-writer.ts'
import { plural } from '../../../util/plural.ts'
import type { Verdict } from '../../checker.ts'
import { dataOperations, witnessOf } from '../../operation-helpers.ts'
import type { Gap, WorkloadChecker } from '../types.ts'
import { type Anomalies, checkDelivery, checkLog, checkProcessOrder, type Gaps, KAFKA_ANOMALIES } from './anomalies.ts'
import { describeEntry, type Finding, Findings } from './findings.ts'
import { checkCommittedOffsets, checkFinalPolls, checkSendOrder } from './gaps.ts'
import { type KafkaHistory, type LogEntry, readKafkaHistory } from './kafka-history.ts'
import { worstRealtimeLag } from './realtime-lag.ts'

export const checkKafka: WorkloadChecker = (events) => {
  const { operations, counts } = dataOperations(events)
  const history = readKafkaHistory(operations)
  const anomalies: Anomalies = new Findings()
  const gaps: Gaps = new Findings()
  for (const log of history.logs.values()) checkLog(log, anomalies, gaps)
  const undecided = checkDelivery(history, anomalies)
  checkProcessOrder(history, anomalies, gaps)
  // These gaps would only repeat an anomaly in other words.
  if (anomalies.byName.size === 0) {
    checkSendOrder(history, gaps)
    checkFinalPolls(history, gaps)
  }
  checkCommittedOffsets(history, gaps)
  // A final assign sends no request, so it succeeds even with a node that cannot list offsets.
  const listings = operations.filter(({ f, invoke }) => f === 'assign' && !invoke.final)
  const refusesListings = listings.length > 0 && listings.every(({ outcome }) => outcome !== 'ok')

  const names = [...anomalies.byName.keys()].sort().map(keyword)
  const results: Record<string, EdnValue> = {
    'bad-error-types': names,
    'error-types': names,
    'worst-realtime-lag': worstRealtimeLag(history),
  }
  for (const [name, { count, examples }] of anomalies.byName)
    results[name] = { count, errs: examples.map(({ why, details }) => ({ ...details, explanation: why })) }
  return {
    verdict: { witness: [], ...counts, ...judge(history, anomalies, gaps, undecided) },
    gaps: [...gaps.byName.values()].map(({ examples: [first] }) => evidenceOf(first)),
    leftOut: refusesListings ? ['no list_committed_offsets succeeded'] : [],
    results,
  }
}

function evidenceOf({ why, operations, missed }: Finding): Gap {
  return { why, witness: witnessOf(operations), ...(missed && { missed }) }
}

function judge(
  { sends, logs }: KafkaHistory,
  anomalies: Anomalies,
  gaps: Gaps,
  undecided: readonly LogEntry[],
): Pick<Verdict, 'verdict' | 'why'> & Partial<Verdict> {
  const found = KAFKA_ANOMALIES.flatMap((name) => {
    const finding = anomalies.byName.get(name)
    return finding === undefined ? [] : [{ name, count: finding.count, first: finding.examples[0] }]
  })
  const summary =
    found.length === 0 ? {} : { notes: [`Anomalies found: ${found.map(({ name, count }) => `${name} (${count})`).join(', ')}.`] }
  // Maelstrom's checker throws on a message that nobody sent, which makes its verdict unknown whatever else is wrong.
  const neverSent = gaps.byName.get('never-sent')?.examples[0]
  if (neverSent !== undefined) return { verdict: 'unknown', why: `${neverSent.why}, so the logs cannot be judged`, ...summary }
  const [worst] = found
  if (worst !== undefined)
    return { verdict: 'invalid', kind: worst.name, ...evidenceOf(worst.first), why: `${worst.name}: ${worst.first.why}`, ...summary }
  const [unpolled] = undecided
  if (unpolled !== undefined)
    return { verdict: 'unknown', why: `${describeEntry(unpolled)} has not been polled yet: poll it, then check again` }
  const keys = [...logs.values()].filter(({ ordered }) => ordered.length > 0).length
  return {
    verdict: 'valid',
    why: `${plural(sends.length, 'acknowledged message')} in ${plural(keys, 'log')}: each has one offset and was polled in order`,
  }
}
