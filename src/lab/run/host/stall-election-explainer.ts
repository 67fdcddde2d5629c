/** Tells the user when a stall of the host machine explains an election that no fault caused, which would otherwise look like a bug. */
import type { LabEvent } from '../../../events/event-types.ts'
import { commandNameOfLine } from '../../language/command-classification.ts'
import { typeOfNodeEvent } from '../../session.ts'

/** The maximum gap, in either order, between a stall and an election it explains. Stalls are reported up to 1 s after they end. */
const CORRELATION_WINDOW_NS = 1.5e9
/** Elections within this time after a change of faults, or after an earlier explanation, need no explanation of their own. */
const EXPLAINED_NS = 5e9

export interface ElectionExplainerContext {
  readonly elected: string
  minStallMs(): number
  hasActiveFault(): boolean
  /** When a fault was last injected or undone. Not taken from events, since `recover` emits its event after the elections it caused. */
  lastFaultChangeNs(): number
  /** Whether the command changes roles on purpose, as `transfer` does. */
  changesRoles(word: string): boolean
  report(text: string): void
}

export class ElectionExplainer {
  readonly #context: ElectionExplainerContext
  /** When elections were last explained. Starts at infinity, because the initial election needs no explanation. */
  #explainedNs = Number.POSITIVE_INFINITY
  #electionNs = Number.NEGATIVE_INFINITY
  /** Whether this mode's nodes report the start of an election. Otherwise an election is detected by its end. */
  #reportsElectionStart = false
  #stall = { atNs: Number.NEGATIVE_INFINITY, ms: 0, stopped: false }

  constructor(context: ElectionExplainerContext) {
    this.#context = context
  }

  onEvent(event: LabEvent): void {
    const { type, time, ms, text } = event
    if (type === 'fault' || type === 'undone') this.#explainedNs = time
    else if (type === 'command' && text !== undefined && this.#context.changesRoles(commandNameOfLine(text))) this.#explainedNs = time
    else if (type === 'stall' && typeof ms === 'number') this.#onStall(time, ms, event.stopped === true)
    else if (type === 'node') this.#onNodeEvent(time, typeOfNodeEvent(event))
  }

  #onNodeEvent(atNs: number, eventType: string | null): void {
    if (eventType === this.#context.elected && this.#explainedNs === Number.POSITIVE_INFINITY) this.#explainedNs = atNs
    if (eventType === 'election-started') this.#reportsElectionStart = true
    else if (eventType !== this.#context.elected || this.#reportsElectionStart) return
    this.#electionNs = atNs
    this.#explainIfCorrelated(atNs)
  }

  /** Several processes report the same host stall separately; keep the longest. */
  #onStall(atNs: number, ms: number, stopped: boolean): void {
    if (ms < this.#context.minStallMs()) return
    if (atNs - this.#stall.atNs > CORRELATION_WINDOW_NS || ms > this.#stall.ms) this.#stall = { atNs, ms, stopped }
    this.#explainIfCorrelated(atNs)
  }

  #explainIfCorrelated(nowNs: number): void {
    if (Math.abs(this.#electionNs - this.#stall.atNs) > CORRELATION_WINDOW_NS || this.#electionNs - this.#explainedNs < EXPLAINED_NS) return
    if (this.#context.hasActiveFault() || this.#electionNs - this.#context.lastFaultChangeNs() < EXPLAINED_NS) return
    this.#explainedNs = nowNs
    const { ms, stopped } = this.#stall
    this.#context.report(
      `an election without a fault: ${stopped ? 'the lab was stopped' : 'your computer was busy'} for ${Math.round(ms)} ms`,
    )
  }
}
