/** Recognises the rare situations of a group in what its committed entries do. */
import { reached } from '../machine/situations.ts'
import type { Change, StoreAnswer } from '../modes/led/state-machine.ts'
import type { Holding } from '../modes/sharded/owned-parts.ts'
import { situations } from '../modes/sharded/situations.ts'
import type { Site } from './sharded-writes.ts'

interface Admitted {
  readonly group: string
  /** The group's part that has the key. */
  readonly here: Holding | undefined
  /** Null if the write runs. */
  readonly answer: StoreAnswer | null
  /** Where the write ran before. */
  readonly first: Site | null
}

interface Obeyed {
  readonly group: string
  readonly order: Change
  readonly answer: StoreAnswer
  /** A part that changed is in both lists. */
  readonly added: readonly Holding[]
  readonly removed: readonly Holding[]
  /** The keys with a value in these parts. */
  readonly live: readonly string[]
}

const REPEATABLE: readonly string[] = ['part-freeze', 'part-give', 'part-drop', 'part-split', 'part-merge']

export class GroupSituations {
  /** By group, then by part: the keys that it had when the group dropped it. */
  readonly #dropped = new Map<string, Map<string, readonly string[]>>()
  /** By part: the order that last changed its bounds. */
  readonly #reshapedBy = new Map<string, string>()
  /** By group: the version of the last claim. */
  readonly #claims = new Map<string, number>()

  wrote({ group, here, answer, first }: Admitted): void {
    if (here?.standing === 'frozen') reached(situations.writeWhileFrozen)
    if (here?.standing !== 'open' || answer === null || first === null || first.group === group) return
    reached(situations.retryAfterMove)
    if (first.part !== here.id) reached(situations.retryAfterReshape)
  }

  /** A server of the group loaded a snapshot. */
  restored(group: string, hasMovingPart: boolean): void {
    if (this.#dropped.has(group)) reached(situations.restoredAfterDrop)
    if (hasMovingPart) reached(situations.restoredInMove)
  }

  obeyed(obeyed: Obeyed): void {
    const { group, order, answer, added, removed } = obeyed
    if (answer.status === 'old-map') reached(situations.staleOrderRefused)
    else if (order.f === 'part-claim') {
      if ('newest' in JSON.parse(answer.value ?? '{}')) reached(situations.claimRefused)
      else this.#claims.set(group, versionOf(order))
    } else if (added.length + removed.length > 0) this.#changed(obeyed)
    else if (REPEATABLE.includes(order.f)) reached(situations.stepRepeated)
  }

  #changed({ group, order, added, live }: Obeyed): void {
    const { f, key: part } = order
    if (f === 'part-freeze') reached(situations.partFrozen)
    if (f === 'part-thaw') reached(situations.partThawed)
    if (f === 'part-split' || f === 'part-merge') {
      reached(f === 'part-split' ? situations.partSplit : situations.partsMerged)
      for (const { id } of added) this.#reshapedBy.set(id, f)
    }
    if (f === 'part-drop') {
      reached(versionOf(order) === this.#claims.get(group) ? situations.copyDiscarded : situations.partDropped)
      this.#dropped.set(group, (this.#dropped.get(group) ?? new Map<string, readonly string[]>()).set(part, live))
    }
    if (f !== 'part-give') return
    if (added[0]?.standing === 'coming') reached(situations.pieceStored)
    else this.#arrived(group, part, live)
  }

  #arrived(group: string, part: string, live: readonly string[]): void {
    reached(situations.partArrived)
    const reshape = this.#reshapedBy.get(part)
    if (reshape !== undefined) reached(reshape === 'part-split' ? situations.splitThenMoved : situations.mergedThenMoved)
    const had = this.#dropped.get(group)?.get(part)
    if (had === undefined) return
    reached(situations.partReturned)
    if (reshape === undefined && had.some((key) => !live.includes(key))) reached(situations.returnedWithoutKey)
  }
}

function versionOf({ value }: Change): number {
  return (JSON.parse(String(value)) as { readonly version: number }).version
}
