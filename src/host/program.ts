/** A node as a real process: the loop of an endpoint, with a disk under it and a line to the lab beside it. */
import { writeSync } from 'node:fs'
import { clockRuleOf } from '../machine/clock-rule.ts'
import type { Chore, EndpointId, Machine } from '../machine/contract.ts'
import { seeded, seedOfLife } from '../machine/random.ts'
import { leadWordsOf } from '../modes/lead-words.ts'
import type { Mode } from '../modes/mode.ts'
import { NodeCore } from '../node/core.ts'
import { NOTHING_STORED, type Turn } from '../node/types.ts'
import { BentClock } from './clock.ts'
import { crc32 } from './crc32.ts'
import { NodeDisk } from './disk.ts'
import { type Addresses, Endpoint } from './endpoint.ts'
import type { HostStatus, KeyCopy, NodeConfig, ToChild } from './ipc.ts'
import { kernelDrops } from './kernel-drops.ts'
import { keyCopy } from './key-copy.ts'
import { Lifeline } from './lifeline.ts'
import { ParentLine } from './parent-line.ts'
import { residentBytes } from './proc.ts'
import { StallProbe } from './stall-probe.ts'
import type { Chores } from './tasks/chores.ts'

const HALT_CODE = 70
/** A shorter log leaves too little behind to spend a collection on. */
const LONG_LOG_BYTES = 1_048_576
/** Looks at the event loop for each status. */
const STALL_LOOKS = 5
const KERNEL_DROPS_EVERY = 10
/** A lab that does not read must not keep a halted node alive. */
const LAST_WORD_MS = 500

type Question = Extract<ToChild, { type: 'inspect' }>

export class NodeProgram {
  readonly #config: NodeConfig
  readonly #line = new ParentLine()
  readonly #lifeline = new Lifeline()
  readonly #clock: BentClock
  #core: NodeCore | null = null
  #disk: NodeDisk | null = null
  #endpoint: Endpoint | null = null
  #chores: Promise<Chores> | null = null
  #stalls: StallProbe | null = null
  #statusTimer: NodeJS.Timeout | null = null
  #statuses = 0
  #kernelDrops = 0
  #watchedKey: string | null = null
  #tornBytes = 0
  #replayedBytes = 0
  #halted = false
  /** Questions that came before the first turn; null after it. Until then the machine has not read its disk, and would answer as a new one. */
  #early: Question[] | null = []

  constructor(config: NodeConfig) {
    this.#config = config
    this.#clock = new BentClock(config.clock)
  }

  /** Opens disk and socket, says `bound`, and waits for `go`. Any failure from here on halts the process, loudly. */
  async start(mode: Mode): Promise<void> {
    // Ctrl-C at the lab's terminal, and a closing one, are the lab's to answer.
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {})
    process.on('uncaughtException', (error) => this.#halt(error))
    process.on('unhandledRejection', (error) => this.#halt(error))
    this.#lifeline.hold()
    try {
      const core = this.#openCore(mode)
      const options = {
        core,
        clock: this.#clock,
        onTurn: (turn: Turn) => this.#turned(turn, leadWordsOf(mode).event),
        onFailure: (error: unknown) => this.#halt(error),
      }
      const endpoint = await Endpoint.open(options)
      this.#endpoint = endpoint
      process.on('message', (message) => this.#told(message as ToChild, core, endpoint))
      this.#line.send({ type: 'bound', port: endpoint.port })
    } catch (error) {
      this.#halt(error)
    }
  }

  #openCore(mode: Mode): NodeCore {
    const { id, runId, incarnation, lostDisk, dataDir } = this.#config
    const clockRule = clockRuleOf(this.#config.bug)
    const core = new NodeCore({
      id,
      runId,
      incarnation,
      machine: this.#machine(mode),
      crc32,
      durable: dataDir !== null,
      clockRule,
      stamps: true,
    })
    this.#core = core
    if (dataDir === null) {
      core.recover({ log: NOTHING_STORED, bulk: NOTHING_STORED }, false)
      return core
    }
    const disk = this.#openDisk(dataDir, core)
    const { keep, marks, tornBytes } = core.recover(disk.read(), lostDisk)
    this.#tornBytes = tornBytes
    this.#replayedBytes = keep.log + keep.bulk
    disk.settle(keep, marks)
    return core
  }

  #machine(mode: Mode): Machine {
    const { role, id, members, settings, bug, incarnation, seed } = this.#config
    const random = seeded(seedOfLife(seed, id, incarnation))
    if (role === 'node') return mode.createNode({ id, members, settings, bug, random })
    if (mode.createHelper === undefined) throw new Error(`${mode.name} has no helpers`)
    return mode.createHelper({ id, nodes: members, helpers: mode.helpers?.(settings) ?? [], settings, bug, random })
  }

  #openDisk(dataDir: string, core: NodeCore): NodeDisk {
    const disk = new NodeDisk({
      dataDir,
      sync: this.#config.sync,
      fault: this.#config.disk,
      onStored: (stream, upTo) => {
        core.stored(stream, upTo)
        this.#endpoint?.wake()
      },
      onFailure: (failure) => this.#halt(failure),
    })
    this.#disk = disk
    return disk
  }

