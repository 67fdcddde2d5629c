/** Plays the story: it gives a command, waits for the answer, and leaves time to read the caption. */
import type { CommandScene } from '../../../events/scene/scene.ts'
import type { Answer } from '../../../lab/answer-types.ts'
import type { LabState } from '../lab-state.ts'
import { isInPast, speedOf } from '../shown-lab.ts'
import { STORY, type StoryPart, type StoryStep } from './story.ts'

const STORY_SPEED = 'speed 1/20'
/** The time to read a caption. It is counted in the run's time, which stands still while the page is hidden or in the past. */
const READING_MS = 900
const READING_MS_PER_LETTER = 35

export interface StoryProgress {
  readonly part: StoryPart
  readonly index: number
  /** `strayed`: a command gave another answer than the captions tell, because the user has changed the cluster. */
  readonly status: 'playing' | 'ended' | 'strayed'
  /** The command whose answer ends the step, and when it was last given before the step. */
  readonly awaited: { readonly line: string; readonly earlierNs: number | undefined }
  /** When the next step begins; null until the answer has come. */
  readonly nextAtMs: number | null
}

export interface StoryMove {
  readonly progress: StoryProgress
  readonly lines: readonly string[]
}

export function stepOf({ part, index }: Pick<StoryProgress, 'part' | 'index'>): StoryStep {
  return STORY[part][index] as StoryStep
}

/** `state` is null for a session that is yet to start. */
export function beginStep(part: StoryPart, index: number, state: LabState | null): StoryMove {
  const { line } = stepOf({ part, index })
  // Each part begins with a `reset`, which the new cluster's scene does not list. The `speed` after it shows that it has ended.
  const lines = index === 0 ? [line, STORY_SPEED] : [line]
  const last = lines.at(-1) as string
  const awaited = { line: last, earlierNs: state === null ? undefined : newest(state, last)?.atNs }
  return { progress: { part, index, status: 'playing', awaited, nextAtMs: null }, lines }
}

/** Returns null while there is nothing to do. */
export function advanceStory(progress: StoryProgress, state: LabState): StoryMove | null {
  const { part, index, status, awaited, nextAtMs } = progress
  const { moment } = state
  if (status !== 'playing' || moment === null || state.phase.name !== 'running' || isInPast(state)) return null
  if (nextAtMs !== null) return moment.atMs >= nextAtMs && speedOf(state) > 0 ? beginStep(part, index + 1, state) : null
  const command = newest(state, awaited.line)
  if (command === undefined || command.atNs === awaited.earlierNs || command.answer === null) return null
  const { expects, after } = stepOf(progress)
  const answer = command.answer as Answer
  const isExpected = answer.status === expects.status && (expects.value === undefined || answer.value === expects.value)
  const next = !isExpected ? 'strayed' : index === STORY[part].length - 1 ? 'ended' : 'playing'
  return { progress: { ...progress, status: next, nextAtMs: moment.atMs + READING_MS + after.length * READING_MS_PER_LETTER }, lines: [] }
}

function newest({ scene }: LabState, line: string): CommandScene | undefined {
  return scene?.commands.findLast(({ text }) => text === line)
}
