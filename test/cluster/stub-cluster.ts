/** A stub mode, network shim and run folder for testing process supervision without a protocol or a worker thread. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { onTestFinished } from 'vitest'
import { Cluster } from '../../src/cluster/cluster.ts'
import type { ClusterEvent, ClusterOptions } from '../../src/cluster/cluster-types.ts'
import type { DriverOptions } from '../../src/drivers/driver.ts'
import { MachineDriver } from '../../src/drivers/machine/driver.ts'
import type { UdpRelay } from '../../src/network/types.ts'
import { emptyOutput } from '../../src/protocol/machine.ts'
import type { MachineMode } from '../../src/protocol/machine-mode.ts'
import { RunClock } from '../../src/util/io/run-clock.ts'

export const TOY_COMMAND = [process.execPath, fileURLToPath(new URL('./fixtures/toy-node.mjs', import.meta.url))]

const machine = { step: () => emptyOutput(), inspect: () => null }

export const TOY_MODE: MachineMode = {
  name: 'toy',
  settings: [],
  presets: {},
  bugs: [],
  operations: ['get'],
  createNode: () => machine,
  createClient: () => machine,
  subjects: [],
  checks: [],
  health: {
    predict: () => ({ state: 'healthy', uncertain: false, spare: 0, why: 'toy' }),
    summarize: () => ({ leader: null, term: null, concern: { kind: 'unclear', why: 'nobody leads now' } }),
  },
  display: { describeEvent: () => null },
}

/** A network shim that records the calls it receives, in order. */
export interface FakeRelay extends UdpRelay {
  readonly calls: string[]
  readonly attached: Map<string, number>
}

export function fakeRelay(): FakeRelay {
  const calls: string[] = []
  const attached = new Map<string, number>()
  let next = 40_000
  return {
    calls,
    attached,
    open: async (id) => {
      calls.push(`open ${id}`)
      return next++
    },
    attach: async (id, port) => {
      calls.push(`attach ${id}`)
      attached.set(id, port)
    },
    detach: async (id) => {
      calls.push(`detach ${id}`)
      attached.delete(id)
    },
    apply: async () => 0,
    release: async () => ({}),
    report: async () => ({ links: {}, strangers: 0, socketErrors: 0, kernelDrops: null, stallMs: 0, receiveBufferBytes: 0 }),
    delays: async () => ({}),
    trace: async () => ({ records: [], lost: 0 }),
    setTransitTime: async () => {},
    transitReport: async () => ({ departures: [], ended: [], nextMs: Number.POSITIVE_INFINITY, packets: 0 }),
    dropInFlight: async () => false,
    onFailure: () => {},
    close: async () => {},
  }
}

export function scratchDir(): string {
  const dir = mkdtempSync(join(tmpdir(), 'splitbrain-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
  return dir
}

export type MachineClusterOptions = DriverOptions & Pick<ClusterOptions, 'before' | 'onEvent'> & { readonly relay: UdpRelay }

/** Opens a cluster with the machine driver. The caller closes the relay. */
export async function openMachineCluster(options: MachineClusterOptions): Promise<{ cluster: Cluster; driver: MachineDriver }> {
  const driver = new MachineDriver(options, options.relay)
  const cluster = await Cluster.open({ ...options, nodes: driver.nodes, createLauncher: (context) => driver.createLauncher(context) })
  return { cluster, driver }
}

export interface Toy {
  readonly driver: MachineDriver
  readonly cluster: Cluster
  readonly relay: FakeRelay
  readonly events: ClusterEvent[]
  readonly dir: string
}

/** Opens a cluster of stub nodes, which is closed when the test ends. */
export async function openToy(nodes: number, options: Partial<MachineClusterOptions> = {}): Promise<Toy> {
  const relay = fakeRelay()
  const events: ClusterEvent[] = []
  const dir = options.runDir ?? scratchDir()
  const { cluster, driver } = await openMachineCluster({
    mode: TOY_MODE,
    nodes,
    settings: {},
    sync: 'always',
    seed: '7',
    runDir: dir,
    runId: 1,
    clock: new RunClock(),
    relay,
    command: TOY_COMMAND,
    onEvent: (event) => events.push(event),
    ...options,
  })
  onTestFinished(() => cluster.close())
  return { cluster, driver, relay, events, dir }
}

export function livesOf(dir: string, id: string): number {
  return readFileSync(join(dir, 'data', id, 'lives')).length
}
