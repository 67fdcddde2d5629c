/** What Spark adds to the lab: values that `expect` can test, the `lineage` command, live checks and the requests of `load`. */

import type { ClusterInspector, LoadContext, ModeCheck, ModeCommandSpec, ModeRequest, SubjectSpec } from '../../../protocol/mode.ts'
import { clusterSubject, hiddenInTable, processSubject, textSubject } from '../../../protocol/mode-subjects.ts'
import { DEFAULT_WORK } from '../client.ts'
import { isSparkJob, type SparkJobStatus } from '../mapreduce/coordinator/coordinator-status.ts'
import { bestCoordinatorStatus, fetchCoordinatorStatus } from '../mapreduce/view.ts'
import { asJobServerStatus } from '../view.ts'

const NO_JOB = 'the last job is not a Spark job. To run a Spark job, type: job ranks rounds=10'
const NO_DRIVER = "cannot get the job's status: no coordinator answers"
/** How long a check waits for a coordinator that is restarting or being elected. */
const CHECK_WITHIN_MS = 5_000

/** Asks the coordinators for the last job. Returns a sentence for the user if there is no Spark job to show. */
async function fetchSparkJob(cluster: ClusterInspector): Promise<SparkJobStatus | string> {
  const status = await fetchCoordinatorStatus(cluster)
  return isSparkJob(status) ? status : status === null ? NO_DRIVER : NO_JOB
}

function jobSubject(name: string, help: string, read: (status: SparkJobStatus) => number): SubjectSpec {
  return clusterSubject(name, help, (_, processes) => {
    const status = bestCoordinatorStatus(processes)
    return isSparkJob(status) ? read(status) : null
  })
}

export const subjects: readonly SubjectSpec[] = [
  jobSubject('round', 'the round that the last Spark job has reached', ({ spark }) => Math.min(spark.roundMs.length + 1, spark.rounds)),
  jobSubject('recomputed', 'how many lost partitions the last Spark job has computed again', ({ spark }) => spark.recomputed),
  hiddenInTable(
    processSubject(
      'cached',
      'how many partitions of a Spark job a server has in its cache',
      ({ status }) => asJobServerStatus(status)?.cached ?? null,
    ),
  ),
  numberedSubject('round-ms', 'how many milliseconds a round of the last Spark job took: round-ms(6)', ({ spark }) => spark.roundMs),
  numberedSubject('cached-at', 'the server that caches a partition, according to the driver: cached-at(3)', ({ spark }) => spark.cachedAt),
]

function numberedSubject(name: string, help: string, list: (status: SparkJobStatus) => readonly (string | number | null)[]): SubjectSpec {
  return textSubject(name, help, async (cluster, key) => {
    const status = await fetchSparkJob(cluster)
    return typeof status === 'string' ? null : (list(status)[Number(key) - 1] ?? null)
  })
}

export const lineageCommand: ModeCommandSpec = {
  name: 'lineage',
  usage: ['lineage [PART]'],
  help: 'the input of each round of the last Spark job, and the lost partitions',
  examples: ['lineage', 'lineage 3'],
  kind: 'view',
  args: { 'PART?': 'count' },
  run: async (cluster, { PART }) => {
    const status = await fetchSparkJob(cluster)
    if (typeof status === 'string') return { ok: false, code: status === NO_DRIVER ? 'no-coordinator' : null, why: status }
    const partition = PART === undefined ? null : Number(PART) - 1
    if (partition !== null && status.spark.cachedAt[partition] === undefined)
      return { ok: false, code: null, why: `there is no part ${PART}: the job has parts 1 to ${status.spark.partitions}` }
    const { formatLineage } = await import('./lineage-text.ts')
    return { ok: true, lines: formatLineage(status, partition) }
  },
}

function liveCheck(name: string, help: string, check: 'checkSameResult' | 'checkOnlyLost'): ModeCheck {
  return {
    name,
    help,
    appliesTo: async (cluster) => {
      const status = await fetchCoordinatorStatus(cluster)
      return isSparkJob(status) && status.state === 'done'
    },
    withinMs: () => CHECK_WITHIN_MS,
    reads: 'states',
    liveness: async (cluster) => {
      const status = await fetchSparkJob(cluster)
      return typeof status === 'string' ? { holds: false, why: status } : (await import('./guarantees.ts'))[check](status)
    },
  }
}

export const liveChecks: readonly ModeCheck[] = [
  liveCheck('same-result', 'the last Spark job has the same result as a single process would compute', 'checkSameResult'),
  liveCheck('only-lost', 'the last Spark job recomputed only partitions that were lost and still needed', 'checkOnlyLost'),
]

/** Turns the names `sums` and `ranks` in the mix of `load` into small Spark jobs. */
export function sparkLoadRequest({ f }: LoadContext): ModeRequest | null {
  if (f !== 'sums' && f !== 'ranks') return null
  return { f: 'job', key: f, value: DEFAULT_WORK, options: { rounds: '3', parts: '4' } }
}
