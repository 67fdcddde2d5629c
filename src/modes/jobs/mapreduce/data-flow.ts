/** The parts of the picture that belong to a job with inline input: its data, its map and reduce workers, and the shuffle between them. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeView } from '../../../protocol/mode.ts'
import type { Picture } from '../../../protocol/public/types.ts'
import { asJobServerStatus } from '../view.ts'
import type { CoordinatorStatus, TaskStatus } from './coordinator/coordinator-status.ts'
import { dataPanels } from './data-panels.ts'
import type { WorkerSamples } from './data-samples.ts'

/** With more arrows, the shuffle would hide the workers. */
const MAX_ARROWS = 12

/** Returns null if the last job had no inline input. */
export function dataFlow(job: CoordinatorStatus | null, servers: readonly NodeView[]): Pick<Picture, 'tiers' | 'arrows' | 'panels'> | null {
  if (!job?.samples) return null
  const samplesAt = (worker: EndpointId): WorkerSamples | null | undefined =>
    asJobServerStatus(servers.find(({ id }) => id === worker)?.status)?.samples
  const panels = dataPanels(job, job.samples, samplesAt)
  const maps = job.tasks.filter(({ kind }) => kind === 'map').flatMap(({ attempts }) => attempts)
  const reduces = job.tasks.filter(({ kind }) => kind === 'reduce').flatMap(({ attempts }) => attempts)
  const ids = servers.map(({ id }) => id)
  const mappers = ids.filter((id) => maps.some(([, worker]) => worker === id))
  const others = ids.filter((id) => !mappers.includes(id))
  // The workers stay in one row if some of them do both kinds of task.
  if (mappers.length === 0 || others.length === 0 || reduces.some(([, worker]) => mappers.includes(worker))) return { panels }
  const hasFetched = ([id, worker]: TaskStatus['attempts'][number]): boolean =>
    samplesAt(worker)?.execution === job.execution && samplesAt(worker)?.byAttempt[id] !== undefined
  const sources = new Set(maps.flatMap(([, worker, , state]) => (state === 'done' ? [worker] : [])))
  const targets = new Set(reduces.filter(hasFetched).map(([, worker]) => worker))
  const arrows = [...sources].flatMap((from) => [...targets].map((to) => ({ from, to })))
  return {
    tiers: [
      { name: 'map', members: mappers },
      { name: 'reduce', members: others },
    ],
    arrows: arrows.length > MAX_ARROWS ? [] : arrows,
    panels,
  }
}
