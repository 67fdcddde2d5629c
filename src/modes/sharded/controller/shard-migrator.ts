/**
 * Runs shard migrations, splits and merges, one at a time. Each step is idempotent, so a new controller can repeat an interrupted operation
 * from its start.
 */
import type { ReasonDetails } from '../../../protocol/recorded-reason.ts'
import { reached } from '../../../protocol/situations.ts'
import { MS } from '../../../protocol/time.ts'
import type { ShardCommand } from '../group/shard-state-machine.ts'
import { type AssignedShard, serversOf } from '../shard-map/shard-map.ts'
import { situations } from '../situations.ts'
import { applyReshape } from './change-planner.ts'
import type { GroupCommandSender, GroupCommandStep } from './group-command-sender.ts'
import type { ShardControllerState, ShardReshape } from './persistent-state.ts'

/** A step of a move is one write to a group, which takes far less than this. */
const STUCK_AFTER_US = 250 * MS

interface ShardMigratorOptions {
  readonly commandSender: GroupCommandSender
  nowUs(): number
  state(): ShardControllerState
  persist(state: ShardControllerState): void
  onAllMoved(): void
}

export class ShardMigrator {
  readonly #options: ShardMigratorOptions
  #isBusy = false
  /** The latest command, which is unanswered while the migrator is busy. */
  #awaited: { readonly step: GroupCommandStep; readonly sinceUs: number } | null = null
  #keysInShard = 0
  movedKeys = 0

  constructor(options: ShardMigratorOptions) {
    this.#options = options
  }

  /** Abandons the operation in progress, so that `advance` starts it again. */
  reset(): void {
    this.#isBusy = false
  }

  /** Returns why the move in progress is stuck, or null if none is. */
  explainWait(replicas: number): ReasonDetails | null {
    const { commandSender, nowUs, state } = this.#options
    const [move] = state().moves
    if (!this.#isBusy || this.#awaited === null || nowUs() - this.#awaited.sinceUs < STUCK_AFTER_US) return null
    const { step } = this.#awaited
    if (move?.[0] !== step.command.id || state().reshape !== null) return null
    const [shard, to] = move
    const decision = 'waits'
    if (commandSender.isLockedOut(step)) {
      const rule = `it cannot move the shard ${shard} to ${to} while a prepared transaction has a lock in it`
      return { code: 'move-locked', decision, rule }
    }
    const rule = `it is moving the shard ${shard} to ${to}, and ${step.group} has not confirmed its step`
    return { code: 'move-unconfirmed', decision, from: serversOf(step.group, replicas), rule }
  }

  advance(): void {
    if (this.#isBusy) return
    const { map, fresh, moves, reshape } = this.#options.state()
    const [next] = moves
    if (reshape !== null) this.#reshape(reshape)
    if (reshape !== null || next === undefined || fresh.includes(next[0])) return
    const [id, to] = next
    const shard = map.parts.find((candidate) => candidate.id === id)
    if (shard === undefined || shard.group === to) {
      this.#persist({ moves: moves.slice(1) })
      return
    }
    this.#isBusy = true
    reached(situations.moveBegun)
    const command = shardCommandFor(shard, map.version + 1)
    const copy = (keys: string | null): void => {
      this.#keysInShard = Number(keys ?? 0)
      this.#copy(shard, to, command, 0)
    }
    this.#sendCommand({ group: shard.group, f: 'part-freeze', command, onDone: copy })
  }

  #persist(changes: Partial<ShardControllerState>): void {
    this.#options.persist({ ...this.#options.state(), ...changes })
  }

  #sendCommand(step: Omit<GroupCommandStep, 'anew'>): void {
    this.#awaited = { step: { ...step, anew: () => this.reset() }, sinceUs: this.#options.nowUs() }
    this.#options.commandSender.submit(this.#awaited.step)
  }

  /** Copies a shard to another group chunk by chunk. If the source has already dropped the shard, the copy must have finished earlier. */
  #copy(shard: AssignedShard, to: string, command: ShardCommand, at: number): void {
    const after = (value: string | null): void => {
      if (value === null) {
        reached(situations.movedAlready)
        this.#finish(shard, to)
        return
      }
      const { text, length } = JSON.parse(value) as { readonly text: string; readonly length: number }
      const onInstalled = (done: string | null): void => {
        const upTo = Number(done ?? 0)
        if (upTo < length) this.#copy(shard, to, command, upTo)
        else this.#drop(shard, to, command)
      }
      this.#sendCommand({ group: to, f: 'part-give', command: { ...command, at, text, length }, onDone: onInstalled })
    }
    this.#sendCommand({ group: shard.group, f: 'part-take', command: { ...command, at }, onDone: after })
  }

  #drop(shard: AssignedShard, to: string, command: ShardCommand): void {
    const after = (): void => {
      this.movedKeys += this.#keysInShard
      this.#finish(shard, to)
    }
    this.#sendCommand({ group: shard.group, f: 'part-drop', command, onDone: after })
  }

  #finish({ id }: AssignedShard, group: string): void {
    const { map, moves } = this.#options.state()
    const shards = map.parts.map((shard) => (shard.id === id ? { ...shard, group } : shard))
    const remaining = moves.filter(([shard]) => shard !== id)
    this.#isBusy = false
    this.#persist({ map: { ...map, version: map.version + 1, parts: shards }, moves: remaining })
    if (remaining.length === 0) this.#options.onAllMoved()
  }

  /** Tells the owning group of a split or merge. No data moves, but the group must know the new bounds before either shard migrates. */
  #reshape(reshape: ShardReshape): void {
    const { map } = this.#options.state()
    const shard = map.parts.find(({ id }) => id === reshape.id)
    if (shard === undefined) return
    reached(situations.reshapeBegun)
    const version = map.version + 1
    this.#isBusy = true
    const after = (): void => {
      this.#isBusy = false
      this.#persist({ map: { ...map, version, parts: applyReshape(map.parts, reshape) }, reshape: null })
    }
    const command = {
      ...shardCommandFor(shard, version),
      next: reshape.next,
      ...(reshape.f === 'part-split' && { place: reshape.to ?? '' }),
    }
    this.#sendCommand({ group: shard.group, f: reshape.f, command, onDone: after })
  }
}

export function shardCommandFor({ id, from, to }: AssignedShard, version: number): ShardCommand {
  return { id, from, to, version }
}
