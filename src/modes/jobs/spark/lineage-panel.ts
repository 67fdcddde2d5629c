/** Draws the lineage of a Spark job with narrow dependencies: what each partition of the latest round is computed from, and where. */

import type { PictureItem, PicturePanel, PictureVertex } from '../../../protocol/public/picture-types.ts'
import type { SparkJobStatus } from '../mapreduce/coordinator/coordinator-status.ts'
import { partitionStateOf } from './partition-grid.ts'

const MAX_PARTITIONS = 6

export function lineagePanel(status: SparkJobStatus): PicturePanel {
  const { spark } = status
  const parts = Array.from({ length: Math.min(MAX_PARTITIONS, spark.partitions) }, (_, part) => part)
  const round = Math.min(spark.rounds, spark.roundMs.length + 1)
  const tree = parts.flatMap((part): PictureVertex[] => {
    const input = { id: `input ${part}`, item: `input ${part + 1}` }
    const cached = spark.cache ? [{ id: `cache ${part}`, parent: input.id, item: cacheItem(status, part) }] : []
    const { state, worker } = partitionStateOf(status, round, part)
    const text = `round ${round}${worker === null ? '' : ` at ${worker}`}`
    return [input, ...cached, { id: `round ${part}`, parent: (cached[0] ?? input).id, item: { text, tentative: state !== 'done' } }]
  })
  return { title: 'Lineage: each box is computed from the one on its left', tree }
}

/** A worker reads a part of the input again when it takes the part over from another. */
function cacheItem(status: SparkJobStatus, part: number): PictureItem {
  const { tasks, spark } = status
  const workers = tasks.flatMap(({ attempts }, at) => (at % spark.partitions === part ? attempts.map(([, worker]) => worker) : []))
  const holder = spark.result === null ? spark.cachedAt[part] : workers.at(-1)
  const [first] = workers
  if (holder == null) return spark.roundMs.length === 0 ? { text: 'not read yet', tentative: true } : { text: 'cache lost', style: 'bad' }
  return holder === first ? `cached at ${holder}` : { text: `read again at ${holder}`, style: 'warn' }
}
