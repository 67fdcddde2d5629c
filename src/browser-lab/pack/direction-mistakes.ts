/** Finds the mistakes in the comments that direct a lesson. The page ignores such a comment, so its author must be told. */
import { createLesson } from '../../course/lessons/lesson-builder.ts'
import { startPlay } from '../../course/lessons/player/reducer.ts'
import { nearestWord } from '../../language/spelling-suggestions.ts'
import type { LabSource } from '../../runner/lab-loader.ts'
import { splitLines } from '../../util/markdown/front-matter.ts'
import { cardsOf } from '../lesson/cards.ts'
import { namedLineOf } from '../lesson/resting-line.ts'
import { SHOW_WORDS, unknownParts } from '../lesson/show-comment.ts'
import { hasSubjectComment, subjectComment, wordsOf } from '../lesson/subject-comments.ts'

const ID = /^(?:[a-z]\d+|load)$/i
const COMMENT_NAME = /<!--\s*(\w+):/g
/** `at` is too short to tell its misspellings from other words. */
const LONG_NAMES = ['show', 'only', 'panels']

export interface DirectionMistake {
  readonly line: number
  readonly why: string
}

export function directionMistakes(source: LabSource): readonly DirectionMistake[] {
  const ofParts = unknownParts(source.text).map(({ line, word }) => ({
    line,
    why: `this "show:" comment names "${word}", which is no part of the page. Use ${SHOW_WORDS.join(', ')}`,
  }))
  return [...ofParts, ...misspeltNames(source.text), ...(hasSubjectComment(source.text) ? subjectMistakes(source) : [])]
}

function misspeltNames(text: string): readonly DirectionMistake[] {
  return splitLines(text).flatMap((line, at) =>
    [...line.toLowerCase().matchAll(COMMENT_NAME)].flatMap(([, name = '']) => {
      const meant = LONG_NAMES.includes(name) ? null : nearestWord(name, LONG_NAMES)
      return meant ? { line: at + 1, why: `the page ignores a comment "${name}:". Did you mean "${meant}:"?` } : []
    }),
  )
}

function subjectMistakes(source: LabSource): readonly DirectionMistake[] {
  const [run] = source.lab.runs
  if (run === undefined) return []
  const lines = splitLines(source.text)
  const commands = run.parts.flatMap((part) => (part.kind === 'lab' ? part.steps.map(({ command }) => command) : []))
  const variables = commands.flatMap((command) => (command.name === 'let' ? `$${command.variable}` : []))
  return cardsOf(startPlay(createLesson(source, run))).flatMap((card) => {
    const comment = splitLines(card.passage).find(hasSubjectComment)?.trim()
    const line = 1 + lines.findIndex((text) => text.trim() === comment)
    const reasons = wordsOf(subjectComment('only', card.passage) ?? '')
      .filter((word) => !ID.test(word) && !variables.includes(word))
      .map((word) => `this "only:" comment names "${word}", which is no id such as n1, and no variable of this lesson`)
    const start = subjectComment('at', card.passage)
    if (start !== undefined && namedLineOf(card, run.parts) === null)
      reasons.push(`no command of this card or an earlier one begins with "${start}". Give "at:" the start of one, as the file has it`)
    return reasons.map((why) => ({ line, why }))
  })
}
