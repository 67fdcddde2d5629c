/** Lists the faults that a short lab can inject at a step: one or two, at the nodes of its actions. */
import type { FaultKind } from '../../protocol/mode-chaos.ts'
import { formatDuration } from '../../util/units.ts'
import { allows, type Round } from '../rounds/round.ts'

/** A restarted server may refuse requests for a while, as a primary of Redis Cluster does for 2 s. The clients must get to use it. */
const BRIEF_MS = 5_000

/** How much later than others a fault is tried, on average. Rounds seldom have two faults at once, and a long one costs several labs' time. */
const COST = { double: 1, single: 3, long: 6 }

export interface StepFault {
  readonly parts: readonly FaultPart[]
  /** How long the lab waits before it repairs. */
  readonly holdMs: number
  readonly label: string
  readonly cost: number
  /** Set if the fault is only the restart of this node. */
  readonly restarted?: string
}

export interface FaultPart {
  readonly kind: FaultKind
  readonly command: string
  readonly startsNodes?: true
}

const restart = (nodes: string): FaultPart => ({ kind: 'kill', command: `restart ${nodes}`, startsNodes: true })
const kill = (node: string): FaultPart => ({ kind: 'kill', command: `kill ${node}` })
const powerCut = (node: string): FaultPart => ({ kind: 'powercut', command: `powercut ${node}` })
const pause = (node: string): FaultPart => ({ kind: 'sleep', command: `sleep ${node}` })
/** The clients still reach both sides of these two. */
const cutOff = (node: string): FaultPart => ({ kind: 'partition', command: `cut ${node} | rest` })
const disconnect = (node: string): FaultPart => ({ kind: 'disconnect', command: `disconnect ${node} | rest` })

export function stepFaultsOf(round: Round, nodes: readonly string[]): StepFault[] {
  const { holdMs: longMs = 0 } = round
  // The rounds can disconnect a single node from its clients, but a short lab disconnects it only from other nodes.
  const isPossible = ({ kind }: FaultPart): boolean => allows(round, kind) && (kind !== 'disconnect' || round.nodes > 1)
  const faultOf = (parts: readonly FaultPart[], cost: number, holdMs = BRIEF_MS): StepFault[] => {
    const label = `${parts.map(({ command }) => command).join(', ')}${holdMs === BRIEF_MS ? '' : ` for ${formatDuration(holdMs)}`}`
    return parts.every(isPossible) ? [{ parts, holdMs, label, cost }] : []
  }
  const single = nodes.flatMap((node) => [
    ...faultOf([restart(node)], COST.single).map((fault) => ({ ...fault, restarted: node })),
    ...faultOf([powerCut(node), { ...restart(node), kind: 'powercut' }], COST.single),
    ...[kill, cutOff, pause, disconnect].flatMap((part) => faultOf([part(node)], COST.single)),
    ...(longMs > BRIEF_MS ? [cutOff, pause].flatMap((part) => faultOf([part(node)], COST.long, longMs)) : []),
  ])
  // One node restarts, and cannot learn from the other what has happened.
  const double = nodes.flatMap((silent, at) => [
    ...nodes.flatMap((node) =>
      node === silent ? [] : [cutOff, pause].flatMap((part) => faultOf([part(silent), restart(node)], COST.double)),
    ),
    ...nodes.slice(at + 1).flatMap((node) => faultOf([restart(`${silent} ${node}`)], COST.single)),
  ])
  return [...single, ...double]
}
