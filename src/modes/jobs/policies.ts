/** How a balancer chooses among servers. Each choice goes by what this balancer knows, and by nothing else. */
import type { EndpointId } from '../../machine/contract.ts'
import type { Random } from '../../machine/random.ts'
import { SECOND } from '../../machine/time.ts'
import { eachHas, type JobsOptions } from './settings.ts'

export interface Candidate {
  readonly id: EndpointId
  /** Its place in the list of all servers, from 0. */
  readonly place: number
  /** Jobs that it has, as far as the balancer knows. */
  readonly open: number
  /** How long its newest jobs took on average, the waiting included; null: none has been answered yet. */
  readonly latencyUs: number | null
  /** How long this balancer has had no job open at it; 0 while it has one. */
  readonly idleUs: number
}

/** The time constant with which old latency samples decay. */
const DECAY_US = SECOND
/** The least weight of the newest sample in the average of a server. */
const NEWEST = 0.2

function decay(idleUs: number): number {
  return Math.exp(-idleUs / DECAY_US)
}

/** The moving average with one more sample. The longer the server was idle before this job, the less its old average weighs. */
export function withSample(averageUs: number | null, sampleUs: number, idleUs: number): number {
  const old = (1 - NEWEST) * decay(idleUs)
  return averageUs === null ? sampleUs : averageUs * old + sampleUs * (1 - old)
}

/** One full turn, as places in the list of servers. Weights 3 and 1: 0 0 0 1, or smooth 0 0 1 0, as nginx has it. */
export function fullTurn(weights: readonly number[], order: 'blocks' | 'smooth'): readonly number[] {
  if (order === 'blocks') return weights.flatMap((weight, place) => Array.from({ length: weight }, () => place))
  const sum = weights.reduce((all, weight) => all + weight, 0)
  const credit = weights.map(() => 0)
  return Array.from({ length: sum }, () => {
    for (const [place, weight] of weights.entries()) credit[place] = (credit[place] ?? 0) + weight
    const best = credit.indexOf(Math.max(...credit))
    credit[best] = (credit[best] ?? 0) - sum
    return best
  })
}

export class Chooser {
  readonly #random: Random
  readonly #servers: number
  /** For which settings the turn was made. */
  #made = ''
  #turn: readonly number[] = []
  #at = 0

  constructor(servers: number, random: Random) {
    this.#servers = servers
    this.#random = random
  }

  /** Null if there is none. */
  choose(among: readonly Candidate[], options: JobsOptions): Candidate | null {
    return among.length === 0 ? null : this.#by(among, options)
  }

  #by(among: readonly Candidate[], options: JobsOptions): Candidate {
    switch (options.policy) {
      case 'round-robin':
        return this.#inTurn(among, [1], 'blocks')
      case 'weighted':
        return this.#inTurn(among, options.weights, options.order)
      case 'random':
        return this.#random.pick(among)
      case 'least':
      case 'pull':
        return this.#lowest(among, ({ open }) => open)
      case 'two-choices':
        return this.#ofTwo(among)
      case 'ewma':
        return this.#fastest(among)
    }
  }

  #inTurn(among: readonly Candidate[], weights: readonly number[], order: 'blocks' | 'smooth'): Candidate {
    const wanted = `${order} ${weights.join()}`
    if (wanted !== this.#made) {
      const all = Array.from({ length: this.#servers }, (_, place) => eachHas(weights, place))
      this.#turn = fullTurn(all, order)
      this.#at = 0
      this.#made = wanted
    }
    for (;;) {
      const place = this.#turn[this.#at]
      this.#at = (this.#at + 1) % this.#turn.length
      const found = among.find((one) => one.place === place)
      if (found !== undefined) return found
    }
  }

  /** Equals are drawn at random: in turn, several balancers would all go to the same one. */
  #lowest(among: readonly Candidate[], cost: (one: Candidate) => number): Candidate {
    const least = Math.min(...among.map(cost))
    const best = among.filter((one) => cost(one) === least)
    return this.#random.pick(best)
  }

  #ofTwo(among: readonly Candidate[]): Candidate {
    const first = this.#random.pick(among)
    const others = among.filter((one) => one !== first)
    if (others.length === 0) return first
    const second = this.#random.pick(others)
    return second.open < first.open ? second : first
  }

  /**
   * A server that has not answered yet is taken to be as fast as the others are on average. The latency of an idle server decays towards zero, so
   * each one is tried again at some time. That of a busy one does not, or a server that hangs would attract all jobs.
   */
  #fastest(among: readonly Candidate[]): Candidate {
    const known = among.flatMap(({ latencyUs }) => latencyUs ?? [])
    const mean = known.length === 0 ? 1 : known.reduce((sum, us) => sum + us, 0) / known.length
    return this.#lowest(among, ({ latencyUs, idleUs, open }) => (latencyUs ?? mean) * decay(idleUs) * (open + 1))
  }
}
