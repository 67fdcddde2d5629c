/** A harness that runs the failover monitor alone and feeds it scripted pings. */
import { expect } from 'vitest'
import type { MonitorStatus } from '../../../src/modes/primary/failover/monitor-status.ts'
import type { Ping, PrimaryPeerMessage } from '../../../src/modes/primary/messages.ts'
import { primary } from '../../../src/modes/primary/mode.ts'
import type { RoleMap } from '../../../src/modes/primary/role-map.ts'
import type { EndpointId, Input, Machine, Output } from '../../../src/protocol/machine.ts'
import { seededRandom } from '../../../src/protocol/random.ts'

export const MS = 1_000
export const SECOND = 1_000_000

type Said = Partial<Omit<Ping, 'type'>>

/** A failover monitor with fake servers whose reports the test controls. */
export class Watched {
  readonly #records: Uint8Array[] = []
  #monitor: Machine
  #life = 0
  #stored = 0
  nowUs = 10 * SECOND
  readonly #nodes: readonly EndpointId[]
  #settings: Readonly<Record<string, string>>

  constructor(servers = 3, settings: Readonly<Record<string, string>> = {}) {
    this.#nodes = Array.from({ length: servers }, (_, i) => `n${i + 1}`)
    this.#settings = settings
    this.#monitor = this.#begin()
  }

  #begin(lostDisk = false): Machine {
    const monitor = primary.createHelper?.({
      id: 'v0',
      nodes: this.#nodes,
      helpers: ['v0'],
      settings: this.#settings,
      bug: 'none',
      random: seededRandom('v0'),
    })
    if (monitor === undefined) throw new Error('the mode has a monitor')
    const start: Input = { kind: 'start', log: [...this.#records], bulk: [], lostDisk, incarnation: ++this.#life }
    this.#stored = this.#records.length
    monitor.step({ nowUs: this.nowUs, wallMs: 0, inputs: [start] })
    return monitor
  }

  restart(): void {
    this.#monitor = this.#begin()
  }

  wipe(): void {
    this.#records.length = 0
    this.#monitor = this.#begin(true)
  }

  /** Restarts the monitor with only its first `records` records, as after a power cut under sync=never. */
  rollBack(records: number): void {
    this.#records.length = records
    this.restart()
  }

  get records(): number {
    return this.#records.length
  }

  /** Changes a setting. As in a real cluster, later incarnations start with the new value. */
  set(name: string, value: string): void {
    this.#settings = { ...this.#settings, [name]: value }
    this.feed([{ kind: 'control', control: { type: 'set', name, value } }])
  }

  get status(): MonitorStatus {
    return this.#monitor.inspect({ what: 'status' }) as MonitorStatus
  }

  feed(inputs: readonly Input[]): Output {
    const output = this.#monitor.step({ nowUs: this.nowUs, wallMs: 0, inputs })
    this.#records.push(...output.store.map(({ bytes }) => bytes))
    this.#stored += output.store.length
    if (output.store.length > 0) this.feed([{ kind: 'stored', stream: 'log', upTo: this.#stored }])
    return output
  }

  get map(): RoleMap {
    return this.status.map
  }

  get waitsFor(): string | null {
    return this.status.waitsFor
  }

  /** Sends a ping with the newest epoch from each of `ids`. Unless `said` overrides it, the primary reports all backups in sync. */
  ping(ids: readonly EndpointId[], said: Said = {}): void {
    for (const id of ids) {
      const { epoch, backups, primary } = this.map
      const whole = id === primary ? backups : []
      const place = { epoch, last: 0, lastEpoch: 0, lost: false, promised: 0, life: 1, sentUs: this.nowUs }
      const lives = this.#nodes.map((node) => [node, 1] as const)
      const message: PrimaryPeerMessage = { type: 'ping', ...place, whole, near: whole, lives, silent: [], ...said }
      this.feed([{ kind: 'message', from: id, message }])
    }
  }

  /** Advances time by `us`, with the servers in `ids` pinging every 100 ms. */
  pass(us: number, ids: readonly EndpointId[], said: Said = {}): void {
    for (const endUs = this.nowUs + us; this.nowUs < endUs;) {
      this.nowUs += 100 * MS
      this.ping(ids, said)
      this.feed([{ kind: 'tick' }])
    }
  }

  ask(node: EndpointId, term = 0): unknown {
    const message = { type: 'change', request: 'r1', attempt: 1, f: 'promote', node, standby: false, term, index: 0 }
    const { send, sendAfter } = this.feed([{ kind: 'message', from: 'c1', message }])
    return [...send, ...sendAfter].find(({ message: { type } }) => type === 'change-reply')?.message
  }
}

export function running(settings: Readonly<Record<string, string>> = {}): Watched {
  const watched = new Watched(3, settings)
  for (let i = 0; i < 3; i++) watched.ping(['n1', 'n2', 'n3'])
  expect(watched.map).toMatchObject({ primary: 'n1', backups: ['n2', 'n3'] })
  return watched
}
