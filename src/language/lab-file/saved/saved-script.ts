/** Writes the commands of a session as the lines of a lab block. */
import type { LeaderLabels } from '../../../protocol/mode.ts'
import type { ParsedCommand } from '../../command-ast.ts'
import { innermostCommand } from '../../command-classification.ts'
import { givesVerdict, hasEffect } from '../../command-effect.ts'
import { type Omissions, omissionSentences, omissionsOf, waitedInStoppedTime } from './omitted-steps.ts'
import { nameByRoles } from './role-naming.ts'
import { expectedAnswersOf } from './saved-answers.ts'
import { pauseLines, type SavedLines } from './saved-pauses.ts'
import { loadsOf } from './seen-loads.ts'
import type { SavedStep, SeenCluster, SessionEnd, TranscriptEntry } from './session-types.ts'

export interface SavedScript extends SavedLines {
  /** Sentences on what the saved lab may not repeat. */
  readonly caveats: readonly string[]
}

/** The last fault lasts at least this long, so that it meets a heartbeat. */
const MIN_LAST_FAULT_MS = 1_000

/** In this much host time, the screen shows a change. */
const SAMPLE_MS = 300
/** For this long after a repair, a cluster that is not healthy may still become so. */
const RECOVERY_MS = 5_000

const SERVED_LOAD = 'acked > 0 within 30s'
const FAILED_LOAD = '> expect unserved-ops > 0 within 30s'

export function isPartOfExperiment({ name, effect }: ParsedCommand): boolean {
  return effect !== 'session' && name !== 'pending'
}

/** Removes from `measured` the variables that the session defines again. */
export function scriptOf(
  all: readonly SavedStep[],
  end: SessionEnd | undefined,
  labels: LeaderLabels | undefined,
  measured: Map<string, number>,
): SavedScript {
  // Slow motion is for watching, and would only make the lab longer. Steps need their stopped time, though.
  const keepsSpeed = all.some(({ command }) => command.name === 'step')
  const steps = keepsSpeed ? all : all.slice(all.findIndex(({ command }) => command.name !== 'speed'))
  const named = nameByRoles(steps, end?.seen, labels)
  const answers = expectedAnswersOf(steps)
  const omissions = omissionsOf(steps, end)
  const script = new Script()
  const failoverAt = (step: number): string | null => {
    const deposed = named.deposed.get(step)
    return deposed === undefined ? null : `${labels?.lead} != $${deposed}`
  }
  const loadFailures = new Set(loadsOf(steps, end).map(({ firstFailure }) => firstFailure))
  for (const [i, step] of steps.entries()) {
    const { entry, command } = step
    const { definitions, text } = named.steps[i] ?? { definitions: [], text: command.text }
    script.pauseUntil({ atMs: entry.startMs, speed: entry.speed ?? 1, seen: entry.seen }, failoverAt(i))
    if (loadFailures.has(i)) script.add([FAILED_LOAD])
    script.add(definitions.map((definition) => `> ${definition}`))
    const next = steps[i + 1]?.entry
    const outlasts = (next !== undefined && next.startMs < entry.endMs) || waitedInStoppedTime(entry)
    const isOverlapped = command.background || (outlasts && mayOverlap(command))
    const omission = omissions.get(step)
    // A typed fault may have struck only by chance. A fault from a lab file gets no comment, since its author meant it to strike.
    if (entry.seen !== undefined && mayHaveNoEffect(command)) script.add(['> # may have no effect'])
    if (omission !== undefined) script.add([`> # Not saved: ${command.text} (${omission})`])
    else if (keepsSpeed || command.name !== 'speed')
      script.add([`> ${withMeasuredValues(text, command, measured)}${isOverlapped ? ' &' : ''}`, ...(answers.lines[i] ?? [])])
    script.noteStep(step, isOverlapped)
  }
  if (end !== undefined) {
    const claim = closingClaimOf(steps, omissions, end)
    const lastFault = steps.findLast(({ entry, command }) => command.effect === 'fault' && entry.seen !== undefined)
    const atMs = Math.max(end.atMs, (lastFault?.entry.endMs ?? 0) + (end.seen.hasFaults ? MIN_LAST_FAULT_MS : 0))
    if (isBusy(end.seen) && (claim !== null || end.violations.length > 0)) script.pauseUntil({ ...end, atMs }, failoverAt(steps.length))
    // A check may read the keys, which it cannot do in stopped time.
    if (keepsSpeed && end.speed !== 1) script.add(['> speed 1'])
    if (loadFailures.has(steps.length)) script.add([FAILED_LOAD])
    // The earlier requests say nothing about the load.
    if (claim === SERVED_LOAD) script.add(['> mark'])
    if (claim !== null) script.add([`> expect ${claim}`])
    script.add(end.violations.map((check) => `> expect not ${check}`))
  }
  const caveats = [
    ...omissionSentences(omissions),
    ...(keepsSpeed ? ['In a new run, a step may stop at a different event.'] : []),
    ...(answers.open.length > 0 ? [`Timing decides the answer to: ${[...new Set(answers.open)].join(', ')}.`] : []),
  ]
  return { lines: script.lines, lengthMs: script.lengthMs, caveats }
}

