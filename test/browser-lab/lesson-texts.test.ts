/** Tests the text on the cards of every bundled lesson, in each of its configurations. */
import { expect, test } from 'vitest'
import { cardsOf } from '../../src/browser-lab/lesson/cards.ts'
import { lessonList } from '../../src/course/lessons/catalogue.ts'
import { createLesson } from '../../src/course/lessons/lesson-builder.ts'
import { startPlay } from '../../src/course/lessons/player/reducer.ts'
import type { LabPart } from '../../src/language/lab-file/lab-file-types.ts'
import { loadLabs } from '../../src/runner/lab-loader.ts'
import { everyNth, quickOr } from '../quick-tier.ts'

// A challenge has a single card, whose text comes from its rules.
const names = lessonList(new Map()).flatMap(({ name, best }) => (best === undefined ? [name] : []))
const sources = await loadLabs({ paths: everyNth(20, names), stdin: null, tags: [] })
const lessons = sources.flatMap((source) => source.lab.runs.map((run) => createLesson(source, run)))
const cards = lessons.flatMap((lesson) => cardsOf(startPlay(lesson)).map((card) => ({ ...card, lesson })))

function variablesOf(parts: readonly LabPart[]): readonly string[] {
  const steps = parts.flatMap((part) => (part.kind === 'lab' ? part.steps : []))
  return steps.flatMap(({ command }) => (command.name === 'let' ? [command.variable] : []))
}

test('every step has a text of its own', () => {
  const steps = cards.filter(({ kind }) => kind === 'block')
  expect(steps.length).toBeGreaterThan(quickOr(20, 400))
  const bare = steps.filter(({ passage }) => passage === '')
  expect(bare.map(({ lesson, at }) => `${lesson.file}:${lesson.parts[at]?.line}`)).toEqual([])
})

test('no text names a variable before an earlier step has set it, since the page would show a placeholder', () => {
  const early = cards.flatMap(({ lesson, at, passage }) => {
    const known = variablesOf(lesson.parts.slice(0, at))
    const unset = variablesOf(lesson.parts).filter((name) => !known.includes(name))
    return unset.filter((name) => new RegExp(`\\$${name}\\b`).test(passage)).map((name) => `${lesson.file}: $${name}`)
  })
  expect(early).toEqual([])
})
