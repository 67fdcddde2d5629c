/** Collects, in the lab thread, what keeps a lab of the TypeScript API from passing. */
import type { Answer } from '../language/answer-types.ts'
import { innermostCommand, isClientCommand } from '../language/command-classification.ts'
import { givesVerdict, hasEffect } from '../language/command-effect.ts'
import type { HostedLab } from '../simulated-lab/open-simulated.ts'
import type { FailureReport, LabEnding } from './lab-thread-messages.ts'

const FAILURE_EVENTS = 20

export function failureReport({ lab, simulation }: HostedLab, expected: string, actual: string): FailureReport {
  return { expected, actual, events: lab.run.events.recent(FAILURE_EVENTS), folder: lab.folder, simulated: simulation() ?? undefined }
}

export class LabJudge {
  readonly #host: HostedLab
  readonly #modeChecks: boolean
  #violated: FailureReport | null = null
  readonly #undecided: string[] = []
  #lastChecks: Promise<void> | null = null

  constructor(host: HostedLab, { modeChecks }: { readonly modeChecks: boolean }) {
    this.#host = host
    this.#modeChecks = modeChecks
    const { lab } = host
    lab.session.isTest = true
    lab.beforeReset = () => this.#checkCluster()
    // The events tell of every rule, even one that a `reset` has since removed.
    lab.on('event', ({ type, failed, undecided, text = type }) => {
      if (type !== 'always' || failed !== true) return
      if (undecided === true) this.#undecided.push(text)
      else this.#fail('every "always" rule to hold', text)
    })
  }

  get ending(): LabEnding {
    return { violated: this.#violated, undecided: this.#undecided }
  }

  /** Whether the checks of the last cluster have begun. */
  get isEnding(): boolean {
    return this.#lastChecks !== null
  }

  /** Call it before a program's first command on each cluster. The lab cannot know whether a fault will follow. */
  async prepareCluster(): Promise<void> {
    const { lab } = this.#host
    if (!this.#modeChecks || lab.resetting || lab.stopped.aborted) return
    // Only a user's system has a baseline.
    if (lab.run.mode.source !== undefined && lab.run.record.recovery.baseline === null) await this.#host.takeBaseline()
  }

  /** `do` only returns its answer, which a program can overlook. */
  onAnswer(line: string, { status, code, text = status }: Answer): void {
    const { lab } = this.#host
    if (status === 'ok' || code === 'interrupted' || this.isEnding || lab.stopped.aborted) return
    const command = innermostCommand(lab.parse(line))
    const [why] = text.split('\n')
    if (givesVerdict(command) || command.name === 'run') {
      if (status === 'fail') this.#fail(`"${line}" to pass`, text)
      else this.#undecided.push(`"${line}" answered ${status}: ${why}`)
      return
    }
    // The refusal of a request, a look or a needless repair takes nothing from the test.
    if (status !== 'refused' || isClientCommand(command) || hasEffect(command, 'look', 'session', 'repair')) return
    lab.session.warn({ code: 'refused-command', message: `"${line}" was refused, and so had no effect: ${why}` })
  }

  checkLastCluster(): Promise<void> {
    this.#lastChecks ??= this.#host.lab.ready().then(() => this.#checkCluster())
    return this.#lastChecks
  }

  async #checkCluster(): Promise<void> {
    if (this.#violated !== null || this.#host.lab.stopped.aborted) return
    for (const { name, verdict, why } of await this.#host.findUnpassedChecks(this.#modeChecks)) {
      if (verdict === 'unknown') this.#undecided.push(`the final check "${name}" is undecided: ${why}`)
      else this.#fail(`the final check "${name}" to pass`, why)
    }
  }

  #fail(expected: string, actual: string): void {
    this.#violated ??= failureReport(this.#host, expected, actual)
  }
}
