/**
 * Decides whether a learner has caught up (Raft dissertation §4.2.1). Each round replicates the log as of the round's start. A round
 * shorter than an election timeout shows that the learner would not delay commits as a voter.
 */
import type { FollowerProgress } from '../replication/follower-progress.ts'

/** After this many slow rounds the learner is reported as too slow. Rounds continue, since the network may recover. */
const MAX_SLOW_ROUNDS = 10

export class LearnerCatchUp {
  #target: number
  #startedUs: number
  #slowRounds = 0
  #lastRoundUs = 0

  constructor(last: number, nowUs: number) {
    this.#target = last
    this.#startedUs = nowUs
  }

  /** Returns true once the learner finishes a round within `maxRoundUs`. Earlier acks do not count: it may have died since. */
  advance({ match, lastAckUs }: FollowerProgress, last: number, nowUs: number, maxRoundUs: number): boolean {
    if (match < this.#target || lastAckUs <= this.#startedUs) return false
    this.#lastRoundUs = lastAckUs - this.#startedUs
    if (this.#lastRoundUs < maxRoundUs) return true
    this.#slowRounds++
    this.#target = last
    this.#startedUs = nowUs
    return false
  }

  get tooSlowReason(): string | null {
    if (this.#slowRounds < MAX_SLOW_ROUNDS) return null
    return `it does not keep up: ${this.#slowRounds} rounds of copying took too long, the last ${Math.round(this.#lastRoundUs / 1_000)} ms`
  }
}
