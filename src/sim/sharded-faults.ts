/** Scripted faults of sharded mode: each leads to a state around a move that independent random faults hardly ever reach. */
import type { EndpointId } from '../machine/contract.ts'
import type { Random } from '../machine/random.ts'
import { MS, SECOND } from '../machine/time.ts'
import { NO_MAP, type PlacedPart, type ShardMap } from '../modes/sharded/shard-map.ts'
import { situations } from '../modes/sharded/situations.ts'
import { CALM, type NetworkProfile } from './network.ts'
import { LATEST_US } from './scenario.ts'
import { ADMIN, type ScriptedFault } from './scripted-fault.ts'
import type { ShardedMonitor } from './sharded-invariants.ts'
import type { OrderMix } from './sharded-orders.ts'
import { ScriptRunner, type Steps } from './sharded-steps.ts'
import { longValue } from './sharded-workload.ts'
import type { Ask } from './trial.ts'

/** Clients that only scripts use, so that they are free when a script needs them. */
const WRITER: EndpointId = 'c70'
const READER: EndpointId = 'c71'

export class ShardedFaults {
  readonly #monitor: ShardedMonitor
  readonly #orders: OrderMix
  readonly #network: NetworkProfile
  /** A script needs the administrator, so no random order is drawn. */
  #isPlaying = false
  #keys = 0

  constructor(monitor: ShardedMonitor, orders: OrderMix, network: NetworkProfile) {
    this.#network = network
    this.#monitor = monitor
    this.#orders = orders
  }

  /** A random change of the map; null if none fits now. */
  order(random: Random): Ask | null {
    return this.#isPlaying ? null : this.#orders.draw(this.#map, this.#monitor.ledger.places, random)
  }

  /** Swarm testing: a seed has some of the scripts. */
  draw(random: Random, hasCouncil: boolean): readonly ScriptedFault[] {
    const weight = (): number => random.pick([0, 2, 5])
    const { moveBegun, partFrozen, pieceStored, partArrived, partDropped, reshapeBegun, partSplit, partsMerged } = situations
    const steps = [moveBegun, partFrozen, pieceStored, partArrived, partDropped, reshapeBegun, partSplit, partsMerged]
    const depose = this.#script('the controller is deposed', (runner) => this.#depose(runner, (peers) => this.#askDeposed(runner, peers)))
    const delay = this.#script('the orders of the controller are delayed', (runner) => this.#delayOrders(runner))
    const interrupt = this.#script('the controller dies in a procedure', (runner) => this.#killController(runner))
    return [
      { weight: random.between(2, 8), play: (script) => this.#orderBurst(new ScriptRunner(script), random.between(2, 5)) },
      { weight: random.pick([0, 4, 8]), play: this.#script('an answer is lost in a move', (runner) => this.#loseAnswer(runner, false)) },
      { weight: weight(), play: this.#script('an answer is lost, and a second move hangs', (runner) => this.#loseAnswer(runner, true)) },
      { weight: weight(), play: this.#script('a key is deleted while its part is away', (runner) => this.#roundTrip(runner)) },
      { weight: random.pick([0, 0, 6]), play: this.#script('a large part moves', (runner) => this.#moveLargePart(runner)) },
      { weight: hasCouncil ? random.pick([1, 3]) : 0, play: depose },
      ...[moveBegun, reshapeBegun].map((on) => ({ on, chance: random.pick([0, 0.3, 0.6]), play: delay })),
      // The last two steps of a move are the ones that a successor or a recovery has to recognise as done.
      ...[partArrived, partDropped].map((on) => ({ on, chance: random.pick([0, 0.2, 0.6]), play: interrupt })),
      { on: situations.rowAdded, chance: hasCouncil ? 0.2 : 0, play: depose },
      { on: situations.recoveryBegun, chance: random.pick([0, 0.3]), play: interrupt },
      ...steps.map((on) => ({
        on,
        chance: random.pick([0, 0.1, 0.5]),
        play: hasCouncil && random.chance(0.4) ? depose : random.pick([interrupt, interrupt, delay]),
      })),
    ]
  }

  get #map(): ShardMap {
    return this.#monitor.decider?.map ?? NO_MAP
  }

  #script(text: string, steps: (runner: ScriptRunner) => Steps<void>): ScriptedFault['play'] {
    return (script) => {
      if (this.#monitor.decider === null) return null
      this.#isPlaying = true
      const runner = new ScriptRunner(script)
      runner.run(steps(runner), () => {
        this.#isPlaying = false
      })
      return text
    }
  }

  /** Each order follows the answer to the one before. Other scripts may begin meanwhile. */
  #orderBurst(runner: ScriptRunner, count: number): string | null {
    const order = count === 0 ? null : this.order(runner.random)
    const next = (): void => runner.arena.at(runner.arena.now(), () => this.#orderBurst(runner, count - 1))
    return order !== null && runner.script.ask(ADMIN, order, 2 * SECOND, next) ? `${count} orders in a row` : null
  }

  /** Writes a new key, and returns it with its part once the map has that. `kind` is the oracle's: `r` for a register, `s` for a list. */
  *#newKey(runner: ScriptRunner, kind: 'r' | 's', value: string): Steps<{ readonly key: string; readonly part: PlacedPart } | null> {
    const key = `${kind}${runner.random.pick(['d', 'k', 't'])}.${++this.#keys}`
    if (!(yield* runner.succeeds(WRITER, { f: kind === 'r' ? 'put' : 'append', key, value }))) return null
    const part = this.#partOf(key)
    return part === null ? null : { key, part }
  }

  #partOf(key: string): PlacedPart | null {
    const id = this.#monitor.ledger.ownerOf(key)?.part.id
    return this.#map.parts.find((part) => part.id === id) ?? null
  }

  /** One order of this kind about the part of the key; null if the map allows none. */
  #orderFor(runner: ScriptRunner, kind: 'move' | 'split' | 'merge', key: string): Ask | null {
    const part = this.#partOf(key)
    const orders = part === null ? [] : this.#orders.possible(kind, this.#map, part, this.#monitor.ledger.places)
    return orders.length === 0 ? null : runner.random.pick(orders)
  }

  *#change(runner: ScriptRunner, kind: 'move' | 'split' | 'merge', key: string): Steps<boolean> {
    const order = this.#orderFor(runner, kind, key)
    return order !== null && (yield* runner.succeeds(ADMIN, order))
  }

