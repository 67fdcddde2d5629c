/** Recognises the labs that a student's file is work for, by its links, its title, its name and its todo blocks. */
import { basename } from 'node:path'
import { todoFences } from '../../course/exercise-block-finder.ts'
import { readMarkdown } from '../../language/lab-file/lab-file-splitter.ts'
import { findFrontMatter, splitLines } from '../../util/markdown/front-matter.ts'
import type { AssignmentKey } from '../assignment-keys.ts'
import { sanitiseLine } from '../mark-row.ts'
import { normaliseProse } from './autocorrect-repair.ts'
import { type ClassWork, distributeWork } from './class-work.ts'
import type { SubmissionFile } from './file-discovery.ts'
import { findLinks, hasRun, hasUnreadableLink, lessonOfLink } from './link-finder.ts'
import { groupByStudent, plainStemOf, type Student } from './student-grouping.ts'
import { countFilledTodos } from './upload-choice.ts'

interface LabMatch {
  /** How well the file fits each key that it may be work for. More is better. */
  readonly fits: ReadonlyMap<AssignmentKey, number>
  /** The names of those keys, and of other labs that the file is work for. */
  readonly labs: readonly string[]
  /** The names in its links to runs of labs that have no key. */
  readonly otherLessons: readonly string[]
}

/** The number of filled todos is added, so the steps are wide. */
const FIT = { withoutWork: 1, likelyWork: 1_000, work: 2_000 } as const

/** `links` were given as arguments, and each is a student. `linkNamesOf` returns the names that a key may have in a link. */
export function sortClassWork(
  files: readonly SubmissionFile[],
  links: readonly SubmissionFile[],
  given: readonly string[],
  keys: readonly AssignmentKey[],
  linkNamesOf: (key: AssignmentKey) => readonly string[],
): ClassWork {
  const matches = matchLabs([...files, ...links], keys, linkNamesOf)
  const labsOf = (file: SubmissionFile): readonly string[] => matches.get(file)?.labs ?? []
  const students: Student[] = [
    ...groupByStudent(files, { given, downloadNames: keys.map(downloadNameOf), labsOf }),
    ...links.map((link) => ({ name: link.student, files: [link], folders: [] })),
  ]
  const work = distributeWork(
    students,
    keys.map((key) => ({ name: key.name, fitOf: (file) => matches.get(file)?.fits.get(key) ?? 0 })),
  )
  const ofLinks = students.flatMap(({ files: own }) => unmatchedLinkWarnings(own, matches, keys))
  return { ...work, warnings: [...work.warnings, ...new Set(ofLinks)] }
}

/** Takes the files of one student. If a lab is missing, a link that is passed over may be meant for it. */
function unmatchedLinkWarnings(
  files: readonly SubmissionFile[],
  matches: ReadonlyMap<SubmissionFile, LabMatch>,
  keys: readonly AssignmentKey[],
): string[] {
  if (keys.every((key) => files.some((file) => matches.get(file)?.fits.has(key)))) return []
  // A file that fits no key has a warning or rows of its own.
  const fitting = files.filter((file) => (matches.get(file)?.fits.size ?? 0) > 0)
  const lessons = fitting.flatMap((file) => matches.get(file)?.otherLessons ?? [])
  const damaged = fitting.filter(({ content }) => content.ok && hasUnreadableLink(content.text))
  return [
    ...lessons.map(
      (lesson) => `links to ${sanitiseLine(lesson)} were not marked, since no answer key has that name. If you have renamed it, undo that`,
    ),
    ...damaged.map(({ file }) => `${sanitiseLine(file)} has a link that cannot be read. Ask for it as the page gave it, in a text file`),
  ]
}

function matchLabs(
  files: readonly SubmissionFile[],
  keys: readonly AssignmentKey[],
  linkNamesOf: (key: AssignmentKey) => readonly string[],
): ReadonlyMap<SubmissionFile, LabMatch> {
  const inHandouts = keys.flatMap(({ source }) => findLinks(source.text))
  const matchOf = (file: SubmissionFile): LabMatch => {
    const text = file.content.ok ? file.content.text : ''
    const fits = new Map<AssignmentKey, number>()
    const otherLabs: string[] = []
    const otherLessons: string[] = []
    const add = (key: AssignmentKey, fit: number): unknown => fits.set(key, Math.max(fit, fits.get(key) ?? 0))
    for (const link of findLinks(text).filter((one) => !inHandouts.includes(one))) {
      const lesson = lessonOfLink(link) ?? ''
      const key = keys.find((one) => linkNamesOf(one).includes(lesson))
      if (key !== undefined) add(key, hasRun(link) ? FIT.work : FIT.withoutWork)
      else if (hasRun(link)) otherLessons.push(lesson)
    }
    const named = keys.find((key) => downloadNameOf(key) === plainStemOf(file))
    const todos = todoFences(text).map(({ id }) => id)
    if (todos.length > 0) {
      const title = titleOf(text)
      const titled = keys.find((key) => key.kind !== 'lesson' && normaliseTitle(key.source.lab.title) === title)
      const alike = keys.filter((key) => key.kind !== 'lesson' && key.key.todos.some(({ id }) => todos.includes(id)))
      // All challenges have the same todo blocks, so those say nothing about a file that has another title.
      const byBlocks = alike.length === 1 && (title === null || alike[0]?.kind === 'exercise') ? alike[0] : undefined
      const key = titled ?? named ?? byBlocks
      const filled = countFilledTodos(text)
      if (key === undefined) otherLabs.push(`title ${title}`)
      else add(key, filled === 0 ? FIT.withoutWork : filled + (key === titled ? FIT.work : FIT.likelyWork))
    }
    if (named !== undefined && fits.size === 0) add(named, FIT.withoutWork)
    const labs = [...[...fits.keys()].map(({ name }) => name), ...otherLessons.map((lesson) => `link ${lesson}`), ...otherLabs]
    return { fits, labs: [...new Set(labs)], otherLessons: otherLessons.filter((lesson) => lesson !== '') }
  }
  return new Map(files.map((file) => [file, matchOf(file)]))
}

function downloadNameOf({ name }: AssignmentKey): string {
  return basename(name)
}

/** A student's file may not parse as a lab, so its title is read leniently. */
function titleOf(text: string): string | null {
  const front = findFrontMatter(splitLines(text))
  const [, stated] = /^title:(.*)$/im.exec(front?.lines.join('\n') ?? '') ?? []
  const heading = readMarkdown(text).find((piece) => piece.kind === 'heading')
  const title = stated ?? (heading?.kind === 'heading' ? heading.text : undefined)
  return title === undefined ? null : normaliseTitle(title)
}

/** YAML may quote and escape a title. */
function normaliseTitle(title: string): string {
  return normaliseProse(title)
    .replace(/['"\\]/g, '')
    .trim()
}
