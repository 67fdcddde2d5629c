/** `splitbrain mark` with a challenge lab as its key: replays each student's attack and repair under the teacher's rules. */
import { join } from 'node:path'
import { parseGameLine } from '../../course/challenges/game-lines.ts'
import { ciSliceOf } from '../../util/ci-slice.ts'
import { messageOf } from '../../util/error-message.ts'
import { plural } from '../../util/plural.ts'
import type { AnswerKey } from '../answer-key.ts'
import type { AssignmentKey } from '../assignment-keys.ts'
import { wordsOf } from '../hand-in-words.ts'
import type { Marker, MarkingProgress } from '../mark-class.ts'
import { type MarkRow, sanitiseLine } from '../mark-row.ts'
import type { Fingerprinted, MarkRequest } from '../marking-types.ts'
import { portableSourceOf } from '../portable-source.ts'
import { forEachAdaptively } from '../runs/adaptive-concurrency.ts'
import { concurrencyLimitsFor } from '../runs/host-capacity.ts'
import type { StudentFile } from '../submissions/class-work.ts'
import { fingerprintsOf } from '../submissions/work-fingerprint.ts'
import { inTemporaryFolder } from '../temporary-folder.ts'
import type { AttackReplayer, ReplayRequest, ReplayResult, RoundResult } from './attack-replay.ts'
import { checkOwnSolution, type Round } from './key-check.ts'
import { type PageLinks, readGames, type SubmittedGames } from './submitted-games.ts'

export interface AttackServices {
  readonly replayAttacks: AttackReplayer
  readonly page: PageLinks
}

type Submission = StudentFile & Fingerprinted

/** `names` are those that the challenge may have in a link. */
export function attackMarker(
  { key, source, challenge }: Extract<AssignmentKey, { kind: 'challenge' }>,
  files: readonly StudentFile[],
  names: readonly string[],
  request: MarkRequest,
  { replayAttacks: replay, page }: AttackServices,
  signal: AbortSignal,
): Marker<Submission> {
  const all = files.map((file) => ({
    ...file,
    ...fingerprintsOf(source.text, file, names),
    words: wordsOf(file.content, names, source.text),
  }))
  const rounds: readonly Round[] = challenge.repair === null ? ['attack'] : ['attack', 'repair']
  // Saved labs of a short challenge are often equal, and equal lines always give the same result.
  const replays = new Map<string, Promise<ReplayResult>>()
  const play = async (games: ReplayRequest['games'], folder: string): Promise<ReplayResult> => {
    if (games.length === 0) return bothRounds({ passed: false, text: 'no move was made' })
    const id = JSON.stringify(games)
    const result = replays.getOrInsertComputed(id, () => replay({ source: portableSourceOf(source), games, baseDir: folder }, signal))
    return result.catch((error: unknown) => bothRounds({ passed: null, text: `the replay stopped: ${messageOf(error)}` }))
  }
  const markAll = async (submissions: readonly Submission[], progress: MarkingProgress<Submission>, folder: string): Promise<void> => {
    await forEachAdaptively(submissions, concurrencyLimitsFor(request.jobs), async (submission) => {
      if (signal.aborted) return true
      const { student, file } = submission
      const startedMs = performance.now()
      progress.begin(student)
      const submitted = readGames(submission, key, names, page)
      const result = await play(submitted.games, join(folder, submission.work))
      const rows = rounds.map((round): MarkRow => {
        const row = rowOf(key, submission, round, judge(round, result, submitted))
        return challenge.repair === null ? row : withTries(row, result)
      })
      const notes = rounds.flatMap((round) => (result[round].passed === true ? result[round].text : []))
      if (result.tries > 1) notes.push(`tried ${plural(result.tries, 'repair')}`)
      if (!signal.aborted)
        progress.finish(submission, { student, file, rows, notes, incidents: [], reproduceCommands: [], ms: performance.now() - startedMs })
      return true
    })
  }
  return {
    checkKey: () => checkOwnSolution(source, challenge, rounds, replay, signal).then(() => []),
    submissionsIn: (slice) => ciSliceOf(all, slice),
    mark: (submissions, progress) => inTemporaryFolder((folder) => markAll(submissions, progress, folder)),
  }
}

function bothRounds(result: RoundResult): ReplayResult {
  return { attack: result, repair: result, firstRepair: result, tries: 0 }
}

function judge(round: Round, result: ReplayResult, submitted: SubmittedGames): RoundResult {
  const { games, rejected, otherVersion } = submitted
  const replayed = result[round]
  if (replayed.passed !== false) return replayed
  // No version gives points for a repair that the student has not tried.
  const hasRepair = games.some(({ lines }) => lines.some((line) => parseGameLine(line)?.kind === 'repair'))
  const doubt = submitted.doubt ?? (result.attack.passed === true && !hasRepair ? undefined : otherVersion)
  const text = rejected.get(round) ?? replayed.text
  if (doubt === undefined) return { passed: false, text }
  return { passed: null, text: games.length === 0 ? doubt : `${doubt}; ${text}` }
}

function rowOf({ source, maxPoints }: AnswerKey, { student, work }: Submission, block: Round, { passed, text }: RoundResult): MarkRow {
  const of = maxPoints.get(block) ?? 0
  const points = passed === null ? null : passed ? of : 0
  const seed = source.lab.runs[0]?.seed ?? null
  return {
    student,
    block,
    points,
    of,
    failed: passed ? null : sanitiseLine(text),
    prediction: '',
    seed,
    result: passed === null ? 'not marked' : 'same',
    runs: passed === null ? '' : `${seed}: ${points}${passed ? ` (${text})` : ''}`,
    work,
    simulated: true,
  }
}

/** The attack's row repeats its points, so that a teacher can add up either column. */
function withTries(row: MarkRow, { firstRepair, tries }: ReplayResult): MarkRow {
  if (row.block === 'attack' || row.points === null) return { ...row, firstTryPoints: row.points }
  if (firstRepair.passed === null) return { ...row, tries, firstTryPoints: null }
  return { ...row, tries, firstTryPoints: firstRepair.passed ? row.of : 0 }
}
