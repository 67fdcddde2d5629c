/**
 * Replaces the ids of nodes by their roles, since a new run may elect other leaders. A node that a fault has struck gets a variable, which
 * later commands use until no fault is left.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { LeaderLabels } from '../../../protocol/mode.ts'
import type { ParsedCommand } from '../../command-ast.ts'
import { hasEffect } from '../../command-effect.ts'
import { idsOf, type Mention, mentionsOf, type Span, spanOf } from './node-mentions.ts'
import type { SavedStep, SeenCluster } from './session-types.ts'

/** A node as the saved lab knows it. */
interface NodeName {
  /** A role such as `follower`, or the id. */
  readonly word: string
  readonly isRole: boolean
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
  /** The commands in which a new run may choose a follower that another fault has struck. */
  readonly ambiguous: readonly string[]
}

export function nameByRoles(steps: readonly SavedStep[], end: SeenCluster | undefined, labels: LeaderLabels | undefined): NamedSession {
  if (labels === undefined)
    return { steps: steps.map(({ command }) => ({ definitions: [], text: command.text })), deposed: new Map(), ambiguous: [] }
  const byRoles = new RoleNaming(steps, labels, false)
  const named = byRoles.name(end)
  // The seed decides the first election, so ids are better than a role that may select the wrong node.
  return byRoles.isAmbiguousUnderFirstLeader ? new RoleNaming(steps, labels, true).name(end) : named
}

class RoleNaming {
  isAmbiguousUnderFirstLeader = false
  readonly #steps: readonly SavedStep[]
  readonly #labels: LeaderLabels
  readonly #keepsFirstFollowers: boolean
  /** The nodes that the faults in force have named. */
  readonly #struck = new Map<EndpointId, NodeName>()
  readonly #variables: NodeName[] = []
  readonly #takenNames: Set<string>
  readonly #deposed = new Map<number, string>()
  readonly #ambiguous = new Set<string>()
  /** The leaders that were seen so far, in order. */
  readonly #leaders: EndpointId[] = []
  /** The latest leader, if a fault was injected while it led. */
  #leaderAtFault: NodeName | null = null

  constructor(steps: readonly SavedStep[], labels: LeaderLabels, keepsFirstFollowers: boolean) {
    this.#steps = steps
    this.#labels = labels
    this.#keepsFirstFollowers = keepsFirstFollowers
    this.#takenNames = new Set(steps.flatMap(({ command }) => (command.name === 'let' ? [command.variable] : [])))
  }

  name(end: SeenCluster | undefined): NamedSession {
    const replacements = this.#steps.map(({ entry: { seen }, command }, step) => {
      if (seen === undefined) return []
      this.#observe(seen, step)
      return this.#nameNodes(command, step, seen, this.#steps[step + 1]?.entry.seen ?? end)
    })
    if (end !== undefined) this.#observe(end, this.#steps.length)
    const steps = this.#steps.map(({ command }, step) => ({
      definitions: this.#variables.filter((name) => name.step === step).map(({ variable, word }) => `let ${variable} = ${word}`),
      text: replaced(command.text, replacements[step] ?? []),
    }))
    return { steps, deposed: this.#deposed, ambiguous: [...this.#ambiguous] }
  }

  #observe({ leader, unreachable, hasFaults, hasScheduledChange }: SeenCluster, step: number): void {
    if (!hasFaults && !hasScheduledChange) this.#struck.clear()
    const earlier = this.#leaders.at(-1)
    if (leader === null || leader === earlier) return
    if (earlier !== undefined && this.#leaderAtFault !== null && unreachable.includes(earlier))
      this.#deposed.set(step, this.#variableOf(this.#leaderAtFault))
    this.#leaders.push(leader)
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
      // A role that the user typed means the role, even if its node has a variable.
      const known = isLeader || mention.item.kind !== 'node' ? undefined : this.#struck.get(id)
      const name = names.get(id) ?? known ?? (id === seen.leader ? leader : this.#nameOfOther(id, mention, step, seen))
      if (name.isRole && (name.step < step || names.has(id) || !mention.takesRole)) this.#variableOf(name)
      names.set(id, name)
      return [{ ...mention, name }]
    })
    this.#noteAmbiguity(command, step, seen, names)
    if (isFault) {
      for (const [id, name] of names) this.#struck.set(id, name)
      if (seen.leader !== null) this.#leaderAtFault ??= names.get(seen.leader) ?? leader
      if (seen.leader !== null && names.has(seen.leader)) this.#struck.set(seen.leader, this.#leaderAtFault ?? leader)
    }
    return rest === null ? replacements : [...replacements, { ...rest, name: 'rest' }]
  }

  #nameOfOther(id: EndpointId, { item }: Mention, step: number, { leader, live, dead }: SeenCluster): NodeName {
    const role = (word: string): NodeName => ({ word, isRole: true, step, variable: null })
    if (item.kind === 'follow') return role(this.#labels.follow)
    const keepsId = this.#leaders.length === 0 || (this.#keepsFirstFollowers && this.#leaders.length === 1)
    // The role of a follower would wait for a leader.
    if (!keepsId && live.includes(id)) return role(leader === null ? 'random' : this.#labels.follow)
    if (!keepsId && dead.length === 1 && dead[0] === id) return role('dead')
    return { word: id, isRole: false, step, variable: null }
  }

  /** A role selects among all live nodes that do not lead, also among those that a partition or another fault sets apart. */
  #noteAmbiguity(command: ParsedCommand, step: number, { leader, live }: SeenCluster, names: ReadonlyMap<EndpointId, NodeName>): void {
    const chosen = [...names].filter(([id, name]) => id !== leader && live.includes(id) && name.isRole && name.step === step)
    const hasStruckFollower = [...this.#struck.keys()].some((id) => id !== leader && live.includes(id))
    if (chosen.length === 0 || hasEffect(command, 'look') || (chosen.length === 1 && !hasStruckFollower)) return
    this.#ambiguous.add(command.text)
    this.isAmbiguousUnderFirstLeader ||= this.#leaders.length === 1
  }

  /** Returns the largest group of a partition that has only nodes without a name. `rest` stands for it. */
  #restOf(command: ParsedCommand, { leader }: SeenCluster): Span | null {
    if (command.name !== 'partition' || command.shape.kind !== 'groups' || this.#leaders.length === 0) return null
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
