/** Builds the scenes that the picture's tests start from. */
import type { Moment, PictureScene } from '../../../src/browser-lab/messages.ts'
import type { ImpairedLink, MessageInFlight } from '../../../src/events/event-types.ts'
import { emptyScene, type NodeScene, startingNode } from '../../../src/events/scene/scene.ts'
import { nodeIds } from '../../../src/protocol/endpoint-ids.ts'

export const MS = 1e6

export function node(id: string, more: Partial<NodeScene> = {}): NodeScene {
  return { ...startingNode(id), state: 'live', role: 'follower', weight: 'plain', ...more }
}

export function scene(more: Partial<PictureScene> = {}): PictureScene {
  return { ...emptyScene('raft', []), nodes: nodeIds(5).map((id) => node(id)), operations: ['put', 'get'], traced: [], ...more }
}

export function cut(from: string, to: string): ImpairedLink {
  return { from, to, cut: true, words: 'cut' }
}

export function cutBetween(left: readonly string[], right: readonly string[]): ImpairedLink[] {
  return left.flatMap((a) => right.flatMap((b) => [cut(a, b), cut(b, a)]))
}

export function message(from: string, to: string, sentMs: number, more: Partial<MessageInFlight> = {}): MessageInFlight {
  return { from, to, label: 'append', sentNs: sentMs * MS, dueNs: (sentMs + 20) * MS, ...more }
}

export function moment(labMs: number, atMs = labMs): Moment {
  return { atMs, endMs: atMs, labNs: labMs * MS, isHeld: false }
}
