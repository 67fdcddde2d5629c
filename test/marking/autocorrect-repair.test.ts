import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { readAnswerKey } from '../../src/marking/answer-key.ts'
import { matchPredictions, predictionCell } from '../../src/marking/scoring/prediction-answer-matching.ts'
import { undoAutocorrect } from '../../src/marking/submissions/autocorrect-repair.ts'
import { extractBlocks } from '../../src/marking/submissions/block-extraction.ts'
import { everyNth } from '../quick-tier.ts'
import { exercises } from './exercise-fixtures.ts'

const [exercise] = exercises().filter(({ name }) => name === 'two-truths')
const key = readAnswerKey(exercise?.key ?? '')
const right = readFileSync(`${exercise?.solutions}/right.md`, 'utf8')

/** Undoes autocorrection and returns what would be graded: the commands and the ticked choices. */
function readingOf(text: string): unknown {
  const typed = undoAutocorrect(text)
  const { lab, refused } = extractBlocks(key, 'ada.txt', typed)
  const blocks = lab?.runs.flatMap(({ parts }) =>
    parts.flatMap((part) => (part.kind === 'lab' && part.role.kind === 'todo' ? part.steps : [])),
  )
  const ticked = matchPredictions(typed, key)
  const predictions = [...key.predictions.values()].map((asked) => predictionCell(asked, ticked))
  return { refused, commands: blocks?.map(({ command, expected }) => [command.text, expected]), predictions }
}

it('text without autocorrections is unchanged', () => {
  expect(undoAutocorrect(right)).toBe(right)
})

const CHANGES: readonly [string, (text: string) => string][] = [
  ['bullets', (text) => text.replaceAll('- [', '•\t[')],
  ['long dashes', (text) => text.replaceAll('- [', '– [')],
  ['no dashes', (text) => text.replaceAll('- [', '[')],
  ['boxes', (text) => text.replaceAll('- [x]', '☒').replaceAll('- [ ]', '☐')],
  ['capitals', (text) => text.replace(/^> (\w)/gm, (_, letter: string) => `> ${letter.toUpperCase()}`)],
  ['curly quotes for blocks', (text) => text.replaceAll('```', '‘‘‘')],
  ['accents for blocks', (text) => text.replaceAll('```', '´´´')],
  ['ends of lines', (text) => text.replaceAll('\n', '\r\n')],
]

it.each(everyNth(2, CHANGES))('a word processor’s %s do not change how the text is parsed', (_, save) => {
  expect(save(right)).not.toBe(right)
  expect(readingOf(save(right))).toEqual(readingOf(right))
})
