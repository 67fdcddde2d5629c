/** Walks the syntax trees of acorn. */
import type { AnyNode } from 'acorn'

export function childrenOf(node: AnyNode): AnyNode[] {
  return Object.values(node)
    .flat()
    .filter((value) => typeof value?.type === 'string')
}

export function walk(node: AnyNode, visit: (node: AnyNode) => void): void {
  visit(node)
  for (const child of childrenOf(node)) walk(child, visit)
}

export function lineOf(node: AnyNode): number {
  return node.loc?.start.line ?? 1
}
