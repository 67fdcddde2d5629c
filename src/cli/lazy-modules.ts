/** The slow or lasting work behind the CLI's commands. It is loaded on demand for a fast start, and tests substitute fakes for it. */

import type { Course } from '../lab/run/injected-services.ts'
import type { markLabs, PageServices } from '../marking/mark-labs.ts'
import type { SubmissionRunner } from '../marking/runs/run-in-one-mode.ts'
import { isMachineMode } from '../protocol/machine-mode.ts'
import type { Mode } from '../protocol/mode.ts'
import type { SharingOptions } from '../report/sharing/shared-view.ts'
import type { loadLabs } from '../runner/lab-loader.ts'
import type { SimulatedLabRunner } from '../runner/lab-task.ts'
import type { LabRequest } from '../runner/open-lab.ts'
import type { runLabs } from '../runner/run-labs.ts'
import type { SimCommandArgs } from '../sim/cli/sim-command.ts'
import type { LabPort } from '../tui/session/lab-interface.ts'

export interface LabInfo {
  readonly file: string
  readonly title: string
  readonly modes: readonly string[]
}

export interface CliModules {
  openLab(request: LabRequest, mode: Mode): Promise<LabPort>
  readonly runLabs: typeof runLabs
  /** Parses the labs that `runLabs` would run. It loads their protocol files, unless the request has `isListing`. */
  listLabs(request: Parameters<typeof loadLabs>[0]): Promise<readonly LabInfo[]>
  /** Resolves a run name, or `latest`, to its folder. Throws a UsageError that lists the available runs. */
  findRun(run: string): Promise<string>
  /** Writes a run's HTML page and returns its size in bytes. */
  writePage(folder: string, file: string, sharing?: SharingOptions): Promise<number>
  /** Marks submissions. A bad answer key or path throws UsageError before marking begins; a bad submission is reported in its row. */
  readonly markLabs: typeof markLabs
  /** Runs the simulator and returns the exit code. */
  simulate(args: SimCommandArgs): Promise<number>
  bench(names: readonly string[], print: (line: string) => void): Promise<number>
}

async function loadCourse(): Promise<Course> {
  return (await import('../course/bundled-course.ts')).bundledCourse
}

const runSimulated: SimulatedLabRunner = async (...args) => (await import('../simulated-lab/thread-pool.ts')).runSimulatedLab(...args)

export const markSimulated: SubmissionRunner = async (...args) =>
  (await import('../simulated-lab/thread-pool.ts')).runSimulatedSubmission(...args)

async function loadPageServices(): Promise<PageServices> {
  const { replaySimulatedAttacks } = await import('../simulated-lab/thread-pool.ts')
  const { pageLinks } = await import('../browser-lab/pack/page-links.ts')
  const { replayLesson } = await import('../browser-lab/pack/lesson-replay.ts')
  return { replayAttacks: replaySimulatedAttacks, replayLesson, page: pageLinks() }
}

export const lazyModules: CliModules = {
  openLab: async (request, mode) => {
    if (isMachineMode(mode)) await (await import('../lab/run/early-start.ts')).prepareMachineRun()
    return (await import('../runner/open-lab.ts')).openLabFor({ ...request, course: await loadCourse() })
  },
  runLabs: async (request, report, signal) =>
    (await import('../runner/run-labs.ts')).runLabs({ ...request, course: await loadCourse(), runSimulated }, report, signal),
  listLabs: async (request) => {
    const { listTests, loadTests, scheduleTitle } = await import('../runner/test-loader.ts')
    const { labs, schedules } = await (request.isListing === true ? listTests(request) : loadTests(request))
    return [
      ...labs.map(({ file, lab }) => ({ file, title: lab.title, modes: lab.runs.map((run) => run.configuration?.name ?? run.mode) })),
      ...schedules.map((schedule) => ({ file: schedule.file, title: scheduleTitle(schedule), modes: [schedule.mode.name] })),
    ]
  },
  findRun: async (run) => (await import('../report/run-lookup.ts')).findRun(process.cwd(), run),
  writePage: async (...page) => (await import('../report/page/page-writer.ts')).writePage(...page),
  markLabs: async (request, ...rest) => {
    const { findChallengeKey, findExercise } = await import('../course/exercise-lookup.ts')
    const challenges = findChallengeKey(request.key)
    if (challenges !== null) return (await import('../marking/nodes/mark-nodes.ts')).markNodes(challenges, request, ...rest)
    const exercise = findExercise(request.key)
    if (exercise === null)
      return (await import('../marking/mark-labs.ts')).markLabs({ ...request, runSimulated: markSimulated, loadPageServices }, ...rest)
    return (await import('../marking/programs/mark-programs.ts')).markPrograms(exercise, request, ...rest)
  },
  simulate: async (args) => (await import('../sim/cli/sim-command.ts')).runSimCommand(args),
  bench: async (names, print) => (await import('../bench/bench-command.ts')).runBench(names, print),
}
