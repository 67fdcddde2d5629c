/** Converts an interactive session to a lab file, for `save`. The output is parsed again, so a saved lab is always valid. */

import { formatDuration } from '../../util/units.ts'
import { expectedLinesOf, type PrintedAnswer } from '../answers/answer-matching.ts'
import type { ParsedCommand, SettingChange } from '../command-ast.ts'
import { innermostCommand } from '../command-classification.ts'
import { hasEffect } from '../command-effect.ts'
import { parseLine } from '../parser/command-parser.ts'
import { describeProblem } from '../parser/parse-errors.ts'
import { DEFAULT_LIMIT_MS } from './front-matter.ts'
import { type LabContext, parseLab } from './lab-file-parser.ts'
import { describeLabProblem } from './lab-file-types.ts'

export interface TranscriptEntry {
  readonly text: string
  /** When the command started, on the same clock as the time of its answer. */
  readonly startMs: number
  readonly endMs: number
  /** The speed of lab time when the command started, and so during the pause before it. Default 1. */
  readonly speed?: number
  /** Null if the command was still pending. */
  readonly printed: PrintedAnswer | null
}

export interface SessionToSave {
  readonly title: string
  readonly mode: string
  readonly nodes: number
  /** The seed in use, even if it was drawn at random. */
  readonly seed: string
  /** The settings that differ from the defaults. */
  readonly settings: readonly SettingChange[]
  readonly transcript: readonly TranscriptEntry[]
  /** Numeric variables that `let` defined before the transcript starts. */
  readonly measured?: ReadonlyMap<string, number>
}

/** `caveat` tells the user what the saved lab does not repeat. */
export type SaveResult =
  { readonly ok: true; readonly text: string; readonly caveat?: string } | { readonly ok: false; readonly why: string }

/** A shorter pause between two commands counts as typing time, and is not saved as a `wait`. In host time, as is the rounding. */
const MIN_PAUSE_MS = 500
const PAUSE_ROUNDING_MS = 100
/** The longest pause saved as a `wait`. A longer one only means that the user was away. */
const MAX_PAUSE_MS = 3_600_000
/** Added to the lab's time limit, for slower hosts and for startup and checks. */
const TIME_LIMIT_MARGIN_MS = 60_000
/** Commands whose answer is saved as the expected output. Other answers are specific to one run. */
const WITH_VALUE = ['get', 'add', 'mul', 'append']
const ABANDONED: readonly (string | undefined)[] = ['interrupted', 'stopped']

export function saveLab(session: SessionToSave, context: LabContext): SaveResult {
  const mode = context.modes.find(({ name }) => name === session.mode) ?? context.protocolAt?.(session.mode)
  if (typeof mode !== 'object') return { ok: false, why: `there is no mode ${session.mode}` }
  const unparsable: string[] = []
  const steps = session.transcript.flatMap((entry) => {
    const parsed = parseLine(entry.text, { ...context, mode })
    if (!parsed.ok) unparsable.push(`${entry.text}: ${describeProblem(parsed.error)}`)
    return parsed.ok && isPartOfExperiment(parsed.command) ? [{ entry, command: parsed.command }] : []
  })
  // Refuse to save if a line no longer parses. Dropping it instead could remove the very check that the lab is meant to make.
  if (unparsable[0] !== undefined) return { ok: false, why: `an earlier command can no longer be parsed: ${unparsable[0]}` }
  if (steps.length === 0) return { ok: false, why: 'there is nothing to save yet' }
  const measured = new Map(session.measured)
  const { lines, lengthMs } = scriptOf(steps, measured)
  const text = `${frontMatter(session, lengthMs + TIME_LIMIT_MARGIN_MS)}\n# ${heading(session.title)}\n\n\`\`\`lab\n${lines.join('\n')}\n\`\`\`\n`
  const parsed = parseLab(text, 'saved', context)
  if (parsed.ok) return { ok: true, text, ...caveatOf(steps) }
  const older = [...measured.keys()].find((name) => text.includes(`$${name}`))
  if (older !== undefined)
    return {
      ok: false,
      why: `$${older} was measured before the last reset, but only commands after that reset are saved, so the lab would use an undefined variable`,
    }
  const [problem] = parsed.problems
  return { ok: false, why: `the saved lab would not be valid: ${problem === undefined ? 'unknown' : describeLabProblem(problem)}` }
}

function isPartOfExperiment({ name, effect }: ParsedCommand): boolean {
  return effect !== 'session' && name !== 'pending'
}

interface SavedStep {
  readonly entry: TranscriptEntry
  readonly command: ParsedCommand
}

/** Returns the lines of the saved lab block, and an upper bound on its running time (overlapping commands are added up). */
function scriptOf(
  steps: readonly SavedStep[],
  measured: Map<string, number>,
): { readonly lines: readonly string[]; readonly lengthMs: number } {
  const lines: string[] = []
  let before: TranscriptEntry | null = null
  let lengthMs = 0
  let overlapped = false
  for (const [i, { entry, command }] of steps.entries()) {
    if (before !== null) {
      const pauseMs = entry.startMs - (overlapped ? before.startMs : before.endMs)
      const waitMs = savedPauseMs(pauseMs, entry.speed ?? 1)
      if (waitMs > 0) lines.push(`> wait ${formatDuration(waitMs)}`)
      lengthMs += waitMs
    }
    lengthMs += entry.endMs - entry.startMs
    const next = steps[i + 1]?.entry
    const outlasts = (next !== undefined && next.startMs < entry.endMs) || waitedInStoppedTime(entry)
    overlapped = command.background || (outlasts && mayOverlap(command))
    const omission = omissionOf({ entry, command })
    if (omission !== null) lines.push(`> # Not saved: ${command.text} (${omission})`)
    else lines.push(...stepLines(entry, command, inlineMeasuredValues(command, measured), overlapped))
    before = entry
  }
  return { lines, lengthMs }
}

