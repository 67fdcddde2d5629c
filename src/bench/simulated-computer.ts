/** Measures how fast virtual time passes on the simulated computer, and whether its memory grows when a lab is repeated. */

import { exitOfSuite } from '../report/exit-codes.ts'
import type { RunEvent } from '../report/result.ts'
import { type RunLabsRequest, runLabs } from '../runner/run-labs.ts'
import { openSimulatedLab } from '../simulated-lab/open-simulated.ts'
import { runSimulatedLab } from '../simulated-lab/thread-pool.ts'
import { residentBytes } from '../util/io/procfs.ts'
import { runOrThrow } from './measurement/bench-lab.ts'
import { quantile } from './measurement/quantiles.ts'
import { inScratchFolder } from './measurement/scratch-folder.ts'

interface Workload {
  readonly name: string
  readonly commands: readonly string[]
  /** The virtual time that is measured. */
  readonly seconds: number
}

const WORKLOADS: readonly Workload[] = [
  { name: 'idle', commands: [], seconds: 60 },
  { name: '100 operations a second and chaos', commands: ['load start rate=100/s', 'chaos start'], seconds: 30 },
]
/** The virtual time that passes before the measurement, so that V8 has compiled the hot code. */
const WARM_UP_SECONDS = 10

const FEW_REPEATS = 20
const MANY_REPEATS = 200
/** Resident memory rises and falls with garbage collection, so a figure is the median of this many repeats. */
const MEMORY_SAMPLES = 10
const REPEATED_LAB = `---
mode: raft
nodes: 3
preset: fast
seed: 1
---
# A failover

\`\`\`lab
> put x 1
> kill leader
> put x 2
\`\`\`
`

export async function benchSimulatedComputer(print: (line: string) => void): Promise<void> {
  // Memory comes first, because the other measurements leave garbage in this process.
  const megabytes = await residentMbAfterEachRepeat()
  const after = (repeats: number): string =>
    `${quantile(megabytes.slice(repeats - MEMORY_SAMPLES, repeats), 0.5).toFixed(0)} MB after ${repeats}`
  print(`simulated resident memory: ${after(FEW_REPEATS)} repeats of one lab, ${after(MANY_REPEATS)}`)
  for (const workload of WORKLOADS) {
    const { virtualMs, realMs, cpuMs } = await measureTimes(workload)
    const ratio = (ms: number): string => (virtualMs / ms).toFixed(1)
    print(`          five Raft nodes, ${workload.name}: ${ratio(realMs)} times real time, ${ratio(cpuMs)} times processor time`)
  }
}

function measureTimes({ commands, seconds }: Workload): Promise<{ virtualMs: number; realMs: number; cpuMs: number }> {
  return inScratchFolder(async ({ folder, use }) => {
    const { lab, computer } = await openSimulatedLab({ mode: 'raft', nodes: 5, seed: 1, baseDir: folder }, { pace: 'fast' })
    await runOrThrow(use(lab), 'expect healthy', ...commands, `wait ${WARM_UP_SECONDS}s`)
    const start = { virtualMs: computer.nowMs, realMs: performance.now(), cpu: process.cpuUsage() }
    await runOrThrow(lab, `wait ${seconds}s`)
    const { user, system } = process.cpuUsage(start.cpu)
    return { virtualMs: computer.nowMs - start.virtualMs, realMs: performance.now() - start.realMs, cpuMs: (user + system) / 1000 }
  })
}

/** Takes the path of `run --simulated --repeat`, so the figures include the lab's thread and the results that are kept. */
function residentMbAfterEachRepeat(): Promise<readonly number[]> {
  return inScratchFolder(async ({ folder }) => {
    const megabytes: number[] = []
    const onEvent = ({ type }: RunEvent): void => {
      if (type === 'suite-end') megabytes.push(residentBytes() / 1e6)
    }
    const request: RunLabsRequest = {
      paths: ['-'],
      stdin: REPEATED_LAB,
      tags: [],
      jobs: 1,
      repeat: MANY_REPEATS,
      untilFail: false,
      bail: true,
      seed: null,
      patience: 1,
      update: false,
      baseDir: folder,
      simulated: true,
      runSimulated: runSimulatedLab,
    }
    const { suites } = await runLabs(request, onEvent, new AbortController().signal)
    const failed = suites.find((suite) => exitOfSuite(suite) !== 0)
    if (failed !== undefined) throw new Error(`the repeated lab did not pass with timing ${failed.simulated?.timing}`)
    return megabytes
  })
}
