/** Replaces the sampled state of a scene's nodes with their state after their latest turns. */
import type { ReplicaValues } from '../../events/event-types.ts'
import type { NodeScene, Scene } from '../../events/scene/scene.ts'
import type { NodeStatusRow } from '../../protocol/display-types.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { ObservedNode } from '../../runtime/process/run-observer.ts'

export interface TracedNode extends Pick<ObservedNode, 'progress' | 'copy'> {
  /** The virtual time of the turn. */
  readonly atMs: number
  readonly row: NodeStatusRow | null
}

type TracedNodes = ReadonlyMap<EndpointId, TracedNode>

/** The election timers are those of the virtual time `atMs`. */
export function withTracedNodes(scene: Scene, traced: TracedNodes, atMs: number): Scene {
  const nodes = scene.nodes.map((node) => tracedNode(node, traced.get(node.id), atMs))
  return { ...scene, nodes, copies: scene.copies && tracedCopies(scene.copies, traced) }
}

function tracedNode(sampled: NodeScene, traced: TracedNode | undefined, atMs: number): NodeScene {
  if (traced === undefined) return sampled
  const { row, progress } = traced
  const reachedQuorums = progress.reachedQuorums?.map((quorum) => ({ ...quorum, ageMs: quorum.ageMs + atMs - traced.atMs })) ?? []
  // A quorum still counts after the crash of the node that collected it.
  if (sampled.state !== 'live') return { ...sampled, reachedQuorums }
  const { votes: _, hasOldMap: __, ...lasting } = sampled
  const timer = progress.electionTimer
  // A helper's role and a lie are known to the lab, not to the node.
  const lies = sampled.facts.filter(({ name }) => name === 'lie')
  return {
    ...lasting,
    ...(row && { ...row, role: row.role ?? sampled.role, facts: [...lies, ...row.facts] }),
    ...progress,
    reachedQuorums,
    ...(timer && { electionTimer: { ...timer, leftMs: Math.max(0, timer.leftMs - (atMs - traced.atMs)) } }),
  }
}

function tracedCopies(copies: ReplicaValues, traced: TracedNodes): ReplicaValues {
  const held = copies.held.map(([id, sampled]) => {
    const copy = traced.get(id)?.copy
    return [id, copy?.key === copies.key ? (copy.value ?? copy.hinted) : sampled] as const
  })
  const versions = Object.entries(copies.versions ?? {}).map(([id, sampled]) => {
    const copy = traced.get(id)?.copy
    return [id, (copy?.key === copies.key ? copy.versions : undefined) ?? sampled] as const
  })
  return { ...copies, held, ...(versions.length > 0 && { versions: Object.fromEntries(versions) }) }
}
