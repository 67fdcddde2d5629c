/** Types for the options of `splitbrain mark` and for its report on each student. */
import type { CiSlice } from '../util/ci-slice.ts'
import type { MarkRow } from './mark-row.ts'
import type { Platform } from './submissions/platform-names.ts'

export interface StudentName {
  readonly student: string
  /** The name that versions up to 0.5.0 gave to the same submission. They took each file for a student. */
  readonly earlierName: string
  /** The platform that has given `student` its name, and the id at its end. */
  readonly platform?: Platform | undefined
  /** The name of the folder into which the platform's archive was unpacked. */
  readonly archive?: string | undefined
  /** Undefined unless a platform says whether the work was late. */
  readonly isLate?: boolean | undefined
}

export interface Fingerprinted {
  /** The value of `MarkRow.work`. */
  readonly work: string
  /** The same under the student's earlier name. */
  readonly earlierWork: string
  /** A hash of only the student's work for this lab, without the name, the key and the rest of the file. */
  readonly solutionHash?: string
}

export interface LabName {
  readonly lab: string
  readonly title?: string
}

/** One student's submission for one lab, as the table of marks knows it. */
export interface HandInIdentity extends StudentName, Fingerprinted, LabName {}

export interface MarkRequest {
  readonly solutions: readonly string[]
  /** Whether the table has the teacher's points for a row that could not be marked. */
  isDecided?(row: MarkRow): boolean
  readonly key: string
  /** The marker's variables that the builds and programs of Maelstrom nodes get. */
  readonly passEnv?: readonly string[] | undefined
  /** The further keys of an assignment. All keys are then labs, or folders of labs. */
  readonly otherKeys?: readonly string[]
  /** The name of a challenge or lesson in students' links. By default, any name that `page` may give to the key. */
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
  /** The file for the students' totals, which must not be one of the inputs either. */
  readonly totals?: string
  /** Is told the submissions before any is marked. Returns the `work` of those to skip, because the table has their marks. */
  readonly continueTable?: (handIns: readonly HandInIdentity[], names: readonly StudentName[]) => ReadonlySet<string>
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
  /** The names of the labs that had a key. */
  readonly labs?: readonly string[]
  readonly students: number
  readonly alreadyMarked?: number
  /** About entries of the class folder that have no row, and checks of the key that pass without any work. */
  readonly warnings?: readonly string[]
  /** The exit code: 0 whatever the marks are, 3 if the marking machine had a failure, 130 if interrupted. */
  readonly code: number
  readonly ms: number
}

export interface StudentMarked {
  readonly student: string
  /** Set if the assignment has several labs. */
  readonly lab?: string
  /** The file that was marked, if the submission is one file. */
  readonly file?: string
  readonly rows: readonly MarkRow[]
  /** How the student earned the points, such as the number of moves. */
  readonly notes?: readonly string[]
  /** Problems of the host machine that occurred during marking. They cost the student no points. */
  readonly incidents: readonly string[]
  /** Whether the machine failed to store a run for the teacher. */
  readonly hasUnsavedRun?: boolean
  readonly reproduceCommands: readonly string[]
  readonly ms: number
}
