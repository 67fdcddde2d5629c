/** Types for the options of `splitbrain mark` and for its report on each student. */
import type { CiSlice } from '../../util/ci-slice.ts'
import type { MarkRow } from './mark-row.ts'

export interface MarkRequest {
  readonly solutions: readonly string[]
  readonly key: string
  /** The name of a challenge lab in students' links. By default, any name that `page` may give to the key. */
  readonly lesson?: string
  /**
   * If true, each student's first random seed is derived from the submission's file name. If false, all students get the answer key's
   * seeds.
   */
  readonly seedFromName: boolean
  /** Number of seeds to run each submission under. By default, only as many as are needed for a reliable mark. */
  readonly seeds?: number
  /** Number of students marked concurrently, or null to adapt to the host. */
  readonly jobs: number | null
  readonly patience: number
  readonly realTime?: boolean | undefined
  /** Runs labs on a simulated computer, even if the key does not ask for one. */
  readonly simulated?: boolean
  /** The output file, which must not be one of the inputs. Null for standard output. */
  readonly csv: string | null
  /** Content hashes (`MarkRow.work`) of the submissions to skip because they are already marked. */
  readonly marked?: ReadonlySet<string>
  readonly shard?: CiSlice
  readonly baseDir?: string
  /** The memory limit of a submission's processes. By default, that of the kind of key. */
  readonly memoryMb?: number
  /**
   * Set when a grading platform marks: `solutions` is one student's upload, and failed rows get a `repeat` and a `counterexample`.
   * `deadlineMs` is the `performance.now()` at which the signal aborts.
   */
  readonly single?: { readonly deadlineMs: number }
}

export interface MarkResult {
  /** Rows grouped by student, in submission order. */
  readonly rows: readonly MarkRow[]
  readonly students: number
  readonly alreadyMarked?: number
  /** About entries of the class folder that have no row, and checks of the key that cannot fail. */
  readonly warnings?: readonly string[]
  /** The exit code: 0 whatever the marks are, 3 if the marking machine had a failure, 130 if interrupted. */
  readonly code: number
  readonly ms: number
}

export interface StudentMarked {
  readonly student: string
  /** The file that was marked, if the submission is one file. */
  readonly file?: string
  readonly rows: readonly MarkRow[]
  /** How the student earned the points, such as the number of moves. */
  readonly notes?: readonly string[]
  /** Problems of the host machine that occurred during marking. They cost the student no points. */
  readonly incidents: readonly string[]
  /** The checks of the answer key that could not fail for this submission. */
  readonly keyWarnings?: readonly string[]
  /** Whether the machine failed to store a run for the teacher. */
  readonly hasUnsavedRun?: boolean
  readonly reproduceCommands: readonly string[]
  readonly ms: number
}
