/** Checks the promise of overlapping quorums: a read reflects every write that was acknowledged before it began. */
import type { HistoryEvent } from '../../history/event-types.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, Verdict } from '../checker.ts'
import { evidenceOf } from '../evidence.ts'
import {
  describeOperation,
  describeRead,
  displayTimeOf,
  operationTimeFormatter,
  type TitledViolation,
  titledViolation,
} from '../explain/violation-phrases.ts'
import { invalid, undecided, valid } from '../judgement.ts'
import { dataOperations } from '../operation-helpers.ts'
import { withLeftOut } from '../scope.ts'
import { MissedVersions } from './missed-versions.ts'
import { failedWritesOf, judgePhantoms } from './phantoms.ts'
import {
  findAncestors,
  hasLineage,
  SIBLING_OPERATIONS,
  type VersionGraph,
  type VersionRead,
  versionGraphs,
  type WrittenVersion,
} from './version-graph.ts'

/** This is weaker than linearizability: a write that is not acknowledged may be read, and then be missed again. */
export const freshReadsChecker: Checker = {
  name: 'fresh-reads',
  needs: SIBLING_OPERATIONS,
  wantsReads: 'unread-keys',
  help: 'for keys with siblings: each get shows every write that was acknowledged before it began, or a write that replaced it',
  check: checkFreshReads,
}

interface JudgedRead {
  readonly graph: VersionGraph
  readonly read: VersionRead
  /** The names of the writes that the read missed. Null if the history cannot tell. */
  readonly missed: readonly string[] | null
}

function checkFreshReads(history: readonly HistoryEvent[]): Verdict {
  const { operations, counts } = dataOperations(history)
  if (!hasLineage(history))
    return { ...undecided('this check needs the version of each value, but the history records no versions'), ...counts }
  const graphs = [...versionGraphs(operations).values()]
  const phantom = judgePhantoms(graphs, failedWritesOf(operations))
  if (phantom.verdict === 'invalid') return { ...phantom, ...counts }
  const reads = graphs.flatMap(judgeReads).sort((a, b) => a.read.operation.end - b.read.operation.end)
  if (reads.length === 0) return { ...undecided('no get followed an acknowledged write of its key'), ...counts }
  const evidence = evidenceOf(reads.map(({ read }) => displayTimeOf(read.operation)))
  for (const { graph, read, missed } of reads) {
    const version = graph.versions.get(missed?.[0] ?? '')
    if (version === undefined) continue
    const witness = [...new MissedVersions(graph).witnessOf(version.name, read), read.operation]
    const { kind, why } = explain(graph.key, read, version)
    return { ...invalid(why, witness), kind, key: graph.key, ...counts, evidence }
  }
  const unclear = reads.filter(({ missed }) => missed === null).length
  const leftOut = unclear === 0 ? [] : [`${plural(unclear, 'get')} lacked a write that an unanswered one may have replaced`]
  if (phantom.verdict === 'unknown') leftOut.push(phantom.why)
  const why = `${plural(reads.length - unclear, 'get')} followed an acknowledged write, and none missed it`
  return withLeftOut<Verdict>({ ...valid(why), ...counts, evidence }, leftOut)
}

/** Judges the reads of a key that began after a write of it was acknowledged. */
function judgeReads(graph: VersionGraph): JudgedRead[] {
  const missedVersions = new MissedVersions(graph)
  const latestFirst = [...graph.versions.values()].filter(({ acknowledged }) => acknowledged).sort((a, b) => b.write.end - a.write.end)
  /** The writes acknowledged so far, without those that a later one of them supersedes. */
  let due: readonly string[] = []
  return graph.reads.flatMap((read) => {
    for (let next = latestFirst.at(-1); next !== undefined && next.write.end < read.operation.begin; next = latestFirst.at(-1)) {
      latestFirst.pop()
      const superseded = findAncestors(graph, [next.name], due)
      due = [...due.filter((name) => !superseded.has(name)), next.name]
    }
    return due.length === 0 ? [] : { graph, read, missed: missedVersions.among(due, read) }
  })
}

function explain(key: string, { operation }: VersionRead, { write }: WrittenVersion): TitledViolation {
  const at = operationTimeFormatter([operation, write])
  const sentence = `${describeRead(operation)} at ${at(operation)}, without ${describeOperation(write)}, confirmed at ${at(write)}`
  return titledViolation('stale', key, sentence)
}
