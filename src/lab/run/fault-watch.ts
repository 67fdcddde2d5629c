/** Finds the faults of links, disks and clocks that met nothing, and those that the lab ended before it did anything else. */

import { type CommandTraits, isInstant } from '../../language/command-effect.ts'
import type { LabWarning } from '../../report/warning.ts'

/** A fault that lasts this long had time to act. A program or a person can pause between two commands; a lab file only stalls. */
const PAUSE_NS = { inFile: 2e9, elsewhere: 100e6 }

interface WatchedRun {
  readonly load: { readonly running: boolean }
  readonly clock: { nowNs(): number }
}

export interface WatchedFault {
  /** The command as `Exercised` lists it. */
  readonly text: string
  readonly line: number | undefined
  /** What the fault missed if it has no effect, and what to do. It follows the command in the warning. */
  readonly advice: string
}

/** How the lab learns whether one fault has had an effect. */
export interface FaultEffect {
  isInForce(): boolean
  /** `hadTime` says that the lab has waited or worked since the fault began. */
  hasStruck(hadTime: boolean): boolean
  /** Whether the fault alone keeps the cluster from being `healthy`, even if it meets nothing. */
  isFailure?(): boolean
  /** Fetches the counts that `hasStruck` reads, unless they are current. Rejects if there are none. */
  refresh?(): Promise<unknown> | undefined
}

interface OpenFault extends WatchedFault {
  readonly sinceNs: number
  readonly effect: FaultEffect
  hadTime: boolean
}

export class FaultWatch {
  /** The faults that have ended without an effect. */
  readonly unexercised: WatchedFault[] = []
  readonly #run: WatchedRun
  readonly #open = new Set<OpenFault>()
  /** The judgements that wait for the counts of a fault that has ended. */
  readonly #closing = new Set<Promise<void>>()
  /** A line that repeats its fault with `every` needs one effect. */
  readonly #exercisedLines = new Set<number | string>()
  #runningCommands = 0

  constructor(run: WatchedRun) {
    this.#run = run
  }

  begin(fault: WatchedFault, effect: FaultEffect): void {
    const { clock, load } = this.#run
    this.#open.add({ ...fault, effect, sinceNs: clock.nowNs(), hadTime: load.running || this.#runningCommands > 0 })
  }

  record({ text, line, advice }: WatchedFault, isExercised: boolean): void {
    if (isExercised) this.#exercisedLines.add(line ?? text)
    else this.unexercised.push({ text, line, advice })
  }

  /** Call when a command of the user begins. `work` settles when it ends. */
  onCommand(command: CommandTraits, work: Promise<unknown>): void {
    if (isInstant(command)) return
    for (const fault of this.#open) fault.hadTime = true
    this.#runningCommands++
    const ended = (): number => this.#runningCommands--
    work.then(ended, ended)
  }

  /** Call when `expect not healthy` has passed. It claims no more of a failure than that the failure exists. */
  onFailureClaimed(): void {
    for (const fault of this.#open) {
      if (fault.effect.isFailure?.() !== true) continue
      this.#open.delete(fault)
      this.record(fault, true)
    }
  }

  /** Call after each fault or repair. */
  update(): void {
    for (const fault of this.#open) if (fault.effect.hasStruck(this.#hadTime(fault)) || !fault.effect.isInForce()) this.#close(fault)
  }

  /** Forgets the faults that are still in force, for a lab that ended early. */
  clear(): void {
    this.#open.clear()
  }

  /** Judges the faults that are still in force too, and returns all warnings. */
  async finish(): Promise<readonly LabWarning[]> {
    for (const fault of this.#open) this.#close(fault)
    await Promise.all(this.#closing)
    return this.unexercised
      .filter(({ text, line }) => !this.#exercisedLines.has(line ?? text))
      .map(({ text, line, advice }) => ({
        code: 'fault-never-struck',
        message: `"${text}" ${advice}`,
        ...(line !== undefined && { line }),
      }))
  }

  #close(fault: OpenFault): void {
    this.#open.delete(fault)
    const hadTime = this.#hadTime(fault)
    const judge = (): void => this.record(fault, fault.effect.hasStruck(hadTime))
    const refreshed = fault.effect.hasStruck(hadTime) ? undefined : fault.effect.refresh?.()
    if (refreshed === undefined) {
      judge()
      return
    }
    // A relay or node that has failed has no counts, and its failure is reported elsewhere.
    const closing: Promise<void> = refreshed.then(judge, () => {}).finally(() => this.#closing.delete(closing))
    this.#closing.add(closing)
  }

  #hadTime({ hadTime, sinceNs, line }: OpenFault): boolean {
    return hadTime || this.#run.clock.nowNs() - sinceNs >= (line === undefined ? PAUSE_NS.elsewhere : PAUSE_NS.inFile)
  }
}
