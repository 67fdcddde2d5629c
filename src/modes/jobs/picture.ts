/** The picture of jobs mode: the servers with their queues and tasks, below the balancers and the coordinators. */

import { taskPanel } from '../../protocol/display-panels.ts'
import type { JobProgress } from '../../protocol/display-types.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { NodeView } from '../../protocol/mode.ts'
import type { PictureSource } from '../../protocol/mode-picture.ts'
import type { Picture, PictureArrow, PictureItem, PictureNode } from '../../protocol/public/types.ts'
import { MS } from '../../protocol/time.ts'
import { plural } from '../../util/plural.ts'
import { chosenPanels } from '../shared/panel-setting.ts'
import { picturedViews } from '../shared/pictured-views.ts'
import { truncate } from '../shared/value-truncation.ts'
import { asCoordinatorStatus, isSparkJob } from './mapreduce/coordinator/coordinator-status.ts'
import { dataFlow } from './mapreduce/data-flow.ts'
import { taskOverviewOf } from './mapreduce/task-overview.ts'
import { bestCoordinatorStatus } from './mapreduce/view.ts'
import { type JobsOptions, parseJobsOptions, valueForServer } from './settings.ts'
import { lineagePanel } from './spark/lineage-panel.ts'
import { checkpointItems, inputArrows, type WorkerLook, workerLooks } from './spark/partition-picture.ts'
import { roundTimesPanel } from './spark/round-times-panel.ts'
import { asBalancerStatus, asJobServerStatus, isFull } from './view.ts'

/** A longer queue is drawn as one box with its length, so that the picture stays small. */
const MAX_QUEUE_BOXES = 40
const MAX_MAP_OUTPUTS = 3
const MAX_CAPTION_LENGTH = 90
/** Marks the balancers while only the coordinators have had jobs, and the reverse. */
const UNUSED: PictureNode = { label: 'unused', style: 'dim' }

export function jobsPicture(source: PictureSource): Picture {
  const views = picturedViews(source)
  const options = parseJobsOptions(source.settings)
  const servers = views.filter(({ id }) => isNode(id))
  const balancers = views.filter(({ id }) => id.startsWith('b'))
  const coordinators = views.filter(({ id }) => id.startsWith('q'))
  const status = bestCoordinatorStatus(views)
  const job = taskOverviewOf(status)
  const ids = servers.map(({ id }) => id)
  const flow = dataFlow(status, servers)
  const sparkJob = isSparkJob(status) ? status : null
  const looks = workerLooks(sparkJob, servers)
  // A lab that has chosen a panel of Spark uses Spark's terms before its first job too.
  const isSpark = job === null ? (source.settings.panel ?? 'usual') !== 'usual' : sparkJob !== null
  const driver = coordinators.find((view) => view.status === status)?.id
  const hasBalanced = balancers.some((balancer) => asBalancerStatus(balancer.status)?.chosen.length)
  const linked = job !== null ? coordinators : hasBalanced ? balancers : [...coordinators, ...balancers]
  // The renderer draws a Spark job's grid from the scene.
  const tasks = job === null || job.grid !== undefined ? [] : [{ ...taskPanel(job), title: 'Tasks' }]
  return {
    caption: truncate(queueCaption(views, options.policy) ?? jobCaption(job, coordinators), MAX_CAPTION_LENGTH),
    tiers: [
      { name: '', members: [...coordinators, ...balancers].map(({ id }) => id) },
      ...(flow?.tiers ?? [{ name: isSpark ? 'workers' : 'servers', members: ids }]),
    ],
    links: linked.flatMap((helper) => (flow?.tiers?.[0]?.members ?? ids).map((id) => [helper.id, id] as const)),
    arrows: [
      ...balancers.flatMap(openJobArrows),
      ...(flow?.arrows ?? []),
      ...(sparkJob && driver ? inputArrows(sparkJob, driver, servers) : []),
    ],
    nodes: Object.fromEntries([
      ...servers.map((server, place) => [
        server.id,
        serverNode(server, options, job === null ? differences(place, options) : [], looks[place]),
      ]),
      ...balancers.map((balancer) => [
        balancer.id,
        { ...balancerNode(balancer, options.policy === 'pull'), ...(job !== null && !hasBalanced && UNUSED) },
      ]),
      ...coordinators.map((view) => [view.id, { ...coordinatorNode(view, isSpark), ...(job === null && hasBalanced && UNUSED) }]),
    ]),
    panels: flow?.panels ?? tasks,
    focus: flow === null ? undefined : 'panels',
    ...chosenPanels(source, {
      lineage: () => (sparkJob === null || sparkJob.job === 'ranks' ? [] : [lineagePanel(sparkJob)]),
      rounds: () => (sparkJob === null ? [] : [roundTimesPanel(sparkJob)]),
    }),
  }
}