  /**
   * A group runs an append, and its answer is lost. The part moves, perhaps after a split or a merge, and the client retries at the new
   * group. `hangs`: before the client learns of that move a second one freezes the part, and stays unfinished until the client gives up.
   */
  *#loseAnswer(runner: ScriptRunner, hangs: boolean): Steps<void> {
    const { ledger } = this.#monitor
    const written = yield* this.#newKey(runner, 's', 'first;')
    if (written === null) return
    const { key, part } = written
    const home = runner.serversOf(part.group)
    runner.cut(home, [WRITER])
    const mendControllers = runner.cut(runner.controllers, [WRITER])
    const before = ledger.writes.newestOf(WRITER)
    const append = runner.begin(WRITER, { f: 'append', key, value: 'second;' }, (hangs ? 2 : 4) * SECOND)
    if (!(yield* runner.until(() => ledger.writes.newestOf(WRITER) > before))) return
    const reshapes = hangs ? [] : runner.random.pick([['merge'], ['merge'], ['split'], ['merge', 'split'], []] as const)
    for (const reshape of reshapes) yield* this.#change(runner, reshape, key)
    if (!(yield* this.#change(runner, 'move', key))) return
    if (hangs) {
      runner.cut(runner.controllers, home)
      runner.begin(ADMIN, { f: 'move', key: part.id, value: part.group })
      yield* runner.until(() => ledger.ownerOf(key) === null)
    }
    mendControllers()
    yield* runner.until(append.hasEnded)
  }

  /** A part leaves, loses a key, and returns. */
  *#roundTrip(runner: ScriptRunner): Steps<void> {
    const written = yield* this.#newKey(runner, 'r', 'to be deleted')
    if (written === null) return
    const { key, part } = written
    if (!(yield* this.#change(runner, 'move', key)) || !(yield* runner.succeeds(WRITER, { f: 'del', key, value: null }))) return
    yield* runner.succeeds(ADMIN, { f: 'move', key: part.id, value: part.group })
    runner.begin(READER, { f: 'get', key, value: null })
  }

  /** The script ends when the move begins, so that others can be aimed at its pieces. */
  *#moveLargePart(runner: ScriptRunner): Steps<void> {
    if (this.#monitor.ledger.held.some(({ part }) => part.standing !== 'open')) return
    const written = yield* this.#newKey(runner, 'r', longValue('large', runner.random))
    const move = written === null ? null : this.#orderFor(runner, 'move', written.key)
    if (move !== null) runner.begin(ADMIN, move)
  }

  /** A single controller may lose its disk as well. Of three, the random mix wipes one at most. */
  *#killController(runner: ScriptRunner): Steps<void> {
    const { arena, random } = runner
    const controller = arena.helpers.find(({ id }) => id === this.#monitor.decider?.id)
    if (controller?.state !== 'up') return
    arena.crash(controller, random.chance(0.5))
    if (arena.helpers.length === 1 && random.chance(0.5)) arena.wipe(controller)
    yield random.between(1, 200) * MS
    arena.restart(controller)
  }

  /**
   * The deciding controller is cut off from its peers and paused. Its successor goes on, and `meanwhile` runs. Then the old one wakes, with
   * whatever is in its inbox.
   */
  *#depose(runner: ScriptRunner, meanwhile: (peers: readonly EndpointId[]) => Steps<void>): Steps<void> {
    const { arena } = runner
    const old = arena.helpers.find(({ id }) => id === this.#monitor.decider?.id)
    if (old === undefined) return
    const peers = runner.controllers.filter((id) => id !== old.id)
    const { incarnation } = old
    runner.cut([old.id], peers)
    runner.cut(peers, [old.id])
    if (old.state === 'up') arena.sleep(old)
    if (yield* runner.until(() => peers.some((id) => runner.decides(id)))) yield* meanwhile(peers)
    if (old.state === 'asleep' && old.incarnation === incarnation) arena.wake(old)
    yield 100 * MS
  }

  /** A new key is written through the successor. Only the deposed controller hears a read of that key, and an order. */
  *#askDeposed(runner: ScriptRunner, peers: readonly EndpointId[]): Steps<void> {
    const written = yield* this.#newKey(runner, 'r', 'new')
    if (written === null) return
    runner.cut([READER, ADMIN], peers)
    runner.begin(READER, { f: 'get', key: written.key, value: null }, SECOND)
    runner.begin(ADMIN, { f: 'move', key: written.part.id, value: written.part.group }, SECOND)
    // A client asks the three controllers in turn, one every 100 ms.
    yield 320 * MS
  }

  /** A controller dies while its orders are delayed. Its successor finishes the change or recovers, and moves the part on. Then they arrive. */
  *#delayOrders(runner: ScriptRunner): Steps<void> {
    const { arena, random } = runner
    const { decider } = this.#monitor
    if (decider === null) return
    const servers = arena.nodes.map(({ id }) => id)
    for (const id of servers) arena.network.hold(decider.id, id)
    yield random.between(20, 200) * MS
    // Held datagrams arrive as soon as they are released. So each is doubled with a late copy, and the prompt one is lost in a short cut.
    arena.network.shape({ ...CALM, duplicate: 1, lateCopies: 1, lateUs: LATEST_US })
    arena.releaseHeld()
    arena.network.shape(this.#network)
    const mend = runner.cut([decider.id], servers)
    yield* this.#killController(runner)
    mend()
    const isOver = (): boolean => this.#map.version > decider.version && this.#monitor.decider?.moving === null
    if (!(yield* runner.until(isOver))) return
    const map = this.#map
    const isChanged = ({ id, to, group }: PlacedPart): boolean =>
      !decider.map.parts.some((old) => old.id === id && old.to === to && old.group === group)
    const moves = map.parts.filter(isChanged).flatMap((part) => this.#orders.possible('move', map, part, []))
    if (moves.length > 0) yield* runner.succeeds(ADMIN, random.pick(moves))
  }
}
