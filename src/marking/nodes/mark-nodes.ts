/** `splitbrain mark` for Maelstrom nodes in any language: builds each submission in a copy, and runs it through the key's challenges. */
import { basename, dirname, parse, resolve } from 'node:path'
import { CHALLENGES } from '../../course/exercise-lookup.ts'
import { ciSliceOf } from '../../util/ci-slice.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type Assignment, type Marker, markClass } from '../mark-class.ts'
import type { MarkRequest, MarkResult, StudentMarked } from '../marking-types.ts'
import { concurrencyLimitsFor } from '../runs/host-capacity.ts'
import { markInPasses } from '../runs/scheduler.ts'
import { readGlomersKey } from './glomers-key.ts'
import { type NodeSubmission, readSubmission } from './node-submission.ts'
import { findSubmissionFolders } from './submission-folders.ts'
import { SubmissionMarker } from './submission-marker.ts'
import { Workspace } from './workspace.ts'

/** The memory limit of five nodes together. It leaves room for the lab and for `mark` in a container of 768 MB. */
const DEFAULT_MEMORY_MB = 512

/** Marks all submissions against the key in `keyFile`, as `markLabs` does for lab files. */
export async function markNodes(
  keyFile: string,
  request: MarkRequest,
  report: (event: StudentMarked) => void,
  signal: AbortSignal,
  onStart?: (student: string, of: number) => void,
): Promise<MarkResult> {
  if (request.seeds !== undefined || request.seedFromName)
    throw new UsageError('--seeds and --seed-from apply only to labs. The seed of a challenge is set in the answer key')
  const key = readGlomersKey(keyFile)
  const folders = findSubmissionFolders(request.solutions, key, request.single !== undefined)
  const csv = request.csv === null ? null : resolve(request.csv)
  const tops = folders.map(({ top }) => top)
  const marker: Marker<NodeSubmission> = {
    submissionsIn: (slice) => ciSliceOf(folders, slice).map((folder) => readSubmission(folder, key, csv)),
    mark: async (submissions, progress) => {
      const workspace = await Workspace.open(request.passEnv ?? [])
      const setup = { key, workspace, memoryMb: request.memoryMb ?? DEFAULT_MEMORY_MB, patience: request.patience, signal }
      const students = submissions.map((submission) => new SubmissionMarker(submission, setup))
      await markInPasses(students, concurrencyLimitsFor(request.jobs), {
        begin: ({ submission }) => progress.begin(submission.student),
        finish: (student) => progress.finish(student.submission, student.finish()),
      }).finally(() => workspace.close())
    },
  }
  const assignment: Assignment = {
    found: {
      searched: request.solutions.filter((path) => !tops.includes(resolve(path))),
      submissions: tops,
      expected: 'a folder',
      warnings: folders.flatMap(({ warning }) => warning ?? []),
    },
    inputs: [keyFile, ...folders.flatMap(({ nodeFiles }) => nodeFiles)],
    labs: [{ lab: basename(keyFile) === CHALLENGES ? basename(dirname(keyFile)) : parse(keyFile).name, marker }],
  }
  return markClass(assignment, request, report, signal, onStart)
}
