/** Executes a transcript's commands, written in the style of the lab language, on a simulated cluster, and collects the output rows. */

import { nodeIds } from '../../../src/protocol/endpoint-ids.ts'
import type { EndpointId, InspectQuery } from '../../../src/protocol/machine.ts'
import { defaultsForMode, PINNED_DEFAULTS } from '../../../src/protocol/pinned-defaults.ts'
import { MS, SECOND } from '../../../src/protocol/time.ts'
import { applyFaultAction, type FaultAction } from '../../../src/sim/nemesis/fault-actions.ts'
import { defaultSettings } from '../../../src/sim/runner/scenario.ts'
import type { ClientRequest } from '../../../src/sim/sim-test.ts'
import type { SimulatedMode } from '../../../src/sim/simulation.ts'
import { drawSimTest } from '../../../src/sim/simulation.ts'
import { SentMessages } from '../../../src/sim/world/datagram-decoder.ts'
import type { SimEndpoint } from '../../../src/sim/world/endpoint.ts'
import { FAULT_FREE_NETWORK } from '../../../src/sim/world/network.ts'
import { SimTrace } from '../../../src/sim/world/trace.ts'
import { World } from '../../../src/sim/world/world.ts'
import { parseDuration } from '../../../src/util/units.ts'
import { formatLogRow, formatMessageRow, QuietChecker } from './row-format.ts'

/** An invalid transcript command. The player adds the line number. */
export class TranscriptError extends Error {
  static override readonly name = 'TranscriptProblem'
  readonly code = 'transcript'
}

type CommandOptions = Readonly<Record<string, string>>

/** A network without jitter, so that the order of rows is stable. */
const CONSTANT_DELAY_NETWORK = { ...FAULT_FREE_NETWORK, jitterUs: 0 }
/** The longest that a command waits: enough for any response, and for an election under the slowest timing preset. */
const MAX_WAIT_US = 5 * SECOND
const DEFAULT_CLIENT: EndpointId = 'c1'
/** How long to run the cluster to let it go quiet: enough for all traffic except heartbeats to end. */
const SETTLE_US = 20 * MS

const NODE_ACTIONS = ['kill', 'restart', 'sleep', 'wake', 'wipe'] as const

export class TranscriptInterpreter {
  readonly #world: World
  readonly #mode: SimulatedMode
  readonly #checker: QuietChecker
  readonly #clients = new Set<EndpointId>()
  readonly #settings: Readonly<Record<string, string>>
  readonly #sent = new SentMessages()
  readonly #dropRules = new Map<string, number>()
  #rows: string[] = []
  #showsMessages = false
  #operations = 0
  #answered = 0

