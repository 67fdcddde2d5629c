/** Builds a `Lesson` from a parsed lab file, and derives the student's saved progress from the lesson player's state. */

import { resolve } from 'node:path'
import type { LabRun } from '../../language/lab-file/lab-file-types.ts'
import { nearestWord } from '../../language/spelling-suggestions.ts'
import { bundledLabName } from '../../runner/bundled-labs.ts'
import type { LabSource } from '../../runner/lab-loader.ts'
import { shellQuote } from '../../util/io/command-hint.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type GameState, hasSeenSolution, roundOf } from '../challenges/game-state.ts'
import { estimateBlockMs } from './duration-estimates.ts'
import { predictionScore } from './player/questions.ts'
import type { Lesson, PlayState } from './player/state.ts'
import type { LessonProgress } from './progress.ts'

/**
 * Returns the version of the lab file for `mode`, or for its first mode if null. Throws UsageError if the file does not support the mode.
 */
export function chooseRun({ file, lab }: LabSource, mode: string | null): LabRun {
  const found = mode === null ? lab.runs[0] : lab.runs.find((run) => run.mode === mode || run.protocolPath === resolve(mode))
  if (found !== undefined) return found
  throw new UsageError(`${file} does not support the mode ${mode}. Its modes are: ${modesOf(lab).join(', ')}`)
}

function modesOf({ runs }: LabSource['lab']): readonly string[] {
  return [...new Set(runs.map(({ mode }) => mode))]
}

export function createLesson({ file, lab }: LabSource, { mode, parts }: LabRun): Lesson {
  return {
    file,
    title: lab.title,
    mode,
    otherModes: modesOf(lab).filter((name) => name !== mode),
    command: playCommand(file, lab.runs[0]?.mode === mode ? null : mode),
    parts,
    blockMs: new Map(parts.flatMap((part, at) => (part.kind === 'lab' ? [[at, estimateBlockMs(part)]] : []))),
  }
}

/** Returns the shell command that plays the lesson. A null `mode` omits `--mode`. */
export function playCommand(file: string, mode: string | null): string {
  return `splitbrain play ${shellQuote(bundledLabName(resolve(file)) ?? file)}${mode === null ? '' : ` --mode ${shellQuote(mode)}`}`
}

/**
 * Returns a `play --until` command that resumes the lesson at the last heading at or before `partIndex` that `--until` can identify. Null
 * if no command block precedes that heading.
 */
export function resumeCommand(lesson: Lesson, partIndex: number): string | null {
  const { command, parts } = lesson
  const at = parts.findLastIndex((part, i) => i <= partIndex && part.kind === 'heading' && findHeadingIndex(lesson, part.text) === i)
  const heading = parts[at]
  if (heading?.kind !== 'heading' || !parts.slice(0, at).some(({ kind }) => kind === 'lab')) return null
  return `${command} --until ${shellQuote(heading.text)}`
}

export function findHeadingIndex({ file, parts }: Lesson, wanted: string): number {
  const headings = parts.flatMap((part, at) => (part.kind === 'heading' ? [{ at, text: part.text }] : []))
  const exactMatch = headings.find(({ text }) => text.toLowerCase() === wanted.toLowerCase())
  const prefixMatches = headings.filter(({ text }) => text.toLowerCase().startsWith(wanted.toLowerCase()))
  const found = exactMatch ?? (prefixMatches.length === 1 ? prefixMatches[0] : undefined)
  if (found !== undefined) return found.at
  const names = headings.map(({ text }) => text)
  const close = nearestWord(wanted, names)
  const hint = close === undefined ? `; it has ${names.map((name) => `"${name}"`).join(', ')}` : `. Did you mean "${close}"?`
  throw new UsageError(`${file} has no heading "${wanted}"${hint}`)
}

export function progressOf(state: PlayState, now: string): LessonProgress {
  const { lesson, phase, game } = state
  if (game !== undefined) return { mode: lesson.mode, ...gameCounts(game), at: now, finishedAt: roundOf(game) === 'done' ? now : null }
  return { mode: lesson.mode, ...progressCounts(state), at: now, finishedAt: phase.kind === 'done' ? now : null }
}

/** The steps of a challenge are its rounds. Its progress is saved only after a win, or when the solution is shown. */
function gameCounts(game: GameState): Omit<LessonProgress, 'mode' | 'at' | 'finishedAt'> {
  const of = game.challenge.repair === null ? 1 : 2
  const counts = { steps: { attack: 0, repair: 1, done: of }[roundOf(game)], of, right: 0, asked: 0 }
  return hasSeenSolution(game) ? { ...counts, sawSolution: true } : { ...counts, moves: game.moves.length }
}

export function progressCounts(state: PlayState): Pick<LessonProgress, 'steps' | 'of' | 'right' | 'asked'> & { readonly learnt: number } {
  return {
    steps: [...state.blocks.values()].filter(({ status }) => status === 'passed').length,
    of: state.lesson.parts.filter(({ kind }) => kind === 'lab').length,
    ...predictionScore(state),
  }
}