/** Returns the length of the `wait` for a pause in lab time, or 0 for none. Stopped time passes only by `step`, which is saved itself. */
function savedPauseMs(pauseMs: number, speed: number): number {
  if (speed === 0 || pauseMs <= MIN_PAUSE_MS * speed) return 0
  const unitMs = Math.max(1, Math.round(PAUSE_ROUNDING_MS * speed))
  return Math.min(MAX_PAUSE_MS, Math.round(pauseMs / unitMs) * unitMs)
}

function waitedInStoppedTime({ speed, startMs, endMs, printed }: TranscriptEntry): boolean {
  return speed === 0 && (endMs > startMs || printed === null || printed.answer.status === 'unknown')
}

/** Returns why a saved lab cannot repeat the command, or null if it can. */
function omissionOf({ entry, command }: SavedStep): string | null {
  if (innermostCommand(command).name === 'drop') return 'message numbers differ from run to run'
  return command.effect === 'wait' && waitedInStoppedTime(entry) ? 'a script cannot wait while time is stopped' : null
}

function caveatOf(steps: readonly SavedStep[]): { readonly caveat?: string } {
  const omitted = new Map<string, string[]>()
  for (const step of steps) {
    const reason = step.entry.printed?.answer.status === 'refused' ? null : omissionOf(step)
    if (reason !== null) omitted.set(reason, [...(omitted.get(reason) ?? []), step.command.text])
  }
  const sentences = [...omitted].map(([reason, texts]) => `Not saved: ${texts.join(', ')} (${reason}).`)
  if (steps.some(({ command }) => command.name === 'step')) sentences.push('In a new run, a step may stop at a different event.')
  return sentences.length === 0 ? {} : { caveat: sentences.join(' ') }
}

/**
 * Whether the command may be saved with `&`, to run in the background. Commands such as `wait`, `let` and `set` must finish before the next
 * line.
 */
function mayOverlap(command: ParsedCommand): boolean {
  return !hasEffect(command, 'wait', 'bookkeeping', 'setting', 'reset', 'pace')
}

/**
 * Returns the command's text with a variable replaced by its value, if the variable's `let` is not in the saved lab. A new `let` removes
 * its variable from `measured`.
 */
function inlineMeasuredValues(command: ParsedCommand, measured: Map<string, number>): string {
  const { text } = command
  const inner = innermostCommand(command)
  if (inner.name === 'let') measured.delete(inner.variable)
  if (inner.name !== 'expect' && inner.name !== 'always') return text
  const { claim } = inner.expectation
  if (claim.kind !== 'comparison' || claim.operand.kind !== 'variable') return text
  const { name } = claim.operand
  const at = text.lastIndexOf(`$${name}`)
  return `${text.slice(0, at)}${measured.get(name) ?? `$${name}`}${text.slice(at + 1 + name.length)}`
}

function stepLines(entry: TranscriptEntry, command: ParsedCommand, text: string, overlapped: boolean): string[] {
  const line = `> ${text}${overlapped ? ' &' : ''}`
  const { printed } = entry
  const inner = innermostCommand(command)
  // A command that the user did not wait for has no answer that a new run would repeat.
  if (printed === null || ABANDONED.includes(printed.answer.code)) return [line, inner.name === 'exec' ? 'unknown *' : '*']
  if (printed.answer.status === 'ok') return WITH_VALUE.includes(inner.name) ? [line, ...expectedLinesOf(printed)] : [line]
  // The output of a program that failed is specific to one run.
  return [line, ...expectedLinesOf(printed).slice(0, inner.name === 'exec' ? 1 : undefined)]
}

export function frontMatter(session: Pick<SessionToSave, 'title' | 'mode' | 'nodes' | 'seed' | 'settings'>, limitMs: number): string {
  const rows: [string, string][] = [
    ['title', session.title],
    ['mode', session.mode],
    ['nodes', String(session.nodes)],
    ['seed', session.seed],
    ...(limitMs > DEFAULT_LIMIT_MS ? [['limit', limitOf(limitMs)] as [string, string]] : []),
    ...session.settings
      .filter(({ name }) => !['mode', 'nodes', 'seed'].includes(name))
      .map(({ name, value }): [string, string] => [name, value]),
  ]
  return `---\n${rows.map(([name, value]) => `${name}: ${name === 'title' || !SAFE_YAML_SCALAR.test(value) ? JSON.stringify(value) : value}`).join('\n')}\n---`
}

const SAFE_YAML_SCALAR = /^[\w.,/%+-]+$/

/** Formats the lab's time limit: rounded up to whole minutes and capped at one day, the longest duration that parses. */
function limitOf(ms: number): string {
  return `${Math.min(24 * 60, Math.ceil(ms / 60_000))}m`
}

function heading(title: string): string {
  return title.replace(/[\r\n]+/g, ' ').trim() || 'A session'
}
