/** Draws a Spark job as a grid, with rounds as columns and partitions as rows. */
import type { JobProgress, ViewSpan } from '../../../protocol/display-types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { SparkJobStatus } from '../mapreduce/coordinator/coordinator-status.ts'
import { PartitionCopies } from './partition-copies.ts'

export interface PartitionState {
  /** `again` is a run of a partition that was lost; `needed` is a lost partition that the result depends on. */
  readonly state: 'waits' | 'runs' | 'again' | 'done' | 'checkpoint' | 'needed' | 'lost'
  readonly worker: EndpointId | null
}

/** Returns the state of one partition (counted from 0) of one round (counted from 1). */
export function partitionStateOf({ job, tasks, spark }: SparkJobStatus, round: number, partition: number): PartitionState {
  const index = (round - 1) * spark.partitions + partition
  const attempts = tasks[index]?.attempts ?? []
  const [, worker = null, , state] = attempts.find(([, , , state]) => state !== 'lost') ?? []
  if (state === 'running') return { state: attempts.length > 1 ? 'again' : 'runs', worker }
  if (job === 'ranks' && round < spark.rounds && spark.stored.includes(index)) return { state: 'checkpoint', worker }
  if (state === 'done') return { state: 'done', worker }
  return { state: attempts.length === 0 ? 'waits' : spark.needed.includes(index) ? 'needed' : 'lost', worker }
}

/** How each state is drawn. `n1` stands for the worker's id. */
const CELLS: Readonly<Record<PartitionState['state'], readonly [sign: string, style: ViewSpan['style'], legend: string]>> = {
  waits: ['.', 'dim', ''],
  done: ['n1', 'good', 'done'],
  runs: ['n1>', 'strong', 'runs'],
  again: ['n1+', 'warn', 'runs again'],
  needed: ['!', 'bad', 'lost, needed'],
  lost: ['x', 'dim', 'lost'],
  checkpoint: ['#', 'strong', 'checkpoint'],
}
const RECOMPUTED = ['n1*', 'warn', 'recomputed'] as const
const LABEL_WIDTH = 8

export function formatSparkProgress({ job, failure, spark }: SparkJobStatus): string {
  if (failure !== null) return `${job}: failed, ${failure}`
  const where = spark.result === null ? `round ${spark.roundMs.length + 1} of ${spark.rounds}` : 'done'
  return `${job}: ${where}, ${spark.recomputed} recomputed`
}

export function sparkProgressOf(status: SparkJobStatus): JobProgress {
  const { spark, tasks } = status
  const rounds = Array.from({ length: spark.rounds }, (_, i) => i + 1)
  const width = 2 + Math.max(2, ...tasks.flatMap(({ attempts }) => attempts.map(([, worker]) => worker.length)))
  const { recomputed } = new PartitionCopies(status)
  const label = (text: string): ViewSpan => ({ text: text.padEnd(LABEL_WIDTH), style: 'dim' })
  const cell = (text: string, style: ViewSpan['style']): ViewSpan => ({ text: text.padEnd(width), style })
  const partitionRow = (cachedAt: EndpointId | null, partition: number): readonly ViewSpan[] => [
    label(`part ${partition + 1}`),
    ...rounds.map((round) => {
      const { state, worker } = partitionStateOf(status, round, partition)
      const isRecomputed = worker !== null && recomputed.some((copy) => copy.round === round && copy.partition === partition)
      const [sign, style] = isRecomputed && (state === 'done' || state === 'checkpoint') ? RECOMPUTED : CELLS[state]
      return cell(sign.replace('n1', worker ?? ''), style)
    }),
    ...(spark.cache ? [{ text: cachedAt ?? '-', style: cachedAt === null ? 'dim' : 'good' } as const] : []),
  ]
  const grid = [
    [...Object.values(CELLS), ...(recomputed.length > 0 ? [RECOMPUTED] : [])].flatMap(([sign, style, legend]) =>
      legend === '' ? [] : [{ text: `${sign} ${legend}  `, style }],
    ),
    [
      label('round'),
      ...rounds.map((round) => cell(String(round), 'dim')),
      ...(spark.cache ? [{ text: 'cache', style: 'dim' } as const] : []),
    ],
    [label('seconds'), ...spark.roundMs.map((ms) => (ms / 1_000).toFixed(ms < 9_950 ? 1 : 0).padEnd(width))],
    ...spark.cachedAt.map(partitionRow),
  ]
  return { about: formatSparkProgress(status), tasks: [], grid }
}
