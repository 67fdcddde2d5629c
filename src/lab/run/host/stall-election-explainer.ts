/**
 * Tells the user when an election was caused by a stall of the host machine instead of a fault. Such an election would otherwise look like
 * a bug.
 */
import type { LabEvent } from '../../../events/event-types.ts'
import { typeOfNodeEvent } from '../../../events/node-event-type.ts'
import { commandNameOfLine } from '../../../language/command-classification.ts'

/** A stall explains an election if the two are at most this far apart, in either order. A stall may be reported up to 1 s after it ends. */
const CORRELATION_WINDOW_NS = 1.5e9
/** Elections within this time after a change of faults, or after an earlier explanation, need no explanation of their own. */
const EXPLAINED_NS = 5e9

export interface ElectionExplainerContext {
  readonly elected: string
  /** The shortest stall that can cause an election, in lab time. */
  minStallMs(): number
  hasActiveFault(): boolean
  /**
   * When a fault was last injected or undone. The event stream cannot tell this, since `recover` emits its event only after the elections
   * that it caused.
   */
  lastFaultChangeNs(): number
  /** Whether the command changes roles on purpose, as `transfer` does. */
  changesRoles(word: string): boolean
  report(text: string): void
}

export class ElectionExplainer {
  readonly #context: ElectionExplainerContext
  /**
   * The time of the last fault, role change or stall report that explains elections. It is infinity until the first election, which needs
   * no explanation.
   */
  #explainedNs = Number.POSITIVE_INFINITY
  #electionNs = Number.NEGATIVE_INFINITY
  /** Whether this mode's nodes report the start of an election. If they do not, an election is detected when a node wins it. */
  #reportsElectionStart = false
  #stall = { atNs: Number.NEGATIVE_INFINITY, ms: 0, stopped: false }

  constructor(context: ElectionExplainerContext) {
    this.#context = context
  }

  onEvent(event: LabEvent): void {
    const { type, time, ms, labMs, text } = event
    if (type === 'fault' || type === 'undone') this.#explainedNs = time
    else if (type === 'command' && text !== undefined && this.#context.changesRoles(commandNameOfLine(text))) this.#explainedNs = time
    else if (type === 'stall' && Number(labMs) >= this.#context.minStallMs()) this.#onStall(time, Number(ms), event.stopped === true)
    else if (type === 'node') this.#onNodeEvent(time, typeOfNodeEvent(event))
  }

  #onNodeEvent(atNs: number, eventType: string | null): void {
    if (eventType === this.#context.elected && this.#explainedNs === Number.POSITIVE_INFINITY) this.#explainedNs = atNs
    if (eventType === 'election-started') this.#reportsElectionStart = true
    else if (eventType !== this.#context.elected || this.#reportsElectionStart) return
    this.#electionNs = atNs
    this.#explainIfCorrelated(atNs)
  }

  /** Records a stall. Several processes may report the same stall of the host, so only the longest report is kept. */
  #onStall(atNs: number, ms: number, stopped: boolean): void {
    if (atNs - this.#stall.atNs > CORRELATION_WINDOW_NS || ms > this.#stall.ms) this.#stall = { atNs, ms, stopped }
    this.#explainIfCorrelated(atNs)
  }

  #explainIfCorrelated(nowNs: number): void {
    if (Math.abs(this.#electionNs - this.#stall.atNs) > CORRELATION_WINDOW_NS || this.#electionNs - this.#explainedNs < EXPLAINED_NS) return
    if (this.#context.hasActiveFault() || this.#electionNs - this.#context.lastFaultChangeNs() < EXPLAINED_NS) return
    this.#explainedNs = nowNs
    const { ms, stopped } = this.#stall
    this.#context.report(
      `an election began without a fault, because ${stopped ? 'the lab was stopped' : 'your computer was busy'} for ${Math.round(ms)} ms`,
    )
  }
}
