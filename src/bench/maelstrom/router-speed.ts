/** Measures the router for Maelstrom nodes: its throughput against a bare copy loop, and the delay that it adds to the configured latency. */
import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Cluster } from '../../cluster/cluster.ts'
import { MaelstromDriver } from '../../drivers/maelstrom/driver.ts'
import { maelstrom } from '../../modes/maelstrom/mode.ts'
import type { Settings } from '../../protocol/mode.ts'
import { RunClock } from '../../util/io/run-clock.ts'
import { compareInterleaved, median } from '../measurement/interleaved-rounds.ts'
import { quantile } from '../measurement/quantiles.ts'
import { inScratchFolder } from '../measurement/scratch-folder.ts'
import { startCopyLoop } from './copy-loop.ts'
import { writeForwardingNode } from './forwarding-node.ts'

/** Starts Maelstrom nodes under the supervisor and the driver alone, without the rest of a lab. */
export interface BareCluster {
  readonly driver: MaelstromDriver
  readonly cluster: Cluster
  close(): Promise<void>
}

export async function openBareCluster(runDir: string, nodes: number, settings: Settings): Promise<BareCluster> {
  const shared = { mode: maelstrom, settings, seed: '1', runDir, clock: new RunClock() }
  const driver = new MaelstromDriver({ ...shared, nodes, runId: 1, sync: 'never' })
  try {
    const createLauncher = driver.createLauncher.bind(driver)
    const cluster = await Cluster.open({ ...shared, nodes: driver.nodes, createLauncher, onEvent: () => {} })
    return { driver, cluster, close: () => cluster.close().then(() => driver.close()) }
  } catch (error) {
    await driver.close()
    throw error
  }
}

type Print = (line: string) => void

export interface MaelstromBenchSize {
  readonly rounds: number
  readonly sliceMs: number
  readonly delayNodes: number
  readonly delayRunMs: number
}

const FULL_SIZE: MaelstromBenchSize = { rounds: 3, sliceMs: 300, delayNodes: 25, delayRunMs: 6_000 }
const THROUGHPUT_NODES = 5
const THROUGHPUT_TOKENS_PER_NODE = 16
const LATENCY_MS = 100
/** With 25 nodes this makes 3,000 messages a second, which is the most that challenge 3d allows. */
const DELAY_TOKENS_PER_NODE = 12

export function benchMaelstrom(print: Print, size = FULL_SIZE): Promise<void> {
  return inScratchFolder(async ({ folder }) => {
    const program = writeForwardingNode(folder)
    await measureThroughput(print, join(folder, 'throughput'), program, size)
    await measureDelay(print, join(folder, 'delay'), program, size)
  })
}

async function measureThroughput(print: Print, runDir: string, program: string, { rounds, sliceMs }: MaelstromBenchSize): Promise<void> {
  const args = [program, String(THROUGHPUT_TOKENS_PER_NODE)]
  const settings = { workload: 'echo', bin: process.execPath, args: JSON.stringify(args) }
  const { driver, cluster, close } = await openBareCluster(runDir, THROUGHPUT_NODES, settings)
  const loop = await startCopyLoop(runDir, THROUGHPUT_NODES, [process.execPath, ...args]).catch(async (error: unknown) => {
    await close()
    throw error
  })
  try {
    // Only one of the two rings runs at a time. The other one's processes are stopped.
    const perSecond = async (count: () => number): Promise<number> => {
      const [before, fromMs] = [count(), performance.now()]
      await pause(sliceMs)
      return ((count() - before) * 1000) / (performance.now() - fromMs)
    }
    const routed = async (): Promise<number> => {
      loop.signal('SIGSTOP')
      await cluster.wake(driver.nodes)
      return perSecond(() => driver.network.counts().servers.recvCount)
    }
    const copied = async (): Promise<number> => {
      await cluster.sleep(driver.nodes)
      loop.signal('SIGCONT')
      return perSecond(loop.copied)
    }
    // The first round warms up the compilers, and is discarded.
    await compareInterleaved(1, routed, copied, Number, 3)
    const { first, second, ratios } = await compareInterleaved(rounds, routed, copied, Number)
    const formatted = ratios.map((ratio) => ratio.toFixed(2)).join(' ')
    print(`maelstrom router speed relative to a bare loop that copies lines: ${median(ratios).toFixed(2)} (rounds ${formatted}; goal 0.70)`)
    print(
      `          ${Math.round(median(first))} against ${Math.round(median(second))} messages a second, ${THROUGHPUT_NODES} forwarding nodes`,
    )
  } finally {
    await Promise.all([loop.close(), close()])
  }
}

async function measureDelay(print: Print, runDir: string, program: string, { delayNodes, delayRunMs }: MaelstromBenchSize): Promise<void> {
  const args = JSON.stringify([program, String(DELAY_TOKENS_PER_NODE), 'timed'])
  const settings = { workload: 'echo', bin: process.execPath, args, latency: `${LATENCY_MS}ms` }
  const { driver, close } = await openBareCluster(runDir, delayNodes, settings)
  try {
    const logs = driver.nodes.map((id) => join(runDir, 'nodes', `${id}.log`))
    // Leave out the first samples, which were taken while the nodes started.
    await pause(delayRunMs / 3)
    const offsets = logs.map((log) => statSync(log).size)
    await pause(delayRunMs)
    const lines = logs.flatMap((log, i) => readFileSync(log, 'latin1').slice(offsets[i]).split('\n').slice(1, -1))
    const addedMs = lines.map((line) => Number(line) - LATENCY_MS)
    const [p50, p99] = [0.5, 0.99].map((q) => quantile(addedMs, q).toFixed(1))
    print(`          delay added to a latency of ${LATENCY_MS} ms, from a node's write to the next node's read, ${delayNodes} nodes:`)
    print(`          p50 ${p50} ms, p99 ${p99} ms (goal 5 ms), of ${addedMs.length} messages`)
  } finally {
    await close()
  }
}
