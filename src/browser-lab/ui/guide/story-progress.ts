/** Plays the story: it gives a command, waits for the answer, and holds the run until the reader goes on. */
import type { CommandScene } from '../../../events/scene/scene.ts'
import type { Answer } from '../../../language/answer-types.ts'
import type { ToWorker } from '../../messages.ts'
import type { Recording } from '../../run/recording.ts'
import type { LabState } from '../lab-state.ts'
import { isInPast, speedOf } from '../shown-lab.ts'
import { TO_NOW } from '../time/time-controls.ts'
import { STEPS, stepAt } from './story.ts'

const STORY_SPEED = 'speed 1/20'
/** A step goes on for this long after its answer, because the picture and the verdict are sampled only every 250 ms. */
const SETTLE_MS = 500

/** All times are those of `Moment`. A step includes the moment at which it was left. */
export interface StoryProgress {
  /** When the reader went on from each step. The length is the index of the newest step. */
  readonly leftAtMs: readonly number[]
  /** When each step was answered. The newest step may have no entry yet. */
  readonly answeredAtMs: readonly number[]
  /** The command whose answer ends the newest step, and when it was last given before that step. */
  readonly awaited: { readonly line: string; readonly earlierNs: number | undefined }
  /** Whether that answer is not the one that the caption tells, because the user has changed the cluster. */
  readonly hasStrayed: boolean
  /** The story holds the run once for each visit to the present, so that Play and the user's own commands still work. */
  readonly hasHeld: boolean
}

export interface StoryMove {
  readonly progress: StoryProgress
  readonly messages: readonly ToWorker[]
}

export interface ShownStep {
  readonly index: number
  readonly status: 'running' | 'answered' | 'strayed'
}

export const FIRST_LINES: readonly string[] = linesOf(0)
export const FIRST_PROGRESS: StoryProgress = {
  leftAtMs: [],
  answeredAtMs: [],
  awaited: { line: STORY_SPEED, earlierNs: undefined },
  hasStrayed: false,
  hasHeld: false,
}

/** Returns the step of the shown moment, which may be in the past. */
export function shownStep({ leftAtMs, answeredAtMs, hasStrayed }: StoryProgress, state: LabState): ShownStep {
  const atMs = state.moment?.atMs ?? 0
  const index = isInPast(state) ? leftAtMs.filter((leftMs) => leftMs < atMs).length : leftAtMs.length
  if (atMs < (answeredAtMs[index] ?? Number.POSITIVE_INFINITY)) return { index, status: 'running' }
  return { index, status: hasStrayed && index === leftAtMs.length ? 'strayed' : 'answered' }
}

/** Call this on each change of the state. Returns null while there is nothing to do. */
export function followRun(progress: StoryProgress, state: LabState): StoryMove | null {
  const { leftAtMs, answeredAtMs, awaited, hasHeld } = progress
  if (isInPast(state)) return hasHeld ? { progress: { ...progress, hasHeld: false }, messages: [] } : null
  // The nodes' timers would otherwise run on, and a slow reader would find another cluster than a fast one.
  if (!hasHeld && waitsForReader(progress, state))
    return { progress: { ...progress, hasHeld: true }, messages: [{ type: 'hold', isHeld: true }] }
  if (state.moment === null || answeredAtMs.length > leftAtMs.length) return null
  const command = newest(state, awaited.line)
  if (command === undefined || command.atNs === awaited.earlierNs || command.answer === null) return null
  const { expects } = stepAt(leftAtMs.length)
  const answer = command.answer as Answer
  const isExpected = answer.status === expects.status && (expects.value === undefined || answer.value === expects.value)
  return { progress: { ...progress, answeredAtMs: [...answeredAtMs, state.moment.atMs], hasStrayed: !isExpected }, messages: [] }
}

/** Shows the end of the previous step. Returns null in the first step. */
export function goBack(progress: StoryProgress, state: LabState): StoryMove | null {
  const { index } = shownStep(progress, state)
  return index === 0 ? null : showEndOf(index - 1, progress)
}

/** Shows the next answer if it is stored, and otherwise begins the next step. Returns null while a step runs, and at the end. */
export function goNext(progress: StoryProgress, state: LabState): StoryMove | null {
  const { index, status } = shownStep(progress, state)
  const target = status === 'running' ? index : index + 1
  if (target > progress.leftAtMs.length && waitsForReader(progress, state)) return beginStep(target, progress, state)
  if (isInPast(state)) return showEndOf(target, progress)
  return status === 'running' && speedOf(state) === 0 ? { progress, messages: [{ type: 'submit', lines: [STORY_SPEED] }] } : null
}

/** Whether a value from the browser's history, which another version may have written, is a progress in this story. */
export function isStoryProgress(value: unknown): value is StoryProgress {
  const { leftAtMs, answeredAtMs, awaited, hasStrayed }: Record<string, unknown> = Object(value)
  if (!Array.isArray(leftAtMs) || !Array.isArray(answeredAtMs) || leftAtMs.length >= STEPS.length) return false
  return typeof hasStrayed === 'boolean' && Object(awaited).line === linesOf(leftAtMs.length).at(-1)
}

/**
 * Continues after the replay of a saved run, which may end before some lines of the newest step. Returns null if it has none of the first
 * step, so that the story must start again.
 */
export function resumeAfter(saved: StoryProgress, { inputs, untilMs }: Recording): StoryMove | null {
  const index = saved.leftAtMs.length
  const beganMs = saved.leftAtMs.at(-1) ?? 0
  const given = inputs.flatMap((input) => (input.type === 'do' && input.atMs >= beganMs ? [input.line] : []))
  const lines = linesOf(index).filter((line) => !given.includes(line))
  if (lines.length === 0) return { progress: { ...saved, hasHeld: false }, messages: [] }
  if (index === 0 && given.length === 0) return null
  const leftAtMs = saved.leftAtMs.map((atMs) => Math.min(atMs, untilMs))
  const progress = { ...saved, leftAtMs, answeredAtMs: saved.answeredAtMs.slice(0, index), hasHeld: false }
  return { progress, messages: [{ type: 'submit', lines }] }
}

function waitsForReader({ leftAtMs, answeredAtMs, hasStrayed }: StoryProgress, { moment, phase }: LabState): boolean {
  const answeredMs = answeredAtMs[leftAtMs.length]
  if (answeredMs === undefined || moment === null || phase.name !== 'running') return false
  return !hasStrayed && answeredAtMs.length < STEPS.length && moment.endMs >= answeredMs + SETTLE_MS
}

function showEndOf(index: number, progress: StoryProgress): StoryMove {
  const atMs = progress.leftAtMs[index]
  return { progress, messages: [atMs === undefined ? TO_NOW : { type: 'seek', atMs }] }
}

function beginStep(index: number, progress: StoryProgress, state: LabState): StoryMove {
  const lines = linesOf(index)
  const line = lines.at(-1) as string
  const awaited = { line, earlierNs: newest(state, line)?.atNs }
  const leftAtMs = [...progress.leftAtMs, state.moment?.endMs ?? 0]
  return { progress: { ...progress, leftAtMs, awaited, hasHeld: false }, messages: [TO_NOW, { type: 'submit', lines }] }
}

function linesOf(index: number): readonly string[] {
  const { line } = stepAt(index)
  // The new cluster's scene does not list its `reset`. The `speed` after it shows that it has ended.
  return line.startsWith('reset') ? [line, STORY_SPEED] : [line]
}

function newest({ scene }: LabState, line: string): CommandScene | undefined {
  return scene?.commands.findLast(({ text }) => text === line)
}
