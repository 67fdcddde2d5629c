/** Searches the page's lessons. Those that `splitbrain learn` names come first, and then those that have the query's words. */
import { isOfTheme, isOfWeek } from '../../../course/lessons/lesson-lookup.ts'
import { findTerm } from '../../../language/glossary-entry.ts'
import type { MenuLesson } from '../../menu-lesson.ts'

export const MAX_QUERY_LENGTH = 100

const STOP_WORDS = /^(?:a|an|and|are|do|does|how|in|is|of|the|to|vs|what|when|why)$/
const SUFFIX = /(?<=.{3})(?:ability|able|ations?|ing|ies|e[sd]?|(?<!s)s|y)$|(?<=.{4})(?:[ae]n(?:t|ce|cy)|ions?)$/
/** What a match counts for. The matches in a lesson's text together count less than one in its labels. */
const WEIGHTS = { weekOrTheme: 100_000, term: 10_000, title: 4, labels: 1, phrase: 3 } as const

/** The strings are normalised. */
export interface IndexedLesson {
  readonly lesson: MenuLesson
  readonly title: string
  /** The week, the theme, the modes, the tags and the glossary's terms. */
  readonly labels: string
  readonly text: string
}

/** `files` are those of the page's content. */
export function indexLessons(lessons: readonly MenuLesson[], files: Readonly<Record<string, string>>): readonly IndexedLesson[] {
  return lessons.map((lesson) => {
    const text = files[`labs/${lesson.name}.md`] ?? ''
    const modesAndTags = text.match(/(?<=^(?:mode|tags):).*/gm) ?? []
    const terms = lesson.terms.flatMap(({ word, also = [] }) => [word, ...also])
    return {
      lesson,
      title: normalise(`${lesson.title} ${lesson.name}`),
      labels: normalise([lesson.week, lesson.themeTitle, ...modesAndTags, ...terms].join(' ')),
      // The program's name would match a search for "split brain".
      text: normalise(text.replace(/splitbrain/gi, '')),
    }
  })
}

/** Returns the best match first. Equal matches keep the course's order. */
export function searchLessons(index: readonly IndexedLesson[], query: string): readonly MenuLesson[] {
  const typed = wordsOf(query.slice(0, MAX_QUERY_LENGTH))
  if (typed.length === 0) return []
  const keywords = typed.filter((word) => !STOP_WORDS.test(word))
  const words = (keywords.length > 0 ? keywords : typed).map((word) => patternOf(stemOf(word)))
  const phrase = patternOf(stemOf(typed.join('')))
  const topics = [query.trim().replace(/^week\s*/i, ''), keywords.join(' ')]
  const scoreOf = (entry: IndexedLesson): number => {
    const { lesson } = entry
    const isListed = topics.some((topic) => isOfWeek(lesson, topic) || isOfTheme(lesson, topic))
    const showsTerm = topics.some((topic) => findTerm(lesson.terms, topic) !== undefined)
    const ofWords = words.map((word) => matchScore(entry, word))
    return (
      (isListed ? WEIGHTS.weekOrTheme : 0) +
      (showsTerm ? WEIGHTS.term : 0) +
      WEIGHTS.phrase * matchScore(entry, phrase) +
      (ofWords.includes(0) ? 0 : ofWords.reduce((sum, score) => sum + score))
    )
  }
  return index
    .map((entry) => ({ lesson: entry.lesson, score: scoreOf(entry) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .map(({ lesson }) => lesson)
}

function matchScore({ title, labels, text }: IndexedLesson, pattern: RegExp): number {
  const count = text.match(pattern)?.length ?? 0
  return (title.match(pattern) ? WEIGHTS.title : 0) + (labels.match(pattern) ? WEIGHTS.labels : 0) + count / (count + 1)
}

/** Matches at the start of a word. A long stem may span two words, so that `powercut` finds `power cut`. */
function patternOf(stem: string): RegExp {
  return new RegExp(`(?<![a-z])${[...stem].join(stem.length > 5 ? ' ?' : '')}`, 'g')
}

function stemOf(word: string): string {
  return normalise(word).replace(SUFFIX, '')
}

/** Gives British and American spellings one form. The form need not be a word, since the query gets it too. */
function normalise(text: string): string {
  return wordsOf(text)
    .join(' ')
    .replace(/([iy])z/g, '$1s')
    .replace(/(\w{3})our/g, '$1or')
    .replaceAll('centre', 'center')
    .replaceAll('dgem', 'dgm')
}

/** Returns the words in lower case and without accents. They have only letters and digits, so they are safe in a pattern. */
function wordsOf(text: string): readonly string[] {
  const plain = text.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase()
  return plain.match(/[\p{L}\p{N}]+/gu) ?? []
}
