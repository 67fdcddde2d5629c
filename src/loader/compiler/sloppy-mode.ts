/** What a user's CommonJS file needs if it runs in sloppy mode, as Node runs one without "use strict". */
import type { AnyNode, Program } from 'acorn'
import { analyze } from 'eslint-scope'
import { applyWrappings, type Wrapping } from '../instrument.ts'
import { isFunction, nameOf, walk } from '../syntax-tree.ts'

const COMMONJS_VARIABLES = /^(?:exports|require|module|__filename|__dirname)$/

/** Whether the node makes the code inside it strict. */
export function startsStrictMode(node: AnyNode): boolean {
  if (node.type === 'ClassDeclaration' || node.type === 'ClassExpression') return true
  const block = isFunction(node) ? node.body : node.type === 'Program' ? node : null
  if (block?.type !== 'BlockStatement' && block?.type !== 'Program') return false
  return block.body.some((statement) => 'directive' in statement && statement.directive === 'use strict')
}

/**
 * Sloppy code ignores an assignment to a frozen object, which would hide a change to a value outside the node. So the object of each such
 * assignment goes through `$sb_writable`.
 */
export function withCheckedWrites(code: string, tree: Program): string {
  const wrappings: Wrapping[] = []
  walk(tree, (node, ancestors) => {
    if (node.type !== 'MemberExpression' || node.object.type === 'Super' || nameOf(node.object) === '$sb_guard') return
    if (isWritten(node, ancestors) && !ancestors.some(startsStrictMode))
      wrappings.push({ start: node.object.start, end: node.object.end, before: '$sb_writable((', after: '))' })
  })
  return applyWrappings(code, wrappings)
}

function isWritten(node: AnyNode, ancestors: readonly AnyNode[]): boolean {
  const parent = ancestors.at(-1)
  switch (parent?.type) {
    case 'AssignmentExpression':
    case 'AssignmentPattern':
    case 'ForInStatement':
    case 'ForOfStatement':
      return parent.left === node
    case 'UnaryExpression':
      return parent.operator === 'delete'
    case 'Property':
      return parent.value === node && ancestors.at(-2)?.type === 'ObjectPattern'
    default:
      return parent?.type === 'UpdateExpression' || parent?.type === 'ArrayPattern' || parent?.type === 'RestElement'
  }
}

/** Whether sloppy code assigns to a variable that it does not declare, or gets the global object as `this`. `tree` must have ranges. */
export function usesGlobalObject(tree: Program): boolean {
  // The library's types are those of ESTree, which acorn's trees follow.
  const { globalScope } = analyze(tree as never, { ecmaVersion: 2022, nodejsScope: true, fallback: 'iteration' })
  const assignsGlobal = globalScope?.through.some(
    (use) => use.isWrite() && !use.from.isStrict && !COMMONJS_VARIABLES.test(use.identifier.name),
  )
  return assignsGlobal === true || callsWithoutReceiver(tree)
}

/** Whether the file calls one of its sloppy functions that use `this` as `f()`, or as `f.call()` without an object. */
function callsWithoutReceiver(tree: Program): boolean {
  /** Function expressions, and the names of functions. */
  const usingThis = new Set<AnyNode | string>()
  const callees: (AnyNode | string)[] = []
  walk(tree, (node, ancestors) => {
    const callee = node.type === 'CallExpression' ? calleeWithoutReceiver(node) : null
    if (callee !== null) callees.push(callee.type === 'Identifier' ? callee.name : callee)
    if (node.type !== 'ThisExpression') return
    const at = ancestors.findLastIndex(({ type }) => /^(?:Function|Class)(?:Declaration|Expression)$/.test(type))
    const [owner, holder] = [ancestors[at], ancestors[at - 1]]
    if (owner === undefined || ancestors.slice(0, at + 1).some(startsStrictMode)) return
    usingThis.add(owner)
    for (const one of [owner, holder]) if (one !== undefined && 'id' in one && one.id) usingThis.add(nameOf(one.id))
  })
  return callees.some((callee) => usingThis.has(callee))
}

function calleeWithoutReceiver({ callee, arguments: [first] }: Extract<AnyNode, { type: 'CallExpression' }>): AnyNode | null {
  if (callee.type !== 'MemberExpression') return callee
  const hasNoReceiver = first === undefined || /^(?:null|undefined)$/.test(nameOf(first))
  return hasNoReceiver && /^(?:call|apply)$/.test(nameOf(callee.property)) ? callee.object : null
}
