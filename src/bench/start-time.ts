/** Measures the time from starting the built CLI with five nodes to the first acknowledged write, and the memory of each node. */
import { timeFirstWrite } from './measurement/first-write.ts'
import { formatQuantiles, quantile } from './measurement/quantiles.ts'
import { inScratchFolder } from './measurement/scratch-folder.ts'

const ROUNDS = 15

export async function benchStart(print: (line: string) => void, rounds = ROUNDS): Promise<void> {
  const firstWriteMs: number[] = []
  const rss: number[] = []
  for (let round = 0; round < rounds; round++) {
    const sample = await measureOneStart()
    firstWriteMs.push(sample.ms)
    rss.push(...sample.rssMb)
  }
  print(`start     time from process start to the first answered write, 5 nodes: ${formatQuantiles(firstWriteMs)}`)
  print(`          resident memory of a node after it: median ${quantile(rss, 0.5).toFixed(0)} MB, max ${Math.max(...rss).toFixed(0)} MB`)
}

async function measureOneStart(): Promise<{ readonly ms: number; readonly rssMb: readonly number[] }> {
  const { ms, text } = await inScratchFolder(({ folder }) => timeFirstWrite(folder, [], 'metrics\n'))
  const row = /^rss-bytes\s+(.*)$/m.exec(text)?.[1] ?? ''
  const rssMb = row.split(/\s+/).map((bytes) => Number(bytes) / 1e6)
  return { ms, rssMb: rssMb.filter((mb) => Number.isFinite(mb)) }
}
