/** The picture of jobs mode: the servers with their queues and tasks, below the balancers and the coordinators. */
import { taskPanel } from '../../protocol/display-panels.ts'
import type { JobProgress } from '../../protocol/display-types.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { NodeView } from '../../protocol/mode.ts'
import type { PictureSource } from '../../protocol/mode-picture.ts'
import type { Picture, PictureArrow, PictureItem, PictureNode } from '../../protocol/public/types.ts'
import { plural } from '../../util/plural.ts'
import { picturedViews } from '../shared/pictured-views.ts'
import { truncate } from '../shared/value-truncation.ts'
import { asCoordinatorStatus } from './mapreduce/coordinator/coordinator-status.ts'
import { taskOverviewOf } from './mapreduce/task-overview.ts'
import { bestCoordinatorStatus } from './mapreduce/view.ts'
import { parseJobsOptions } from './settings.ts'
import { asBalancerStatus, asJobServerStatus, isFull } from './view.ts'

/** A longer queue is drawn as one box with its length, so that the picture stays small. */
const MAX_QUEUE_BOXES = 40
const MAX_MAP_OUTPUTS = 3
const MAX_CAPTION_LENGTH = 90

export function jobsPicture(source: PictureSource): Picture {
  const views = picturedViews(source)
  const { policy, broken } = parseJobsOptions(source.settings)
  const servers = views.filter(({ id }) => isNode(id))
  const balancers = views.filter(({ id }) => id.startsWith('b'))
  const coordinators = views.filter(({ id }) => id.startsWith('q'))
  const job = taskOverviewOf(bestCoordinatorStatus(views))
  return {
    caption: truncate(queueCaption(views, policy) ?? jobCaption(job, coordinators), MAX_CAPTION_LENGTH),
    tiers: [
      { name: '', members: [...coordinators, ...balancers].map(({ id }) => id) },
      { name: 'servers', members: servers.map(({ id }) => id) },
    ],
    links: (job === null ? balancers : coordinators).flatMap((helper) => servers.map(({ id }) => [helper.id, id] as const)),
    arrows: balancers.flatMap(openJobArrows),
    nodes: Object.fromEntries([
      ...servers.map((server) => [server.id, serverNode(server, broken.includes(server.id))]),
      ...balancers.map((balancer) => [balancer.id, balancerNode(balancer, policy === 'pull')]),
      ...coordinators.map(({ id, status }) => [
        id,
        { label: asCoordinatorStatus(status)?.role, commands: { 'Count letters': 'job count lines="aba abc cd"' } },
      ]),
    ]),
    // The renderer draws a Spark job's grid from the scene.
    panels: job === null || job.grid !== undefined ? [] : [{ ...taskPanel(job), title: 'Tasks' }],
  }
}

function serverNode({ status }: NodeView, isBroken: boolean): PictureNode {
  const server = asJobServerStatus(status)
  if (server === null) return { holds: [] }
  const { waiting, running, tasks, cached } = server
  const jobs = running === 0 ? [] : [running === 1 ? 'job' : `${running} jobs`]
  const work = [...jobs, ...tasks.doing]
  const outputs = tasks.holds.length > MAX_MAP_OUTPUTS ? [`${tasks.holds.length} maps`] : tasks.holds.map((number) => `map ${number}`)
  const activity = waiting > 0 ? `${waiting} waiting` : work.length > 0 ? 'busy' : 'idle'
  return {
    label: isBroken ? 'broken' : isFull(server) ? `full: ${waiting}` : activity,
    style: isBroken ? 'bad' : isFull(server) ? 'warn' : undefined,
    holds: [
      ...work.map((text): PictureItem => ({ text: `▸${text}`, style: 'strong' })),
      ...queueItems(waiting),
      ...outputs.map((text): PictureItem => ({ text, style: 'good' })),
      ...(cached > 0 ? [`${cached} cached`] : []),
    ],
  }
}

function balancerNode({ id, status }: NodeView, keepsQueue: boolean): PictureNode {
  return {
    label: 'balancer',
    holds: keepsQueue ? queueItems(asBalancerStatus(status)?.waiting ?? 0) : undefined,
    commands: { 'Send a job': `job photo via=${id}`, 'Send a long job': `job film for=500ms via=${id}` },
  }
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
  return coordinators.some(({ state }) => state === 'live') ? 'No job waits in a queue.' : 'No coordinator is running to hand out tasks.'
}
