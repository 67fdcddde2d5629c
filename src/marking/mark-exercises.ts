/** `splitbrain mark` with an exercise as its key: runs each student's blocks inside the answer key, several students at a time. */
import { runOptionsForLab } from '../runner/run-labs.ts'
import { type CiSlice, ciSliceOf } from '../util/ci-slice.ts'
import type { AnswerKey } from './answer-key.ts'
import { checkExerciseKey } from './exercise-key-check.ts'
import type { ClassSubmission, Marker } from './mark-class.ts'
import type { MarkRequest } from './marking-types.ts'
import { concurrencyLimitsFor } from './runs/host-capacity.ts'
import { runSubmission, type SubmissionRunner } from './runs/run-in-one-mode.ts'
import { RunnerPool } from './runs/runner-pool.ts'
import { markInPasses } from './runs/scheduler.ts'
import { SubmissionGroup } from './runs/submission-group-marker.ts'
import type { StudentFile } from './submissions/class-work.ts'
import { groupIdentical, type ParsedSubmission, parseSubmission } from './submissions/submission-preparation.ts'
import { fingerprintsOf } from './submissions/work-fingerprint.ts'

export function exerciseMarker(
  key: AnswerKey,
  files: readonly StudentFile[],
  given: MarkRequest,
  runSimulated: SubmissionRunner | undefined,
  signal: AbortSignal,
): Marker<ParsedSubmission & ClassSubmission> {
  const request: MarkRequest = { ...given, simulated: given.simulated === true || key.source.lab.simulated === true }
  for (const labRun of key.source.lab.runs) runOptionsForLab({ source: key.source, labRun }, { ...request, seed: '0' })
  const parsed = files.map((file) => ({ ...file, ...fingerprintsOf(key.source.text, file, []), ...parseSubmission(key, file, request) }))
  return {
    // A platform's key has no solution to try, and `new --autograder` has checked it.
    checkKey: async () => (request.single === undefined ? checkExerciseKey(key, runSimulated ?? runSubmission, signal) : []),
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
          for (const submission of submissions.filter((one) => group.submissions.includes(one)))
            progress.finish(submission, group.resultOf(submission))
        },
      }).finally(() => processes.close())
    },
  }
}

/**
 * Selects this machine's share (`--shard`) of the submissions. Identical submissions go to the same share, so that they run once and earn
 * equal points.
 */
export function submissionsInSlice<Submission extends ParsedSubmission>(
  submissions: readonly Submission[],
  shard: CiSlice | undefined,
): readonly Submission[] {
  const slice = new Set(ciSliceOf(groupIdentical(submissions), shard).flat())
  return submissions.filter((submission) => slice.has(submission))
}
