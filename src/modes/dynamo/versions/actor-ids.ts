/**
 * Chooses the actor id (vector clock entry) for a key's next version. Reusing a counter loses acknowledged writes, because replicas treat
 * the new version as already seen. So each incarnation has its own actor id, and switches to a new one after dropping a copy that it wrote
 * to.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import type { DynamoOptions } from '../settings.ts'
import { situations } from '../situations.ts'
import { hasDot, isSameDot } from './causal-context.ts'
import { mayBeTruncated } from './clock-truncation.ts'
import type { Dot, KeyCopy } from './version-types.ts'

/** Maximum number of keys whose last dot (version id) is remembered. On overflow all are forgotten and a new actor id is used. */
const MAX_KEYS = 50_000

/** Whether the actor id that created version `dot` can safely be reused for this copy's next version. Always true for last-write-wins. */
export function canContinueActor(copy: KeyCopy, dot: Dot, { versions, clockCap }: Pick<DynamoOptions, 'versions' | 'clockCap'>): boolean {
  if (versions === 'lww' || hasDot(copy.seen, dot)) return true
  // A classic vector clock implies all earlier events of its actor, so any unused counter is safe. Reuse the actor id if truncation
  // explains the missing dot.
  if (versions === 'classic') return mayBeTruncated(copy.seen, dot, clockCap)
  // Truncation may have removed this dot from the clock. Reuse the actor id only if the dot's version is still stored; otherwise the next
  // counter would wrongly supersede that version.
  return copy.versions.some((version) => isSameDot(version.dot, dot))
}

/** Returns the node to which `ActorIdAllocator` gave this actor id. */
export function nodeOfActor(actor: string): EndpointId {
  const end = actor.indexOf('.')
  return end < 0 ? actor : actor.slice(0, end)
}

export class ActorIdAllocator {
  readonly #id: EndpointId
  readonly #lastDots = new Map<string, Dot>()
  readonly #canContinue: (copy: KeyCopy, dot: Dot) => boolean
  /** Number of times that this incarnation has switched to a new actor id. */
  #generation = 0

  constructor(id: EndpointId, canContinue: (copy: KeyCopy, dot: Dot) => boolean) {
    this.#id = id
    this.#canContinue = canContinue
  }

  /** Returns the actor id for the key's next version: `n4` at first, `n4.2` after a restart, and `n4.2.1` if that id became unsafe. */
  actorFor(key: string, base: KeyCopy, incarnation: number): string {
    const last = this.#lastDots.get(key)
    if (last !== undefined && this.#canContinue(base, last)) return last.actor
    if (last !== undefined) {
      reached(situations.actorRenamed)
      this.#lastDots.delete(key)
      this.#generation++
    }
    if (this.#generation > 0) return `${this.#id}.${incarnation}.${this.#generation}`
    return incarnation === 1 ? this.#id : `${this.#id}.${incarnation}`
  }

  /** Remembers the dot (version id) that this node last created for the key. An older dot, from a retried write, is ignored. */
  recordDot(key: string, dot: Dot): void {
    const last = this.#lastDots.get(key)
    if (last?.actor === dot.actor && last.n > dot.n) return
    if (this.#lastDots.size >= MAX_KEYS && !this.#lastDots.has(key)) this.startNewGeneration()
    this.#lastDots.set(key, dot)
  }

  startNewGeneration(): void {
    this.#lastDots.clear()
    this.#generation++
  }
}
