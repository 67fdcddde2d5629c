/**
 * Finds the variables that a function shares with the code around it. A function declaration counts as block-scoped, also in sloppy mode.
 */
import type { AnyNode } from 'acorn'
import { childrenOf, isFunction } from './syntax-tree.ts'

export interface Scope {
  readonly node: AnyNode
  readonly parent: Scope | null
  readonly names: Set<string>
  /** The variables of this scope that an inner function uses. */
  readonly captured: Set<string>
}

export interface OuterAssignment {
  readonly node: AnyNode
  readonly name: string
  readonly scope: Scope
}

export interface ScopeAnalysis {
  /** All scopes in the file, starting with the top-level one. */
  readonly scopes: readonly Scope[]
  /** The assignments that functions make to variables declared outside them. */
  readonly assignments: readonly OuterAssignment[]
}

const OPENS_SCOPE = /^(?:Program|BlockStatement|StaticBlock|For(?:In|Of)?Statement|SwitchStatement|CatchClause)$/

export function analyseScopes(tree: AnyNode): ScopeAnalysis {
  const scopes: Scope[] = []
  const uses: { readonly name: string; readonly from: Scope; readonly assignment?: AnyNode }[] = []
  const declare = (scope: Scope, pattern: AnyNode | null | undefined): void => {
    for (const name of namesIn(pattern)) scope.names.add(name)
  }
  const visit = (node: AnyNode, outer: Scope | null, parent: AnyNode | null): void => {
    const isFunctionBody = parent !== null && isFunction(parent) && node.type === 'BlockStatement'
    const opens = isFunction(node) || (OPENS_SCOPE.test(node.type) && !isFunctionBody)
    const scope: Scope = opens || outer === null ? { node, parent: outer, names: new Set(), captured: new Set() } : outer
    if (scope !== outer) scopes.push(scope)
    if (isFunction(node)) for (const param of node.params) declare(scope, param)
    if (node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration') declare(outer ?? scope, node.id)
    if (node.type === 'CatchClause') declare(scope, node.param)
    if (node.type === 'VariableDeclaration')
      for (const { id } of node.declarations) declare(node.kind === 'var' ? functionScopeOf(scope) : scope, id)
    if (node.type === 'Identifier') uses.push({ name: node.name, from: scope })
    const target = node.type === 'AssignmentExpression' ? node.left : node.type === 'UpdateExpression' ? node.argument : null
    for (const name of namesIn(target)) uses.push({ name, from: scope, assignment: node })
    const isFieldName = (child: AnyNode): boolean => node.type === 'MemberExpression' && !node.computed && child === node.property
    for (const child of childrenOf(node)) if (!isFieldName(child)) visit(child, scope, node)
  }
  visit(tree, null, null)
  // Declarations are hoisted, so names resolve only after the whole file is known.
  const assignments: OuterAssignment[] = []
  for (const { name, from, assignment } of uses) {
    let scope: Scope | null = from
    while (scope !== null && !scope.names.has(name)) scope = scope.parent
    if (scope === null || functionScopeOf(scope) === functionScopeOf(from)) continue
    scope.captured.add(name)
    if (assignment !== undefined) assignments.push({ node: assignment, name, scope })
  }
  return { scopes, assignments }
}

/** The code in which a scope's guard is visible. `form` tells whether it is inside braces, one statement, or an arrow's expression. */
export interface GuardedRange {
  readonly form: 'statements' | 'statement' | 'expression'
  readonly start: number
  readonly end: number
}

/** Returns null for a scope that has no place for a declaration, such as that of a `switch`. */
export function guardedRangeOf({ node }: Scope, code: string): GuardedRange | null {
  if (node.type === 'Program') return { form: 'statements', start: endOfDirectives(node) ?? 0, end: code.length }
  const body = node.type === 'BlockStatement' ? node : 'body' in node && !Array.isArray(node.body) ? node.body : null
  if (body === null || body === undefined) return null
  if (node.type.startsWith('For')) return { form: 'statement', start: body.start, end: body.end }
  if (body.type === 'BlockStatement') return { form: 'statements', start: endOfDirectives(body) ?? body.start + 1, end: body.end }
  // The range of an arrow's expression leaves out its parentheses, so begin at the arrow.
  const from = (isFunction(node) ? node.params.at(-1)?.end : undefined) ?? node.start
  const arrow = /^[\s,)]*=>/.exec(code.slice(from, body.start))
  return arrow === null ? null : { form: 'expression', start: from + arrow[0].length, end: node.end }
}

/** A directive such as "use strict" has an effect only before all other statements. */
function endOfDirectives({ body }: { readonly body: readonly AnyNode[] }): number | undefined {
  return body.findLast((statement) => 'directive' in statement)?.end
}

export function isGuarded({ node, scope }: OuterAssignment, code: string): boolean {
  const range = guardedRangeOf(scope, code)
  return range !== null && range.start <= node.start && node.end <= range.end
}

function functionScopeOf(scope: Scope): Scope {
  return scope.parent === null || isFunction(scope.node) ? scope : functionScopeOf(scope.parent)
}

/** Returns the variables that a pattern such as `{ a, b: [c] }` declares or assigns. */
export function namesIn(pattern: AnyNode | null | undefined): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name]
    case 'ObjectPattern':
      return pattern.properties.flatMap((one) => namesIn(one.type === 'Property' ? one.value : one))
    case 'ArrayPattern':
      return pattern.elements.flatMap(namesIn)
    case 'AssignmentPattern':
      return namesIn(pattern.left)
    case 'RestElement':
      return namesIn(pattern.argument)
    default:
      return []
  }
}
