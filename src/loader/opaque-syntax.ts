/**
 * The syntactic half of the proof that a user's file keeps no state outside the node. `freezeShared` is the other half: it freezes whatever
 * the variables of the file hold. The proof needs that the code can reach nothing else that outlives a call.
 */
import type { AnyNode } from 'acorn'
import { analyseScopes, guardedRangeOf, isGuarded } from './scopes.ts'
import { isFunction, lineOf, nameOf, walk } from './syntax-tree.ts'

/** Syntax and names that hold a value without a variable, or that reach past a frozen object. */
const OPAQUE_TYPES = /^(?:ThisExpression|Super|ClassBody)$/
const OPAQUE_NAMES =
  /^(?:arguments|eval|Function|Proxy|Reflect|RegExp|module|exports|process|global|globalThis|prototype|__proto__|constructor|getPrototypeOf)$/
const OPAQUE_METHODS = /^(?:call|apply|bind)$/

/** Returns the first line that the proof cannot cover, or null. Such a line is no mistake: each process then gets its own instance. */
export function findOpaqueLine(code: string, tree: AnyNode): number | null {
  const { scopes, assignments } = analyseScopes(tree)
  const opaque = [
    ...scopes.filter((scope) => scope.captured.size > 0 && guardedRangeOf(scope, code) === null),
    ...assignments.filter((assignment) => !isGuarded(assignment, code)),
  ].map(({ node }) => node)
  walk(tree, (node, ancestors) => {
    if (isOpaque(node) || reachesModules(node, ancestors.at(-1))) opaque.push(node)
  })
  return opaque.reduce<number | null>((first, node) => Math.min(first ?? lineOf(node), lineOf(node)), null)
}

/** Through `require.cache` and `require.main`, code can change what other files export. */
function reachesModules(node: AnyNode, parent: AnyNode | undefined): boolean {
  if (node.type !== 'Identifier' || node.name !== 'require') return false
  if (parent?.type === 'MemberExpression') return parent.computed || nameOf(parent.property) !== 'resolve'
  return parent?.type !== 'CallExpression' || parent.callee !== node
}

function isOpaque(node: AnyNode): boolean {
  if (isFunction(node)) return node.generator || node.async
  if (node.type === 'Identifier') return OPAQUE_NAMES.test(node.name)
  if (node.type === 'MemberExpression') return !node.computed && OPAQUE_METHODS.test(nameOf(node.property))
  if (node.type === 'ForOfStatement' || node.type === 'ForInStatement') return node.left.type !== 'VariableDeclaration'
  return OPAQUE_TYPES.test(node.type)
}
