/**
 * `bench nodes`: starts 100 Dynamo processes and measures the time until they run, agree on the ring and serve requests. Also reports
 * memory per node, leftover processes, and CPU time, which depends less on other load than wall time.
 */
import { performance } from 'node:perf_hooks'
import { setTimeout as pause } from 'node:timers/promises'
import type { Lab } from '../lab/lab.ts'
import { nodeIds } from '../protocol/endpoint-ids.ts'
import type { NodeView } from '../protocol/mode.ts'
import { openLabFor } from '../runner/open-lab.ts'
import { processExists } from '../util/io/process-identity.ts'
import { cpuSeconds, memoryMb } from './measurement/process-usage.ts'
import { quantile } from './measurement/quantiles.ts'
import { createScratchFolder } from './measurement/scratch-folder.ts'

const NODES = 100
const CLIENTS = 10
const POLL_MS = 100
/** Longer timeouts, because a hundred processes on a few shared cores sometimes stall for a second and must not be taken for dead. */
const LONG_TIMEOUTS = { 'detector-timeout': '2s', 'forward-timeout': '1s' }
const WAIT_LIMIT_MS = 120_000

export async function benchNodes(print: (line: string) => void): Promise<void> {
  const folder = createScratchFolder()
  const startedMs = performance.now()
  // Start the cluster as two halves that know of each other only through the seed node n1, so that gossip has to merge them.
  const ids = nodeIds(NODES)
  const founders = [ids.slice(0, NODES / 2), ids.slice(NODES / 2)].map((half) => half.join(',')).join('/')
  const settings = { founders, seeds: 'n1', ...LONG_TIMEOUTS }
  const lab = await openLabFor({ mode: 'dynamo', nodes: NODES, settings, realTime: true, baseDir: folder.path })
  const pids = [...lab.run.cluster.pids().values()]
  const formatElapsed = (): string => {
    const wall = (performance.now() - startedMs) / 1000
    return `${wall.toFixed(1)} s (processor ${cpuSeconds(pids).toFixed(1)} s by nodes, ${cpuSeconds([process.pid]).toFixed(1)} s by the lab)`
  }
  try {
    const timeouts = Object.entries(LONG_TIMEOUTS).map(([name, value]) => `${name}=${value}`)
    print(`nodes     ${NODES} processes started: ${formatElapsed()}; ${timeouts.join(' ')}`)
    await waitUntil('the same membership map on every node', async () => {
      await lab.run.refresh()
      return haveSameRing(lab.run.views())
    })
    print(`          the same membership map on every node: ${formatElapsed()}`)
    await waitUntil('every node serves', () => allNodesServe(lab))
    print(`          a write through each node, read through another: ${formatElapsed()}`)
    for (const [name, field] of [
      ['resident', 'Rss'],
      ['its own share', 'Pss'],
    ] as const) {
      const mb = pids.map((pid) => memoryMb(pid, field)).filter(Number.isFinite)
      if (mb.length > 0)
        print(`          memory of a node, ${name}: median ${quantile(mb, 0.5).toFixed(0)} MB, max ${Math.max(...mb).toFixed(0)} MB`)
    }
  } finally {
    await lab.close()
    const survivors = pids.filter(processExists)
    print(`          processes left behind: ${survivors.length === 0 ? 'none' : survivors.join(' ')}`)
    folder.remove()
  }
}

function haveSameRing(views: readonly NodeView[]): boolean {
  const maps = views.map(({ status }) => (typeof status === 'object' && status !== null ? (status as Record<string, unknown>) : {}))
  const complete = maps.every(({ members }) => Array.isArray(members) && members.length === views.length)
  return complete && new Set(maps.map(({ mapDigest }) => mapDigest)).size === 1
}

async function allNodesServe({ run }: Lab): Promise<boolean> {
  const results = nodeIds(NODES).map(async (via, i) => {
    const client = `c${i % CLIENTS}`
    const key = `bench${i}`
    const put = await run.operate(client, { f: 'put', key, value: via, timeoutMs: 10_000, via })
    const got = await run.operate(client, { f: 'get', key, value: null, timeoutMs: 10_000, via: `n${((i + 1) % NODES) + 1}` })
    // The put was acknowledged and R + W > N, so the read must return its value.
    return put.outcome === 'ok' && got.value === via
  })
  return (await Promise.all(results)).every((right) => right)
}

async function waitUntil(what: string, condition: () => Promise<boolean>): Promise<void> {
  const end = performance.now() + WAIT_LIMIT_MS
  while (!(await condition())) {
    if (performance.now() > end) throw new Error(`timed out after ${WAIT_LIMIT_MS / 1000} s waiting for: ${what}`)
    await pause(POLL_MS)
  }
}
