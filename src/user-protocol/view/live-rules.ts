/** Judges a protocol's `always` rules on snapshots of a live run. Only `sim` and `explore` see a violation between two snapshots. */

import type { InvariantRow, InvariantWatch, RuleStateRow, SkipReason } from '../../protocol/display-types.ts'
import { LiveInvariant } from '../../protocol/live-invariant.ts'
import type { ClusterInspector } from '../../protocol/mode.ts'
import type { Role, Rule, Run, World } from '../../protocol/public/types.ts'
import { messageOf } from '../../util/error-message.ts'
import { frozenCopy } from '../frozen-data.ts'
import { isLimit } from '../protocol-errors.ts'
import type { Program } from '../resolved-definition.ts'
import { ruleStateOf } from '../rule-state.ts'
import { witnessOfRule } from '../rule-witness.ts'
import { evaluateRule } from '../rules-and-workload.ts'
import { MAX_STATE_CHARS } from './inspected-machine.ts'
import { worldOf } from './sampled-world.ts'
import { type Snapshot, takeSnapshot } from './snapshot.ts'
import { type Caveat, READS_CLOCK } from './snapshot-caveats.ts'

/** A check can afford larger states than the periodic samples can. */
const MAX_CHECKED_STATE_CHARS = 32_000_000
/** A rule sits out one periodic sample for each so many events that it read. So the cost per second does not grow with the run. */
const EVENTS_PER_SAMPLE = 2_000

interface WatchedRule {
  readonly name: string
  readonly rule: Rule<World>
  readonly invariant: LiveInvariant
  samplesToSitOut: number
}

export class RuleWatch implements InvariantWatch {
  readonly #program: Program
  readonly #rules: readonly WatchedRule[]
  /** Whether a rule has read the state or the events of the protocol's own client. Until then, the clients are not asked. */
  #needsClients = false

  constructor(program: Program) {
    this.#program = program
    this.#rules = Object.entries(program.definition.always ?? {}).map(([name, rule]) => {
      const invariant = new LiveInvariant(name, 'not checked yet: waiting for the state of all processes')
      return { name, rule, invariant, samplesToSitOut: 0 }
    })
  }

  checkStatuses(): void {}

  onEvent(): void {}

  rows(): readonly InvariantRow[] {
    return this.#rules.map(({ invariant }) => invariant.row)
  }

  async poll(cluster: ClusterInspector, purpose: 'sample' | 'check' = 'sample'): Promise<void> {
    const open = this.#rules.filter(({ invariant }) => invariant.row.holds !== false)
    if (purpose === 'check') return this.#judgeAll(open, cluster, MAX_CHECKED_STATE_CHARS)
    const due = open.filter(({ samplesToSitOut }) => samplesToSitOut <= 0)
    for (const rule of open) rule.samplesToSitOut--
    return this.#judgeAll(due, cluster, MAX_STATE_CHARS)
  }

  async #judgeAll(rules: readonly WatchedRule[], cluster: ClusterInspector, maxChars: number): Promise<void> {
    if (rules.length === 0) return
    const hasClients = this.#needsClients
    const result = await takeSnapshot(this.#program, cluster, { hasClients, maxChars }, (snapshot) =>
      rules.filter((rule) => this.#judge(rule, cluster, snapshot, hasClients) === 'needs-clients'),
    )
    if (Array.isArray(result)) return this.#judgeAll(result, cluster, maxChars)
    for (const { invariant } of rules) invariant.markSkipped(result)
  }

  #judge(watched: WatchedRule, cluster: ClusterInspector, snapshot: Snapshot, hasClients: boolean): 'done' | 'needs-clients' {
    const { name, rule, invariant } = watched
    const { world, read } = watchReads(this.#program, cluster, snapshot)
    const failure = tryRule(name, rule, world)
    this.#needsClients ||= read.clients
    if (read.clients && !hasClients) return 'needs-clients'
    watched.samplesToSitOut = Math.floor(read.events / EVENTS_PER_SAMPLE)
    const caveat = [...read.caveats].find(({ hasSubstitute }) => !hasSubstitute) ?? (failure === null ? undefined : [...read.caveats][0])
    if (caveat !== undefined) invariant.markSkipped({ code: caveat.code, why: caveat.why })
    else if (failure === null) invariant.markHeld(`held in ${invariant.observations + 1} samples; "sim" checks every step`)
    else if (typeof failure === 'string') invariant.markViolated(failure, { state: stateThatBreaks(this.#program, name, world, failure) })
    else invariant.markSkipped(failure)
    return 'done'
  }
}

/** Returns null if the rule holds, and otherwise the violation, or why the rule could not finish. A rule that throws is violated. */
function tryRule(name: string, rule: Rule<World>, world: World): string | SkipReason | null {
  try {
    return evaluateRule(name, rule, world)
  } catch (error) {
    return isLimit(error) ? { code: 'rule-too-slow', why: messageOf(error) } : `the rule failed: ${messageOf(error)}`
  }
}

function stateThatBreaks({ definition }: Program, name: string, world: World, why: string): RuleStateRow[] {
  // A snapshot has each event once, without its time.
  const trace: Run['trace'] = (...types) =>
    types.flatMap((type) => world.events(type)).map((event) => ({ ...event, incarnation: 0, atMs: 0 }))
  const witness = witnessOfRule(definition, name, { history: [], world, trace })
  const states = world.all().map(({ id, disk, memory }) => [id, { disk, memory }] as const)
  return witness === null ? [] : ruleStateOf(witness, why, states)
}

/** Returns a world that notes what a rule reads, since a caveat matters only to a rule that reads its data. */
function watchReads(program: Program, cluster: ClusterInspector, snapshot: Snapshot) {
  const read = { caveats: new Set<Caveat>(), clients: false, events: 0 }
  const eventsByType = new Map<string, ReturnType<World['events']>>()
  const hasOwnClient = program.client === program.definition.client
  const eventsOf: World['events'] = (type) => {
    const known = eventsByType.get(type)
    if (known !== undefined) return known
    const events = snapshot.events(type)
    eventsByType.set(type, events)
    read.clients ||= hasOwnClient
    read.events += events.length
    for (const caveat of snapshot.caveatsOfEvents(type)) read.caveats.add(caveat)
    return events
  }
  const plain = worldOf(program, cluster, frozenCopy(snapshot.processes), eventsOf, () => read.caveats.add(READS_CLOCK))
  const all = (role?: Role): never[] => {
    const processes = role === undefined ? plain.all() : plain.all(role)
    read.clients ||= role === program.client
    for (const { id } of processes) for (const caveat of snapshot.caveatsOfState(id)) read.caveats.add(caveat)
    return processes as never[]
  }
  return { world: { ...plain, all }, read }
}
