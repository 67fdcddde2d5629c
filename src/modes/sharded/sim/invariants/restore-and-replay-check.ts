/**
 * At any time a server may restore a snapshot, or an earlier controller's command may arrive late. A seed rarely does either at the
 * critical moment, so this probe tries both on the reference replica after a group's shards change.
 */
import { KvStore } from '../../../../models/kv-store.ts'
import type { StoreCommand } from '../../../../models/state-machine.ts'
import { Violation } from '../../../../sim/invariants/invariant-checker.ts'
import type { ShardStateMachine } from '../../group/shard-state-machine.ts'

export type ShardStateMachineFactory = (keys: KvStore) => ShardStateMachine

export interface GroupShardState {
  readonly group: string
  readonly keys: KvStore
  readonly parts: ShardStateMachine
}

/** After this many changes of a group only a sample is probed, since a rebalancing has dozens of similar migrations. */
const ALWAYS_PROBED = 16
/** An odd stride, so that the sample includes every step of a migration. */
const SAMPLE_EVERY = 7
const RECENT_COMMANDS = 6

export class ReplayProbe {
  readonly #groupState: GroupShardState
  readonly #createShards: ShardStateMachineFactory
  readonly #commands: StoreCommand[] = []

  constructor(groupState: GroupShardState, createShards: ShardStateMachineFactory) {
    this.#groupState = groupState
    this.#createShards = createShards
  }

  /** Probes the group after `command` has changed it. `check` gets a copy restored from a snapshot. */
  after(command: StoreCommand, check: (restored: ShardStateMachine) => void): void {
    const count = this.#commands.push(command)
    if (count > ALWAYS_PROBED && count % SAMPLE_EVERY !== 0) return
    const { group, keys, parts } = this.#groupState
    const copiedKeys = new KvStore()
    copiedKeys.restore(keys.snapshot())
    const restored = this.#createShards(copiedKeys)
    restored.restore(parts.snapshot())
    const state = fingerprint(parts)
    if (fingerprint(restored) !== state)
      throw new Violation('restored alike', `a snapshot of ${group} does not restore the shards that it has`)
    check(restored)
    for (const late of this.#commands.filter(({ key }, i) => i === 0 || key === command.key || i >= count - RECENT_COMMANDS)) {
      const [answer, restoredAnswer] = [parts.apply(late), restored.apply(late)]
      if (fingerprint(parts) !== state)
        throw new Violation('late orders', `a late copy of ${late.f} ${late.key} would change the shards of ${group}`)
      if (answer.status === restoredAnswer.status && answer.value === restoredAnswer.value) continue
      const answers = `${answer.status}, but after a snapshot and a restore ${restoredAnswer.status}`
      throw new Violation('restored alike', `${group} answers a late copy of ${late.f} ${late.key} with ${answers}`)
    }
  }
}

function fingerprint({ heldShards: holdings }: ShardStateMachine): string {
  return holdings.map(({ id, from, to, version, standing, pieces }) => `${id} ${from} ${to} ${version} ${standing} ${pieces.length}`).join()
}
