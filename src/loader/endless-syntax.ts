/**
 * The syntactic half of the proof that a loop is endless. It marks each loop that has no exit, and whose condition nothing in the loop
 * assigns. `endless-proof.ts` is the other half: it checks the marked loop's values when a limit has stopped it.
 */
import type { AnyNode } from 'acorn'
import { analyseScopes, namesIn, type Scope } from './scopes.ts'
import { childrenOf, isFunction, lineOf, nameOf, walk } from './syntax-tree.ts'

type Loop = Extract<AnyNode, { type: 'WhileStatement' | 'DoWhileStatement' | 'ForStatement' }>
type Member = Extract<AnyNode, { type: 'MemberExpression' }>
type Wrap = (range: Pick<AnyNode, 'start' | 'end'>, before: string, after: string) => void

export const LOOP = /^(?:While|DoWhile|For|ForIn|ForOf)Statement$/
const CONDITIONAL_LOOP = /^(?:While|DoWhile|For)Statement$/
/** The syntax that runs no other code, unless it meets a getter, a setter or a proxy. */
const CALL_FREE = new RegExp(
  '^(?:(?:Block|Empty|Expression|If|Break|Continue|Labeled|Switch|Try|While|DoWhile|For)Statement|SwitchCase|CatchClause|Literal|' +
    '(?:Private)?Identifier|Variable(?:Declaration|Declarator)|(?:This|Member|Chain|Unary|Update|Binary|Logical|Conditional|Assignment|' +
    'Sequence)Expression)$',
)
/** The operators that call no `valueOf`, and those that reach into an object. */
const PASSIVE_OPERATOR = /^(?:!|===|!==|typeof|void)$/
const OBJECT_OPERATOR = /^(?:in|instanceof|delete)$/
const CONSTANT_GLOBAL = /^(?:undefined|NaN|Infinity)$/

/** `proofs` is an expression for `ENDLESS_PROOFS`, and `file` one for the file's path or null. */
export function markEndlessCode(code: string, tree: AnyNode, wrap: Wrap, names: { readonly proofs: string; readonly file: string }): void {
  const { proofs, file } = names
  const source = new Source(code, tree)
  walk(tree, (node, ancestors) => {
    // Code may run the text of a function where `proofs` does not exist, so this mark must not throw.
    if (node.type === 'CatchClause') wrap({ start: node.body.start + 1, end: node.body.start + 1 }, `try{${proofs}.catches()}catch{}`, '')
    const call = isFunction(node) ? selfSchedulingCall(node, ancestors, source) : null
    if (call !== null) wrap(call, ` ${proofs}.spins(${file},${lineOf(call)})(`, ')')
    const claim = CONDITIONAL_LOOP.test(node.type) ? claimOf(node as Loop, ancestors, source) : null
    if (claim === null) return
    // A loop that starts after the limit, as in a `catch`, might never have run without it.
    wrap(withLabels(node, ancestors), `{const $sb_counts=${proofs}.isRunning();`, '}')
    wrap(
      (node as Loop).body,
      '{try{',
      `}catch($sb_error){$sb_counts&&${proofs}.leaves($sb_error,${file},${lineOf(node)},${claim});throw $sb_error}}`,
    )
  })
}

/** Returns a loop together with its labels. `continue outer` needs the label directly on the loop, so nothing may come between them. */
export function withLabels(loop: AnyNode, ancestors: readonly AnyNode[]): AnyNode {
  return ancestors[ancestors.findLastIndex(({ type }) => type !== 'LabeledStatement') + 1] ?? loop
}

class Source {
  readonly #code: string
  readonly #tree: AnyNode
  #scopes: Map<AnyNode, Scope> | undefined

  constructor(code: string, tree: AnyNode) {
    this.#code = code
    this.#tree = tree
  }

  textOf({ start, end }: AnyNode): string {
    return this.#code.slice(start, end)
  }

