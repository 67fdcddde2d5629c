/** Finds the stale reads and the lost writes of a key-value history, for the table that compares configurations. */
import type { HistoryEvent } from '../history/event-types.ts'
import { isFinalRead } from '../history/final-reads.ts'
import type { HistoryOperation } from '../history/operation-pairing.ts'
import { findLostValues, findLostVersions } from './durability/lost-writes.ts'
import { BUILT_IN_KV, stepsByKey } from './linearizability/register-model.ts'
import { dataOperations, isAssumedWrite } from './operation-helpers.ts'
import { type Anomalies, findStaleReads } from './staleness/stale-reads.ts'
import { judgeFreshness } from './staleness/staleness-report.ts'
import { isKeyValue, isUnknownOperation } from './subhistory-check.ts'
import { singleKeyHistory } from './transactions/recorded/single-key-history.ts'
import { hasLineage, versionGraphs } from './versions/version-graph.ts'

/** The operations that replace a value, whatever it was made of. */
const REPLACING = ['put', 'del', 'cas']

export interface WriteEvidence {
  readonly write: HistoryOperation
  /** Whether it was acknowledged, and a later write may have replaced it. The final reads then cannot show its loss. */
  readonly isHidden: boolean
}

export class KeyValueHistory {
  readonly #operations: readonly HistoryOperation[]
  /** The operations on keys that an unknown operation, or a transaction whose value is not recorded, may have changed. */
  readonly #unjudged: readonly HistoryOperation[]
  readonly #hasLineage: boolean

  /** Throws BadHistory, as do the methods. */
  constructor(history: readonly HistoryEvent[]) {
    const { events, unjudgedKeys } = singleKeyHistory(history)
    const skipped = new Set([...unjudgedKeys, ...events.filter(isUnknownOperation).map(({ key }) => key)])
    const { operations } = dataOperations(events.filter(isKeyValue))
    const isSkipped = ({ key }: HistoryOperation): boolean => skipped.has(null) || skipped.has(key)
    this.#operations = operations.filter((operation) => !isSkipped(operation))
    this.#unjudged = operations.filter((operation) => isSkipped(operation) && operation.outcome === 'ok')
    this.#hasLineage = hasLineage(events)
  }

  /** The final reads are evidence, but are not counted. */
  staleReads(): Anomalies {
    const ofKeys = this.#hasLineage
      ? [this.#staleVersionReads()]
      : [...stepsByKey(this.#operations, BUILT_IN_KV).values()].map(findStaleReads)
    return this.#join(ofKeys, ({ f, invoke }) => f === 'get' && !isFinalRead(invoke))
  }

  lostWrites(): Anomalies {
    const ofKeys = this.#hasLineage
      ? findLostVersions(this.#operations)
      : [...stepsByKey(this.#operations, BUILT_IN_KV)].map(([key, steps]) => findLostValues(key, steps))
    return this.#join(ofKeys, ({ f, invoke }) => f !== 'get' && !isAssumedWrite(invoke))
  }

  /** Returns the acknowledged writes, and the others that only a retry can have replaced, in the order in which they began. */
  writeEvidence(): WriteEvidence[] {
    const writes = this.#operations.filter(({ f, invoke }) => f !== 'get' && !isAssumedWrite(invoke)).sort((a, b) => a.begin - b.begin)
    // Versions record what a write has replaced, so a lost one stays missing.
    const replacing = this.#hasLineage ? [] : writes.filter(({ f, outcome }) => REPLACING.includes(f) && outcome !== 'fail')
    const isReplaced = followedBy(replacing)
    const isReplacedByOther = followedBy(replacing.filter(({ invoke }) => invoke.retry !== true))
    return writes.flatMap((write) => {
      if (write.outcome === 'ok') return { write, isHidden: isReplaced(write) }
      return isReplacedByOther(write) ? [] : { write, isHidden: false }
    })
  }

  #staleVersionReads(): Anomalies {
    const { samples, undecided } = judgeFreshness([...versionGraphs(this.#operations).values()])
    return { proved: samples.flatMap(({ read, fresh }) => (fresh ? [] : read)), undecided }
  }

  #join(parts: readonly Anomalies[], counts: (operation: HistoryOperation) => boolean): Anomalies {
    return {
      proved: parts.flatMap(({ proved }) => proved).filter(counts),
      undecided: [...parts.flatMap(({ undecided }) => undecided), ...this.#unjudged].filter(counts),
    }
  }
}

/** Returns a test of whether one of `writes`, which are in the order of time, began after an operation on the same key. */
function followedBy(writes: readonly HistoryOperation[]): (operation: HistoryOperation) => boolean {
  const lastBegin = new Map(writes.map(({ key, begin }) => [key, begin]))
  return ({ key, begin }) => (lastBegin.get(key) ?? -1) > begin
}
