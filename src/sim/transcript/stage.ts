/** The cluster of one transcript: it does one command after the other, in the words of the lab, and keeps the rows of what happens. */
import type { EndpointId, InspectQuery, OperationResult } from '../../machine/contract.ts'
import { nodeIds } from '../../machine/ids.ts'
import { MS, SECOND } from '../../machine/time.ts'
import { parseDuration } from '../../machine/units.ts'
import type { Mode } from '../../modes/mode.ts'
import { SentMessages } from '../datagram.ts'
import { type Deed, perform } from '../deeds.ts'
import type { Endpoint } from '../endpoint.ts'
import { CALM } from '../network.ts'
import { defaultSettings } from '../scenario.ts'
import { Trace } from '../trace.ts'
import type { Ask, Trial } from '../trial.ts'
import { drawTrial } from '../trials.ts'
import { World } from '../world.ts'
import { logRow, messageRow, QuietMonitor } from './show.ts'

/** A command that cannot be done; the reader adds the line. */
export class TranscriptProblem extends Error {
  static override readonly name = 'TranscriptProblem'
  readonly code = 'transcript'
}

type Options = Readonly<Record<string, string>>

/** One way, always the same, so that rows do not change places. */
const STEADY = { ...CALM, jitterUs: 0 }
/** Long enough for any answer, and for an election of the slowest preset. */
const PATIENCE_US = 5 * SECOND
const PROMPT: EndpointId = 'c1'
/** Until nobody has anything to say but heartbeats. */
const SETTLE_US = 20 * MS

const NODE_DEEDS = ['kill', 'restart', 'sleep', 'wake', 'wipe'] as const

export class Stage {
  readonly #world: World
  readonly #mode: Mode
  readonly #trial: Trial
  readonly #monitor: QuietMonitor
  readonly #clients = new Set<EndpointId>()
  readonly #settings: Readonly<Record<string, string>>
  /** `n1>n2 append`, with `*` for any endpoint: so many of them get lost. */
  readonly #sent = new SentMessages()
  readonly #lost = new Map<string, number>()
  #rows: string[] = []
  #showsMessages = false
  #operations = 0
  #answered = 0

