/** Invariants checked continuously on node statuses. Agreement on membership and data is only eventual, so it is not checked here. */
import type { InvariantRow, InvariantWatch } from '../../../protocol/display-types.ts'
import { LiveInvariant } from '../../../protocol/live-invariant.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeView } from '../../../protocol/mode.ts'
import { BoundedMap } from '../../../util/bounded-map.ts'
import { shortDigest } from './cluster-summary.ts'
import type { DynamoStatus } from './inspect-reply-types.ts'
import { liveStatusesOf } from './ring-from-statuses.ts'
import { plural } from './text-format.ts'

const MAX_MAPS = 1_000

export class DynamoLiveInvariants implements InvariantWatch {
  readonly #historyGrows = new LiveInvariant('nodes forget no member of the ring', 'no node has reported yet')
  readonly #ringIsDeterministic = new LiveInvariant('same membership, same ring', 'no node has reported its ring')
  readonly #replicasAreDistinct = new LiveInvariant('replicas are different nodes', 'no node has reported its replicas')
  readonly #noHintsForSelf = new LiveInvariant('a node keeps hints only for others', 'no node has reported yet')
  readonly #countersAreMonotonic = new LiveInvariant('counters never go back', 'no node has reported yet')
  /** Maps each ring digest to the membership history seen with it, and the reverse, to check that they correspond one to one. */
  readonly #histories = new BoundedMap<string, string>(MAX_MAPS)
  readonly #maps = new BoundedMap<string, string>(MAX_MAPS)
  readonly #last = new Map<EndpointId, DynamoStatus>()

  checkStatuses(nodes: readonly NodeView[]): void {
    for (const id of this.#last.keys()) if (!nodes.some((node) => node.id === id)) this.#last.delete(id)
    for (const { id, status } of liveStatusesOf(nodes)) {
      const before = this.#last.get(id)
      if (status === before) continue
      this.#checkDeterministicRing(status)
      this.#checkDistinctReplicas(status)
      this.#checkNoHintsForSelf(id, status)
      if (before !== undefined) this.#checkMonotonic(id, before, status)
      this.#last.set(id, status)
    }
  }

  onEvent(): void {}

  rows(): readonly InvariantRow[] {
    return [this.#historyGrows, this.#ringIsDeterministic, this.#replicasAreDistinct, this.#noHintsForSelf, this.#countersAreMonotonic].map(
      ({ row }) => row,
    )
  }

  /** Checks that nodes with equal membership histories report equal ring digests, as the history determines the ring (Dynamo §4.8.1). */
  #checkDeterministicRing({ history, mapDigest, id }: DynamoStatus): void {
    if (this.#histories.getOrInsert(mapDigest, history) !== history)
      this.#ringIsDeterministic.markViolated(
        `${id} has the same ring (hash ${shortDigest(mapDigest)}) as other nodes, although it knows different membership changes`,
      )
    const map = this.#maps.getOrInsert(history, mapDigest)
    if (map !== mapDigest)
      this.#ringIsDeterministic.markViolated(
        `${id} has a different ring (hash ${shortDigest(mapDigest)}) than other nodes (hash ${shortDigest(map)}), although they know the same membership changes`,
      )
    this.#ringIsDeterministic.markHeld(
      this.#maps.size === 1 ? 'one version of the ring so far' : `${this.#maps.size} versions of the ring so far`,
    )
  }

  /** Checks that no preference list names a node twice, or one failure would lose several copies (Dynamo §4.3). */
  #checkDistinctReplicas({ id, doubled, members }: DynamoStatus): void {
    if (doubled > 0)
      this.#replicasAreDistinct.markViolated(`${id} lists a node twice among the replicas of ${plural(doubled, 'key range')}`)
    if (members.length > 0) this.#replicasAreDistinct.markHeld(`none of ${plural(members.length, 'member')} is listed twice`)
  }

  #checkNoHintsForSelf(id: EndpointId, status: DynamoStatus): void {
    if (Object.hasOwn(status.hints, id))
      this.#noHintsForSelf.markViolated(`${id} keeps ${plural(status.hints[id] ?? 0, 'hint')} for itself`)
    if (status.down.includes(id)) this.#noHintsForSelf.markViolated(`${id} wrongly lists itself among the nodes that are down`)
    this.#noHintsForSelf.markHeld('no node has a hint for itself')
  }

  #checkMonotonic(id: EndpointId, before: DynamoStatus, now: DynamoStatus): void {
    if (now.life < before.life)
      this.#countersAreMonotonic.markViolated(
        `${id} lowered its incarnation number (which counts its starts) from ${before.life} to ${now.life}`,
      )
    if (now.life !== before.life) return
    this.#countersAreMonotonic.markHeld('no counter decreased between restarts')
    for (const [cause, count] of Object.entries(before.repairs)) {
      const current = Object.hasOwn(now.repairs, cause) ? (now.repairs[cause as keyof typeof now.repairs] ?? 0) : 0
      if (current < count)
        this.#countersAreMonotonic.markViolated(
          `${id} counted ${count} repairs of the kind "${cause}" earlier, but now counts only ${current}`,
        )
    }
    const known = new Set(now.history.split(' '))
    const forgotten =
      before.history === now.history ? undefined : before.history.split(' ').find((change) => change !== '' && !known.has(change))
    if (forgotten !== undefined) this.#historyGrows.markViolated(`${id} forgot the membership change ${forgotten}`)
    this.#historyGrows.markHeld(`${plural(known.size, 'change')} known`)
  }
}