  /** Returns the syntax whose scope declares the name; undefined for a global or an import. */
  declarerOf(name: string, ancestors: readonly AnyNode[]): AnyNode | undefined {
    this.#scopes ??= new Map(analyseScopes(this.#tree).scopes.map((scope) => [scope.node, scope]))
    return ancestors.findLast((node) => this.#scopes?.get(node)?.names.has(name))
  }

  /** Whether no other function, and no other call of this one, can assign the variable. */
  isPrivate(name: string, ancestors: readonly AnyNode[]): boolean {
    const declarer = this.declarerOf(name, ancestors)
    if (declarer === undefined) return CONSTANT_GLOBAL.test(name)
    const user = ancestors.findLast(isFunction)
    const isLocal = user === undefined || ancestors.indexOf(user) <= ancestors.indexOf(declarer)
    let isExposed = false
    walk(declarer, (node, within) => {
      const isOwnCode = isLocal && (within.findLast(isFunction) ?? user) === user
      const isAssigned = node.type !== 'VariableDeclarator' && !isOwnCode && namesIn(targetOf(node)).includes(name)
      isExposed ||= isAssigned || node.type === 'WithStatement' || (node.type === 'Identifier' && /^(?:eval|arguments)$/.test(node.name))
    })
    return !isExposed
  }
}

/** Returns what a piece of syntax assigns. */
function targetOf(node: AnyNode): AnyNode | undefined {
  if (node.type === 'AssignmentExpression' || node.type === 'ForInStatement' || node.type === 'ForOfStatement') return node.left
  return node.type === 'UpdateExpression' ? node.argument : node.type === 'VariableDeclarator' ? node.id : undefined
}

/** Lists a piece of syntax and all within it, but not the insides of functions. */
function partsOf(node: AnyNode | null | undefined): AnyNode[] {
  if (node === null || node === undefined) return []
  if (node.type === 'MemberExpression' && !node.computed) return [node, ...partsOf(node.object)]
  return isFunction(node) ? [node] : [node, ...childrenOf(node).flatMap(partsOf)]
}

function isCallFree(node: AnyNode): boolean {
  return CALL_FREE.test(node.type) && !('operator' in node && OBJECT_OPERATOR.test(node.operator))
}

/** Whether the expression is `await` of something that needs no timer or message. */
function isIdleAwait(node: AnyNode, source: Source): boolean {
  if (node.type !== 'AwaitExpression') return false
  return node.argument.type === 'Literal' || /^(?:undefined|Promise\.resolve\(\))$/.test(source.textOf(node.argument))
}

/** Whether anything but an exception of other code can end the loop, or the step that runs it. */
function hasExit(loop: Loop, parts: readonly AnyNode[], labels: readonly string[], source: Source): boolean {
  const within = (jump: AnyNode, isTarget: (node: AnyNode) => boolean): boolean =>
    parts.some((node) => node.start <= jump.start && jump.end <= node.end && node !== loop && isTarget(node))
  return parts.some((node) => {
    if (node.type === 'BreakStatement' || node.type === 'ContinueStatement') {
      const label = node.label?.name
      if (node.type === 'ContinueStatement' && (label === undefined || labels.includes(label))) return false
      if (label === undefined) return !within(node, ({ type }) => LOOP.test(type) || type === 'SwitchStatement')
      return !within(node, (one) => one.type === 'LabeledStatement' && one.label.name === label)
    }
    if (node.type === 'AwaitExpression') return !isIdleAwait(node, source)
    if (node.type === 'ForOfStatement') return node.await
    if (node.type === 'VariableDeclaration') return node.kind === 'await using'
    if (node.type === 'CallExpression') return source.textOf(node.callee) === 'process.exit'
    return /^(?:ReturnStatement|ThrowStatement|YieldExpression)$/.test(node.type)
  })
}

/** Returns the text of the loop's `LoopClaim`, or null if the loop may end. */
function claimOf(loop: Loop, ancestors: readonly AnyNode[], source: Source): string | null {
  const condition = partsOf(loop.test)
  if (!condition.every((node) => isCallFree(node) && targetOf(node) === undefined)) return null
  const parts = [...condition, ...partsOf(loop.type === 'ForStatement' ? loop.update : null), ...partsOf(loop.body)]
  const targets = parts.flatMap((node) => targetOf(node) ?? [])
  const assignedNames = new Set(targets.flatMap((one) => (one.type === 'VariableDeclaration' ? [] : namesIn(one))))
  const assignedKeys = targets.flatMap((one) => (one.type === 'MemberExpression' ? [keyOf(one)] : []))
  const isAssigned = (node: AnyNode): boolean =>
    node.type === 'MemberExpression'
      ? assignedKeys.some((key) => key === null || keyOf(node) === null || key === keyOf(node))
      : node.type === 'Identifier' && assignedNames.has(node.name)
  if (condition.some(isAssigned) || ancestors.some(({ type }) => type === 'WithStatement')) return null
  const labelled = withLabels(loop, ancestors)
  const labels = partsOf(labelled).flatMap((one) => (one.type === 'LabeledStatement' && one.start < loop.start ? one.label.name : []))
  if (hasExit(loop, parts, labels, source)) return null

  const members = parts.filter((node) => node.type === 'MemberExpression')
  const isFixed = (node: AnyNode): boolean => !partsOf(node).some((one) => isAssigned(one) || targetOf(one) !== undefined)
  // A global can be assigned as a property, and in sloppy mode so can a parameter.
  const isAliased = (name: string): boolean => !CONSTANT_GLOBAL.test(name) && source.declarerOf(name, [...ancestors, loop]) === undefined
  const isQuiet =
    parts.every((node) => isCallFree(node) && nameOf(node) !== 'arguments') &&
    !condition.some((node) => node.type === 'Identifier' && isAliased(node.name)) &&
    members.every((member) => isFixed(member.object) && isInspectable(member, ancestors, source))
  const isPrivate = condition.every(
    (node) => node.type !== 'MemberExpression' && (node.type !== 'Identifier' || source.isPrivate(node.name, [...ancestors, loop])),
  )
  if (!isQuiet && !isPrivate) return null
  const list = (texts: readonly string[]): string => `()=>[${texts.map((text) => `(${text})`)}]`
  const keyText = (member: Member): string => (member.computed ? `(${source.textOf(member.property)})` : JSON.stringify(keyOf(member)))
  const reads = members.filter(({ property }) => property.type !== 'PrivateIdentifier')
  const operands = (isQuiet ? parts : condition).flatMap(coercedBy).filter(isFixed)
  const fields = {
    holds: `()=>(${loop.test ? source.textOf(loop.test) : true})`,
    isPrivate,
    canThrow: parts.some(canGrowText),
    operands: list(operands.map((operand) => source.textOf(operand))),
    members: isQuiet ? list(reads.map((member) => `[(${source.textOf(member.object)}),${keyText(member)}]`)) : null,
  }
  const claim = `{${Object.entries(fields).map((field) => field.map(String).join(':'))}}`
  // The copied text must not move the lines below it.
  return /\/\/|\\\n/.test(claim) && claim.includes('\n') ? null : claim.replaceAll('\n', ' ')
}

/** Returns the name of a property, or null if it is computed. */
function keyOf({ computed, property }: Member): string | null {
  return computed ? null : property.type === 'PrivateIdentifier' ? `#${property.name}` : nameOf(property)
}

/** Whether the proof can find out, without an effect, if the property has a getter or setter. */
function isInspectable(member: Member, ancestors: readonly AnyNode[], source: Source): boolean {
  if (partsOf(member).some((node) => targetOf(node) !== undefined)) return false
  const fields = ancestors.findLast((node) => node.type === 'ClassBody')?.body ?? []
  return (
    member.property.type !== 'PrivateIdentifier' ||
    fields.some((one) => one.type === 'PropertyDefinition' && source.textOf(one.key) === keyOf(member))
  )
}

/** Returns the operands whose `valueOf` an operator would call. */
function coercedBy(node: AnyNode): AnyNode[] {
  if (node.type === 'MemberExpression') return node.computed ? [node.property] : []
  if (node.type === 'AssignmentExpression') return node.operator === '=' ? [] : [node.right]
  if ((node.type !== 'BinaryExpression' && node.type !== 'UnaryExpression') || PASSIVE_OPERATOR.test(node.operator)) return []
  const operands = childrenOf(node)
  return /^[=!]=$/.test(node.operator) && operands.some((one) => one.type === 'Literal' && one.raw === 'null') ? [] : operands
}

/** A string that grows ends in a RangeError. */
function canGrowText(node: AnyNode): boolean {
  if (node.type !== 'BinaryExpression' && node.type !== 'AssignmentExpression') return false
  return /^\+=?$/.test(node.operator) && !(node.right.type === 'Literal' && typeof node.right.value === 'number')
}

/** Returns the call with which a function that does nothing else queues itself, as in `function spin() { process.nextTick(spin) }`. */
function selfSchedulingCall(target: Extract<AnyNode, { params: unknown }>, ancestors: readonly AnyNode[], source: Source): AnyNode | null {
  const parent = ancestors.at(-1)
  const id = target.type === 'FunctionDeclaration' ? target.id : parent?.type === 'VariableDeclarator' ? parent.id : null
  if (id?.type !== 'Identifier' || target.generator || target.params.length > 0) return null
  const { body } = target
  const steps =
    body.type === 'BlockStatement' ? body.body.map((one) => (one.type === 'ExpressionStatement' ? one.expression : one)) : [body]
  const last = steps.pop()
  const call = last?.type === 'AwaitExpression' ? last.argument : last?.type === 'ReturnStatement' ? last.argument : last
  if (call?.type !== 'CallExpression') return null
  const isIdle = (step: AnyNode): boolean =>
    isIdleAwait(step, source) || (step.type === 'UpdateExpression' && step.argument.type === 'Identifier')
  const callee = source.textOf(call.callee)
  const [, queue] = /^(process(?=\.nextTick$)|queueMicrotask$|Promise(?=\.resolve\(\)\.then$))/.exec(callee) ?? []
  const isQueued =
    queue === undefined
      ? callee === id.name && steps.some((step) => step.type === 'AwaitExpression')
      : call.arguments[0]?.type === 'Identifier' && call.arguments[0].name === id.name && source.declarerOf(queue, ancestors) === undefined
  return isQueued && steps.every(isIdle) && source.isPrivate(id.name, [...ancestors, target]) ? call : null
}
