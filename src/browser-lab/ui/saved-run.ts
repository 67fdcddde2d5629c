/** A run in the form in which the browser keeps it: in an entry of its history, and for a lesson also in its storage. */
import { fnv1a } from '../../util/fnv1a.ts'
import type { ChallengeResult } from '../lesson/challenge-result.ts'
import type { PageContent } from '../pack/page-content.ts'
import { parseLink } from '../run/link.ts'
import { type CatchUp, type Recording, Refused, type Setup } from '../run/recording.ts'

export interface SavedRun extends CatchUp {
  /** The recording, as a link. */
  readonly fragment: string
  /** A digest of the lesson's text. The recording's hash covers only datagrams, so it would miss an edit of the prose. */
  readonly labDigest: number
  readonly isShared: boolean
  /** The index of the lesson's card that was shown. */
  readonly card?: number
  /** The mode in which the lesson is played. Runs of 0.8.0 and earlier lack it. */
  readonly mode?: string
  /** Set from the opening of a link until the student's first action. Such a run is in no record. */
  readonly isUntouched?: true | undefined
  /** The random word for the links of a lesson's run. A shared run has that of its link. Runs of 0.7.0 and earlier lack it. */
  readonly word?: string | undefined
  /** Set in the best run of a challenge. */
  readonly result?: ChallengeResult
  /** Set beside `result` if the student had seen the solution. */
  readonly usedSolution?: true
}

export function isSavedRun(value: unknown): value is SavedRun {
  const { fragment, labDigest, isShared, card = 0, stepDigests = [] }: Record<string, unknown> = Object(value)
  const hasDigests = typeof labDigest === 'number' && Array.isArray(stepDigests)
  return typeof fragment === 'string' && hasDigests && typeof isShared === 'boolean' && Number.isInteger(card)
}

/** Gives the user's own run a word, unless it has one. With 64 random bits, no two students draw the same. */
export function withOwnWord(run: SavedRun): SavedRun {
  if (run.isShared || run.word !== undefined) return run
  return { ...run, word: [...crypto.getRandomValues(new Uint32Array(2))].map((bits) => bits.toString(36).padStart(7, '0')).join('') }
}

export function labDigestOf(setup: Setup, { files }: PageContent): number {
  return 'lesson' in setup ? fnv1a(0, files[`labs/${setup.lesson}.md`] ?? '') : 0
}

/** Returns the digest of each lesson of the page, by its name. */
export function labDigestsOf(content: PageContent): ReadonlyMap<string, number> {
  const lessons = Object.keys(content.files).flatMap((file) => /^labs\/(.+)\.md$/.exec(file)?.[1] ?? [])
  return new Map(lessons.map((lesson) => [lesson, labDigestOf({ lesson }, content)]))
}

/** Returns null if this page cannot read the recording. */
export function recordingOf({ fragment }: SavedRun): Recording | null {
  try {
    return parseLink(fragment)
  } catch (error) {
    if (error instanceof Refused) return null
    throw error
  }
}
