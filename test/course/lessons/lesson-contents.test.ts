/** Tests that every lesson of the course has the required elements. */
import { expect, test } from 'vitest'
import { lessonList } from '../../../src/course/lessons/catalogue.ts'
import { createLesson } from '../../../src/course/lessons/lesson-builder.ts'
import { choiceOrder } from '../../../src/course/lessons/player/questions.ts'
import { readLabs } from '../../../src/runner/lab-loader.ts'
import { everyNth, quickOr } from '../../quick-tier.ts'

const paths = lessonList(new Map()).flatMap(({ name, week }) => (week.startsWith('Week') ? [name] : []))
const lessons = readLabs({ paths: everyNth(20, paths), stdin: null, tags: [] }).flatMap((source) =>
  source.lab.runs.map((run) => createLesson(source, run)),
)

test('every lesson has a task, a question with a reason for each wrong choice, and a one-sentence rule', () => {
  expect(lessons.length).toBeGreaterThan(quickOr(5, 100))
  for (const { file, parts } of lessons) {
    const wrong = parts.flatMap((part) => (part.kind === 'predict' ? part.choices.filter(({ right }) => !right) : []))
    const [heading, rule] = parts.slice(-2)
    expect
      .soft(
        parts.some((part) => part.kind === 'lab' && part.steps.some(({ yours }) => yours)),
        `${file}: a task`,
      )
      .toBe(true)
    expect.soft(wrong.length > 0 && wrong.every(({ why }) => why !== undefined), `${file}: reasons`).toBe(true)
    expect.soft(heading, file).toMatchObject({ kind: 'heading', text: 'The rule' })
    expect
      .soft(
        rule?.kind === 'prose' &&
          rule.text
            .replace(/<!--.*-->/, '')
            .trim()
            .split(/[.!?]\s+/),
        file,
      )
      .toHaveLength(1)
  }
})

test('a repeated question moves every choice to a new position', () => {
  for (const [shuffle, lesson] of lessons.entries()) {
    const at = lesson.parts.findIndex(({ kind }) => kind === 'predict')
    const [first, again] = [choiceOrder({ lesson, shuffle }, at, false), choiceOrder({ lesson, shuffle }, at, true)]
    expect(again.toSorted()).toEqual(first.toSorted())
    expect(again.filter((choice, place) => first[place] === choice)).toEqual([])
  }
})
