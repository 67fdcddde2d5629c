/**
 * Checks that a group's shards survive a snapshot restore and late duplicates of controller commands. Random faults rarely cause either at
 * the critical moment, so this tries both on the group's reference replica right after its shards change.
 */
import { KvStore } from '../../../../models/kv-store.ts'
import type { StoreCommand } from '../../../../models/state-machine.ts'
import { Violation } from '../../../../sim/invariants/invariant-checker.ts'
import type { ShardStateMachine } from '../../group/shard-state-machine.ts'
import { boundsOf } from './shard-history.ts'

export type ShardStateMachineFactory = (keys: KvStore) => ShardStateMachine

export interface GroupShardState {
  readonly group: string
  readonly keys: KvStore
  readonly parts: ShardStateMachine
}

/**
 * This many of a group's first shard changes are all checked. Later ones are only sampled, because a rebalance makes dozens of similar
 * migrations.
 */
const ALWAYS_PROBED = 16
/**
 * Of the later shard changes, one in this many is checked. The number is odd so that the samples do not always fall on the same step of a
 * migration.
 */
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

  /** Tests a snapshot restore and late duplicate commands after `command` changed the group. `check` receives the restored copy. */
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
      throw new Violation('restored alike', `a snapshot of ${group} is wrong: restoring it gives different shards than the group has`)
    if (transactionFingerprint(restored) !== transactionFingerprint(parts))
      throw new Violation('restored alike', `a snapshot of ${group} does not restore the state of its transactions`)
    check(restored)
    for (const late of this.#commands.filter(({ key }, i) => i === 0 || key === command.key || i >= count - RECENT_COMMANDS)) {
      const [answer, restoredAnswer] = [parts.apply(late), restored.apply(late)]
      if (fingerprint(parts) !== state)
        throw new Violation('late orders', `a delayed duplicate of the command "${late.f} ${late.key}" would change the shards of ${group}`)
      if (answer.status === restoredAnswer.status && answer.value === restoredAnswer.value) continue
      const answers = `${answer.status}, but with ${restoredAnswer.status} after it is restored from a snapshot`
      throw new Violation('restored alike', `${group} answers a delayed duplicate of the command "${late.f} ${late.key}" with ${answers}`)
    }
  }
}

function transactionFingerprint({ transactions }: ShardStateMachine): string {
  const { holders, ended, decisions, versions } = transactions
  return JSON.stringify([[...boundsOf(transactions)], holders, ended.marks, decisions.save(), versions.oldCount])
}

function fingerprint({ heldShards, closingShard }: ShardStateMachine): string {
  const shards = heldShards.map(
    ({ id, from, to, version, standing, pieces }) => `${id} ${from} ${to} ${version} ${standing} ${pieces.length}`,
  )
  return `${shards.join()} ${closingShard}`
}
