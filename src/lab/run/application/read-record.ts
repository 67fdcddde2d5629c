/** Remembers which copies of the application have answered the read, and which have kept failing it. */
import type { EndpointId } from '../../../protocol/machine.ts'

/** A period in which a copy failed every read, although it could reach the database. */
export interface ReadOutage {
  readonly copy: EndpointId
  /** Why the last attempt failed; null if it got no answer. */
  readonly error: string | null
  readonly fromNs: number
  readonly toNs: number
  /** The faults that were in force, such as an old primary that was still dead. */
  readonly faults: readonly string[]
}

export function describeReadOutage({ copy, error, fromNs, toNs }: ReadOutage): string {
  const seconds = Math.floor((toNs - fromNs) / 1e9)
  return `the read has not recovered within ${seconds}s, although the database is available: ${error ?? `${copy} gives no answer`}`
}

/**
 * An outage alone proves nothing, since the read may never have worked, or may need a server that a fault keeps down. It counts as a
 * missing recovery once the same copy is known to answer the read under the outage's faults.
 */
export class ReadRecord {
  /** The first outage that counts. The restart that proves it also ends it. */
  unrecovered: ReadOutage | undefined
  /** When the lab's own reads were under way, as far as the history does not have them. */
  readonly periods: { readonly fromNs: number; readonly toNs: number }[] = []
  readonly #unproven = new Map<EndpointId, ReadOutage>()
  readonly #answered = new Set<EndpointId>()

  /** The copies with an outage that does not count yet. */
  get suspects(): readonly EndpointId[] {
    return [...this.#unproven.keys()]
  }

  hasAnswered(copy: EndpointId): boolean {
    return this.#answered.has(copy)
  }

  noteAnswer(copy: EndpointId, activeFaults: readonly string[]): void {
    const outage = this.#unproven.get(copy)
    if (outage?.faults.every((fault) => activeFaults.includes(fault))) this.unrecovered ??= outage
    this.#unproven.delete(copy)
    this.#answered.add(copy)
  }

  noteOutage(outage: ReadOutage, hasAnsweredBefore: boolean): void {
    if (hasAnsweredBefore && outage.faults.length === 0) this.unrecovered ??= outage
    else this.#unproven.set(outage.copy, outage)
  }
}
