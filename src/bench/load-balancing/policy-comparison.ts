/** `bench jobs`: compares the response times of load-balancing policies, in the simulator and on real processes, with the same jobs. */
import { setImmediate as othersTurn } from 'node:timers/promises'
import { alignColumns } from '../../util/aligned-columns.ts'
import { median } from '../measurement/interleaved-rounds.ts'
import { quantile } from '../measurement/quantiles.ts'
import { inScratchFolder } from '../measurement/scratch-folder.ts'
import { compareRankings, mean, type RankedPair, standardDeviation } from './ranking-comparison.ts'
import { type JobRunner, type JobTimes, openJobsLab } from './real-process-benchmark.ts'
import { simulateJobs } from './simulated-benchmark.ts'
import { type BalancerConfig, type BenchJob, balancerConfigs, generateJobs, type JobWorkloadSize } from './workload.ts'

type Print = (line: string) => void
/** The response time of each job, in units of the mean job duration. */
type ResponseTimes = readonly number[]

const STATISTICS: readonly { readonly name: string; of(times: ResponseTimes): number }[] = [
  { name: 'mean', of: mean },
  { name: '99 % below', of: (times) => quantile(times, 0.99) },
]

export interface PolicyResult {
  readonly name: string
  readonly simulated: readonly ResponseTimes[]
  readonly real: ResponseTimes
  /** For each job in the run on real processes, the time spent outside its server: on the network, at the balancer or waiting for a CPU. */
  readonly awayMs: readonly number[]
}

export interface JobsBenchPlan extends JobWorkloadSize {
  readonly runs: number
  /**
   * How many real clusters run at the same time, which exposes them to the same machine noise. Each takes 0.1 of a core even when mostly
   * idle.
   */
  readonly atOnce: number
}

/** The default size of the benchmark. The mean job duration is long, so that scheduling delays of a few ms hardly matter. */
const PLAN: JobsBenchPlan = { jobs: 1_000, meanMs: 400, seed: 1, runs: 10, atOnce: 5 }

export async function measureJobs(plan: JobsBenchPlan, configs: readonly BalancerConfig[], print: Print): Promise<readonly PolicyResult[]> {
  const { meanMs, seed, runs, atOnce } = plan
  const jobs = generateJobs(plan)
  print(`in virtual time: ${runs} runs of each`)
  const virtual: ResponseTimes[][] = []
  for (const config of configs) virtual.push(await simulatedRuns(config, jobs, plan))
  const real: (readonly JobTimes[])[] = []
  for (let from = 0; from < configs.length; from += atOnce) {
    const batch = configs.slice(from, from + atOnce)
    print(`in real processes: ${batch.map(({ name }) => name).join(', ')}`)
    real.push(...(await runConcurrently(batch, jobs, seed)))
  }
  return configs.map(({ name }, index) => {
    const times = real[index] ?? []
    const awayMs = times.map((time) => time.awayMs)
    return { name, simulated: virtual[index] ?? [], real: times.map(({ tookMs }) => tookMs / meanMs), awayMs }
  })
}

async function simulatedRuns(
  config: BalancerConfig,
  jobs: readonly BenchJob[],
  { runs, meanMs, seed }: JobsBenchPlan,
): Promise<ResponseTimes[]> {
  const all: ResponseTimes[] = []
  for (let run = 0; run < runs; run++) {
    all.push(simulateJobs(config, jobs, seed + run).map((ms) => ms / meanMs))
    // Yield to the event loop between runs, so that SIGINT is handled.
    await othersTurn()
  }
  return all
}

function runConcurrently(
  configs: readonly BalancerConfig[],
  jobs: readonly BenchJob[],
  seed: number,
): Promise<readonly (readonly JobTimes[])[]> {
  return inScratchFolder(async (scope) => {
    const runners: JobRunner[] = []
    for (const config of configs) runners.push(await openJobsLab(scope, config, seed))
    return Promise.all(runners.map((run) => run(jobs)))
  })
}

export async function benchJobs(print: Print): Promise<void> {
  print(
    `jobs      four servers at 85 % load, ${PLAN.jobs} jobs of ${PLAN.meanMs} ms on average; the same jobs in virtual time and in real processes`,
  )
  const indented = (text: string): void => print(`          ${text}`)
  for (const text of formatPolicyResults(await measureJobs(PLAN, balancerConfigs(PLAN), indented))) indented(text)
}

export function formatPolicyResults(rows: readonly PolicyResult[]): readonly string[] {
  const head = ['response time, in mean job durations', ...STATISTICS.flatMap(({ name }) => [`${name}: simulated`, 'real'])]
  const cells = rows.map(({ name, real, simulated: runs }) => [
    name,
    ...STATISTICS.flatMap(({ of }) => [
      `${mean(runs.map(of)).toFixed(2)} ± ${standardDeviation(runs.map(of)).toFixed(2)}`,
      of(real).toFixed(2),
    ]),
  ])
  const orders = STATISTICS.map(({ name: figure, of }) => {
    const compared = rows.map(({ name, real, simulated: runs }) => ({ name, simulated: runs.map(of), measured: of(real) }))
    const { swapped, equal } = compareRankings(compared)
    const verdict = swapped.length === 0 ? 'the same order' : `not the same order: ${formatPairs(swapped)} changed places`
    return `${figure}: ${verdict}${equal.length === 0 ? '' : `; equal within the margin: ${formatPairs(equal)}`}`
  })
  // Policies that queue jobs at the balancer have far higher times outside the server. The median over all policies discounts them.
  const awayMs = median(rows.map((row) => median(row.awayMs)))
  const overheadNote = `a job spent ${awayMs.toFixed(1)} ms outside its server (median); this time is longer on a busy machine`
  return [...alignColumns([head, ...cells], (column) => column > 0), ...orders, overheadNote]
}

const formatPairs = (pairs: readonly RankedPair[]): string => pairs.map((pair) => pair.join(' and ')).join(', ')
