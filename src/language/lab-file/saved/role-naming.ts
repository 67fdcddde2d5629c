/**
 * Replaces the ids of nodes by their roles, since a new run may elect other leaders. A node that a fault has struck gets a variable, which
 * later commands use until no fault is left.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { LeaderLabels } from '../../../protocol/mode.ts'
import type { ParsedCommand } from '../../command-ast.ts'
import { idsOf, type Mention, mentionsOf, type Span, spanOf } from './node-mentions.ts'
import type { SavedStep, SeenCluster } from './session-types.ts'

/** A node as the saved lab knows it. */
interface NodeName {
  /** A role such as `follower`, or the id. */
  readonly word: string
  readonly isRole: boolean
  /** The words for the nodes that the role must not select, since the session told them apart from this one. */
  readonly except?: readonly string[]
  /** The step that first names the node. A variable is defined before it. */
  readonly step: number
  variable: string | null
}

interface Replacement extends Span {
  readonly name: NodeName | 'rest'
}

export interface NamedStep {
  /** The `let` commands that precede the step. */
  readonly definitions: readonly string[]
  readonly text: string
}

export interface NamedSession {
  readonly steps: readonly NamedStep[]
  /** By step, or by the number of steps for the end: the variable of the leader that a fault deposed during the pause before it. */
  readonly deposed: ReadonlyMap<number, string>
}

export function nameByRoles(steps: readonly SavedStep[], end: SeenCluster | undefined, labels: LeaderLabels | undefined): NamedSession {
  if (labels === undefined) return { steps: steps.map(({ command }) => ({ definitions: [], text: command.text })), deposed: new Map() }
  return new RoleNaming(steps, labels).name(end)
}

class RoleNaming {
  readonly #steps: readonly SavedStep[]
  readonly #labels: LeaderLabels
  /** The nodes that the faults in force have named. */
  readonly #struck = new Map<EndpointId, NodeName>()
  readonly #variables: NodeName[] = []
  readonly #takenNames: Set<string>
  readonly #deposed = new Map<number, string>()
  #latestLeader: EndpointId | null = null
  /** The latest leader, if a fault was injected while it led. */
  #leaderAtFault: NodeName | null = null

  constructor(steps: readonly SavedStep[], labels: LeaderLabels) {
    this.#steps = steps
    this.#labels = labels
    this.#takenNames = new Set(steps.flatMap(({ command }) => (command.name === 'let' ? [command.variable] : [])))
  }

