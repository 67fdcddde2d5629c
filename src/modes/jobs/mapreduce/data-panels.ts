/** Draws a job's data on its way through map, shuffle and reduce. A pair has the colour of the reduce task that gets it. */
import { attemptsText } from '../../../protocol/display-panels.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { PictureItem, PicturePanel, PictureRow } from '../../../protocol/public/types.ts'
import type { CoordinatorStatus, TaskStatus } from './coordinator/coordinator-status.ts'
import type { TaskKind } from './coordinator/task-table.ts'
import { type JobSamples, SAMPLED_TASKS, type Sample, type SampledGroup, type WorkerSamples } from './data-samples.ts'

const MAX_ROW_ITEMS = 6
const NOTHING: Sample<never> = { first: [], count: 0 }
const OUT_OF_REACH: PictureItem = { text: 'out of reach', style: 'bad' }

/** `samplesAt` returns undefined for a worker that reports no status, and null for one that has sampled nothing. */
export function dataPanels(
  { tasks, execution }: CoordinatorStatus,
  { inputs, outputs }: JobSamples,
  samplesAt: (worker: EndpointId) => WorkerSamples | null | undefined,
): readonly PicturePanel[] {
  const groupsOf = ({ attempts }: TaskStatus): Sample<SampledGroup> => {
    const found = attempts.flatMap(([id, worker, , state]) => {
      const samples = samplesAt(worker)
      return state !== 'lost' && samples?.execution === execution ? (samples.byAttempt[id] ?? []) : []
    })
    return found[0] ?? NOTHING
  }
  const panelOf = (kind: TaskKind, title: string, rowOf: (task: TaskStatus, at: number) => PictureRow): PicturePanel => {
    const all = tasks.filter((task) => task.kind === kind)
    const extent = all.length > SAMPLED_TASKS ? ` (${SAMPLED_TASKS} of ${all.length} tasks)` : ''
    return { title: title + extent, rows: all.slice(0, SAMPLED_TASKS).map(rowOf) }
  }
  const results = outputs.flatMap(({ first }, at) => first.map(([key, value]) => ({ text: `${key} ${value}`, colour: at + 1 })))
  const isWhole = outputs.every(({ first, count }) => first.length === count) && !tasks.some(isUnsampledReduce)
  return [
    panelOf('map', 'Map: each line becomes pairs', (task, at) => ({
      label: inputs[at] ?? '',
      items: task.attempts.some(([, worker, , state]) => state === 'done' && samplesAt(worker) === undefined)
        ? [OUT_OF_REACH]
        : pairItems(groupsOf(task)),
      note: noteOf(task),
    })),
    panelOf('reduce', 'Shuffle: what each reducer gets', (task) => ({
      label: `reduce ${task.number}`,
      items: groupItems(groupsOf(task)),
      note: noteOf(task),
    })),
    {
      title: 'Reduce: one value for each key',
      rows: [{ label: 'result', items: limited(results.sort(byText), isWhole), note: results.length === 0 ? 'none yet' : undefined }],
    },
  ]
}

function isUnsampledReduce({ kind, number }: TaskStatus): boolean {
  return kind === 'reduce' && number > SAMPLED_TASKS
}

function byText(a: { readonly text: string }, b: { readonly text: string }): number {
  return a.text < b.text ? -1 : 1
}

function noteOf({ attempts }: TaskStatus): string {
  return attemptsText(attempts.map(([, worker, , state]) => [worker, state]))
}

function pairItems({ first, count }: Sample<SampledGroup>): readonly PictureItem[] {
  const pairs = first.flatMap(({ key, values, reducer }) => values.first.map((value) => ({ text: `(${key}, ${value})`, colour: reducer })))
  return limited(pairs.sort(byText), first.length === count && first.every(({ values }) => values.first.length === values.count))
}

function groupItems({ first, count }: Sample<SampledGroup>): readonly PictureItem[] {
  const items = first.map(({ key, values, reducer }) => ({
    text: `${key}: [${limited(values.first, values.first.length === values.count).join(', ')}]`,
    colour: reducer,
  }))
  return limited(items, first.length === count)
}

/** An ellipsis ends a list that leaves something out. */
function limited<T>(items: readonly T[], isWhole: boolean): readonly (T | string)[] {
  return items.length === 0 || (isWhole && items.length <= MAX_ROW_ITEMS) ? items : [...items.slice(0, MAX_ROW_ITEMS), '…']
}
