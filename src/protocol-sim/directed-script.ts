/** Implements `Script`, the commands of a protocol's directed scenario, on a simulated cluster. */

import { isClient } from '../protocol/endpoint-ids.ts'
import type { HistoryEntry, Id, Scenario, Script } from '../protocol/public/types.ts'
import { seededRandom } from '../protocol/random.ts'
import { MS } from '../protocol/time.ts'
import { ClusterCommands } from '../sim/directed/cluster-commands.ts'
import { Violation } from '../sim/invariants/invariant-checker.ts'
import type { DirectedPhase } from '../sim/sim-test.ts'
import type { SimEndpoint } from '../sim/world/endpoint.ts'
import { parseLie } from '../user-protocol/lies.ts'
import { toModeRequest } from '../user-protocol/mode.ts'
import { copyJson } from '../user-protocol/plain-data.ts'
import { explainError, isLimit, ProtocolMistake, suggest } from '../user-protocol/protocol-errors.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { watchedEntry, watchedWorld } from '../user-protocol/rule-evidence.ts'
import type { JsonObject } from '../util/exact-json.ts'
import type { MessageFilter } from './message-filters.ts'
import type { ObservedCluster } from './observed-cluster.ts'

const REQUEST_TIMEOUT_MS = 5_000
const UNTIL_TIMEOUT_MS = 30_000
/** The time that a process gets to take in a command, such as a start. A simulated process needs at most 60 µs. */
const TURN_MS = 0.1

export interface ScriptContext {
  readonly program: Program
  readonly phase: DirectedPhase
  readonly cluster: ObservedCluster
  readonly history: readonly HistoryEntry[]
  readonly seed: number
  readonly hasBug: boolean
}

export interface ScriptFailure {
  readonly error: Error
  /** Whether the script threw on purpose. Otherwise it only left its path: `until` timed out, or a command or an expression failed. */
  readonly isAssertion: boolean
}

/**
 * Runs a scenario, and then ends its message filters. Throws whatever a handler or rule throws. A failure of the script itself is thrown
 * only if no bug is switched on. Otherwise it is returned, so that the run can go on to show which rule the bug breaks.
 */
export function runScenario(name: string, scenario: Scenario, context: ScriptContext): ScriptFailure | null {
  const runner = new ScriptRunner(context)
  let failure: ScriptFailure | null = null
  try {
    scenario.run(runner.script)
  } catch (error) {
    if (runner.failure === null) {
      const own = error instanceof Violation ? error : explainError(error, `in the scenario "${name}"`)
      if (!context.hasBug || isLimit(own)) throw own
      context.phase.world.log(`the scenario ends early: ${own.message}`)
      failure = { error: own, isAssertion: ![Violation, ProtocolMistake, TypeError].some((kind) => error instanceof kind) }
    }
  }
  if (runner.failure !== null) throw runner.failure.error
  runner.script.heal()
  return failure
}

function requireName(kind: string, name: string, known: object = {}): void {
  if (Object.hasOwn(known, name)) return
  throw new ProtocolMistake(`there is no ${kind} "${name}". ${suggest(String(name), Object.keys(known), 'Add it in define()')}`)
}

function requireTime(ms: number): number {
  if (!Number.isFinite(ms) || ms < 0) throw new ProtocolMistake(`a time must be a number of milliseconds, at least 0, not ${ms}`)
  return ms
}

class ScriptRunner extends ClusterCommands {
  /** The error with which a handler or rule ended the run. It is kept here because the script could catch it. */
  failure: { readonly error: unknown } | null = null
  readonly script: Script
  readonly #context: ScriptContext

