/** The engine behind `splitbrain mark`: runs each student's blocks inside the answer key, several students at a time. */
import { runOptionsForLab } from '../../lab/suites/run-labs.ts'
import { type CiSlice, ciSliceOf } from '../../util/ci-slice.ts'
import { loadAnswerKey } from './answer-key.ts'
import { type AttackServices, attackMarker } from './attacks/mark-attacks.ts'
import { type Marker, markClass } from './mark-class.ts'
import type { MarkRequest, MarkResult, StudentMarked } from './marking-types.ts'
import { concurrencyLimitsFor } from './runs/host-capacity.ts'
import { runSubmission, type SubmissionRunner } from './runs/run-in-one-mode.ts'
import { RunnerPool } from './runs/runner-pool.ts'
import { markInPasses } from './runs/scheduler.ts'
import { SubmissionGroup } from './runs/submission-group-marker.ts'
import { findSubmissions } from './submissions/file-discovery.ts'
import { groupIdentical, type ParsedSubmission, parseSubmission } from './submissions/submission-preparation.ts'
import { chooseLab } from './submissions/upload-choice.ts'

/** The parts of marking that higher layers provide. */
interface MarkingServices {
  readonly runSimulated?: SubmissionRunner
  readonly loadAttackServices?: () => Promise<AttackServices>
}

/**
 * Marks all submissions, calling `onStart` with each student's name and the total count. An invalid answer key or a missing path throws
 * UsageError before anything runs.
 */
export async function markLabs(
  { runSimulated, loadAttackServices, ...given }: MarkRequest & MarkingServices,
  report: (event: StudentMarked) => void,
  signal: AbortSignal,
  onStart?: (student: string, of: number) => void,
): Promise<MarkResult> {
  const key = await loadAnswerKey(given.key, given.single !== undefined)
  const challenge = key.source.lab.runs[0]?.challenge
  if (challenge !== undefined) {
    if (loadAttackServices === undefined) throw new Error('marking a challenge lab needs loadAttackServices')
    return markClass(attackMarker(key, challenge, given, await loadAttackServices(), signal), given, report, signal, onStart)
  }
  const request: MarkRequest = { ...given, simulated: given.simulated === true || key.source.lab.simulated === true }
  const found = findSubmissions(request.solutions, key.source.file)
  const solutions = request.single === undefined ? found : chooseLab(found, request.solutions)
  for (const labRun of key.source.lab.runs) runOptionsForLab({ source: key.source, labRun }, { ...request, seed: '0' })
  const parsed = solutions.map((solution) => parseSubmission(key, solution, request))
  const marker: Marker<ParsedSubmission> = {
    found: { searched: request.solutions, submissions: solutions.map(({ path }) => path), expected: 'a .md file' },
    inputs: [key.source.file],
    submissionsIn: (slice) => submissionsInSlice(parsed, slice),
    mark: async (submissions, progress) => {
      const processes = new RunnerPool()
      const real = request.jobs === 1 ? runSubmission : processes.runOnce
      const run = request.simulated === true && runSimulated !== undefined ? runSimulated : real
      const groups = groupIdentical(submissions).map((identical) => new SubmissionGroup(key, identical, request, run, signal))
      await markInPasses(groups, concurrencyLimitsFor(request.jobs), {
        begin: (group) => {
          for (const { solution } of group.submissions) progress.begin(solution.student)
        },
        finish: (group) => {
          for (const submission of group.submissions) progress.finish(submission, group.resultOf(submission))
        },
      }).finally(() => processes.close())
    },
  }
  return markClass(marker, request, report, signal, onStart)
}

/**
 * Selects this machine's share (`--shard`) of the submissions. Identical submissions go to the same share, so that they run once and earn
 * equal points.
 */
export function submissionsInSlice(submissions: readonly ParsedSubmission[], shard: CiSlice | undefined): readonly ParsedSubmission[] {
  const slice = new Set(ciSliceOf(groupIdentical(submissions), shard).flat())
  return submissions.filter((submission) => slice.has(submission))
}
