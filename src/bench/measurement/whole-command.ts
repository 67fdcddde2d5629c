/** Measures the time and the peak memory of a command with all its processes. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { processStarter } from '../../cluster/process/execa-spawn.ts'

/** Preloaded into every process of a command, so that each records its peak resident memory in kB as it exits. */
const RECORD_PEAK = `if (require('node:worker_threads').isMainThread)
  process.on('exit', () => require('node:fs').appendFileSync(__dirname + '/peaks', process.resourceUsage().maxRSS + '\\n'))`

export interface CommandCost {
  readonly seconds: number
  readonly peakMb: number
}

/** Runs Node with `args`. The peak is the sum over all of its processes. */
export async function measureCommand(folder: string, args: readonly string[]): Promise<CommandCost> {
  const start = await processStarter()
  const [preload, peaks] = [join(folder, 'record-peak.cjs'), join(folder, 'peaks')]
  writeFileSync(preload, RECORD_PEAK)
  writeFileSync(peaks, '')
  const env = { ...process.env, NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --require ${JSON.stringify(preload)}` }
  const startedMs = performance.now()
  const { exitCode, cause } = await start([process.execPath, ...args], { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'], env }).result
  const seconds = (performance.now() - startedMs) / 1000
  if (exitCode !== 0) throw new Error(`the measured command exited with code ${exitCode}`, { cause })
  const peakKb = readFileSync(peaks, 'utf8')
    .split('\n')
    .reduce((sum, line) => sum + Number(line), 0)
  return { seconds, peakMb: Math.round((peakKb * 1024) / 1e6) }
}