  constructor(context: ScriptContext) {
    super(context.phase.world)
    this.#context = context
    const { program, cluster, seed } = context
    const world = watchedWorld(cluster.world, cluster.onAssertion)
    this.script = {
      world,
      random: seededRandom(`${seed}/script`),
      request: (...request) => this.#begin(...request)(),
      begin: (...request) => this.#begin(...request),
      wait: (ms) => void this.wait(ms),
      until: (what, condition, withinMs = UNTIL_TIMEOUT_MS) => this.until(what, () => condition(world), withinMs),
      kill: (id) => this.kill(id),
      powercut: (id) => this.powercut(id),
      wipe: (id) => {
        if (isClient(id)) throw new ProtocolMistake(`${id} is a client, and has no disk`)
        this.wipe(id)
      },
      restart: (id) => {
        this.restart(id)
        this.wait(TURN_MS)
      },
      sleep: (id) => this.sleep(id),
      wake: (id) => this.wake(id),
      cut: (a, b) => {
        for (const id of [...a, ...b]) this.process(id)
        this.cut(a, b)
      },
      drop: (matches) => {
        this.onLinkFault('drop the messages that the scenario selects')
        cluster.filters.active.add({ matches, held: null })
      },
      hold: (matches) => {
        this.onLinkFault('hold the messages that the scenario selects')
        const filter = { matches, held: [] }
        cluster.filters.active.add(filter)
        return () => {
          this.onFault('undone', 'release what was held')
          this.#endFilter(filter)
        }
      },
      heal: () => {
        this.heal()
        for (const filter of cluster.filters.active) this.#endFilter(filter)
      },
      clock: (id, byMs) => this.clock(id, Math.sign(byMs) * requireTime(Math.abs(byMs))),
      lie: (id, how) => {
        if (!cluster.world.nodes.includes(id)) throw new ProtocolMistake(`only a node can lie, and ${id} is not a node`)
        if (how !== null) requireName('lie', parseLie(how)?.name ?? '', program.definition.lies)
        this.onFault(how === null ? 'undone' : 'fault', how === null ? `${id} is honest again` : `${id} lies: ${how}`)
        this.world.lie(this.process(id), how)
      },
      act: (id, action, args = {}) => {
        requireName('action', action, program.definition.actions)
        if (this.process(id).state !== 'up')
          throw new ProtocolMistake(`${id} cannot run the action "${action}", because that process is not running`)
        this.world.act(this.process(id), action, copyJson(args, 'the arguments') as JsonObject)
        this.wait(TURN_MS)
      },
    }
    this.wait(TURN_MS)
  }

  protected override onFault(kind: 'fault' | 'undone', text: string): void {
    this.#context.phase.noteFault(kind, text)
  }

  override wait(ms: number, condition: () => boolean = () => false): boolean {
    requireTime(ms)
    // An error in the condition belongs to the script, so it must not pass through `#watch`.
    const thrown: unknown[] = []
    const isDone = (): boolean => {
      try {
        return condition()
      } catch (error) {
        thrown.push(error)
        return true
      }
    }
    const holds = this.#watch(() => super.wait(ms, isDone))
    if (thrown.length > 0) throw thrown[0]
    return holds
  }

  /** Calls the part of the simulator that runs handlers and rules, and remembers its error. */
  #watch<T>(run: () => T): T {
    if (this.failure !== null) throw this.failure.error
    try {
      return run()
    } catch (error) {
      this.failure = { error }
      throw error
    }
  }

  #begin(...[client, request, timeoutMs]: Parameters<Script['begin']>): () => HistoryEntry {
    const { program, phase, cluster, history } = this.#context
    requireName('operation', request?.f, program.operations)
    if (!isClient(client)) throw new ProtocolMistake(`${JSON.stringify(client)} is not a client. Name one such as c1`)
    const withinMs = requireTime(timeoutMs ?? program.operations[request.f]?.timeoutMs ?? REQUEST_TIMEOUT_MS)
    const via = request.via === undefined ? {} : { via: this.process(request.via).id }
    const index = history.length
    let hasEnded = false
    const onEnded = (): void => {
      hasEnded = true
    }
    phase.world.restart(this.process(client))
    if (!phase.send(client, { ...toModeRequest(request, program), ...via }, Math.round(withinMs * MS), onEnded))
      throw new ProtocolMistake(`${client} is still busy with an operation. Wait for its end, or use another client`)
    return () => {
      if (!hasEnded) this.wait(withinMs + 1_000, () => hasEnded)
      return watchedEntry(history[index] as HistoryEntry, cluster.onAssertion)
    }
  }

  protected override crash(id: Id, isPowerCut: boolean): void {
    if (this.process(id).state === 'down') return
    this.#watch(() => super.crash(id, isPowerCut))
    this.#context.phase.abandon(id)
  }

  #endFilter(filter: MessageFilter): void {
    const { filters, world } = this.#context.cluster
    filters.end(filter, (id) => {
      const process = this.process(id)
      // The control message `nodes` makes the machine take a step, and has no other effect on it.
      if (process.state !== 'down') process.control({ type: 'nodes', nodes: world.nodes })
      return process.state !== 'down'
    })
  }

  process(id: Id): SimEndpoint {
    const { phase } = this.#context
    const { servers } = phase.world
    const process = isClient(id) ? phase.client(id) : servers.find((server) => server.id === id)
    if (process !== undefined) return process
    throw new ProtocolMistake(`there is no process ${JSON.stringify(id)}. Name a client or one of ${servers.map((s) => s.id).join(', ')}`)
  }
}
