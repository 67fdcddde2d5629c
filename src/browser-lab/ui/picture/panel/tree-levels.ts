/** Lays out a tree with its root at the top. Each depth is one row, so that many small siblings need little room. */
import type { PictureVertex } from '../../../../protocol/public/types.ts'
import { clamp } from '../geometry.ts'
import type { TreeCell } from './tree-cells.ts'

/** From left to right, each child takes a row, and a panel has room for about this many. */
const MAX_CHILDREN_IN_ROWS = 8

export interface PlacedVertex {
  readonly vertex: PictureVertex
  /** The place of its centre. */
  readonly x: number
  readonly width: number
  /** For a root, this is the centre of the tree. */
  readonly parentX: number
}

export function isBroad(cells: readonly TreeCell[]): boolean {
  const children = cells.filter(({ rise }) => rise !== null)
  return [...Map.groupBy(children, ({ vertex }) => vertex.parent).values()].some(({ length }) => length > MAX_CHILDREN_IN_ROWS)
}

/** A row lies as nearly below its parents as the widest row allows. The cells are in depth-first order, so no edges cross. */
export function treeLevels(cells: readonly TreeCell[], widthOf: (vertex: PictureVertex) => number): readonly (readonly PlacedVertex[])[] {
  const levels = [...Map.groupBy(cells, ({ column }) => column).values()].map((level) => level.map(({ vertex }) => vertex))
  const totalOf = (level: readonly PictureVertex[]): number => level.reduce((sum, vertex) => sum + widthOf(vertex), 0)
  const widest = Math.max(...levels.map(totalOf))
  const centres = new Map<PictureVertex['parent'], number>()
  return levels.map((level, depth) => {
    const parentXOf = (vertex?: PictureVertex): number => (depth === 0 ? widest / 2 : (centres.get(vertex?.parent) ?? 0))
    const middle = (parentXOf(level[0]) + parentXOf(level.at(-1))) / 2
    let right = clamp(middle - totalOf(level) / 2, 0, widest - totalOf(level))
    return level.map((vertex): PlacedVertex => {
      const width = widthOf(vertex)
      const x = right + width / 2
      right += width
      centres.set(vertex.id, x)
      return { vertex, x, width, parentX: parentXOf(vertex) }
    })
  })
}
