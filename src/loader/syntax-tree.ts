/** Walks the syntax trees that the JavaScript parser acorn produces. */
import type { AnyNode } from 'acorn'

/** A plain loop, because `flat` and `filter` took 40 % of the time to load a large project. */
export function childrenOf(node: AnyNode): AnyNode[] {
  const children: AnyNode[] = []
  for (const value of Object.values(node)) {
    if (typeof value?.type === 'string') children.push(value)
    else if (Array.isArray(value)) for (const item of value) if (typeof item?.type === 'string') children.push(item)
  }
  return children
}

/** Calls `visit` on every syntax node. Its `ancestors` argument begins with the root, and is valid only during that call. */
export function walk(node: AnyNode, visit: (node: AnyNode, ancestors: readonly AnyNode[]) => void, ancestors: AnyNode[] = []): void {
  visit(node, ancestors)
  ancestors.push(node)
  for (const child of childrenOf(node)) walk(child, visit, ancestors)
  ancestors.pop()
}

export function isFunction(node: AnyNode): node is Extract<AnyNode, { params: unknown }> {
  return 'params' in node
}

/** Returns the name of a key or an imported binding, or '' if it is computed from an expression. */
export function nameOf(key: AnyNode): string {
  return key.type === 'Identifier' ? key.name : key.type === 'Literal' ? String(key.value) : ''
}

export function lineOf(node: AnyNode): number {
  return node.loc?.start.line ?? 1
}
