/** Estimates how long a lab will take: what its commands plan, plus what commands of the same kind have needed beyond that so far. */

import type { ParsedCommand } from '../language/command-ast.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import type { LabProgress } from '../report/result.ts'

/** `expect recovered` watches the load for about this long even if nothing is wrong. */
const RECOVERY_MS = 2_500
/** The final checks of a round take about this long on servers that answer at once. */
const FINAL_CHECKS_MS = 5_000
const FINAL_PART = 'The final checks.'

interface PlannedStep {
  /** Null for the final checks. */
  readonly line: number | null
  /** Steps of one kind overrun their plan by similar times. */
  readonly kind: string
  readonly plannedMs: number
  /** The position in the list of parts. */
  readonly part: number
}

export class LabForecast {
  /** The time that the lab takes if its servers start and recover at once. */
  readonly plannedMs: number
  /** A part begins with a block, or at a comment. */
  readonly #parts: string[] = []
  readonly #steps: PlannedStep[] = []
  readonly #overruns = new Map<string, { readonly sumMs: number; readonly count: number }>()
  readonly #startMs: number
  #running: { readonly step: PlannedStep; readonly sinceMs: number } | null = null

  constructor({ parts }: Pick<LabRun, 'parts'>, startMs = 0) {
    this.#startMs = startMs
    for (const { heading, steps } of parts.filter((part) => part.kind === 'lab'))
      for (const [at, { line, command, says }] of steps.entries()) {
        if (at === 0 || says !== undefined) this.#parts.push(says ?? `${heading}.`)
        const plannedMs = plannedMsOf(command, steps[at + 1]?.command)
        // The wait for one fault says nothing about the wait for several.
        const kind = `${kindOf(command)}${plannedMs > 0 ? ', planned' : ''}`
        this.#steps.push({ line, kind, plannedMs, part: this.#parts.length - 1 })
      }
    this.#steps.push({ line: null, kind: FINAL_PART, plannedMs: FINAL_CHECKS_MS, part: this.#parts.push(FINAL_PART) - 1 })
    this.plannedMs = this.#steps.reduce((sum, { plannedMs }) => sum + plannedMs, 0)
  }

  /** Returns the progress while the nodes start. */
  atStart(): LabProgress {
    return this.#progress(0, this.#startMs, this.plannedMs)
  }

  /** Call it when the command in this line begins, and with null when the final checks do. */
  begin(line: number | null, nowMs: number): LabProgress {
    if (this.#running !== null) {
      const { step, sinceMs } = this.#running
      const { sumMs = 0, count = 0 } = this.#overruns.get(step.kind) ?? {}
      this.#overruns.set(step.kind, { sumMs: sumMs + Math.max(0, nowMs - sinceMs - step.plannedMs), count: count + 1 })
    }
    const [step, ...later] = this.#steps.slice(this.#steps.findIndex((one) => one.line === line)) as [PlannedStep, ...PlannedStep[]]
    this.#running = { step, sinceMs: nowMs }
    const afterStepMs = later.reduce((sum, one) => sum + this.#expectedMs(one), 0)
    return this.#progress(step.part, nowMs + this.#expectedMs(step), afterStepMs)
  }

  #expectedMs({ kind, plannedMs }: PlannedStep): number {
    const { sumMs = 0, count = 0 } = this.#overruns.get(kind) ?? {}
    // The plan counts as one more step without an overrun, so that a single slow recovery is not expected of all the others.
    return plannedMs + sumMs / (count + 1)
  }

  #progress(part: number, stepEndMs: number, afterStepMs: number): LabProgress {
    const [title, parts] = [this.#parts[part] ?? '', this.#parts.length]
    return { part: part + 1, parts, title, plannedMs: this.plannedMs, startMs: this.#startMs, stepEndMs, afterStepMs }
  }
}

function plannedMsOf(command: ParsedCommand, next: ParsedCommand | undefined): number {
  if (command.name === 'wait') return command.ms
  if (command.name !== 'expect') return 0
  const { claim } = command.expectation
  if (claim.kind === 'statement') return claim.statement.kind === 'recovered' ? RECOVERY_MS : 0
  // A round awaits the last of several equal faults, and then waits for its length. Each earlier one takes as long.
  const awaitsFaults = claim.fact.kind === 'count' && claim.fact.name === 'faults'
  const faults = awaitsFaults && claim.operand.kind === 'text' ? Number(claim.operand.text) : 0
  return faults > 1 && next?.name === 'wait' ? (faults - 1) * next.ms : 0
}

function kindOf(command: ParsedCommand): string {
  if (command.name === 'chaos' || command.name === 'load') return `${command.name} ${command.change.kind}`
  if (command.name !== 'expect') return command.name
  const { claim } = command.expectation
  return `expect ${claim.kind === 'statement' ? claim.statement.kind : claim.fact.kind}`
}
