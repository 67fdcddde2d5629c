/** `splitbrain mark` with a lesson as its key: replays each student's link in the teacher's lesson, and gives a point for finishing it. */
import { join } from 'node:path'
import { lessonNameOf } from '../../course/lessons/catalogue.ts'
import type { LessonProgress } from '../../course/lessons/progress.ts'
import type { LabSource } from '../../runner/lab-loader.ts'
import { ciSliceOf } from '../../util/ci-slice.ts'
import { messageOf } from '../../util/error-message.ts'
import { plural } from '../../util/plural.ts'
import { wordsOf } from '../hand-in-words.ts'
import type { Marker } from '../mark-class.ts'
import { type MarkRow, sanitiseLine } from '../mark-row.ts'
import type { Fingerprinted } from '../marking-types.ts'
import type { StudentFile } from '../submissions/class-work.ts'
import { findLinks, hasInput, lessonOfLink } from '../submissions/link-finder.ts'
import { fingerprintsOf } from '../submissions/work-fingerprint.ts'
import { inTemporaryFolder } from '../temporary-folder.ts'
import { type EarlierRun, earlierRunOf } from './earlier-run.ts'
import { NO_LINK, whyNoLink } from './missing-link.ts'

export interface PlayedLesson {
  readonly progress: LessonProgress
  /** The steps that passed, and those after which the student chose "Go on anyway". */
  readonly stepsRun: number
  /** The questions without any answer. A jump to a later card leaves those before it open. */
  readonly unanswered: number
  /** False if the link was made by another version, or with another text of the lesson. */
  readonly isExact: boolean
  /** Whether the page had a finished run beside this one, or was too old to say. */
  readonly mayHaveFinished: boolean
}

/** Plays the run of a link in the lesson of `file`. Rejects if the link is damaged, and after an abort. */
export type LessonReplayer = (request: { fragment: string; file: string; baseDir: string }, signal: AbortSignal) => Promise<PlayedLesson>

interface Outcome {
  /** Null if the file does not show whether the lesson was finished. */
  readonly isFinished: boolean | null
  readonly text: string
  readonly prediction: string
}

/** `names` are those that the lesson may have in a link. */
export function lessonMarker(
  source: LabSource,
  files: readonly StudentFile[],
  names: readonly string[],
  replay: LessonReplayer,
  signal: AbortSignal,
): Marker<StudentFile & Fingerprinted> {
  const all = files.map((file) => ({
    ...file,
    ...fingerprintsOf(source.text, file, names),
    words: wordsOf(file.content, names, source.text),
  }))
  const bundledName = lessonNameOf(source)
  const judge = async ({ content }: StudentFile, baseDir: string): Promise<Outcome> => {
    if (!content.ok) return undecided(content.why)
    const links = findLinks(content.text).filter((link) => !findLinks(source.text).includes(link))
    const own = links.filter((link) => hasInput(link) && names.includes(lessonOfLink(link) ?? ''))
    if (own.length === 0) return undecided(whyNoLink(links, names))
    const outcomes: Outcome[] = []
    for (const fragment of own) {
      const outcome = await replay({ fragment, file: source.file, baseDir }, signal).then(
        (played) => outcomeOf(played, earlierRunOf(fragment, bundledName, source)),
        (error) => undecided(messageOf(error)),
      )
      if (outcome.isFinished === true) return outcome
      outcomes.push(outcome)
    }
    return outcomes.find(({ isFinished }) => isFinished === null) ?? outcomes.at(-1) ?? undecided(NO_LINK)
  }
  return {
    submissionsIn: (slice) => ciSliceOf(all, slice),
    mark: (submissions, progress) =>
      inTemporaryFolder(async (folder) => {
        for (const submission of submissions) {
          const { student, file, work } = submission
          const startedMs = performance.now()
          progress.begin(student)
          const outcome = await judge(submission, join(folder, work))
          if (signal.aborted) return
          const notes = outcome.isFinished === true ? [outcome.text] : []
          const rows = [rowOf(submission, outcome)]
          progress.finish(submission, {
            student,
            file,
            rows,
            notes,
            incidents: [],
            reproduceCommands: [],
            ms: performance.now() - startedMs,
          })
        }
      }),
  }
}

function undecided(text: string): Outcome {
  return { isFinished: null, text, prediction: '' }
}

/** The last card and the review of wrong answers are not needed, since a student may copy the link at either. */
export function isFinished({ progress: { of }, stepsRun, unanswered }: PlayedLesson): boolean {
  return stepsRun === of && unanswered === 0
}

function finished({ right, asked }: Pick<LessonProgress, 'right' | 'asked'>): Outcome {
  const prediction = predictionOf(right, asked)
  return { isFinished: true, text: asked === 0 ? 'finished' : `finished, ${prediction}`, prediction }
}

function predictionOf(right: number, asked: number): string {
  return asked === 0 ? '' : `${right} of ${asked} right`
}

/** The inputs for an earlier version of the lesson mean something else in today's, so they are judged by their own version. */
function outcomeOf(played: PlayedLesson, earlier: EarlierRun | null): Outcome {
  if (earlier?.isFinished === true) return finished(earlier)
  if (earlier !== null && (earlier.wasLonger || !isFinished(played)))
    return undecided('the link was made with an earlier version of this lesson, and does not show that it was finished')
  const { progress, stepsRun, unanswered, isExact, mayHaveFinished } = played
  const { of, right, asked } = progress
  if (isFinished(played)) return finished(progress)
  const reached = [
    `${stepsRun} of ${of} steps passed`,
    ...(unanswered > 0 ? [`${plural(unanswered, 'question')} without an answer`] : []),
  ].join(', ')
  if (isExact && mayHaveFinished)
    return undecided(`the student may have finished before copying this link. Ask for the one from "Hand in"; here, ${reached}`)
  if (isExact) return { isFinished: false, text: `not finished: ${reached}`, prediction: predictionOf(right, asked) }
  const advice = 'Mark it with the text that the student played, or enter the points'
  return undecided(`the link was made by another version, or with another text of this lesson; here, ${reached}. ${advice}`)
}

function rowOf({ student, work }: StudentFile & Fingerprinted, { isFinished, text, prediction }: Outcome): MarkRow {
  return {
    student,
    block: 'lesson',
    points: isFinished === null ? null : Number(isFinished),
    of: 1,
    failed: isFinished ? null : sanitiseLine(text),
    prediction,
    seed: null,
    result: isFinished === null ? 'not marked' : 'same',
    runs: isFinished ? text : '',
    work,
    simulated: true,
  }
}
