/** Invariants of primary mode that are checked on a live cluster, from the servers' statuses and events. */
import type { InvariantRow, InvariantWatch, LoggedWrite, ViolationDetails, WriteAnswer } from '../../protocol/display-types.ts'
import { LiveInvariant } from '../../protocol/live-invariant.ts'
import type { EndpointId, MachineEvent } from '../../protocol/machine.ts'
import type { NodeView, Settings } from '../../protocol/mode.ts'
import { BoundedMap } from '../../util/bounded-map.ts'
import { describeReplicationLoss } from './responsible-setting.ts'
import type { PrimaryNodeStatus } from './status-queries.ts'
import { nodesWithFreshStatus } from './view.ts'

const MAX_EPOCHS = 1_000
const MAX_CHECKSUMS = 4_000

export class PrimaryLiveInvariants implements InvariantWatch {
  readonly #onePrimary = new LiveInvariant('one primary an epoch', 'no server has become the primary yet')
  readonly #oneLog = new LiveInvariant('one log an epoch', 'too few log entries to compare')
  readonly #noAcknowledgedLoss = new LiveInvariant('no answered write given up', 'no server was replaced yet')
  readonly #oneStore = new LiveInvariant('equal stores', 'no two servers had equal logs to compare')
  readonly #primaries = new BoundedMap<number, EndpointId>(MAX_EPOCHS)
  readonly #stores = new BoundedMap<string, { readonly id: EndpointId; readonly sessionDigest: string }>(MAX_CHECKSUMS)
  readonly #digests = new BoundedMap<string, string>(MAX_CHECKSUMS)
  /** The acknowledged entries that each server discarded, and the epoch in which it did so. */
  readonly #discards: { readonly node: EndpointId; readonly from: number; readonly count: number; readonly epoch: number }[] = []
  readonly #settings: Settings

  constructor(settings: Settings = {}) {
    this.#settings = settings
  }

  checkStatuses(nodes: readonly NodeView[]): void {
    for (const { id, status } of nodesWithFreshStatus(nodes)) {
      this.#compareStores(id, status)
      for (const [index, digest] of status.marks) {
        // Logs of the same epoch must have the same checksum at each index, since an epoch has one writer. Servers that are joining or have
        // lost their disk are exempt.
        if (status.role === 'joining' || status.lost) continue
        const firstDigest = this.#digests.getOrInsert(`${status.lastEpoch} ${index}`, digest)
        if (firstDigest !== digest)
          this.#oneLog.markViolated(`at entry ${index} the log of ${id} differs from another log of epoch ${status.lastEpoch}`)
        else this.#oneLog.markHeld(`the logs are the same up to entry ${index}`)
      }
    }
  }

  /** Checks that servers that applied the same entries have the same store, including its cached replies. */
  #compareStores(id: EndpointId, { last, lastEpoch, sessionDigest }: PrimaryNodeStatus): void {
    const first = this.#stores.getOrInsert(`${lastEpoch} ${last}`, { id, sessionDigest })
    if (first.sessionDigest !== sessionDigest)
      this.#oneStore.markViolated(`${first.id} and ${id} have the same log up to entry ${last} but different stores`)
    else if (first.id !== id) this.#oneStore.markHeld(`${first.id} and ${id} have equal stores at entry ${last}`)
  }

  onEvent(node: EndpointId, event: MachineEvent): void {
    if (event.type === 'became-primary') {
      const epoch = Number(event.epoch)
      const first = this.#primaries.getOrInsert(epoch, node)
      if (first !== node) this.#onePrimary.markViolated(`${first} and ${node} are both the primary of epoch ${epoch}`)
      else this.#onePrimary.markHeld(`${node} is the only primary of epoch ${epoch}`)
    }
    if (event.type === 'discarded') {
      const answered = Number(event.answered)
      if (answered > 0) this.#discards.push({ node, from: Number(event.from), count: answered, epoch: Number(event.epoch) })
      if (answered > 0)
        this.#noAcknowledgedLoss.markViolated(`${node} discarded ${answered} of its acknowledged writes`, this.#lossOf(node, event))
      else this.#noAcknowledgedLoss.markHeld(`${node} discarded only unacknowledged entries (${event.entries})`)
    }
  }

  isDiscarded({ node, facts = {} }: WriteAnswer): boolean {
    const [entry, epoch] = [Number(facts.entry), Number(facts.epoch)]
    return this.#discards.some(
      (discard) => node === discard.node && epoch < discard.epoch && entry >= discard.from && entry < discard.from + discard.count,
    )
  }

  #lossOf(node: EndpointId, { writes }: MachineEvent): ViolationDetails {
    const effect = describeReplicationLoss(this.#settings, `${node} acknowledged a write`)
    return {
      ...(writes !== undefined && { writes: writes as readonly LoggedWrite[] }),
      ...(effect !== null && { blamed: { setting: 'replication', effect } }),
    }
  }

  rows(): readonly InvariantRow[] {
    return [this.#onePrimary.row, this.#oneLog.row, this.#oneStore.row, this.#noAcknowledgedLoss.row]
  }
}
