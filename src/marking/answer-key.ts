/** Reads the answer key: the teacher's lab file, with a reference solution in each todo block. */

import { type ExerciseFence, exerciseFences, parseExerciseFence } from '../course/exercise-block-finder.ts'
import { labContext } from '../lab/context/lab-file-context.ts'
import type { LabContext } from '../language/lab-file/lab-file-parser.ts'
import { readMarkdown } from '../language/lab-file/lab-file-splitter.ts'
import type { LabBlock, Prediction } from '../language/lab-file/lab-file-types.ts'
import { hasConfigurations } from '../language/lab-file/lab-file-types.ts'
import { readPrediction } from '../language/lab-file/prediction-parser.ts'
import type { Mode } from '../protocol/mode.ts'
import { withModes } from '../runner/bundled-modes.ts'
import { bundledModesOf, type LabSelection, type LabSource, readLabs } from '../runner/lab-loader.ts'
import { UsageError } from '../util/usage-error.ts'

export interface AnswerKey {
  readonly source: LabSource
  /** Parses a student's text. It has the key's modes, and cannot load any other. */
  readonly context: LabContext
  readonly todos: readonly ExerciseFence[]
  readonly checks: readonly ExerciseFence[]
  /** The lines of the checks that count in a hidden row. */
  readonly hiddenLines: ReadonlySet<number>
  readonly maxPoints: ReadonlyMap<string, number>
  readonly predictions: ReadonlyMap<string, readonly Prediction[]>
}

/** Ends the name of the row for a todo's hidden checks. No todo has a space in its name. */
const HIDDEN_SUFFIX = ' (hidden)'

/** Returns the todo that a row of `maxPoints` belongs to, and whether the row has only its hidden checks. */
export function todoOfRow(block: string): { readonly todo: string; readonly hidden: boolean } {
  const hidden = block.endsWith(HIDDEN_SUFFIX)
  return { todo: hidden ? block.slice(0, -HIDDEN_SUFFIX.length) : block, hidden }
}

/** Like `readAnswerKey`, but first loads the bundled modes that the key names. */
export async function loadAnswerKey(path: string): Promise<AnswerKey> {
  return readAnswerKey(path, false, await bundledModesOf(selectionOf(path)))
}

function selectionOf(path: string): LabSelection {
  return { paths: [path], stdin: null, tags: [] }
}

/**
 * Reads the answer key. With `separatesHidden`, a todo's hidden checks get a row of their own. Throws UsageError if the file is not a lab,
 * has no `todo` block, or has one without a `check` block.
 */
export function readAnswerKey(path: string, separatesHidden = false, modes: readonly Mode[] = []): AnswerKey {
  const sources = readLabs(selectionOf(path), modes)
  const [source] = sources
  if (source === undefined || sources.length > 1) throw new UsageError(`name one lab: ${path} contains ${sources.length}`)
  return answerKeyOf(source, separatesHidden, modes)
}

export function answerKeyOf(source: LabSource, separatesHidden: boolean, modes: readonly Mode[]): AnswerKey {
  const fences = exerciseFences(source.text)
  const todos = fences.filter(({ kind }) => kind === 'todo')
  const [first] = todos
  if (first === undefined) throw new UsageError(`${source.file} has no "lab todo NAME" block, so there is nothing to mark`)
  const maxPoints = new Map(todos.map(({ name }) => [name, 0]))
  const hiddenLines = new Set(fences.filter(({ hidden }) => hidden && separatesHidden).map(({ fence }) => fence.line))
  for (const [line, { name, points }] of checkBlocks(source)) {
    const row = hiddenLines.has(line) ? `${name}${HIDDEN_SUFFIX}` : name
    maxPoints.set(row, (maxPoints.get(row) ?? 0) + points)
  }
  for (const { name, fence } of todos) {
    if (maxPoints.get(name) === 0 && !maxPoints.has(`${name}${HIDDEN_SUFFIX}`))
      throw new UsageError(`${source.file}:${fence.line}: this "lab todo" block needs a "lab check ${name}" block that checks it`)
  }
  if (hasConfigurations(source.lab))
    throw new UsageError(`${source.file}: an answer key cannot have a matrix. Give each mode one set of settings`)
  return {
    source,
    context: withModes(labContext, modes),
    todos,
    checks: fences.filter(({ kind }) => kind === 'check'),
    hiddenLines,
    maxPoints,
    predictions: predictionsByTodo(source, first.name),
  }
}

/** Returns the check blocks by line number, so that a block shared by several modes counts once. */
function checkBlocks({ lab }: LabSource): Map<number, Extract<LabBlock['role'], { kind: 'check' }>> {
  const parts = lab.runs.flatMap((run) => run.parts)
  return new Map(parts.flatMap((part) => (part.kind === 'lab' && part.role.kind === 'check' ? [[part.line, part.role]] : [])))
}

/**
 * Groups the multiple-choice prediction questions by todo block. A question belongs to the next todo block below it, or to the last one if
 * none follows.
 */
function predictionsByTodo({ file, text }: LabSource, first: string): AnswerKey['predictions'] {
  const byTodo = new Map<string, Prediction[]>()
  let pending: Prediction[] = []
  let last = first
  const assignPending = (): void => {
    byTodo.set(last, [...(byTodo.get(last) ?? []), ...pending])
    pending = []
  }
  for (const piece of readMarkdown(text)) {
    if (piece.kind !== 'fence') continue
    const block = parseExerciseFence(piece)
    if (block?.kind === 'todo') {
      last = block.name
      assignPending()
    } else if (piece.info.split(/\s+/)[0] === 'predict') pending.push(readPrediction(piece, '', usageErrorIn(file), false))
  }
  assignPending()
  return byTodo
}

/**
 * Creates the callback that turns a parse error into a usage error. A question without an answer is such an error in the answer key, though
 * not in a handout.
 */
const usageErrorIn =
  (file: string) =>
  (line: number, message: string): never => {
    throw new UsageError(`${file}:${line}: ${message}`)
  }
