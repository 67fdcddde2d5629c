/**
 * Follows each write through the cluster, by looking for its id and its unique value in the fields of the processes. Most bugs of
 * replication first show as an acknowledged write with too few copies, long before a rule fails.
 */

import { isKeyValue } from '../../user-protocol/resolved-definition.ts'
import { mixHash } from '../../util/mix-hash.ts'
import type { GuidedRun } from './run.ts'
import type { Summaries } from './summaries.ts'

/** How many of the newest writes are followed. */
const FOLLOWED_WRITES = 6

export interface Copies {
  /** The write as a set of operations. */
  readonly write: number
  /** A hash of its operation, of whether it was acknowledged, and of whether a later write was. */
  readonly kind: number
  readonly isAcknowledged: boolean
  /** The nodes that do not have it on their disk. */
  readonly missingAt: readonly number[]
}

/** Returns the newest writes first. */
export function copiesOfWrites({ engine, scope, state }: GuidedRun, summaries: Summaries): Copies[] {
  const { program } = engine.setup
  const found: Copies[] = []
  let acknowledged = state.answered
  let isSuperseded = false
  for (let mark = engine.cluster.lastMark; mark !== null && found.length < FOLLOWED_WRITES; mark = mark.previous) {
    const { input, request } = mark.invocation
    if (program.operations[request.f]?.readOnly === true) continue
    const write = summaries.operationsIn(input.content)
    if (mark.result?.ok === true) acknowledged |= write
    if (mark.result !== undefined) continue
    const isAcknowledged = (acknowledged & write) !== 0
    const kind = mixHash(isKeyValue(program, request.f) ? 0 : input.nameHash, Number(isAcknowledged) + 2 * Number(isSuperseded))
    const missingAt = scope.nodes.filter((node) => (summaries.of(engine.process(node)).onDisk & write) === 0)
    found.push({ write, kind, isAcknowledged, missingAt })
    isSuperseded ||= isAcknowledged
  }
  return found
}

/** Returns the nodes without the acknowledged write that has the fewest copies. A write without any may just be overwritten. */
export function nodesBehind(writes: readonly Copies[], nodeCount: number): readonly number[] {
  const stored = writes.filter(({ isAcknowledged, missingAt }) => isAcknowledged && missingAt.length < nodeCount)
  return stored.reduce<readonly number[]>((most, { missingAt }) => (missingAt.length > most.length ? missingAt : most), [])
}
