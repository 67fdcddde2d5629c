/** Measures the time from starting the built CLI with five nodes to the first acknowledged write, and the memory of each node. */
import { processStarter } from '../cluster/process/execa-spawn.ts'
import { packagePath } from '../package.ts'
import { formatQuantiles, quantile } from './measurement/quantiles.ts'
import { createScratchFolder } from './measurement/scratch-folder.ts'

const ROUNDS = 15

export async function benchStart(print: (line: string) => void): Promise<void> {
  const firstWriteMs: number[] = []
  const rss: number[] = []
  for (let round = 0; round < ROUNDS; round++) {
    const sample = await measureOneStart()
    firstWriteMs.push(sample.ms)
    rss.push(...sample.rssMb)
  }
  print(`start     process start to first write answered, 5 nodes: ${formatQuantiles(firstWriteMs)}`)
  print(`          resident memory of a node after it: median ${quantile(rss, 0.5).toFixed(0)} MB, most ${Math.max(...rss).toFixed(0)} MB`)
}

const COMMAND = packagePath('bin/splitbrain.js')

async function measureOneStart(): Promise<{ readonly ms: number; readonly rssMb: readonly number[] }> {
  const start = await processStarter()
  const folder = createScratchFolder()
  const startedMs = performance.now()
  const child = start([process.execPath, COMMAND, '--plain'], { cwd: folder.path, stdio: ['pipe', 'pipe', 'inherit'], env: process.env })
  child.stdin?.end('put city Oslo\nmetrics\n')
  let text = ''
  let ms = Number.NaN
  child.stdout?.on('data', (chunk: Buffer) => {
    text += chunk.toString()
    if (Number.isNaN(ms) && /^ok/m.test(text)) ms = performance.now() - startedMs
  })
  const { exitCode, cause } = await child
  folder.remove()
  if (exitCode !== 0 || Number.isNaN(ms)) throw new Error(`the lab ended with ${exitCode}: ${text}`, { cause })
  const row = /^rss-bytes\s+(.*)$/m.exec(text)?.[1] ?? ''
  const rssMb = row.split(/\s+/).map((bytes) => Number(bytes) / 1e6)
  return { ms, rssMb: rssMb.filter((mb) => Number.isFinite(mb)) }
}