  /** `nodes seed bug`, and the mode's settings. */
  constructor(mode: Mode, { nodes = '3', seed = '1', bug = 'none', preset = '', ...given }: Options) {
    if (!/^[1-9]$/.test(nodes)) throw new TranscriptProblem(`nodes=${nodes}: a transcript has 1 to 9 servers`)
    const ids = nodeIds(Number(nodes))
    const known = { ...defaultSettings(mode), ...mode.presets[preset] }
    const unknown = Object.keys(given).find((name) => !Object.hasOwn(known, name))
    if (unknown !== undefined) throw new TranscriptProblem(`${mode.name} has no setting ${unknown}`)
    this.#mode = mode
    this.#settings = { ...known, ...given }
    const calm = { network: STEADY, syncUs: [100, 100], timerLateUs: 0 } as const
    this.#trial = drawTrial(mode, Number(seed), { nodes: ids, spares: [], settings: this.#settings, ...calm })
    const { scenario, monitor, script } = this.#trial
    monitor.skipEarlyRules?.()
    this.#monitor = new QuietMonitor(monitor)
    const trace = new Trace((row) => this.#heard(row.trim().replace(/^[\d.]+ ?/, '')))
    const onResult = (client: EndpointId, result: OperationResult): void => {
      this.#answered++
      script.ended(client, result)
    }
    this.#world = new World({ mode, bug, scenario, monitor: this.#monitor, trace, onResult })
    this.#world.network.loses = (from, to, bytes) => this.#loses(from, to, bytes)
    this.#world.boot()
  }

  /** What happened since the last command. */
  take(): readonly string[] {
    const rows = this.#rows
    this.#rows = []
    return rows
  }

  /** Throws TranscriptProblem for what is no command, Violation when a rule breaks. */
  do(text: string): void {
    const words = text.split(/\s+/)
    const options = Object.fromEntries(
      words.flatMap((word) => (/^[a-z-]+=/.test(word) ? [[word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1)]] : [])),
    )
    const [name = '', ...args] = words.filter((word) => !/^[a-z-]+=/.test(word))
    if (this.#mode.operations.includes(name)) this.#ask(name, args, options)
    else if (NODE_DEEDS.some((deed) => deed === name)) this.#each(name as (typeof NODE_DEEDS)[number], args)
    else this.#direct(name, args, options, text)
  }

  #direct(name: string, args: readonly string[], options: Options, text: string): void {
    switch (name) {
      case 'wait':
        this.#run((parseDuration(args[0] ?? '') ?? this.#wrong(`wait takes a time, as 300ms, not ${args[0]}`)) * MS)
        return
      case 'until':
        this.#until(this.#node(args[0]), args.slice(1).join(' '))
        return
      case 'elect':
        this.#elect(this.#node(args[0]))
        return
      case 'powercut':
        for (const id of args) this.#deed({ does: 'power-cut', node: this.#node(id).id })
        return
      case 'partition':
        this.#partition(
          text
            .replace(/^partition\s+/, '')
            .split('|')
            .map((side) => side.trim().split(/\s+/)),
        )
        return
      case 'cut':
      case 'hold':
        for (const link of args) this.#links(name, link)
        return
      case 'lose':
        for (const link of args.slice(1)) this.#lost.set(`${link} ${args[0]}`, Number(options.times ?? Number.POSITIVE_INFINITY))
        return
      case 'release':
        this.#world.releaseHeld()
        this.#run(SETTLE_US)
        return
      case 'heal':
        this.#lost.clear()
        this.#world.healNetwork()
        this.#world.network.shape(STEADY)
        return
      case 'set':
        for (const [setting, value] of Object.entries(options)) {
          for (const { id } of args.length === 0 ? this.#world.nodes : args.map((id) => this.#node(id)))
            this.#deed({ does: 'set', node: id, name: setting, value })
        }
        return
      case 'disk':
        this.#world.slowDisk(this.#node(args[0]).id, (parseDuration(options.slow ?? '0ms') ?? 0) * MS)
        return
      case 'messages':
        this.#showsMessages = args[0] !== 'off'
        return
      case 'status':
        for (const node of this.#world.nodes) this.#rows.push(this.#statusRow(node))
        return
      case 'log':
        for (const node of this.#world.nodes) this.#rows.push(this.#logRow(node))
        return
      default:
        this.#wrong(`there is no command ${name}`)
    }
  }

  #ask(f: string, [key = '', ...rest]: readonly string[], { as = PROMPT, via, timeout = '3s', ...own }: Options): void {
    if (!this.#clients.has(as)) this.#world.addClient(as)
    this.#clients.add(as)
    const value = f === 'cas' ? ([noneOr(rest[0]), noneOr(rest[1])] as const) : rest.length === 0 ? null : rest.join(' ')
    const timeoutUs = (parseDuration(timeout) ?? this.#wrong(`timeout is a time, as 3s, not ${timeout}`)) * MS
    const ask: Ask = { f, key, value, options: own, ...(via === undefined ? {} : { via: this.#node(via).id }) }
    this.#trial.script.asked(as, ask, this.#world.now())
    this.#world.invoke(as, { id: ++this.#operations, ...ask, timeoutUs })
    const before = this.#answered
    this.#world.runUntil(this.#world.now() + timeoutUs + MS, () => this.#answered > before)
    this.#run(SETTLE_US)
  }

  /** `until n3 last 2`: words of its row in `status`. */
  #until(node: Endpoint, words: string): void {
    const holds = (): boolean => ` ${this.#statusRow(node)} `.includes(` ${words} `)
    if (!this.#world.runUntil(this.#world.now() + PATIENCE_US, holds)) this.#rows.push(`${node.id} does not come to "${words}"`)
  }

  /** Its election timeout passes before that of the others, which still may give it their votes soon (lease-refusal goes by the shortest). */
  #elect(node: Endpoint): void {
    const leads = (): boolean => this.#world.leader() === node
    const election = this.#settings.election ?? ''
    for (const other of this.#world.nodes) this.#set(other, 'election', other === node ? '20ms-30ms' : '20ms-10m')
    this.#set(node, 'heartbeat', '10ms')
    if (!this.#world.runUntil(this.#world.now() + PATIENCE_US, leads)) this.#rows.push(`${node.id} does not become leader`)
    this.#run(SETTLE_US)
    for (const other of this.#world.nodes) this.#set(other, 'election', election)
    this.#set(node, 'heartbeat', this.#settings.heartbeat ?? '')
  }

  #set(node: Endpoint, name: string, value: string): void {
    if (node.state === 'up') this.#world.set(node, name, value)
  }

  #each(does: (typeof NODE_DEEDS)[number], args: readonly string[]): void {
    for (const id of args) {
      const node = this.#node(id)
      if (does === 'wipe' && node.state !== 'down') this.#deed({ does: 'kill', node: id })
      this.#deed({ does, node: id })
    }
  }

  #partition(sides: readonly (readonly string[])[]): void {
    for (const side of sides)
      for (const other of sides)
        if (side !== other)
          for (const a of side) for (const b of other) this.#deed({ does: 'cut', from: this.#node(a).id, to: this.#node(b).id })
  }

  /** `n1>n2` one way, `n1-n2` both. */
  #links(does: 'cut' | 'hold', link: string): void {
    const [, a, way, b] = /^(n\d+)([>-])(n\d+)$/.exec(link) ?? this.#wrong(`a link is n1>n2 or n1-n2, not ${link}`)
    const [from, to] = [this.#node(a).id, this.#node(b).id]
    this.#deed({ does, from, to })
    if (way === '-') this.#deed({ does, from: to, to: from })
  }

  /** Sees every datagram that leaves. */
  #loses(from: EndpointId, to: EndpointId, bytes: Uint8Array): boolean {
    if (this.#lost.size === 0 && !this.#showsMessages) return false
    const messages = this.#sent.completedBy(from, bytes)
    const isLost = messages.some((message) => this.#losesOne(from, to, (message as { readonly type: string }).type))
    const fate = isLost || this.#world.network.isCut(from, to) ? '  (lost)' : ''
    if (this.#showsMessages) for (const message of messages) this.#rows.push(`${messageRow(from, to, message)}${fate}`)
    return isLost
  }

  #losesOne(from: EndpointId, to: EndpointId, type: string): boolean {
    const rule = [`${from}>${to}`, `${from}>*`, `*>${to}`].map((link) => `${link} ${type}`).find((one) => (this.#lost.get(one) ?? 0) > 0)
    if (rule === undefined) return false
    this.#lost.set(rule, (this.#lost.get(rule) ?? 0) - 1)
    return true
  }

  #deed(deed: Deed): void {
    perform(this.#world, deed)
  }

  #run(us: number): void {
    this.#world.runUntil(this.#world.now() + us)
  }

  #node(id: string | undefined): Endpoint {
    return this.#world.nodes.find((node) => node.id === id) ?? this.#wrong(`there is no server ${id}`)
  }

  #statusRow(node: Endpoint): string {
    return node.state === 'down'
      ? `${node.id} down`
      : this.#monitor.statusRow(node.id, node.inspect({ what: 'status' } satisfies InspectQuery))
  }

  #logRow(node: Endpoint): string {
    return node.state === 'down' ? `${node.id}  down` : logRow(node.id, node.inspect({ what: 'log' }))
  }

  #heard(row: string): void {
    if (row !== '') this.#rows.push(row)
  }

  #wrong(why: string): never {
    throw new TranscriptProblem(why)
  }
}

function noneOr(word: string | undefined): string | null {
  return word === undefined || word === 'none' ? null : word
}
