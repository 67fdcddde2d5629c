/**
 * What this life of a node has done with each session's attempts, so that "certainly not done" is never a lie: the network may
 * deliver a second copy of a request whenever it likes. A refused attempt must not run when the node leads later, and an
 * attempt that was taken into the log must not be refused for certain when the node leads no more.
 *
 * Attempts only grow within a session, so the highest of each kind stands for all below it.
 */
import { RecentMap } from '../recent-map.ts'

const MOST_SESSIONS = 4_096

export class Attempts {
  private readonly refused = new Highest()
  private readonly taken = new Highest()

  refuse(session: number, attempt: number): void {
    this.refused.raise(session, attempt)
  }

  /**
   * A write that the node refuses. Answers whether that is for certain, so that no copy of this attempt has run or ever will. Copies come to this
   * node alone: this life remembers, a later one refuses what is meant for this one, and an earlier one may have run only what was meant for it.
   */
  refuseForCertain({ session, attempt, life }: { session: number; attempt: number; life: number }, ownLife: number): boolean {
    const mayHaveRun = life !== 0 && (life !== ownLife || this.mayHaveRun(session, attempt))
    this.refuse(session, attempt)
    return !mayHaveRun
  }

  /** The attempt became an entry of this node's log. */
  take(session: number, attempt: number): void {
    this.taken.raise(session, attempt)
  }

  mustStayRefused(session: number, attempt: number): boolean {
    return attempt <= this.refused.of(session)
  }

  mayHaveRun(session: number, attempt: number): boolean {
    return attempt <= this.taken.of(session)
  }
}

/** The highest attempt of each session; the session touched longest ago is forgotten first. */
class Highest {
  private readonly bySession = new RecentMap<number, number>()

  of(session: number): number {
    return this.bySession.get(session) ?? -1
  }

  raise(session: number, attempt: number): void {
    this.bySession.set(session, Math.max(this.of(session), attempt))
    const { oldest, size } = this.bySession
    if (size > MOST_SESSIONS && oldest !== null) this.bySession.delete(oldest.key)
  }
}
