import type { PictureVertex } from '../../../../protocol/public/types.ts'

export interface TreeCell {
  readonly vertex: PictureVertex
  readonly column: number
  readonly row: number
  /** How many rows above it its parent lies; null for a root. */
  readonly rise: number | null
}

/** A vertex lies one column after its parent. A first child stays in its parent's row, and each other one starts a row below its siblings' subtrees. */
export function treeCells(tree: readonly PictureVertex[]): readonly TreeCell[] {
  const roots: PictureVertex[] = []
  const children = new Map<PictureVertex['parent'], PictureVertex[]>()
  for (const vertex of tree) {
    if (children.has(vertex.id)) continue
    const siblings = children.get(vertex.parent) ?? roots
    siblings.push(vertex)
    children.set(vertex.id, [])
  }
  const cells: TreeCell[] = []
  const open = roots.reverse().map((vertex) => ({ vertex, parent: null as TreeCell | null }))
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const { vertex, parent } = next
    const last = cells.at(-1)
    const row = last === undefined ? 0 : last === parent ? last.row : last.row + 1
    const cell = { vertex, row, column: (parent?.column ?? -1) + 1, rise: parent && row - parent.row }
    cells.push(cell)
    open.push(...(children.get(vertex.id) ?? []).map((child) => ({ vertex: child, parent: cell })).reverse())
  }
  return cells
}
