/** Searches a protocol's global states breadth-first. The table of visited states is also the queue, as it fills in order of depth. */
import { callExplained } from '../user-protocol/protocol-errors.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { evidenceOfWorld, type RuleEvidence } from '../user-protocol/rule-evidence.ts'
import { evaluateRule } from '../user-protocol/rules-and-workload.ts'
import type { Bounds } from './bounds.ts'
import { MemoisedRule, Worlds } from './space/cached-rule-evaluation.ts'
import type { Features } from './space/optional-state-parts.ts'
import type { StartState } from './space/start-state.ts'
import { isWithinBudget, StateSpace } from './space/state-space.ts'
import { type Transition, type Violation, violationOf } from './space/transition-types.ts'
import { TupleTable } from './space/tuple-table.ts'

export interface SearchOptions {
  readonly program: Program
  readonly bug: string
  readonly bounds: Bounds
  /** Default: a new cluster. */
  readonly start?: StartState | undefined
  /**
   * Whether to prune obsolete replies, and states that equal a known one but used more crashes or timeouts. If false, the search counts as
   * many states as a naive one.
   */
  readonly reduces?: boolean
}

export interface Counterexample {
  readonly violation: Violation
  /** The steps that lead to the violation, beginning with the start of each process. */
  readonly trace: readonly Transition[]
}

export type Cut = 'timers' | 'prune' | 'depth' | 'states'

export class Search {
  readonly space: StateSpace
  readonly table: TupleTable
  /** The protocol's `sometimes` rules (conditions that some state should satisfy) that no state has satisfied yet. */
  readonly unreached = new Map<string, MemoisedRule>()
  counterexample: Counterexample | null = null
  /** The name of the rule being evaluated, for the error message if it loops forever. */
  #rule: string | null = null
  readonly #bounds: Bounds
  readonly #features: Features
  readonly #always: readonly (readonly [string, MemoisedRule])[]
  readonly #prune: MemoisedRule | null
  readonly #current: Int32Array
  readonly #subsumes: (row: number) => boolean
  readonly #cuts = new Set<Cut>()
  #why: string | null = null
  readonly #judgedRules = new Set<string>()
  #row = 0
  #levelEnd = 1
  #level = 0

