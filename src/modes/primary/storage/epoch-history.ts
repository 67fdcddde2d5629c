/**
 * Records the epoch of each log entry. An epoch has one primary, so two logs with the same epoch at an index are identical up to that
 * index, as in Raft.
 */
import { assert } from '../../../protocol/assert.ts'

export type EpochStart = readonly [epoch: number, index: number]

/** Maximum number of epochs remembered. A follower that is further behind gets a snapshot. */
export const MAX_EPOCHS = 200

export class EpochHistory {
  #starts: EpochStart[] = []

  constructor(began: readonly EpochStart[] = []) {
    this.#starts = [...began]
  }

  get list(): readonly EpochStart[] {
    return this.#starts
  }

  append(epoch: number, index: number): void {
    const newest = this.#starts.at(-1)
    assert(newest === undefined || epoch >= newest[0], `epoch ${epoch} at ${index} falls behind epoch ${newest?.[0]}`)
    if (newest?.[0] === epoch) return
    this.#starts.push([epoch, index])
    if (this.#starts.length > MAX_EPOCHS) this.#starts.shift()
  }

  /** Returns the epoch of an entry: 0 for index 0, and null if the epoch has been forgotten. */
  at(index: number): number | null {
    if (index === 0) return 0
    for (let i = this.#starts.length - 1; i >= 0; i--) {
      const began = this.#starts[i]
      if (began !== undefined && began[1] <= index) return began[0]
    }
    return null
  }

  /** Returns the last index, at most `last`, that was written in this epoch or an earlier one. */
  lastIndexThroughEpoch(epoch: number, last: number): number {
    const next = this.#starts.find(([startEpoch]) => startEpoch > epoch)
    return next === undefined ? last : Math.min(last, next[1] - 1)
  }

  upTo(index: number): readonly EpochStart[] {
    return this.#starts.filter(([, first]) => first <= index)
  }

  /** Returns the last index at which two logs agree, given their epoch histories and last indexes. */
  commonPrefixLength(last: number, other: EpochHistory, otherLast: number): number {
    // Logs can diverge only at an epoch boundary, so step back one epoch at a time.
    for (let index = Math.min(last, otherLast); index > 0;) {
      const [ownEpoch, otherEpoch] = [this.at(index), other.at(index)]
      if (ownEpoch === null || otherEpoch === null) return 0
      if (ownEpoch === otherEpoch) return index
      const [newer] = (ownEpoch > otherEpoch ? this : other).#starts.filter(([epoch]) => epoch === Math.max(ownEpoch, otherEpoch))
      index = Math.min(index, newer?.[1] ?? 1) - 1
    }
    return 0
  }
}