  name(end: SeenCluster | undefined): NamedSession {
    const states = withLeadersOfLab([...this.#steps.map(({ entry }) => entry.seen), end])
    const replacements = this.#steps.map(({ command }, step) => {
      const seen = states[step]
      if (seen === undefined) return []
      this.#observe(seen, step)
      return this.#nameNodes(command, step, seen, states[step + 1] ?? end)
    })
    const last = states.at(-1)
    if (last !== undefined) this.#observe(last, this.#steps.length)
    const steps = this.#steps.map(({ command }, step) => ({
      definitions: this.#variables.filter((name) => name.step === step).map(definitionOf),
      text: replaced(command.text, replacements[step] ?? []),
    }))
    return { steps, deposed: this.#deposed }
  }

  #observe({ leader, unreachable, hasFaults, hasScheduledChange }: SeenCluster, step: number): void {
    if (!hasFaults && !hasScheduledChange) this.#struck.clear()
    const earlier = this.#latestLeader
    if (leader === null || leader === earlier) return
    if (earlier !== null && this.#leaderAtFault !== null && unreachable.includes(earlier))
      this.#deposed.set(step, this.#variableOf(this.#leaderAtFault))
    this.#latestLeader = leader
    this.#leaderAtFault = null
  }

  #nameNodes(command: ParsedCommand, step: number, seen: SeenCluster, next: SeenCluster | undefined): readonly Replacement[] {
    const isFault = strikes(command)
    const leader: NodeName = { word: this.#labels.lead, isRole: true, step, variable: null }
    const rest = this.#restOf(command, seen)
    const all = mentionsOf(command)
    const mentions = all.filter(({ from }) => rest === null || from < rest.from || from >= rest.to)
    const names = new Map<EndpointId, NodeName>()
    const replacements = mentions.flatMap((mention): Replacement[] => {
      const id = nodeOf(mention, seen, isFault && all.length === 1 ? next : undefined)
      if (id === null) return []
      const isLeader = id === seen.leader && (!this.#struck.has(id) || this.#struck.get(id) !== this.#leaderAtFault)
      const known = isLeader || mention.item.kind === 'lead' ? undefined : this.#struck.get(id)
      const name = names.get(id) ?? known ?? (id === seen.leader ? leader : this.#nameOfOther(id, step, seen, names))
      if (name.isRole && (name.step < step || names.has(id) || !mention.takesRole || name.except?.length)) this.#variableOf(name)
      names.set(id, name)
      return [{ ...mention, name }]
    })
    if (isFault) {
      for (const [id, name] of names) this.#struck.set(id, name)
      if (seen.leader !== null) this.#leaderAtFault ??= names.get(seen.leader) ?? leader
      if (seen.leader !== null && names.has(seen.leader)) this.#struck.set(seen.leader, this.#leaderAtFault ?? leader)
    }
    return rest === null ? replacements : [...replacements, { ...rest, name: 'rest' }]
  }

  /** `names` has the nodes that the same command has named so far. */
  #nameOfOther(id: EndpointId, step: number, seen: SeenCluster, names: ReadonlyMap<EndpointId, NodeName>): NodeName {
    const { leader, live, dead, unreachable } = seen
    const role = (word: string, candidates: readonly EndpointId[]): NodeName => {
      const others = [...new Map([...this.#struck, ...names])].filter(([other]) => candidates.includes(other))
      const except = others.map(([, name]) => (name.isRole ? `$${this.#variableOf(name)}` : name.word))
      return { word, isRole: true, except, step, variable: null }
    }
    if (this.#latestLeader === null) return { word: id, isRole: false, step, variable: null }
    // The role of a follower would wait for a leader.
    if (live.includes(id) && leader === null) return role('random', live)
    // A node that is cut off may have lost its vote, and the role of a follower selects only voters.
    if (live.includes(id) && unreachable.includes(id) && leader !== null && this.#struck.has(leader)) return role('random', live)
    // In a new run, a struck node that now leads may be a follower.
    if (live.includes(id))
      return role(
        this.#labels.follow,
        live.filter((other) => other !== leader || this.#struck.has(other)),
      )
    return dead.length === 1 && dead[0] === id ? role('dead', []) : { word: id, isRole: false, step, variable: null }
  }

  /** Returns the largest group of a partition that has only nodes without a name. `rest` stands for it. */
  #restOf(command: ParsedCommand, { leader }: SeenCluster): Span | null {
    if (command.name !== 'partition' || command.shape.kind !== 'groups' || this.#latestLeader === null) return null
    const { groups } = command.shape
    if (groups.some(({ items }) => items.some(({ kind }) => kind === 'rest' || kind === 'zone'))) return null
    const ofNodes = groups.filter((group) => idsOf(group).length === group.items.length)
    const unnamed = (ids: readonly EndpointId[]): number => ids.filter((id) => id !== leader && !this.#struck.has(id)).length
    const [largest] = ofNodes.toReversed().sort((a, b) => unnamed(idsOf(b)) - unnamed(idsOf(a)))
    return largest === undefined ? null : spanOf(largest)
  }

  #variableOf(name: NodeName): string {
    if (name.variable !== null) return name.variable
    let number = 1
    while (this.#takenNames.has(`${name.word}${number}`)) number++
    name.variable = `${name.word}${number}`
    this.#takenNames.add(name.variable)
    this.#variables.push(name)
    return name.variable
  }
}

/**
 * Corrects the leader of each state to the one that a lab can rely on. A lab begins after the first election, which a session may have
 * overtaken. A deposed leader that has not yet stepped down is shown again when its successor fails, but only for a moment.
 */
function withLeadersOfLab(states: readonly (SeenCluster | undefined)[]): readonly (SeenCluster | undefined)[] {
  const first = states.find((seen) => seen !== undefined && seen.leader !== null)?.leader ?? null
  const deposed = new Set<EndpointId | null>()
  let latest: SeenCluster | undefined
  return states.map((seen) => {
    if (seen === undefined) return seen
    if (seen.leader === null) return latest === undefined ? { ...seen, leader: first } : seen
    if (latest !== undefined && seen.leader !== latest.leader) {
      if (deposed.has(seen.leader) && seen.electedMs === latest.electedMs) return { ...seen, leader: null }
      deposed.add(latest.leader)
    }
    latest = seen
    return seen
  })
}

function definitionOf({ variable, word, except = [] }: NodeName): string {
  return `let ${variable} = ${word}${except.length === 0 ? '' : ` except ${except.join(' ')}`}`
}

function strikes(command: ParsedCommand): boolean {
  return 'command' in command ? strikes(command.command) : command.effect === 'fault'
}

/** `afterFault` is set if the mention is all that a fault names. It tells which follower the lab chose. */
function nodeOf({ item }: Mention, seen: SeenCluster, afterFault: SeenCluster | undefined): EndpointId | null {
  if (item.kind === 'node') return item.id
  if (item.kind === 'lead') return seen.leader
  return item.kind === 'follow' && afterFault?.lastTargets.length === 1 ? (afterFault.lastTargets[0] ?? null) : null
}

function replaced(text: string, replacements: readonly Replacement[]): string {
  return replacements
    .toSorted((a, b) => b.from - a.from)
    .reduce((line, { from, to, name }) => `${line.slice(0, from)}${wordOf(name)}${line.slice(to)}`, text)
}

function wordOf(name: NodeName | 'rest'): string {
  if (name === 'rest') return name
  return name.variable === null ? name.word : `$${name.variable}`
}
