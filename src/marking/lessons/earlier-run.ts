/** Judges the link of a bundled lesson that has changed since the release which made the link. */

import { formatOutline, haveSameStops, outlineOf, withoutHeadings } from '../../course/lessons/places/outline.ts'
import { placeOf, type StoredInput } from '../../course/lessons/places/place.ts'
import { releasedOutline } from '../../course/lessons/places/released-outlines.ts'
import type { LabSource } from '../../runner/lab-loader.ts'

export interface EarlierRun {
  readonly isFinished: boolean
  readonly right: number
  readonly asked: number
  /** Whether the lesson had more stops than today, so that the inputs of an unfinished run may finish today's. */
  readonly wasLonger: boolean
}

/** `fragment` must be an undamaged link. Returns null if the lesson has the same stops as then, or if its earlier ones are unknown. */
export function earlierRunOf(fragment: string, bundledName: string | null, { lab }: LabSource): EarlierRun | null {
  const fields = new URLSearchParams(fragment)
  const outline = bundledName === null ? null : releasedOutline(bundledName, fields.get('build') ?? '')
  const today = outlineOf(lab.runs[0]?.parts ?? [])
  if (outline === null || haveSameStops(outline, today)) return null
  // A build between two releases has the version of the earlier one, but may have other lessons.
  if (fields.has('outline') && fields.get('outline') !== formatOutline(outline)) return null
  const inputs = [...fields].flatMap(([type, value]) => inputOf(type, value) ?? [])
  const { reached, answers, reviewAnswers, stage } = placeOf(outline, inputs, Number(fields.get('until')))
  const questions = outline.filter(({ kind }) => kind === 'question')
  const hasAllAnswers = questions.every(({ id }) => answers.has(id) || reviewAnswers.has(id))
  // The student's own commands make the count of steps less certain, so such a run must also have its "Finish".
  const hasAllSteps = reached === outline.length && (stage !== 'stops' || !fields.has('do'))
  return {
    isFinished: hasAllSteps && hasAllAnswers,
    right: questions.filter(({ id, right }) => right.includes(answers.get(id) ?? -1)).length,
    asked: questions.length,
    wasLonger: withoutHeadings(outline).length > withoutHeadings(today).length,
  }
}

/** `until` has the form of an input too, and ends the last one. */
function inputOf(type: string, value: string): StoredInput | null {
  const [, time, argument = ''] = /^(\d+)(?::(.*))?$/s.exec(value) ?? []
  if (time === undefined) return null
  return { type, atMs: Number(time), ...(type === 'choose' ? { index: Number(argument) } : { line: argument }) }
}
