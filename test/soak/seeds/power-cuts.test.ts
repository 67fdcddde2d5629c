/**
 * Cuts the power at every possible point of a run. The node must recover from whatever its disk holds, with every acknowledged write. The
 * cluster has one node, so no peer can supply missing data.
 */
import { expect, test } from 'vitest'
import { findMode } from '../../../src/modes/core-modes.ts'
import type { Stream } from '../../../src/protocol/machine.ts'
import type { MachineMode } from '../../../src/protocol/machine-mode.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import type { Datagram, DiskWrite, StoredStream } from '../../../src/runtime/node/host-interface.ts'
import type { NodeCore } from '../../../src/runtime/node/node-core.ts'
import { defaultSettings } from '../../../src/sim/runner/scenario.ts'
import { SimDisk } from '../../../src/sim/world/disk.ts'
import { makeCore } from '../../runtime/node/support.ts'

const KEYS = ['k1', 'k2', 'k3']
const STEP_US = 200
const SEGMENT_BYTES = 2_000

type Stored = Record<Stream, StoredStream>
type Settings = Readonly<Record<string, string>>

/** For each key, the last number whose write was acknowledged to the client. */
type Told = ReadonlyMap<string, number>

function nodeOf(mode: MachineMode, settings: Settings, incarnation: number): NodeCore {
  const random = seededRandom(`n1/${incarnation}`)
  const machine = mode.createNode({ id: 'n1', members: ['n1'], settings, bug: 'none', random })
  return makeCore('n1', machine, { incarnation, segmentBytes: SEGMENT_BYTES })
}

/** Returns the disk contents after a torn write, of which only the first `length` bytes reached the disk. */
function torn(stored: Stored, { stream, segment, offset, bytes }: DiskWrite, length: number): Stored {
  const { segments, mark } = stored[stream]
  const part = bytes.subarray(0, length)
  const last = segments.at(-1)
  const cut =
    segment === offset && offset > 0
      ? [...segments, { offset, bytes: part }]
      : [...segments.slice(0, -1), { offset: segment, bytes: Uint8Array.from([...(last?.bytes ?? []), ...part]) }]
  return { ...stored, [stream]: { segments: cut, mark } }
}

/** Recovers a node from `stored`, and returns whether every key reaches a value at least as new as the acknowledged one. */
function hasAll(mode: MachineMode, settings: Settings, stored: Stored, told: Told): boolean {
  const core = nodeOf(mode, settings, 2)
  core.recover(stored, false)
  for (let nowUs = 0; nowUs < 1_000_000; nowUs = Math.max(nowUs + STEP_US, Math.min(core.deadlineUs, 1_000_000))) {
    for (const { stream, upTo } of core.turn(nowUs, 0).writes) core.stored(stream, upTo)
    const shown = [...told].filter(
      ([key, n]) => Number((core.inspect({ what: 'peek', key }) as { value: string | null } | null)?.value ?? -1) >= n,
    )
    if (shown.length === told.size) return true
  }
  return false
}

interface Run {
  /** The number of points at which the power was cut. `dropCuts` counts those that fall within a segment deletion. */
  readonly cuts: number
  readonly dropCuts: number
}

/** Runs one client through `writes` sequential writes, and calls `cut` at every point where the power could fail. */
function record(mode: MachineMode, settings: Settings, writes: number, cut: (stored: Stored, told: Told) => void): Run {
  const node = nodeOf(mode, settings, 1)
  const machine = mode.createClient({ id: 'c1', nodes: ['n1'], settings, random: seededRandom('c1') })
  const client = makeCore('c1', machine, { durable: false })
  const disk = new SimDisk(seededRandom('disk'), seededRandom('drops'))
  const told = new Map<string, number>()
  let [cuts, dropCuts, asked] = [0, 0, 0]
  const check = (stored: Stored): void => {
    cuts++
    cut(stored, told)
  }
  const ask = (): void => {
    const operation = { id: ++asked, f: 'put', key: KEYS[asked % KEYS.length] ?? '', value: String(asked), timeoutUs: 60_000_000 }
    client.control({ type: 'invoke', operation })
  }
  const carry = (to: NodeCore, datagrams: readonly Datagram[]): void => {
    for (const { bytes } of datagrams) to.receive(to === node ? 'c1' : 'n1', bytes)
  }
  for (const core of [node, client]) core.recover(disk.read(), false)
  ask()
  for (let nowUs = 0; told.size < KEYS.length || asked <= writes; nowUs += STEP_US) {
    const turn = node.turn(nowUs, 0)
    for (const drop of turn.drops) {
      disk.drop(drop)
      for (let more = true; more; dropCuts++) {
        more = disk.dropStep(drop.stream)
        check(disk.read())
      }
    }
    for (const write of turn.writes) {
      disk.begin(write)
      for (const length of [0, 1, write.bytes.length >> 1, write.bytes.length - 1, write.bytes.length]) {
        check(torn(disk.read(), write, length))
      }
      disk.complete(write.stream)
      check(disk.read())
      node.stored(write.stream, write.upTo)
    }
    carry(client, turn.datagrams)
    const said = client.turn(nowUs, 0)
    carry(node, said.datagrams)
    for (const { id, outcome } of said.results) {
      expect(outcome).toBe('ok')
      told.set(KEYS[id % KEYS.length] ?? '', id)
      ask()
    }
  }
  return { cuts, dropCuts }
}

test.each([
  ['raft', { 'snapshot-after': '20', 'keep-tail': '5' }],
  ['dynamo', { n: '1', r: '1', w: '1', 'clean-at': '4kb' }],
])('%s: after a power cut at any point, the next incarnation has every acknowledged write', (name, changes) => {
  const mode = findMode(name)
  if (mode === null) return expect.fail(`no mode ${name}`)
  const settings = { ...defaultSettings(mode), ...changes }
  const { cuts, dropCuts } = record(mode, settings, 150, (stored, told) => {
    if (!hasAll(mode, settings, stored, told)) expect.fail(`lost: ${JSON.stringify([...told])}`)
  })
  expect(cuts).toBeGreaterThan(500)
  expect(dropCuts).toBeGreaterThan(3)
})
