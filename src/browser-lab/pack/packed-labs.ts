/** Chooses the labs of a page, and names those that cannot run there. */
import { dirname, relative, resolve } from 'node:path'
import { todoFences } from '../../course/exercise-block-finder.ts'
import { estimateBlockMs } from '../../course/lessons/duration-estimates.ts'
import type { LabBlock } from '../../language/lab-file/lab-file-types.ts'
import { makeHandout } from '../../marking/handout.ts'
import { modeTable } from '../../modes/mode-table.ts'
import { packageVersion } from '../../package.ts'
import { bundledLabName, labsFolder } from '../../runner/bundled-labs.ts'
import { type LabSource, loadLabs } from '../../runner/lab-loader.ts'
import { type CourseWeek, INDEX_FILE, type LessonIndex, type ListedLesson, readLessonIndex } from '../../runner/lesson-index.ts'
import { isFolder } from '../../util/io/is-folder.ts'
import { whyNotCommand, whyNotMode, whyNotNodes } from '../run/page-rules.ts'
import { LIMITS } from '../run/recording.ts'
import { directionMistakes } from './direction-mistakes.ts'
import { formatFigureWarning, type PackedFigures, packFigures } from './packed-figures.ts'
import type { PageContent } from './page-content.ts'

/** The most text that a page's labs may have together. The bundled lessons have about a tenth of it. */
export const MAX_LAB_BYTES = 10_000_000

export interface PackedLabs {
  readonly content: Omit<PageContent, 'build' | 'notices'>
  readonly figures: PackedFigures['figures']
  readonly lessons: readonly string[]
  readonly sources: readonly LabSource[]
  /** The files that are packed without their solutions. */
  readonly handouts: readonly string[]
  readonly leftOut: readonly { readonly file: string; readonly why: string }[]
}

interface NamedLab {
  readonly source: LabSource
  readonly lesson: ListedLesson
}

/** The labs that keep their solutions and hidden checks. Each other lab with a todo block is packed as its handout. */
export type KeptSolutions = 'none' | 'course' | 'all'

/** Without paths, packs the course. Rejects with UsageError if a lab has a mistake. `note` receives warnings. */
export async function packLabs(
  paths: readonly string[],
  note: (text: string) => void,
  kept: KeptSolutions = 'course',
): Promise<PackedLabs> {
  const index = readLessonIndex()
  const listed = index.weeks.flatMap(({ lessons }) => lessons)
  const isCourse = paths.length === 0
  const selection = isCourse ? listed.map(({ name }) => `${labsFolder()}${name}.md`) : paths
  const sources = await loadLabs({ paths: selection, stdin: null, tags: [], isListing: true, note })
  const labs = nameLabs([...new Map(sources.map((source) => [resolve(source.file), source])).values()], listed)
  const judged = labs.map((lab) => ({ ...lab, why: whyNotLab(lab) }))
  const packed = judged.filter(({ why }) => why === null)
  const lessons = packed.map(({ lesson }) => lesson.name)
  for (const { source } of packed) for (const { line, why } of directionMistakes(source)) note(`${source.file}:${line}: ${why}`)
  const isInCourse = ({ file }: LabSource): boolean => listed.some(({ name }) => name === bundledLabName(resolve(file)))
  const isHandout = (source: LabSource): boolean =>
    todoFences(source.text).length > 0 && (kept === 'none' || (kept === 'course' && !isInCourse(source)))
  const textOf = (source: LabSource): string => (isHandout(source) ? makeHandout(source.text) : source.text)
  const texts = packed.map(({ lesson, source }) => ({ lesson: lesson.name, file: source.file, text: textOf(source) }))
  const { figures, warnings } = packFigures(texts, paths.filter(isFolder))
  for (const warning of warnings) note(formatFigureWarning(warning))
  const weeks: readonly CourseWeek[] = isCourse
    ? index.weeks.map(({ title, lessons: all }) => ({ title, lessons: all.filter(({ name }) => lessons.includes(name)) }))
    : [{ title: 'Labs', lessons: packed.map(({ lesson }) => lesson) }]
  const pageIndex: LessonIndex = { ...index, weeks: weeks.filter((week) => week.lessons.length > 0) }
  const files = {
    'package.json': JSON.stringify({ version: packageVersion() }),
    [INDEX_FILE]: JSON.stringify(pageIndex),
    ...Object.fromEntries(texts.map(({ lesson, text }) => [`labs/${lesson}.md`, text])),
  }
  const modes = modeTable.filter(({ name }) => whyNotMode(name) === null).map(({ name, summary }) => ({ name, summary }))
  return {
    content: { modes, firstLesson: isCourse ? null : (lessons[0] ?? null), files },
    figures,
    lessons,
    sources: packed.map(({ source }) => source),
    handouts: packed.filter(({ source }) => isHandout(source)).map(({ source }) => source.file),
    leftOut: judged.flatMap(({ source, lesson, why }) => (why === null ? [] : [{ file: isCourse ? lesson.name : source.file, why }])),
  }
}

