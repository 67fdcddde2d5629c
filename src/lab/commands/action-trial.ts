/** Tries one action again after the faults, at one node and second node after another, and judges the tries. */
import type { ActionRequest } from '../../drivers/operator.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { ActionTraits } from '../../protocol/mode-capabilities.ts'
import { MAX_ACTION_NUMBER } from '../../protocol/mode-chaos.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import { type ActionRecord, longestRefusalMs, mayBeChance, recordOf, successesOf } from '../checks/action-record.ts'
import { leadersOf, liveProcesses } from '../context/cluster-roles.ts'
import type { ActionRun } from '../run/action-log.ts'
import type { Run } from '../run/run.ts'
import { operatorOf, runningPeers } from './action-command.ts'

const LEAST_MS = 30_000
/** A server may refuse to move data while an earlier move goes on. Garage 2.2 did so for up to 38 s, with a few hundred keys. */
const LEAST_MS_OF_MOVE = 120_000
/** As for the clients' recovery: one timeout may end dead connections, and two more may pass in an election. */
const FAILOVERS = 3
/** A run that began during a fault may hold the servers for its whole time limit, and the next one needs as long. */
const TIME_LIMITS = 2
/** The check waits this many times as long as the action was ever refused before. */
export const REFUSALS = 2

type Target = Pick<ActionRequest, 'node' | 'other'>

/** Returns the time in which an action must succeed again, unless its earlier runs ask for more. */
export function actionRecoveryMs({ recoversWithinMs, withinMs, takesOther, takesKey }: ActionTraits, failoverMs: number): number {
  const leastMs = takesOther || takesKey ? LEAST_MS_OF_MOVE : LEAST_MS
  return recoversWithinMs ?? Math.max(leastMs, FAILOVERS * failoverMs, TIME_LIMITS * withinMs)
}

export class ActionTrial {
  readonly name: string
  /** The runs before the check. */
  readonly earlier: readonly ActionRun[]
  readonly limitMs: number
  readonly #run: Run
  readonly #traits: ActionTraits
  readonly #record: ActionRecord
  readonly #random: Random
  readonly #wasRefusedLonger: boolean

  constructor(run: Run, name: string, traits: ActionTraits) {
    this.name = name
    this.earlier = run.record.actions.runs.filter((own) => own.name === name)
    this.#run = run
    this.#traits = traits
    this.#record = recordOf(this.earlier, traits)
    this.#random = seededRandom(`${run.options.seed}/recovery/${name}/${this.earlier.length}`)
    const { failoverMs = 0 } = run.mode.chaos?.(run.settings, run.driver.nodes.length).choices ?? {}
    const usualMs = actionRecoveryMs(traits, Math.max(failoverMs, run.record.actions.failoverMs)) * run.options.patience
    const refusalMs = traits.recoversWithinMs === undefined ? longestRefusalMs(this.#record) : 0
    this.#wasRefusedLonger = refusalMs > usualMs
    this.limitMs = this.#wasRefusedLonger ? usualMs : Math.max(usualMs, REFUSALS * refusalMs)
  }

  /** The runs since the check began. */
  get tries(): ActionRun[] {
    return this.#run.record.actions.runs.filter(({ name }) => name === this.name).slice(this.earlier.length)
  }

  /** The running members that have the action. */
  get ableNodes(): EndpointId[] {
    const { nodesWith, absent } = operatorOf(this.#run)
    return liveProcesses(this.#run).filter((id) => nodesWith(this.name).includes(id) && !absent.has(id))
  }

  /** The nodes at which a success is still missing. One success is enough, except for an action that was reliable at every node. */
  get openNodes(): EndpointId[] {
    const succeeded = successesOf(this.tries).map(({ node }) => node)
    return succeeded.length === 0 ? this.ableNodes : this.#dueNodes().filter((id) => !succeeded.includes(id))
  }

  /** The tries at `openNodes`, all of which have failed. */
  get failures(): ActionRun[] {
    const open = this.openNodes
    return this.tries.filter(({ node }) => open.includes(node))
  }

  /** Whether each open node has failed with each second node. A node that hangs would take too long for that. */
  get hasTriedAll(): boolean {
    const { failures } = this
    const hasTried = ({ node, other }: Target): boolean =>
      failures.some((tried) => tried.node === node && (tried.other === other || tried.status === 'timeout'))
    return this.#targets().every(hasTried)
  }

  /** Whether the next try repeats a node and second node. */
  get hasEndedPass(): boolean {
    return this.failures.length > 0 && this.failures.length % this.#targets().length === 0
  }

  get mayBeChance(): boolean {
    return this.#wasRefusedLonger || mayBeChance(this.#record, this.failures, this.#traits)
  }

  /** Returns the next try, with the open node and second node that have had the fewest. */
  next(): ActionRequest | undefined {
    const { failures } = this
    const countOf = ({ node, other }: Target): number => failures.filter((tried) => tried.node === node && tried.other === other).length
    const [target] = this.#targets().sort((a, b) => countOf(a) - countOf(b))
    return target && { ...target, name: this.name, number: this.#random.between(0, MAX_ACTION_NUMBER) }
  }

  /** Each node comes once before any comes twice. */
  #targets(): Target[] {
    const ranked = this.openNodes.flatMap((node) => {
      const peers = runningPeers(this.#run, node)
      const others = peers.length === 0 ? [node] : this.#traits.takesOther ? peers : peers.slice(0, 1)
      return others.map((other, rank) => ({ target: { node, other }, rank }))
    })
    return ranked.sort((a, b) => a.rank - b.rank).map(({ target }) => target)
  }

  /** An action may be meant only for a leader or only for a follower, so a node must have succeeded in the role that it has now. */
  #dueNodes(): EndpointId[] {
    const successes = successesOf(this.earlier)
    const able = this.ableNodes
    if (!this.#record.isReliable || !able.every((id) => successes.some(({ node }) => node === id))) return []
    const leaders = leadersOf(this.#run)
    return able.filter((id) => successes.some(({ node, isAtLeader }) => node === id && isAtLeader === leaders.includes(id)))
  }
}
