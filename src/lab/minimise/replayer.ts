/** Runs candidate labs, on the simulated computer or on real processes, and remembers what each simulated run showed. */
import { isFinalRead } from '../../history/final-reads.ts'
import type { Settings } from '../../protocol/mode.ts'
import { exitOfSuite } from '../../report/exit-codes.ts'
import type { SuiteResult } from '../../report/result.ts'
import { UsageError } from '../usage-error.ts'
import { frontMatterOf, labText } from './lab-text.ts'
import type { Recording } from './recording.ts'
import type { Script } from './script.ts'
import { type Command, commandsOf } from './script-commands.ts'
import { isSameViolation, type Violation, violationsOf } from './violation.ts'

/** The conditions of one replay. With only a timing, the lab runs exactly as it is written. */
export interface Conditions {
  /** Null for real processes. */
  readonly timing: number | null
  readonly seed?: number
  /** Follows each command, as the lab's own work does on a real computer. */
  readonly lagMs?: number
  readonly withoutBug?: boolean
}

export interface Replay {
  readonly conditions: Conditions
  /** The violation that was sought, if the lab ran to its end and showed it. */
  readonly violation: Violation | null
  /** Null if the lab did not run. */
  readonly exitCode: number | null
  readonly folder: string | null
}

/** Runs the text of a lab, and returns null if it was stopped. Throws UsageError if the text is no valid lab. */
export type LabRunner = (text: string, timing: number | null, signal: AbortSignal) => Promise<SuiteResult | null>

export class Replayer {
  /** The violations that count. The first that comes back replaces the others. */
  goals: readonly Violation[]
  count = 0
  readonly #recording: Recording
  readonly #front: Settings
  readonly #run: LabRunner
  readonly #simulated = new Map<string, Promise<SuiteResult | null>>()

  constructor(recording: Recording, run: LabRunner) {
    this.#recording = recording
    this.#front = frontMatterOf(recording)
    this.#run = run
    this.goals = recording.violations
  }

  get hasBug(): boolean {
    return this.#front.bug !== undefined
  }

  commandsOf(script: Script): readonly Command[] | null {
    return commandsOf(script, this.#recording)
  }

  textOf(script: Script, { seed, lagMs, withoutBug }: Omit<Conditions, 'timing'> = {}): string | null {
    const lag = lagMs === undefined ? [] : [{ text: `wait ${lagMs}ms`, mayFail: false }]
    const commands = this.commandsOf(script)?.flatMap((command) => [command, ...lag])
    const front = Object.entries({ ...this.#front, ...(seed !== undefined && { seed: String(seed) }) })
    const settings = Object.fromEntries(front.filter(([name]) => !(withoutBug && ['bug', 'bug-on'].includes(name))))
    return commands === undefined || commands.length === 0 ? null : labText(settings, this.#recording, this.goals, script, commands)
  }

  async replay(script: Script, conditions: Conditions, signal: AbortSignal): Promise<Replay> {
    const text = this.textOf(script, conditions)
    const result = text === null || signal.aborted ? null : await this.#resultOf(text, conditions.timing, signal)
    if (result === null) return { conditions, violation: null, exitCode: null, folder: null }
    const found = violationsOf(result)
    // A step that fails, such as `kill leader` without a leader, would fail the lab for another reason. A crash makes later steps fail.
    const ranWhole = result.cases.every(({ status }) => status === 'passed')
    const violation = this.goals.flatMap((goal) => found.filter((one) => isSameViolation(goal, one) && showsItself(script, one)))[0]
    return { conditions, violation: ranWhole ? (violation ?? null) : null, exitCode: exitOfSuite(result), folder: result.folder }
  }

  #resultOf(text: string, timing: number | null, signal: AbortSignal): Promise<SuiteResult | null> {
    const key = `${timing}\n${text}`
    const known = this.#simulated.get(key)
    if (known !== undefined) return known
    this.count++
    const result = this.#run(text, timing, signal).catch((error: unknown) => (error instanceof UsageError ? null : Promise.reject(error)))
    if (timing !== null) this.#simulated.set(key, result)
    // A replay that the time limit has stopped may be tried again.
    void result.then((ended) => ended === null && signal.aborted && this.#simulated.delete(key)).catch(() => {})
    return result
  }
}

/** In a script with a pinned read, that read must show a violation of linearizability, and not a later one of the final checks. */
function showsItself({ lines }: Script, { check, witness }: Violation): boolean {
  const hasPinnedRead = lines.some(({ isPinned, text }) => isPinned === true && text.startsWith('get '))
  return check !== 'linearizable' || !hasPinnedRead || !witness.some(isFinalRead)
}
