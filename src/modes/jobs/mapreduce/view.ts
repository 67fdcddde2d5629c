/** How MapReduce is shown: values that `expect` can test, the `tasks` command, the coordinator's status row and event texts. */

import type { NodeStatusRow, TaskProgress } from '../../../protocol/display-types.ts'
import type { EndpointId, MachineEvent } from '../../../protocol/machine.ts'
import type { ClusterInspector, ModeCommandSpec, NodeView, StatusFact, SubjectSpec } from '../../../protocol/mode.ts'
import { plainView } from '../../../protocol/mode-commands.ts'
import { clusterSubject, textSubject } from '../../../protocol/mode-subjects.ts'
import { plural } from '../../../util/plural.ts'
import { parseJobsOptions } from '../settings.ts'
import { coordinatorIds } from './coordinator/coordinator-ids.ts'
import { asCoordinatorStatus, type CoordinatorStatus } from './coordinator/coordinator-status.ts'
import { formatTaskOverview, taskOverviewOf, taskStateOf } from './task-overview.ts'

export function bestCoordinatorStatus(all: readonly NodeView[]): CoordinatorStatus | null {
  const statuses = all.flatMap(({ state, status }) => (state === 'live' ? (asCoordinatorStatus(status) ?? []) : []))
  return statuses.find(({ role }) => role === 'coordinator') ?? statuses.toSorted((a, b) => b.runs - a.runs)[0] ?? null
}

function jobSubject(name: string, help: string, read: (status: CoordinatorStatus) => number | string): SubjectSpec {
  return clusterSubject(name, help, (_, processes) => {
    const status = bestCoordinatorStatus(processes)
    return status === null || status.job === null ? null : read(status)
  })
}

function countDone(status: CoordinatorStatus, kind: string): number {
  return status.tasks.filter((task) => task.kind === kind && task.isDone).length
}

export const subjects: readonly SubjectSpec[] = [
  clusterSubject(
    'coordinator',
    'the coordinator that currently assigns tasks',
    (_, processes) =>
      processes.find(({ state, status }) => state === 'live' && asCoordinatorStatus(status)?.role === 'coordinator')?.id ?? null,
  ),
  jobSubject('runs', 'how many task attempts the last job started', ({ runs }) => runs),
  jobSubject('maps-done', 'how many map tasks of the last job are done', (status) => countDone(status, 'map')),
  jobSubject('reduces-done', 'how many reduce tasks of the last job are done', (status) => countDone(status, 'reduce')),
  jobSubject('pairs', 'how many key-value pairs went from map to reduce tasks in the last job', ({ pairs }) => pairs),
  textSubject('worker', 'the worker that runs or ran this task of the last job: worker(map1), worker(reduce2)', async (port, key) => {
    const status = await fetchCoordinatorStatus(port)
    const task = status?.tasks.find(({ kind, number }) => `${kind}${number}` === key)
    const [, worker] = task?.attempts.findLast(([, , , state]) => state !== 'lost') ?? []
    return worker ?? null
  }),
]

export async function fetchCoordinatorStatus(port: ClusterInspector): Promise<CoordinatorStatus | null> {
  const coordinators = coordinatorIds(parseJobsOptions(port.settings).coordinator)
  const statuses = await Promise.all(coordinators.map((id) => port.inspect(id, { what: 'status' })))
  const views = statuses.map((status, i): NodeView => ({ id: coordinators[i] ?? '', state: 'live', status, statusAgeMs: 0 }))
  return bestCoordinatorStatus(views)
}

export const commands: readonly ModeCommandSpec[] = [
  plainView('tasks', 'the tasks of the last MapReduce or Spark job, their workers, and which results were lost', async (port) => {
    const status = await fetchCoordinatorStatus(port)
    if (status === null) return { ok: false, code: 'no-coordinator', why: 'cannot list the tasks: no coordinator answers' }
    const overview = taskOverviewOf(status)
    return { ok: true, lines: overview === null ? ['no job has run yet. Try: job count lines="aba abc cd"'] : formatTaskOverview(overview) }
  }),
]

export function coordinatorStatusRow(status: unknown): NodeStatusRow {
  const coordinator = asCoordinatorStatus(status)
  const states = coordinator?.tasks.map(taskStateOf) ?? []
  const count = (name: string, ...counted: readonly TaskProgress['state'][]): StatusFact => ({
    name,
    value: coordinator === null ? '–' : String(states.filter((state) => counted.includes(state)).length),
  })
  return {
    role: coordinator?.role === 'standby' ? 'standby' : null,
    weight: coordinator === null ? 'none' : 'plain',
    facts: [count('waiting', 'waits', 'lost'), count('running', 'runs'), count('done', 'done')],
    strip: null,
  }
}

export function describeMapReduceEvent(node: EndpointId, event: MachineEvent): string | null {
  switch (event.type) {
    case 'job-begins':
      return `${node} begins the job ${event.job}`
    case 'job-progress':
      return String(event.about)
    case 'job-done':
      return `the job is done: ${plural(Number(event.runs), 'run')} for ${plural(Number(event.tasks), 'task')}`
    case 'job-failed':
      return `the job failed: ${event.why}`
    case 'job-stopped':
      return 'the job is cancelled: its client left'
    case 'tasks-lost': {
      const more = Number(event.more) > 0 ? ` and ${event.more} more` : ''
      return `${event.worker} ${event.why}: ${(event.tasks as readonly string[]).join(', ')}${more} must run again`
    }
    case 'partitions-lost': {
      const counts = [
        [event.cached, 'cached partition'],
        [event.shuffled, 'shuffle output'],
        [event.running, 'running task'],
      ] as const
      const lost = counts.flatMap(([count, what]) => (Number(count) > 0 ? [plural(Number(count), what)] : []))
      return `${event.worker} ${event.why}: ${lost.join(' and ')} lost`
    }
    case 'output-missing':
      return `${event.by} cannot fetch the output of ${event.task} from ${event.worker}, so that task must run again`
    case 'backup-task':
      return `${event.task} is slow on ${event.slow}, so ${event.worker} runs the same task too`
    default:
      return null
  }
}
