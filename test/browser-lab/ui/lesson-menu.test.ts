/** Tests the search and the paths on the bundled lessons. */
import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { lessonToContinue, type MenuLesson } from '../../../src/browser-lab/menu-lesson.ts'
import { indexLessons, searchLessons } from '../../../src/browser-lab/ui/header/lesson-search.ts'
import { menuLessons } from '../../../src/browser-lab/worker/lesson-progress.ts'
import { COURSE_TERMS, findCourseTerm } from '../../../src/course/glossary/course-terms.ts'
import { isOfTheme } from '../../../src/course/lessons/lesson-lookup.ts'
import { FIRST_PATH, pathsOf, SECOND_PATH, suggestedOrder } from '../../../src/course/lessons/paths.ts'
import { packagePath } from '../../../src/package.ts'
import { everyNth } from '../../quick-tier.ts'

const LESSONS = menuLessons().map((lesson): MenuLesson => ({ ...lesson, status: 'new', playedAtMs: 0 }))
const textOf = (name: string): string => readFileSync(packagePath(`labs/${name}.md`), 'utf8')
const namesOf = (lessons: readonly MenuLesson[]): string[] => lessons.map(({ name }) => name)

describe('the search', () => {
  const index = indexLessons(LESSONS, Object.fromEntries(LESSONS.map(({ name }) => [`labs/${name}.md`, textOf(name)])))
  const search = (query: string): string[] => namesOf(searchLessons(index, query))

  it('puts first what learn names, for every term and theme', () => {
    const terms = COURSE_TERMS.filter(({ lesson }) => lesson !== null).flatMap(({ word, also = [] }) => [word, ...also])
    const queries = new Set([...terms.map((term) => term.replaceAll('-', ' ')), ...LESSONS.flatMap(({ theme }) => theme || [])])
    for (const query of everyNth(30, [...queries])) {
      const ofTheme = namesOf(LESSONS.filter((lesson) => isOfTheme(lesson, query)))
      const named = ofTheme.length > 0 ? ofTheme : [findCourseTerm(query)?.lesson]
      expect(search(query).slice(0, named.length).sort(), query).toEqual(named.sort())
    }
  })

  it("finds a mode's lessons, a week's, and a lesson by its text", () => {
    expect(search('raft')).toEqual(expect.arrayContaining(namesOf(LESSONS).filter((name) => textOf(name).includes('\nmode: raft'))))
    expect(search('week 3').slice(0, 4).sort()).toEqual(namesOf(LESSONS.filter(({ week }) => week.startsWith('Week 3:'))).sort())
    expect(search('Amazon shopping')).toEqual(['dynamo/cart'])
    expect(search('split brain')).not.toContain('real/write-skew')
    expect(search('leader zebra')).toEqual([])
  })

  it.each([
    ['Paxos', 'log/four-properties'],
    ['two generals', 'clients/ask-again'],
    ['hot spot', 'sharded/hot-key'],
    ['AppendEntries', 'log/snapshot-straggler'],
    ['RequestVote', 'election/split-a-vote-by-hand'],
  ])('finds "%s" in %s', (query, name) => expect(search(query)[0]).toBe(name))

  it.each([
    ['linearisability', 'linearizability'],
    ['neighbours', 'neighbor'],
    ['Vector-Clocks', 'vector clock'],
    ['what is a quorum?', 'quorum'],
  ])('gives "%s" the same first lesson as "%s"', (one, other) => {
    expect(search(one)).not.toEqual([])
    expect(search(one)[0]).toBe(search(other)[0])
  })

  it('finds a title in any script, whatever its punctuation', async () => {
    const titles = fc.tuple(fc.constantFrom('选举', 'Élection', 'выборы'), fc.string({ unit: 'grapheme' }), fc.string())
    const isFound = (parts: string[]): boolean => {
      const title = parts.join(' ')
      return searchLessons(indexLessons([{ ...(LESSONS[0] as MenuLesson), title }], {}), title).length === 1
    }
    await fc.assert(fc.property(titles, isFound))
  })
})

describe('the paths', () => {
  const withProgress = (changes: Record<string, Partial<MenuLesson>>) => LESSONS.map((lesson) => ({ ...lesson, ...changes[lesson.name] }))
  const [first = '', second = ''] = FIRST_PATH.lessons
  const both = [...FIRST_PATH.lessons, ...SECOND_PATH.lessons]

  it("have lessons of the course without an exercise or a shell command, and none in a teacher's selection", () => {
    expect(pathsOf(LESSONS).flatMap(({ lessons }) => namesOf(lessons))).toEqual(both)
    for (const name of both) expect(textOf(name)).not.toMatch(/todo|`splitbrain /)
    expect(pathsOf(LESSONS.map((lesson) => ({ ...lesson, week: 'Labs' })))).toEqual([])
  })

  it('continue with the latest unfinished lesson, or else on the path', () => {
    expect(lessonToContinue(withProgress({ [first]: { status: 'run', playedAtMs: 9 } }))?.name).toBe(second)
    const begun = withProgress({ [first]: { status: 'begun', playedAtMs: 1 }, 'chord/hops': { status: 'begun', playedAtMs: 2 } })
    expect(lessonToContinue(begun)?.name).toBe('chord/hops')
  })

  it('come first, each to its end, unless the student has chosen a lesson of the weeks', () => {
    const names = namesOf(LESSONS)
    expect(namesOf(suggestedOrder(LESSONS, null)).slice(0, both.length)).toEqual(both)
    expect(namesOf(suggestedOrder(LESSONS, second)).slice(0, 10)).toEqual([...FIRST_PATH.lessons.slice(2), first, SECOND_PATH.lessons[0]])
    expect(suggestedOrder(LESSONS, 'chord/hops')[0]?.name).toBe(names[names.indexOf('chord/hops') + 1])
    expect(namesOf(suggestedOrder(LESSONS, first)).sort()).toEqual(names.filter((name) => name !== first).sort())
  })
})