  constructor({ program, bug, bounds, start, reduces = true }: SearchOptions, features: Features) {
    const space = new StateSpace({ program, bug, bounds, start, features }, reduces)
    // The first levels of a search start the processes, and a saved state is past them.
    if (start !== undefined) this.#level = space.count
    const worlds = new Worlds(program, space, features)
    const { always = {}, sometimes = {}, explore: { prune } = {} } = program.definition
    this.space = space
    this.#bounds = bounds
    this.#features = features
    this.#always = Object.entries(always).map(([name, rule]) => [
      name,
      new MemoisedRule(worlds, (world) => {
        this.#why = evaluateRule(name, rule, world)
        if (!this.#judgedRules.has(name) && isSound(evidenceOfWorld(program, name, rule, world))) this.#judgedRules.add(name)
        return this.#why === null
      }),
    ])
    for (const [name, rule] of Object.entries(sometimes))
      this.unreached.set(name, new MemoisedRule(worlds, (world) => Boolean(callExplained(`in the rule "${name}"`, rule, world))))
    this.#prune = prune === undefined ? null : new MemoisedRule(worlds, (world) => Boolean(callExplained('in prune', prune, world)))
    this.table = new TupleTable(space.budgetAt, 2)
    this.#current = space.initial()
    this.table.add(this.#current)
    // Skip a new state if an equal one is stored that used no more crashes and timeouts. The stored state can reach everything that the new
    // one can, in no more steps.
    this.#subsumes = (row) => {
      const [stored, used] = [this.table.word(row, space.budgetAt), space.next[space.budgetAt] ?? 0]
      return reduces ? isWithinBudget(stored, used) : stored === used
    }
  }

  /** The depth reached: every trace of up to this many steps has been checked, not counting the steps that start processes. */
  get depth(): number {
    return Math.max(0, this.#level - this.space.count)
  }

  /** Whether a check, rule or assertion has had anything to judge. */
  get hasJudged(): boolean {
    return this.judgedRules.size > 0 || this.space.histories.hasJudged || this.space.processes.hasAsserted
  }

  /** The rules of `always` and `history` that have had something to judge. */
  get judgedRules(): ReadonlySet<string> {
    return this.#judgedRules.union(this.space.histories.judgedRules)
  }

  get cuts(): readonly Cut[] {
    return [...(this.space.cut.timers ? (['timers'] as const) : []), ...this.#cuts]
  }

  /**
   * Visits the successors of the next queued state. Returns false if the search is over, or if it must restart because the protocol used a
   * part of the state that is not tracked yet (a `Feature`).
   */
  step(): boolean {
    if (this.#row === this.table.size) return false
    if (this.#row === this.#levelEnd) {
      this.#level++
      this.#levelEnd = this.table.size
    }
    if (this.table.size >= this.#bounds.states) this.#cuts.add('states')
    else if (this.#level - this.space.count >= this.#bounds.depth) this.#cuts.add('depth')
    else {
      this.table.read(this.#row, this.#current)
      try {
        this.space.expand(this.#current, this.#visit)
      } catch (error) {
        // Handlers and rules catch their own errors, so this error came from the user's generator of client requests (`workload`).
        this.counterexample ??= { violation: violationOf(error), trace: this.#traceTo(this.#row) }
      }
      this.#row++
      return this.counterexample === null && !this.#features.isStale
    }
    return false
  }

  /** Records as the counterexample that a handler or rule did not return within `seconds`. */
  reportEndlessLoop(seconds: number): void {
    const { processes } = this.space
    const { running } = processes
    const rule = this.#rule === null ? 'the workload or a check of the history' : `the rule "${this.#rule}"`
    const name = running === null ? rule : `a handler of ${processes.ids[running.from.process]}`
    const violation: Violation = {
      kind: 'limit',
      name: 'limit',
      why: `${name} did not return within ${seconds} s. Look for an endless loop`,
    }
    const last = running && { ...running, to: running.from, sends: [], events: [], ended: null, elapsedMs: 0, isIdle: false, violation }
    this.counterexample = { violation, trace: [...this.#traceTo(this.#row), ...(last === null ? [] : [last])] }
  }

  readonly #visit = (transition: Transition): void => {
    if (this.counterexample !== null) return
    const { next, historyAt, histories } = this.space
    let violation = transition.violation ?? histories.get(next[historyAt]).violation
    if (violation === null) {
      if (this.table.find(next, this.#subsumes) >= 0) return
      try {
        violation = this.#admit(next)
      } catch (error) {
        violation = violationOf(error)
      }
      this.#rule = null
    }
    if (violation !== null) this.counterexample = { violation, trace: [...this.#traceTo(this.#row), transition] }
  }

  #admit(tuple: Int32Array): Violation | null {
    if (this.space.hasStarted(tuple)) {
      this.#rule = 'prune'
      if (this.#prune?.test(tuple)) {
        this.#cuts.add('prune')
        return null
      }
      for (const [name, rule] of this.#always) {
        this.#rule = name
        if (!rule.test(tuple)) return { kind: 'rule', name, why: this.#why ?? '' }
      }
      for (const [name, rule] of this.unreached) {
        this.#rule = name
        if (rule.test(tuple)) this.unreached.delete(name)
      }
    }
    tuple[this.space.parentAt] = this.#row
    this.table.add(tuple)
    return null
  }

  /** Rebuilds the trace to the state in row `last`. A row stores only its parent, so each step is found by expanding the parent again. */
  #traceTo(last: number): Transition[] {
    const { space, table } = this
    const trace: Transition[] = []
    const parent = new Int32Array(space.next.length)
    for (let row = last; row > 0; row = table.word(row, space.parentAt)) {
      table.read(table.word(row, space.parentAt), parent)
      let found: Transition | undefined
      space.expand(parent, (transition) => {
        if (space.next.every((word, at) => at === space.parentAt || word === table.word(row, at))) found ??= transition
      })
      if (found !== undefined) trace.push(found)
    }
    return trace.reverse()
  }
}

function isSound({ hasJudged, unknownEvents }: RuleEvidence): boolean {
  return hasJudged && unknownEvents.length === 0
}
