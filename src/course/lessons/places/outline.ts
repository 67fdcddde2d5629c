/**
 * The outline of a lesson lists its headings, and the stops at which it waits for the student. An input of a stored run does not name its
 * stop, so only the outline of that version of the lesson tells how far the run has come.
 */
import type { LabBlock, LabPart } from '../../../language/lab-file/lab-file-types.ts'
import { fnv1a } from '../../../util/fnv1a.ts'

/** Each kind is stored as its first letter. `unknown` stands for a block or a question of which a stored run has only a digest. */
const KINDS = ['heading', 'question', 'block', 'task', 'exercise', 'unknown'] as const
const ID_LENGTH = 4
const STORED_STOP = /^([a-z])([0-9a-z]{4})((?:-\d{1,2})*)$/
/** Aligning two outlines takes the product of their lengths, and a link is untrusted. */
const MAX_STOPS = 1_000

export interface Stop {
  readonly kind: (typeof KINDS)[number]
  /** A digest of a heading's text, of a question with its choices, of a task's command, or of a block's first command. */
  readonly id: string
  /** The indexes of a question's right choices. */
  readonly right: readonly number[]
}

export type Outline = readonly Stop[]

/** A stop of today's lesson. */
export interface LessonStop extends Stop {
  /** The index of its part of the lesson. */
  readonly at: number
  /** The line of a task's command. */
  readonly line?: number
}

/** Links hold these ids, so the way in which they are computed must never change. */
export function idOf(text: string): string {
  return ((fnv1a(0, text) >>> 0) % 36 ** ID_LENGTH).toString(36).padStart(ID_LENGTH, '0')
}

export function outlineOf(parts: readonly LabPart[]): readonly LessonStop[] {
  const questions: string[] = []
  let isAfterExercise = false
  return parts.flatMap((part, at): readonly LessonStop[] => {
    if (part.kind === 'prose') return []
    if (part.kind === 'heading') return [{ kind: 'heading', id: idOf(part.text), right: [], at }]
    // A check that follows an exercise runs without an input.
    const runsAtOnce = isAfterExercise && part.kind === 'lab' && part.role.kind === 'check'
    isAfterExercise = part.kind === 'lab' && part.role.kind === 'todo'
    if (part.kind === 'lab') return runsAtOnce ? [] : stopsOf(part, at)
    const text = JSON.stringify([part.question, part.choices.map((choice) => choice.text)])
    const repeats = questions.filter((earlier) => earlier === text).length
    questions.push(text)
    const right = part.choices.flatMap((choice, index) => (choice.right ? index : []))
    return [{ kind: 'question', id: idOf(`${repeats}${text}`), right, at }]
  })
}

/** The command of a task also starts the block, if it is the block's first. */
function stopsOf({ role, steps }: LabBlock, at: number): readonly LessonStop[] {
  if (role.kind === 'todo') return [{ kind: 'exercise', id: idOf(role.name), right: [], at }]
  const tasks = steps.flatMap(({ yours, command, line }): LessonStop[] =>
    yours ? [{ kind: 'task', id: idOf(command.text), right: [], at, line }] : [],
  )
  return steps[0]?.yours ? tasks : [{ kind: 'block', id: idOf(steps[0]?.command.text ?? ''), right: [], at }, ...tasks]
}

export function isSameStop(one: Stop, other: Stop | undefined): boolean {
  return one.kind === other?.kind && one.id === other.id
}

export function withoutHeadings<T extends Stop>(outline: readonly T[]): readonly T[] {
  return outline.filter(({ kind }) => kind !== 'heading')
}

/** Whether the same inputs take both lessons equally far. */
export function haveSameStops(one: Outline, other: Outline): boolean {
  const [stops, others] = [withoutHeadings(one), withoutHeadings(other)]
  return stops.length === others.length && stops.every((stop, index) => isSameStop(stop, others[index]))
}

/** Returns a text such as `h0k2p.b9x1c.q7hh3-1.tq0z4`. */
export function formatOutline(outline: Outline): string {
  return outline.map(({ kind, id, right }) => [`${kind[0]}${id}`, ...right].join('-')).join('.')
}

/** Returns null if the text is no outline. */
export function parseOutline(text: string): Outline | null {
  const stops = text.split('.').map((stored): Stop | null => {
    const [, letter, id = '', right = ''] = STORED_STOP.exec(stored) ?? []
    const kind = KINDS.find((name) => name[0] === letter)
    return kind === undefined ? null : { kind, id, right: right.split('-').slice(1).map(Number) }
  })
  return stops.length <= MAX_STOPS && stops.every((stop) => stop !== null) ? stops : null
}
