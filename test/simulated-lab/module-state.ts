/** Finds state at the top level of a module. It cannot see state in a closure that a function returns, or in a package. */
import ts from '@typescript/typescript6'

const CHANGING_METHODS = /^(?:add|clear|delete|fill|pop|push|reverse|set|shift|sort|splice|unshift)$/
/** A weak collection is state only for as long as its keys are, and the other classes keep nothing between calls. */
const HARMLESS_CLASSES = /^(?:WeakMap|WeakSet|RegExp|TextEncoder|Script)$/
/** What differs between the computers or the processes that share a module. */
const READINGS =
  /^(?:Date\.now|Math\.random|performance\.now|process\.(?:argv|hrtime|on|once|pid|uptime)|set(?:Timeout|Interval|Immediate))$/

/** Returns the names of the variables that hold state without `perComputer`, and those of the clocks that the module reads as it loads. */
export function moduleStateIn(text) {
  const { statements } = ts.createSourceFile('module.ts', text, ts.ScriptTarget.Latest, true)
  const variables = statements.filter(ts.isVariableStatement).flatMap(({ declarationList }) => declarationList.declarations)
  const unmanaged = variables.filter(({ initializer }) => calleeOf(initializer) !== 'perComputer')
  const weak = unmanaged.filter(({ initializer }) => HARMLESS_CLASSES.test(calleeOf(initializer)))
  const imported = statements.filter(ts.isImportDeclaration).flatMap(({ importClause }) => importClause?.namedBindings?.elements ?? [])
  const shared = new Set([...unmanaged.filter((one) => !weak.includes(one)), ...imported].map(nameOf))
  const statics = statements.filter(ts.isClassDeclaration).flatMap(({ members }) => members.filter(isStaticField))
  const found = new Set([...unmanaged, ...statics].filter(isMutable).map(nameOf))
  const visit = (node, isInFunction) => {
    const changed = rootOf(changedBy(node))
    if (isInFunction && shared.has(changed) && !isLocal(changed, node)) found.add(changed)
    const isName = ts.isPropertyAccessExpression(node) || (ts.isIdentifier(node) && ts.isCallExpression(node.parent))
    if (!isInFunction && isName && READINGS.test(node.getText())) found.add(node.getText())
    ts.forEachChild(node, (child) => visit(child, isInFunction || ts.isFunctionLike(node) || ts.isClassLike(node)))
  }
  for (const statement of statements) visit(statement, false)
  return [...found]
}

const nameOf = ({ name }) => name.getText()
const hasModifier = (node, flag) => (ts.getCombinedModifierFlags(node) & flag) !== 0
const isStaticField = (member) => ts.isPropertyDeclaration(member) && hasModifier(member, ts.ModifierFlags.Static)
const calleeOf = (node) => (node !== undefined && ts.isCallOrNewExpression(node) ? node.expression.getText() : '')

function isMutable(declaration) {
  const { initializer, type } = declaration
  const isConstant =
    (ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) !== 0 || hasModifier(declaration, ts.ModifierFlags.Readonly)
  if (!isConstant) return true
  if (initializer === undefined || !ts.isNewExpression(initializer) || type?.getText().startsWith('Readonly')) return false
  const isFilledTable = /^(?:Map|Set)$/.test(calleeOf(initializer)) && initializer.arguments?.length > 0
  return !isFilledTable && !HARMLESS_CLASSES.test(calleeOf(initializer))
}

/** Returns the expression that a node assigns to or changes. */
function changedBy(node) {
  if (ts.isAssignmentExpression(node)) return node.left
  if (ts.isDeleteExpression(node)) return node.expression
  if ([ts.SyntaxKind.PlusPlusToken, ts.SyntaxKind.MinusMinusToken].includes(node.operator)) return node.operand
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined
  if (calleeOf(node) === 'Object.assign') return node.arguments[0]
  return CHANGING_METHODS.test(node.expression.name.text) ? node.expression : undefined
}

/** Returns `a` for `a.b[c]`. */
function rootOf(node) {
  if (node === undefined) return undefined
  if (ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node)) return rootOf(node.expression)
  return ts.isIdentifier(node) ? node.text : undefined
}

function isLocal(name, node) {
  return ts.findAncestor(node, (scope) => ts.isFunctionLike(scope) && namesDeclaredIn(scope).includes(name)) !== undefined
}

function namesDeclaredIn(scope) {
  const names = []
  const visit = (node) => {
    if (ts.isVariableDeclaration(node) || ts.isParameter(node) || ts.isBindingElement(node)) names.push(nameOf(node))
    if (!ts.isFunctionLike(node)) ts.forEachChild(node, visit)
  }
  ts.forEachChild(scope, visit)
  return names
}
