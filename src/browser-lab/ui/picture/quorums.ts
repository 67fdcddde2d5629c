/** Chooses the quorums to outline, and computes their outlines. */
import type { ReachedQuorum } from '../../../protocol/node-progress.ts'
import type { PictureScene } from '../../messages.ts'
import { beside, between, clamp, coordinates, distance, type Point } from './geometry.ts'

/**
 * Returns the latest read or election, after the write that it must not miss: the last one before it. A newer write is returned alone
 * instead, unless that would hide a change of leader.
 */
export function shownQuorums({ nodes }: PictureScene): readonly ReachedQuorum[] {
  const all = nodes.flatMap(({ reachedQuorums = [] }) => reachedQuorums).sort((a, b) => a.ageMs - b.ageMs)
  const writeBefore = (later: ReachedQuorum): ReachedQuorum | undefined =>
    all.find(({ kind, key, ageMs }) => kind === 'write' && key === later.key && ageMs > later.ageMs)
  const election = all.find(({ kind }) => kind === 'vote')
  const latest = election !== undefined && writeBefore(election) !== undefined ? election : all[0]
  const shown = latest === undefined || latest.kind === 'write' ? [latest] : [writeBefore(latest), latest]
  return shown.flatMap((quorum) => (quorum?.members.length ? quorum : []))
}

/** Returns the corners of the convex hull, clockwise on the screen. */
export function hullOf(points: readonly Point[]): readonly Point[] {
  const sorted = points.toSorted((a, b) => a.x - b.x || a.y - b.y)
  const turnsRight = (a: Point, b: Point, c: Point): boolean => (b.x - a.x) * (c.y - a.y) > (b.y - a.y) * (c.x - a.x)
  const half = (ordered: readonly Point[]): Point[] => {
    const chain: Point[] = []
    for (const point of ordered) {
      while (chain.length > 1 && !turnsRight(chain.at(-2) ?? point, chain.at(-1) ?? point, point)) chain.pop()
      chain.push(point)
    }
    return chain.slice(0, -1)
  }
  return sorted.length < 2 ? sorted : [...half(sorted), ...half(sorted.toReversed())]
}

export function edgesOf(hull: readonly Point[]): readonly (readonly [Point, Point])[] {
  return hull.map((corner, at) => [corner, hull[(at + 1) % hull.length] ?? corner])
}

/** Returns the SVG path that runs around the members at this distance. If that would enclose another node, each member gets a circle. */
export function outlinePath(members: readonly Point[], others: readonly Point[], margin: number): string {
  const arc = `A${margin} ${margin} 0 0 1`
  const isBetweenMembers = (point: Point): boolean => members.some((a) => members.some((b) => distanceToLine(point, a, b) < margin))
  if (members.length === 1 || others.some(isBetweenMembers))
    return members.map(({ x, y }) => `M${x - margin} ${y}${arc} ${x + margin} ${y}${arc} ${x - margin} ${y}Z`).join('')
  const lines = edgesOf(hullOf(members)).map(([a, b]) => [a, b].map((end) => coordinates(beside(end, a, b, -margin))))
  return `M${lines.map(([start, end]) => `${start}L${end}${arc} `).join('')}${lines[0]?.[0]}Z`
}

function distanceToLine(point: Point, a: Point, b: Point): number {
  const along = ((point.x - a.x) * (b.x - a.x) + (point.y - a.y) * (b.y - a.y)) / (distance(a, b) ** 2 || 1)
  return distance(point, between(a, b, clamp(along, 0, 1)))
}
