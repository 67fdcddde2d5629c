/** The `console` of a user's protocol. A line that a handler prints becomes an event of its process, or a row of the simulator's trace. */
import { format } from 'node:util'
import { type Machine, type MachineEvent, PRINT_EVENT } from '../protocol/machine.ts'
import type { MachineMode } from '../protocol/machine-mode.ts'
import { RoleMachine } from '../user-protocol/machine.ts'

const MAX_LINE_LENGTH = 1_000
const MAX_LINES_PER_SECOND = 100
const LEVELS = ['log', 'info', 'warn', 'error', 'debug', 'trace', 'dir', 'table', 'group']
const IGNORED = ['groupEnd', 'time', 'timeEnd', 'timeLog', 'count', 'countReset', 'clear']

/** Counts the lines that a process printed in the current second of its own (possibly simulated) clock, for rate limiting. */
interface Allowance {
  second: number
  lines: number
}

export class Printer {
  readonly #write: ((line: string) => void) | undefined
  #step: { readonly report: (text: string) => void; readonly allowance: Allowance } | null = null
  readonly #outsideSteps: Allowance = { second: 0, lines: 0 }
  #isMuted = false

  /** `write` gets each printed line immediately, even one printed while a file loads or by a handler that then throws. */
  constructor(write?: (line: string) => void) {
    this.#write = write
  }

  /** Returns a `console` that prefixes each line with `place`, a source position such as `mine.ts:12`. */
  consoleAt(place: string): object {
    const print = (...values: unknown[]): void => this.#print(place, values)
    const assert = (holds: unknown, ...values: unknown[]): void => void (holds || print('Assertion failed', ...values))
    const methods = [...LEVELS.map((name) => [name, print]), ...IGNORED.map((name) => [name, () => {}]), ['assert', assert]]
    // Processes may share one console, so it must not be able to carry a value.
    return Object.freeze(Object.fromEntries(methods.map(([name, method]) => [name, Object.freeze(method)])))
  }

  /** Runs work whose output is dropped. A further instance of a protocol would otherwise repeat what the first printed as it loaded. */
  muted<T>(work: () => T): T {
    this.#isMuted = true
    try {
      return work()
    } finally {
      this.#isMuted = false
    }
  }

  /** Returns a copy of the mode whose processes report their console output. */
  attachTo(mode: MachineMode): MachineMode {
    const { display: { describeEvent } = {}, createNode, createClient, createHelper } = mode
    return {
      ...mode,
      createNode: (options) => this.#watch(createNode(options)),
      createClient: (options) => this.#watch(createClient(options)),
      ...(createHelper !== undefined && { createHelper: (options) => this.#watch(createHelper(options)) }),
      display: {
        ...mode.display,
        describeEvent: (node, event) => (event.type === PRINT_EVENT ? `${node} ${event.text}` : (describeEvent?.(node, event) ?? null)),
      },
    }
  }

  /**
   * Wraps the machine's `step` to capture what it prints. The machine is modified in place, because the simulator also reads its other
   * members.
   */
  #watch(machine: Machine): Machine {
    const step = machine.step.bind(machine)
    const allowance: Allowance = { second: 0, lines: 0 }
    machine.step = (input) => {
      const second = Math.floor(input.nowUs / 1e6)
      if (second !== allowance.second) Object.assign(allowance, { second, lines: 0 })
      const events: MachineEvent[] = []
      const observer = machine instanceof RoleMachine ? machine.observer : null
      const report = observer === null ? (text: string) => void events.push({ type: PRINT_EVENT, text }) : observer.printed
      this.#step = report === undefined ? null : { report, allowance }
      try {
        const output = step(input)
        if (events.length > 0) output.events.unshift(...events)
        return output
      } finally {
        this.#step = null
      }
    }
    return machine
  }

  #print(place: string, values: readonly unknown[]): void {
    if (this.#isMuted || (this.#step === null && this.#write === undefined)) return
    const count = ++(this.#step?.allowance ?? this.#outsideSteps).lines
    if (count > MAX_LINES_PER_SECOND + 1) return
    const full =
      count > MAX_LINES_PER_SECOND ? `more than ${MAX_LINES_PER_SECOND} lines in a second; the rest is left out` : format(...values)
    const cut = full.length > MAX_LINE_LENGTH ? `${full.slice(0, MAX_LINE_LENGTH)}…` : full
    const text = `${place}: ${cut.replace(/[\s\p{Cc}]+/gu, (gap) => (/^ +$/.test(gap) ? gap : ' '))}`
    this.#write?.(text)
    this.#step?.report(text)
  }
}
