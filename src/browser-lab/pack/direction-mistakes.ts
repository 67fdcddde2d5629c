/** Finds the mistakes in the comments that direct a lesson. The page ignores such a comment, so its author must be told. */
import { createLesson } from '../../course/lessons/lesson-builder.ts'
import { startPlay } from '../../course/lessons/player/reducer.ts'
import type { LabSource } from '../../lab/suites/lab-loader.ts'
import { splitLines } from '../../util/markdown/front-matter.ts'
import { cardsOf } from '../lesson/cards.ts'
import { namedLineOf } from '../lesson/resting-line.ts'
import { SHOW_WORDS, unknownParts } from '../lesson/show-comment.ts'
import { hasSubjectComment, subjectComment, wordsOf } from '../lesson/subject-comments.ts'

const ID_OR_VARIABLE = /^(?:[a-z]\d+|load|\$[a-z_]\w*)$/i

export interface DirectionMistake {
  readonly line: number
  readonly why: string
}

export function directionMistakes(source: LabSource): readonly DirectionMistake[] {
  const ofParts = unknownParts(source.text).map(({ line, word }) => ({
    line,
    why: `this "show:" comment names "${word}", which is no part of the page. Use ${SHOW_WORDS.join(', ')}`,
  }))
  return hasSubjectComment(source.text) ? [...ofParts, ...subjectMistakes(source)] : ofParts
}

function subjectMistakes(source: LabSource): readonly DirectionMistake[] {
  const [run] = source.lab.runs
  if (run === undefined) return []
  const lines = splitLines(source.text)
  return cardsOf(startPlay(createLesson(source, run))).flatMap((card) => {
    const comment = splitLines(card.passage).find(hasSubjectComment)?.trim()
    const line = 1 + lines.findIndex((text) => text.trim() === comment)
    const reasons = wordsOf(subjectComment('only', card.passage) ?? '')
      .filter((word) => !ID_OR_VARIABLE.test(word))
      .map((word) => `this "only:" comment names "${word}", which is no id. Use ids such as n1 and c0, or variables such as $first`)
    const start = subjectComment('at', card.passage)
    if (start !== undefined && namedLineOf(card, run.parts) === null)
      reasons.push(`no command of this card or an earlier one begins with "${start}". Give the "at:" comment the start of one`)
    return reasons.map((why) => ({ line, why }))
  })
}
