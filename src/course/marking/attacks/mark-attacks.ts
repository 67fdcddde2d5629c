/** `splitbrain mark` with a challenge lab as its key: replays each student's attack and repair under the teacher's rules. */
import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { lineOf } from '../../../lab/language/challenge/challenge-rules.ts'
import type { Challenge } from '../../../lab/language/lab-file/lab-file-types.ts'
import type { LabSource } from '../../../lab/suites/lab-loader.ts'
import { UsageError } from '../../../lab/usage-error.ts'
import { ciSliceOf } from '../../../util/ci-slice.ts'
import { messageOf } from '../../../util/error-message.ts'
import { commandHint, shellQuote } from '../../../util/io/command-hint.ts'
import { EnvironmentFailure, systemReasonOf } from '../../../util/io/environment-errors.ts'
import { plural } from '../../../util/plural.ts'
import type { AnswerKey } from '../answer-key.ts'
import type { Marker, MarkingProgress } from '../mark-class.ts'
import { type MarkRow, sanitiseLine } from '../mark-row.ts'
import type { MarkRequest } from '../marking-types.ts'
import { portableSourceOf } from '../portable-source.ts'
import { forEachAdaptively } from '../runs/adaptive-concurrency.ts'
import { concurrencyLimitsFor } from '../runs/host-capacity.ts'
import { ATTACKS, findSubmissions, type SubmissionFile } from '../submissions/file-discovery.ts'
import { workFingerprint } from '../submissions/work-fingerprint.ts'
import type { AttackReplayer, ReplayRequest, ReplayResult, RoundResult } from './attack-replay.ts'
import { type PageLinks, readGames, type SubmittedGames } from './submitted-games.ts'

export interface AttackServices {
  readonly replay: AttackReplayer
  readonly page: PageLinks
}

type Submission = SubmissionFile & { readonly work: string }
type Round = 'attack' | 'repair'

const URL_START = /^(?:https?:\/\/|file:\/\/|#(?:lesson|mode)=)/i

export function attackMarker(
  key: AnswerKey,
  challenge: Challenge,
  request: MarkRequest,
  { replay, page }: AttackServices,
  signal: AbortSignal,
): Marker<Submission> {
  const { source } = key
  refuseUnfitFlags(source, request)
  const paths = request.solutions.filter((given) => !URL_START.test(given))
  const files = paths.length === 0 ? [] : findSubmissions(paths, source.file, ATTACKS)
  const urls = [...new Set(request.solutions)].filter((given) => URL_START.test(given)).map(submissionOfUrl)
  const all = [...files, ...urls].map((one) => ({ ...one, work: workFingerprint(source.text, one.student, one.content) }))
  const names = request.lesson === undefined ? page.namesOf(source.file) : [request.lesson]
  const rounds: readonly Round[] = challenge.repair === null ? ['attack'] : ['attack', 'repair']
  // Saved labs of a short challenge are often equal, and equal lines always give the same result.
  const replays = new Map<string, Promise<ReplayResult>>()
  const play = async (games: ReplayRequest['games'], folder: string): Promise<ReplayResult> => {
    if (games.length === 0) return bothRounds({ passed: false, text: 'no move was made' })
    const id = JSON.stringify(games)
    const result = replays.get(id) ?? replay({ source: portableSourceOf(source), games, baseDir: folder }, signal)
    replays.set(id, result)
    return result.catch((error: unknown) => bothRounds({ passed: null, text: `the replay stopped: ${messageOf(error)}` }))
  }
  const markAll = async (submissions: readonly Submission[], progress: MarkingProgress<Submission>, folder: string): Promise<void> => {
    const solution = [...challenge.attack.steps, ...(challenge.repair?.block.steps ?? [])].map(({ command }) => lineOf(command))
    const known = await play([{ lines: solution, from: 'lab' }], folder)
    const wrong = rounds.find((round) => known[round].passed !== true)
    if (wrong !== undefined && !signal.aborted)
      throw new UsageError(
        `${source.file} cannot be the key, because its own ${wrong} does not pass: ${known[wrong].text}. ` +
          `Name the file with your solution, and check it with: ${commandHint(`splitbrain run ${shellQuote(source.file)}`)}`,
      )
    await forEachAdaptively(submissions, concurrencyLimitsFor(request.jobs), async (submission) => {
      if (signal.aborted) return true
      const { student, file } = submission
      const startedMs = performance.now()
      progress.begin(student)
      const submitted = readGames(submission, key, names, page)
      const result = await play(submitted.games, join(folder, submission.work))
      const rows = rounds.map((round): MarkRow => {
        const row = rowOf(key, submission, round, judge(round, result[round], submitted))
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
    found: { searched: paths, submissions: files.map(({ path }) => path), expected: 'a saved lab or a link in a text file' },
    inputs: [source.file],
    submissionsIn: (slice) => ciSliceOf(all, slice),
    mark: (submissions, progress) => inTemporaryFolder((folder) => markAll(submissions, progress, folder)),
  }
}

function refuseUnfitFlags({ file }: LabSource, request: MarkRequest): void {
  if (request.single !== undefined) throw new UsageError(`${file} is a challenge lab, which a grading platform cannot mark. Use --csv`)
  const isGiven = {
    '--seeds': request.seeds !== undefined,
    '--seed-from': request.seedFromName,
    '--patience': request.patience !== 1,
    '--memory': request.memoryMb !== undefined,
    '--folder': request.baseDir !== undefined,
  }
  const flags = Object.entries(isGiven).flatMap(([flag, given]) => (given ? flag : []))
  if (flags.length > 0)
    throw new UsageError(`${file} is a challenge, so each attack runs as it was played, and no run is kept. Leave out ${flags.join(', ')}`)
}

/** The name depends only on the URL, so that a later command can add other URLs to the same table. */
function submissionOfUrl(url: string): SubmissionFile {
  const student = `link-${createHash('sha256').update(url).digest('hex').slice(0, 8)}`
  return { student, file: student, path: url, content: { ok: true, text: url } }
}

function bothRounds(result: RoundResult): ReplayResult {
  return { attack: result, repair: result, firstRepair: result, tries: 0 }
}

function judge(round: Round, replayed: RoundResult, { games, doubt, rejected }: SubmittedGames): RoundResult {
  if (replayed.passed !== false) return replayed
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

/** Replays would displace the teacher's own run folders. A second ctrl-C skips `finally`, so the folder is also removed on exit. */
async function inTemporaryFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  let folder: string
  try {
    folder = mkdtempSync(join(tmpdir(), 'splitbrain-attacks-'))
  } catch (cause) {
    throw new EnvironmentFailure(`cannot write in ${tmpdir()}: ${systemReasonOf(cause)}. Set TMPDIR to another folder`, cause)
  }
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  process.once('exit', remove)
  try {
    return await work(folder)
  } finally {
    process.off('exit', remove)
    remove()
  }
}