  #told(message: ToChild, core: NodeCore, endpoint: Endpoint): void {
    switch (message.type) {
      case 'go':
        this.#go(message.addresses, endpoint)
        break
      case 'addresses':
        endpoint.setAddresses(message.addresses)
        break
      case 'siblings':
        this.#lifeline.setSiblings(message.pids)
        break
      case 'inspect':
        if (this.#early === null) this.#answer(message)
        else this.#early.push(message)
        break
      case 'control':
        core.control(message.control)
        endpoint.wake()
        break
      case 'clock':
        this.#clock.bend(message.clock)
        endpoint.wake()
        break
      case 'disk':
        this.#disk?.bend(message.disk)
        break
      case 'watch-key':
        this.#watchedKey = message.key
    }
  }

  /** A node that has halted does not answer: an answer tells the lab that the node lives. */
  #answer({ id, query }: Question): void {
    if (this.#core === null || this.#halted) return
    this.#line.send({ type: 'inspected', id, answer: this.#core.inspect(query) })
    // It may have to ask another one first.
    if (query.what === 'offset') this.#endpoint?.wake()
  }

  #go(addresses: Addresses, endpoint: Endpoint): void {
    endpoint.setAddresses(addresses)
    endpoint.begin()
    if (this.#statusTimer !== null) return
    const { statusEveryMs } = this.#config
    this.#stalls = new StallProbe(statusEveryMs / STALL_LOOKS, (ms) => this.#line.events([{ type: 'stall', ms }]))
    this.#statusTimer = setInterval(() => this.#report(), statusEveryMs)
  }

  /** `lead`: the event of a node that now decides. */
  #turned({ writes, drops, events, chores }: Turn, lead: string): void {
    for (const chore of chores) this.#do(chore)
    for (const drop of drops) this.#disk?.drop(drop)
    for (const write of writes) this.#disk?.begin(write)
    if (events.length > 0) this.#line.events(events)
    // The first turn has replayed the log.
    if (this.#replayedBytes > LONG_LOG_BYTES) void import('./collect.ts').then(({ collectGarbage }) => collectGarbage())
    this.#replayedBytes = 0
    // Who hears the first answer of a new leader must not take it for a follower.
    if (this.#statuses === 0 || events.some(({ type }) => type === lead)) this.#report()
    if (this.#early === null) return
    for (const question of this.#early) this.#answer(question)
    this.#early = null
  }

  /** Beside the turns: the machine hears of it in a later one. */
  #do(chore: Chore): void {
    const { dataDir, id } = this.#config
    if (dataDir === null) throw new Error('only a node with a disk has a place for files')
    this.#chores ??= this.#openChores(dataDir, id)
    void this.#chores.then((chores) => chores.begin(chore))
  }

  /** Few nodes ever have one, and threads take time to load. */
  async #openChores(dataDir: string, id: EndpointId): Promise<Chores> {
    const { Chores } = await import('./tasks/chores.ts')
    return new Chores(dataDir, id, (done, answer) => {
      this.#core?.control({ type: 'chore-done', id: done, answer })
      this.#endpoint?.wake()
    })
  }

  #report(): void {
    if (this.#core === null || this.#halted) return
    if (this.#statuses++ % KERNEL_DROPS_EVERY === 0) void this.#countKernelDrops()
    const copy = this.#watchedCopy(this.#core)
    const told = { status: this.#core.inspect({ what: 'status' }), host: this.#hostStatus(this.#core) }
    this.#line.status({ type: 'status', ...told, ...(copy !== null && { copy }) })
  }

  #watchedCopy(core: NodeCore): KeyCopy | null {
    const key = this.#watchedKey
    return key === null ? null : keyCopy(key, core.inspect({ what: 'peek', key }))
  }

  async #countKernelDrops(): Promise<void> {
    if (this.#endpoint !== null) this.#kernelDrops = (await kernelDrops(new Set([this.#endpoint.port]))) ?? 0
  }

  #hostStatus(core: NodeCore): HostStatus {
    const { dropped, ...counters } = core.counters
    const cpu = process.cpuUsage()
    return {
      ...counters,
      dropped: { ...dropped, ...this.#endpoint?.dropped },
      rssBytes: residentBytes(),
      cpuUs: cpu.user + cpu.system,
      syncs: this.#disk?.syncs ?? 0,
      syncP99Us: this.#disk?.syncP99Us() ?? 0,
      logBytes: this.#disk?.bytes ?? 0,
      tornBytes: this.#tornBytes,
      stallMs: this.#stalls?.take() ?? 0,
      kernelDrops: this.#kernelDrops,
    }
  }

  /** A node that broke a rule or lost its disk says why and stops: it may not spread what it no longer knows. */
  #halt(error: unknown): void {
    if (this.#halted) return
    this.#halted = true
    this.#disk?.stop()
    this.#endpoint?.close()
    if (this.#statusTimer !== null) clearInterval(this.#statusTimer)
    const reason = error instanceof Error ? error.message : String(error)
    complain(`${this.#config.id} halts: ${error instanceof Error ? (error.stack ?? reason) : reason}\n`)
    this.#line.lastWord(reason, () => process.exit(HALT_CODE))
    setTimeout(() => process.exit(HALT_CODE), LAST_WORD_MS)
  }
}

function complain(text: string): void {
  try {
    writeSync(2, text)
  } catch {
    // Nobody listens there; the last word still goes over IPC.
  }
}