interface Moment {
  readonly atMs: number
  readonly speed: number
  readonly seen: SeenCluster | undefined
}

class Script implements SavedLines {
  readonly lines: string[] = []
  /** Overlapping commands are added up. */
  lengthMs = 0
  #previous: { readonly step: SavedStep; readonly untilMs: number } | null = null
  /** The steps that the lab has started with `&`, and has not yet waited for. */
  #background: TranscriptEntry[] = []

  add(lines: readonly string[]): void {
    this.lines.push(...lines)
  }

  noteStep(step: SavedStep, isOverlapped: boolean): void {
    const { entry } = step
    this.lengthMs += entry.endMs - entry.startMs
    this.#previous = { step, untilMs: isOverlapped ? entry.startMs : entry.endMs }
    if (isOverlapped) this.#background.push(entry)
  }

  pauseUntil({ atMs, speed, seen }: Moment, failover: string | null): void {
    if (this.#previous === null) return
    const { step, untilMs } = this.#previous
    const fromMs = seen === undefined || speed === 0 ? untilMs : this.#awaitBackground(untilMs, atMs)
    // A claim of the user has waited for its own state.
    const before = step.command.effect === 'claim' ? undefined : step.entry.seen
    const pause = pauseLines({ fromMs, toMs: atMs, speed, before, after: seen, failover })
    this.add(pause.lines)
    this.lengthMs += pause.lengthMs
  }

  /** Waits for the commands in the background, if the user had seen all their answers. Returns the time at which the wait ended. */
  #awaitBackground(fromMs: number, toMs: number): number {
    const background = this.#background
    if (background.length === 0 || background.some(({ printed, endMs }) => printed === null || endMs > toMs)) return fromMs
    this.#background = []
    const endMs = Math.max(...background.map((entry) => entry.endMs))
    if (endMs <= fromMs) return fromMs
    this.add(['> await all'])
    return endMs
  }
}

/** Whether the command is a fault of links, disks or clocks that strikes only if it meets a message, a write or a pause. */
function mayHaveNoEffect(command: ParsedCommand): boolean {
  if (command.name === 'at' || command.name === 'after' || command.name === 'every') return mayHaveNoEffect(command.command)
  if (command.effect !== 'fault') return false
  if (command.name === 'disk') return ['slow', 'full', 'fail'].includes(command.change.kind)
  return ['partition', 'isolate', 'cut', 'disconnect', 'hold', 'link', 'clock'].includes(command.name)
}

/** Whether the time after the last command matters. */
function isBusy({ hasFaults, hasLoad, hasScheduledChange }: SeenCluster): boolean {
  return hasFaults || hasLoad || hasScheduledChange
}

/** A lab needs a judged result after its last fault, so it ends with a claim on the state in which it was saved. */
function closingClaimOf(steps: readonly SavedStep[], omissions: Omissions, end: SessionEnd): string | null {
  const { seen } = end
  const last = steps.findLast(({ command }) => !hasEffect(command, 'look', 'pace', 'wait', 'bookkeeping')) ?? steps.at(-1)
  // A lab file that saves itself has chosen its own end.
  if (last?.entry.seen === undefined || seen.hasScheduledChange) return null
  if (givesVerdict(last.command) && !omissions.has(last) && !seen.hasLoad) return null
  if (!seen.hasFaults) return seen.hasLoad && seen.loadOutcome !== 'failed' ? SERVED_LOAD : 'healthy within 30s'
  const repair = steps.findLast(({ command }) => command.effect === 'repair')
  const sinceRepairMs = end.atMs - (repair?.entry.endMs ?? Number.NEGATIVE_INFINITY)
  // The screen does not yet show whether the repair has left any failure.
  if (sinceRepairMs < SAMPLE_MS * end.speed) return null
  if (seen.isHealthy) return 'not unhealthy'
  const hasOmittedFault = [...omissions.keys()].some(({ command }) => command.effect === 'fault')
  // A fault that is not saved may have decided the health, and so may a recovery that is still under way.
  return hasOmittedFault || sinceRepairMs < RECOVERY_MS ? `failed = ${seen.down}` : 'not healthy'
}

/**
 * Whether the command may be saved with `&`, to run in the background. Commands such as `wait`, `let` and `set` must finish before the next
 * line.
 */
function mayOverlap(command: ParsedCommand): boolean {
  return !hasEffect(command, 'wait', 'bookkeeping', 'setting', 'reset', 'pace')
}

/** Replaces a variable in `text` by its value, if the variable's `let` is not in the saved lab. A new `let` removes it from `measured`. */
function withMeasuredValues(text: string, command: ParsedCommand, measured: Map<string, number>): string {
  const inner = innermostCommand(command)
  if (inner.name === 'let') measured.delete(inner.variable)
  if (inner.name !== 'expect' && inner.name !== 'always') return text
  const { claim } = inner.expectation
  if (claim.kind !== 'comparison' || claim.operand.kind !== 'variable') return text
  const { name } = claim.operand
  const at = text.lastIndexOf(`$${name}`)
  return `${text.slice(0, at)}${measured.get(name) ?? `$${name}`}${text.slice(at + 1 + name.length)}`
}