function coordinatorNode({ status }: NodeView, isSpark: boolean): PictureNode {
  const coordinator = asCoordinatorStatus(status)
  return {
    label: isSpark && coordinator?.role === 'coordinator' ? 'driver' : coordinator?.role,
    holds: isSparkJob(coordinator) ? checkpointItems(coordinator) : undefined,
    commands: { 'Count letters': 'job count lines="aba abc cd"' },
  }
}

function serverNode({ id, status }: NodeView, { broken }: JobsOptions, traits: readonly string[], spark?: WorkerLook): PictureNode {
  const server = asJobServerStatus(status)
  if (server === null) return { holds: spark?.holds ?? [] }
  const { waiting, running, done } = server
  // The tasks of a Spark job are drawn as partitions.
  const tasks = server.spark === null ? server.tasks : { doing: [], holds: [] }
  const isBroken = broken.includes(id)
  const jobs = running === 0 ? [] : [running === 1 ? 'job' : `${running} jobs`]
  const work = [...jobs, ...tasks.doing]
  const outputs = tasks.holds.length > MAX_MAP_OUTPUTS ? [`${tasks.holds.length} maps`] : tasks.holds.map((number) => `map ${number}`)
  const activity = waiting > 0 ? `${waiting} waiting` : done > 0 ? `${done} done` : work.length > 0 ? 'busy' : (spark?.label ?? 'idle')
  return {
    label: isBroken ? 'broken' : isFull(server) ? `full: ${waiting}` : activity,
    style: isBroken ? 'bad' : isFull(server) ? 'warn' : undefined,
    holds: [
      ...traits.map((text): PictureItem => ({ text, style: 'dim' })),
      ...work.map((text): PictureItem => ({ text: `▸${text}`, style: 'strong' })),
      ...queueItems(waiting),
      ...outputs.map((text): PictureItem => ({ text, style: 'good' })),
      ...(spark?.holds ?? []),
    ],
  }
}

/** Returns a server's time for a job and its weight, where the servers differ in them. */
function differences(place: number, { workUs, weights, policy }: JobsOptions): readonly string[] {
  return [
    ...(new Set(workUs).size > 1 ? [`${valueForServer(workUs, place) / MS} ms/job`] : []),
    ...(policy === 'weighted' ? [`weight ${valueForServer(weights, place)}`] : []),
  ]
}

function balancerNode({ id, status }: NodeView, keepsQueue: boolean): PictureNode {
  const { waiting = 0, chosen = [] } = asBalancerStatus(status) ?? {}
  const commands = { 'Send a job': `job photo via=${id}`, 'Send a long job': `job film for=500ms via=${id}` }
  if (keepsQueue) return { label: 'balancer', holds: queueItems(waiting), commands }
  const holds = chosen.map((text) => ({ text, colour: Number(text.slice(1)) - 1 }))
  return { label: holds.length === 0 ? 'balancer' : 'balancer, last chose', holds, commands }
}

function queueItems(length: number): readonly PictureItem[] {
  return length > MAX_QUEUE_BOXES ? [{ text: `${length} jobs`, style: 'warn' }] : Array.from({ length }, () => '•')
}

function openJobArrows({ id: from, status }: NodeView): readonly PictureArrow[] {
  const { open = {}, silent = [] } = asBalancerStatus(status) ?? {}
  const busy = Object.entries(open).filter(([to, count]) => count > 0 && !silent.includes(to))
  return [
    ...busy.map(([to, count]) => ({ from, to, label: count > 1 ? `${count} open` : undefined })),
    ...silent.map((to): PictureArrow => ({ from, to, label: 'silent', style: 'dim' })),
  ]
}

/** Returns null if no job that came through a balancer waits or runs. */
function queueCaption(views: readonly NodeView[], policy: string): string | null {
  const [longest] = views
    .map(({ id, status }) => ({ id, waiting: (asJobServerStatus(status) ?? asBalancerStatus(status))?.waiting ?? 0 }))
    .sort((a, b) => b.waiting - a.waiting)
  if (longest?.waiting) return `The longest queue is at ${longest.id}, with ${plural(longest.waiting, 'job')}. Policy: ${policy}.`
  return views.some(({ status }) => asJobServerStatus(status)?.running) ? `No job waits in a queue. Policy: ${policy}.` : null
}

function jobCaption(job: JobProgress | null, coordinators: readonly NodeView[]): string {
  if (job !== null) return `Job ${job.about}.`
  return coordinators.some(({ state }) => state === 'live') ? 'No job is running.' : 'No coordinator is running to hand out tasks.'
}
