/** Keeps a run within the timing bounds of its fault model, by naming the steps that must happen before time may pass. */

import { type EndpointId, STREAMS } from '../../protocol/machine.ts'
import type { TimingBounds } from '../fault-model.ts'
import { type Choice, nameOf, processOf } from '../schedule/schedule.ts'
import type { SteppedRun } from '../schedule/stepped-run.ts'
import { Outages } from './outages.ts'

/** A step that has been waiting since `sinceUs`, for at most the given bound. */
interface Obligation {
  readonly choice: Choice
  readonly bound: keyof TimingBounds
  readonly sinceUs: number
}

export class TimingGuard {
  readonly #run: SteppedRun
  readonly #bounds: Record<keyof TimingBounds, number>
  readonly #outages: Outages
  readonly #lastStepUs = new Map<EndpointId, number>()
  /** For each process, how many messages the run had sent at its last restart. Those to it may have been lost while it was down. */
  readonly #sentAtRestart = new Map<EndpointId, number>()
  /** No message before this position is still to be delivered. */
  #settled = 0

  constructor(run: SteppedRun, { timerLateUs, stallUs, delayUs, pendingUs, outageUs }: TimingBounds) {
    this.#run = run
    this.#bounds = { timerLateUs, stallUs, delayUs, pendingUs, outageUs }
    this.#outages = new Outages(run)
  }

  get bounds(): TimingBounds {
    return this.#bounds
  }

  /** Returns the most urgent step that would exceed its bound if this choice came first, or null. */
  overdueBefore(choice: Choice): Choice | null {
    // The recovery phase begins without delay, and does all that is due.
    if (choice.does === 'recover') return null
    let first: Choice | null = null
    let firstUs = this.#run.timeOf(choice)
    for (const { choice: due, bound, sinceUs } of this.#obligations(firstUs)) {
      if (sinceUs + this.#bounds[bound] >= firstUs) continue
      first = due
      firstUs = sinceUs + this.#bounds[bound]
    }
    return first
  }

  isTooOld(sentUs: number): boolean {
    return this.#run.nowUs - sentUs > this.#bounds.delayUs
  }

  /** Widens the bounds so that they allow this choice now. */
  allow(choice: Choice): void {
    const atUs = this.#run.timeOf(choice)
    const widen = (bound: keyof TimingBounds, sinceUs: number): void => {
      this.#bounds[bound] = Math.max(this.#bounds[bound], atUs - sinceUs)
    }
    for (const { bound, sinceUs } of this.#obligations(atUs)) widen(bound, sinceUs)
    if (choice.does === 'deliver') widen('delayUs', this.#run.messages.find(choice)?.sentUs ?? atUs)
  }

  /** Call after each choice that was applied. */
  record(choice: Choice): void {
    if (Number.isFinite(this.#bounds.outageUs)) this.#outages.record(choice)
    this.#lastStepUs.set(processOf(choice) ?? '', this.#run.nowUs)
    if (choice.does === 'restart') this.#sentAtRestart.set(choice.node, this.#run.messages.all.length)
  }

  /** Leaves out those whose bound is longer than the whole run up to `atUs`. */
  #obligations(atUs: number): Obligation[] {
    const { world, messages } = this.#run
    const found: Obligation[] = []
    const { timerLateUs, stallUs, outageUs } = this.#bounds
    if (atUs > outageUs) for (const end of this.#outages.ends(atUs, outageUs)) found.push({ ...end, bound: 'outageUs' })
    for (const process of atUs > Math.min(timerLateUs, stallUs) ? world.processes : []) {
      if (process.state === 'down') continue
      const [node, sinceUs] = [process.id, this.#lastStepUs.get(process.id) ?? this.#run.nowUs]
      const stream = STREAMS.find((each) => process.disk.isWriting(each))
      if (stream !== undefined) found.push({ choice: { does: 'sync', node, stream }, bound: 'stallUs', sinceUs })
      if (process.hasInput) found.push({ choice: { does: 'timer', node }, bound: 'stallUs', sinceUs })
      found.push({ choice: { does: 'timer', node }, bound: 'timerLateUs', sinceUs: process.deadlineUs })
    }
    for (; Number.isFinite(this.#bounds.pendingUs); this.#settled++) {
      const oldest = messages.all[this.#settled]
      if (oldest === undefined) break
      const isUp = world.process(oldest.to)?.state === 'up' && this.#settled >= (this.#sentAtRestart.get(oldest.to) ?? 0)
      if (oldest.deliveries > 0 || !isUp) continue
      found.push({ choice: { does: 'deliver', ...nameOf(oldest) }, bound: 'pendingUs', sinceUs: oldest.sentUs })
      break
    }
    return found
  }
}
