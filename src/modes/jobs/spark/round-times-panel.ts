/** Draws the duration of each finished round of a Spark job as a bar. */
import type { PicturePanel, PictureRow } from '../../../protocol/public/picture-types.ts'
import type { SparkJobStatus } from '../mapreduce/coordinator/coordinator-status.ts'
import { isCheckpointRound } from './job-options.ts'

export function roundTimesPanel({ spark }: SparkJobStatus): PicturePanel {
  const longestMs = Math.max(...spark.roundMs)
  const rows = spark.roundMs.map((ms, at): PictureRow => {
    const text = isCheckpointRound(spark, at + 1) ? 'checkpoint' : ''
    const rest = ms < longestMs ? [{ text: '', style: 'dim', size: longestMs - ms } as const] : []
    return { label: `round ${at + 1}: ${(ms / 1_000).toFixed(1)} s`, items: [{ text, colour: 0, size: ms }, ...rest] }
  })
  return { title: 'Time for each round', rows }
}