/** A bundled lab keeps its name. Any other is named by its path below the folder that holds them all, in characters that a link keeps. */
function nameLabs(sources: readonly LabSource[], listed: readonly ListedLesson[]): readonly NamedLab[] {
  const own = sources.map(({ file }) => resolve(file)).filter((file) => bundledLabName(file) === null)
  let folder = dirname(own[0] ?? '/')
  while (own.some((file) => relative(folder, file).startsWith('../'))) folder = dirname(folder)
  const taken = new Set<string>()
  return sources.map((source) => {
    const file = resolve(source.file)
    const bundled = bundledLabName(file)
    const wanted = bundled ?? slugOf(relative(folder, file))
    let name = wanted
    for (let count = 2; taken.has(name); count++) name = `${wanted}-${count}`
    taken.add(name)
    const seconds = listed.find((lesson) => lesson.name === bundled)?.seconds ?? estimateSeconds(source)
    return { source, lesson: { name, title: source.lab.title.replace(/\s+/g, ' ').trim() || name, seconds } }
  })
}

/** Returns the names that `nameLabs` gives to this lab, depending on the other labs of the page. Numbered duplicates are left out. */
export function possibleNamesOf(file: string): readonly string[] {
  const bundled = bundledLabName(resolve(file))
  const parts = slugOf(relative('/', file)).split('/')
  return bundled === null ? parts.map((_, at) => parts.slice(at).join('/')) : [bundled]
}

function slugOf(path: string): string {
  const parts = path.replace(/\.[^./]*$/, '').split('/')
  return parts
    .map(
      (part) =>
        part
          .normalize()
          .replace(/[^\p{L}\p{N}_]+/gu, '-')
          .replace(/^-|-$/g, '') || 'lab',
    )
    .join('/')
}

/** The page plays a lab's first configuration, as `play` does. */
function blocksOf({ lab }: LabSource): readonly LabBlock[] {
  return (lab.runs[0]?.parts ?? []).filter((part) => part.kind === 'lab')
}

function estimateSeconds(source: LabSource): number {
  return Math.ceil(blocksOf(source).reduce((sum, block) => sum + estimateBlockMs(block), 0) / 1_000)
}

function whyNotLab({ source, lesson }: NamedLab): string | null {
  const [run] = source.lab.runs
  if (run === undefined) return 'it has no configuration to run'
  if (source.isOutline || source.lab.runs.some(({ protocolPath }) => protocolPath !== undefined))
    return 'it runs a protocol or a service from a file, which the page cannot load'
  const why = whyNotMode(run.mode) ?? whyNotNodes(run.nodes)
  if (why !== null) return why
  for (const { line, command } of blocksOf(source).flatMap(({ steps }) => steps)) {
    const refusal = whyNotCommand(command)
    if (refusal !== null) return `line ${line}: ${refusal}`
  }
  return lesson.seconds * 1_000 > LIMITS.ms ? `it takes over ${LIMITS.ms / 60_000} minutes, which is the page's limit` : null
}
