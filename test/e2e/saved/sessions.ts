/** Generates sessions as a person gives them: requests, faults on the nodes that she sees, repairs, and pauses to watch. */
import * as fc from 'fast-check'
import type { Scene } from '../../../src/events/scene/scene.ts'
import { nodeIds } from '../generated/arbitraries.ts'
import { isAskedByNode, type ModeName, profileOf } from '../generated/mode-profiles.ts'

/** `page` runs at the page's default speed, and `prompt` at speed 1. */
export type Place = 'page' | 'prompt'

const MOVES = {
  write: 5,
  read: 5,
  kill: 3,
  sleep: 1,
  isolate: 2,
  partition: 2,
  cut: 1,
  delay: 1,
  helper: 1,
  load: 1,
  check: 1,
  repair: 5,
} as const

export interface Move {
  readonly kind: keyof typeof MOVES
  /** Chooses among the nodes and keys. */
  readonly draw: number
  readonly aimsAtLeader: boolean
  readonly isVia: boolean
  /** Whether the person goes on before the answer. */
  readonly isImpatient: boolean
  /** The pause after the move, on the person's watch. */
  readonly pauseMs: number
}

export interface SessionPlan {
  readonly mode: ModeName
  readonly place: Place
  readonly settings: Readonly<Record<string, string>>
  readonly moves: readonly Move[]
}

const PAUSES_MS = { page: [1_500, 3_000, 6_000, 16_000], prompt: [700, 1_500, 3_000] } as const

export function sessionPlans(mode: ModeName, place: Place): fc.Arbitrary<SessionPlan> {
  const { sizes, fixed } = profileOf(mode)
  const kinds = Object.entries(MOVES).flatMap(([kind, weight]) => Array<Move['kind']>(weight).fill(kind as Move['kind']))
  const oneIn = (count: number) => fc.nat(count - 1).map((draw) => draw === 0)
  const move = fc.record({
    kind: fc.constantFrom(...kinds),
    draw: fc.nat(9_999),
    aimsAtLeader: oneIn(2),
    isVia: oneIn(2),
    isImpatient: oneIn(8),
    pauseMs: fc.constantFrom(...PAUSES_MS[place]),
  })
  const quorums = mode === 'dynamo' ? { r: fc.constantFrom('1', '2'), w: fc.constantFrom('1', '2') } : {}
  const chosen = fc.record({
    nodes: fc.constantFrom(...sizes).map(String),
    seed: fc.integer({ min: 1, max: 99_999 }).map(String),
    ...quorums,
  })
  return fc.record({
    mode: fc.constant(mode),
    place: fc.constant(place),
    settings: chosen.map((settings) => ({ ...fixed, ...settings }) as Record<string, string>),
    moves: fc.array(move, { minLength: 3, maxLength: 10, size: 'max' }),
  })
}

/** Returns the line for the move number `index`. Like a click in the picture, it names nodes by their ids. */
export function lineOf({ mode, settings }: SessionPlan, move: Move, index: number, scene: Scene, earlier: readonly string[]): string {
  const { kind, draw, aimsAtLeader, isVia } = move
  const { read, write, helpers } = profileOf(mode)
  const ids = nodeIds(Number(settings.nodes))
  const inState = (state: string): string[] => scene.nodes.filter((node) => node.state === state).map(({ id }) => id)
  const pick = (from: readonly string[], shift = 0): string | undefined => from[Math.floor(draw / 10 ** shift) % from.length]
  const live = inState('live').filter((id) => ids.includes(id))
  const node = (aimsAtLeader && scene.leader !== null && ids.includes(scene.leader) ? scene.leader : pick(live)) ?? 'n1'
  const others = ids.filter((id) => id !== node)
  const other = pick(others, 1) ?? 'c0'
  const via = isVia && isAskedByNode(mode) ? ` via=${node}` : ''
  const key = draw % 4 === 0 ? 'seat' : 'city'
  const storesKeys = write(0).startsWith('put')
  const side = others.length > 2 && draw % 2 === 0 ? [node, other] : [node]
  if (kind === 'write') return storesKeys ? `put ${key} v${index}${via}` : write(index)
  if (kind === 'read') return storesKeys ? `get ${key}${via}` : read(index)
  if (kind === 'check') return 'check'
  if (kind === 'load') return earlier.filter((line) => line.startsWith('load')).length % 2 === 0 ? 'load start rate=10/s' : 'load stop'
  if (kind === 'helper') return `kill ${pick(helpers.filter((id) => inState('live').includes(id))) ?? node}`
  if (kind === 'cut') return `cut ${node} | ${other}`
  if (kind === 'delay') return `link ${node} | ${other} delay=100ms`
  if (kind === 'partition' && others.length > 0) return `partition ${side.join(' ')} | ${ids.filter((id) => !side.includes(id)).join(' ')}`
  if (kind !== 'repair') return `${kind === 'partition' ? 'kill' : kind} ${node}`
  const repairs = [...inState('dead').map((id) => `restart ${id}`), ...inState('asleep').map((id) => `wake ${id}`)]
  return pick([...repairs, ...(scene.impairedLinks.length > 0 ? ['heal', 'link clear'] : [])]) ?? 'recover'
}