  /** Takes the options `nodes`, `seed`, `bug` and `preset`, and the mode's settings. */
  constructor(mode: SimulatedMode, { nodes = '3', seed = '1', bug = 'none', preset = '', ...given }: CommandOptions) {
    if (!/^[1-9]$/.test(nodes)) throw new TranscriptError(`nodes=${nodes}: the cluster of a transcript must have 1 to 9 servers`)
    const ids = nodeIds(Number(nodes))
    const defaults = { ...defaultSettings(mode), ...defaultsForMode(mode, PINNED_DEFAULTS), ...mode.presets[preset] }
    const unknown = Object.keys(given).find((name) => !Object.hasOwn(defaults, name))
    if (unknown !== undefined) throw new TranscriptError(`${mode.name} has no setting ${unknown}`)
    this.#mode = mode
    this.#settings = { ...defaults, ...given }
    const faultFree = { network: CONSTANT_DELAY_NETWORK, syncUs: [100, 100], timerLateUs: 0 } as const
    // Use the test's scenario and checker, but not its workload, whose checks need unique values. A transcript may write a value twice.
    const { scenario, checker } = drawSimTest(mode, Number(seed), { nodes: ids, spares: [], settings: this.#settings, ...faultFree })
    checker.skipEarlyChecks?.()
    this.#checker = new QuietChecker(checker)
    const trace = new SimTrace((row) => this.#addRow(row.trim().replace(/^[\d.]+ ?/, '')))
    const onResult = (): void => {
      this.#answered++
    }
    this.#world = new World({ mode, bug, scenario, checker: this.#checker, trace, onResult })
    this.#world.network.shouldDrop = (from, to, bytes) => this.#shouldDrop(from, to, bytes)
    this.#world.boot()
  }

  takeRows(): readonly string[] {
    const rows = this.#rows
    this.#rows = []
    return rows
  }

  /** Throws TranscriptError for an invalid command, and Violation if an invariant is broken. */
  execute(text: string): void {
    const words = text.split(/\s+/)
    const options = Object.fromEntries(
      words.flatMap((word) => (/^[a-z-]+=/.test(word) ? [[word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1)]] : [])),
    )
    const [name = '', ...args] = words.filter((word) => !/^[a-z-]+=/.test(word))
    if (this.#mode.operations.includes(name)) this.#sendRequest(name, args, options)
    else if (NODE_ACTIONS.some((action) => action === name)) this.#applyToNodes(name as (typeof NODE_ACTIONS)[number], args)
    else this.#executeControl(name, args, options, text)
  }

  #executeControl(name: string, args: readonly string[], options: CommandOptions, text: string): void {
    switch (name) {
      case 'wait':
        this.#run((parseDuration(args[0] ?? '') ?? this.#fail(`wait needs a duration such as 300ms, not ${args[0]}`)) * MS)
        return
      case 'until':
        this.#until(this.#node(args[0]), args.slice(1).join(' '))
        return
      case 'elect':
        this.#elect(this.#node(args[0]))
        return
      case 'powercut':
        for (const id of args) this.#apply({ does: 'power-cut', node: this.#node(id).id })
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
        for (const link of args) this.#applyToLink(name, link)
        return
      case 'lose':
        for (const link of args.slice(1)) this.#dropRules.set(`${link} ${args[0]}`, Number(options.times ?? Number.POSITIVE_INFINITY))
        return
      case 'release':
        this.#world.releaseHeld()
        this.#run(SETTLE_US)
        return
      case 'heal':
        this.#dropRules.clear()
        this.#world.healNetwork()
        this.#world.network.setProfile(CONSTANT_DELAY_NETWORK)
        return
      case 'set':
        for (const [setting, value] of Object.entries(options)) {
          for (const { id } of args.length === 0 ? this.#world.nodes : args.map((id) => this.#node(id)))
            this.#apply({ does: 'set', node: id, name: setting, value })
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
        this.#fail(`there is no command ${name}`)
    }
  }

  #sendRequest(
    f: string,
    [key = '', ...rest]: readonly string[],
    { as = DEFAULT_CLIENT, via, timeout = '3s', ...modeOptions }: CommandOptions,
  ): void {
    if (!this.#clients.has(as)) this.#world.addClient(as)
    this.#clients.add(as)
    const value = f === 'cas' ? ([noneOr(rest[0]), noneOr(rest[1])] as const) : rest.length === 0 ? null : rest.join(' ')
    const timeoutUs = (parseDuration(timeout) ?? this.#fail(`timeout must be a duration such as 3s, not ${timeout}`)) * MS
    const request: ClientRequest = { f, key, value, options: modeOptions, ...(via === undefined ? {} : { via: this.#node(via).id }) }
    this.#world.invoke(as, { id: ++this.#operations, ...request, timeoutUs })
    const before = this.#answered
    this.#world.runUntil(this.#world.now() + timeoutUs + MS, () => this.#answered > before)
    this.#run(SETTLE_US)
  }

  /** `until n3 last 2`: runs until the node's status row contains these words. */
  #until(node: SimEndpoint, words: string): void {
    const holds = (): boolean => ` ${this.#statusRow(node)} `.includes(` ${words} `)
    if (!this.#world.runUntil(this.#world.now() + MAX_WAIT_US, holds)) this.#rows.push(`${node.id} did not reach "${words}"`)
  }

  /**
   * Makes this node leader by shortening its election timeout. The other nodes get a huge maximum timeout but a low minimum, since a node
   * refuses to vote until its minimum has passed.
   */
  #elect(node: SimEndpoint): void {
    const leads = (): boolean => this.#world.leader() === node
    const election = this.#settings.election ?? ''
    for (const other of this.#world.nodes) this.#set(other, 'election', other === node ? '20ms-30ms' : '20ms-10m')
    this.#set(node, 'heartbeat', '10ms')
    if (!this.#world.runUntil(this.#world.now() + MAX_WAIT_US, leads)) this.#rows.push(`${node.id} does not become leader`)
    this.#run(SETTLE_US)
    for (const other of this.#world.nodes) this.#set(other, 'election', election)
    this.#set(node, 'heartbeat', this.#settings.heartbeat ?? '')
  }

  #set(node: SimEndpoint, name: string, value: string): void {
    if (node.state === 'up') this.#world.set(node, name, value)
  }

  #applyToNodes(does: (typeof NODE_ACTIONS)[number], args: readonly string[]): void {
    for (const id of args) {
      const node = this.#node(id)
      if (does === 'wipe' && node.state !== 'down') this.#apply({ does: 'kill', node: id })
      this.#apply({ does, node: id })
    }
  }

  #partition(sides: readonly (readonly string[])[]): void {
    for (const side of sides)
      for (const other of sides)
        if (side !== other)
          for (const a of side) for (const b of other) this.#apply({ does: 'cut', from: this.#node(a).id, to: this.#node(b).id })
  }

  /** Blocks (`cut`) or stalls (`hold`) a link, written as `n1>n2` (one way) or `n1-n2` (both ways). */
  #applyToLink(does: 'cut' | 'hold', link: string): void {
    const [, a, way, b] =
      /^(n\d+)([>-])(n\d+)$/.exec(link) ?? this.#fail(`expected a link such as n1>n2 (one way) or n1-n2 (both ways), not "${link}"`)
    const [from, to] = [this.#node(a).id, this.#node(b).id]
    this.#apply({ does, from, to })
    if (way === '-') this.#apply({ does, from: to, to: from })
  }

  /**
   * Returns whether an earlier `lose` command applies to this outgoing datagram. Also prints its messages, if the transcript asked for
   * them.
   */
  #shouldDrop(from: EndpointId, to: EndpointId, bytes: Uint8Array): boolean {
    if (this.#dropRules.size === 0 && !this.#showsMessages) return false
    const messages = this.#sent.completedBy(from, bytes)
    const isLost = messages.some((message) => this.#consumeDropRule(from, to, (message as { readonly type: string }).type))
    const fate = isLost || this.#world.network.isCut(from, to) ? '  (lost)' : ''
    if (this.#showsMessages) for (const message of messages) this.#rows.push(`${formatMessageRow(from, to, message)}${fate}`)
    return isLost
  }

  #consumeDropRule(from: EndpointId, to: EndpointId, type: string): boolean {
    const rule = [`${from}>${to}`, `${from}>*`, `*>${to}`]
      .map((link) => `${link} ${type}`)
      .find((candidate) => (this.#dropRules.get(candidate) ?? 0) > 0)
    if (rule === undefined) return false
    this.#dropRules.set(rule, (this.#dropRules.get(rule) ?? 0) - 1)
    return true
  }

  #apply(action: FaultAction): void {
    applyFaultAction(this.#world, action)
  }

  #run(us: number): void {
    this.#world.runUntil(this.#world.now() + us)
  }

  #node(id: string | undefined): SimEndpoint {
    return this.#world.nodes.find((node) => node.id === id) ?? this.#fail(`there is no server ${id}`)
  }

  #statusRow(node: SimEndpoint): string {
    return node.state === 'down'
      ? `${node.id} down`
      : this.#checker.statusRow(node.id, node.inspect({ what: 'status' } satisfies InspectQuery))
  }

  #logRow(node: SimEndpoint): string {
    return node.state === 'down' ? `${node.id}  down` : formatLogRow(node.id, node.inspect({ what: 'log' }))
  }

  #addRow(row: string): void {
    if (row !== '') this.#rows.push(row)
  }

  #fail(why: string): never {
    throw new TranscriptError(why)
  }
}

function noneOr(word: string | undefined): string | null {
  return word === undefined || word === 'none' ? null : word
}
