/**
 * Turns a module into a function that a `ModuleRunner` calls, in any context and any number of times. Node's own API for that,
 * `vm.SourceTextModule`, needs a flag. Only module syntax is edited, so names, lines and the temporal dead zone stay as they are.
 */
import type { AnyNode, Program } from 'acorn'
import { analyze, type Scope } from 'eslint-scope'
import { type CompiledModule, type EsModuleInfo, type ModuleImport, splitQuery } from '../compiled-protocol.ts'
import { isFunction, lineOf, walk } from '../syntax-tree.ts'
import { type Binding, Declarations, type Edit } from './module-declarations.ts'

type ModuleFunction = Pick<CompiledModule, 'code' | 'imports' | 'es'>

const MODULE_SYNTAX = /^(?:Import|Export\w+)Declaration$/

export function hasModuleSyntax(tree: Program): boolean {
  return tree.body.some(({ type }) => MODULE_SYNTAX.test(type)) || scanExpressions(tree).needsModule
}

/** Without a `tree`, the code must have no `import()`, and its imports are not listed. */
export function commonJsFunction(code: string, tree: Program | null, { isStrict }: { readonly isStrict: boolean }): ModuleFunction {
  const { edits, imports } = tree === null ? { edits: [], imports: [] } : scanExpressions(tree)
  const directive = isStrict ? "'use strict';" : ''
  return { code: `(function(exports,require,module,__filename,__dirname){${directive}${applyEdits(code, edits)}\n})`, imports }
}

/** `tree` must have `range` on each node. */
export function esModuleFunction(code: string, tree: Program): ModuleFunction & { readonly es: EsModuleInfo } {
  // The library's types are those of ESTree, which acorn's trees follow.
  const scopes = analyze(tree as never, { ecmaVersion: 2022, sourceType: 'module', fallback: 'iteration' })
  const scope = scopes.globalScope?.childScopes[0] as Scope
  const declarations = new Declarations(code, (node) => scopes.getDeclaredVariables(node as never).filter((one) => one.scope === scope))
  for (const statement of tree.body) declarations.add(statement)
  const { imports, bindings, locals, reexports, stars } = declarations
  const expressions = scanExpressions(tree)
  // Users type these names in a debugger, so they get the longer prefix only if the file has such a name itself.
  const prefix = /\$import\d/.test(code) ? '$sb_import' : '$import'
  const used = imports.map(() => new Set<string>())
  const edits = [...declarations.edits, ...expressions.edits]
  for (const [name, binding] of bindings) {
    const uses = new Set(scope.set.get(name)?.references.map(({ identifier }) => identifier.range?.[0] ?? 0))
    for (const start of uses) {
      const use = expressions.identifiers.get(start)
      if (use === undefined) continue
      edits.push({ start, end: use.end, text: referenceTo(prefix, binding, name, use.role) })
      if (binding.imported !== null) used[binding.from]?.add(binding.imported)
    }
  }
  const own = [...locals].filter(([, local]) => !bindings.has(local)).sort(([a], [b]) => (a < b ? -1 : 1))
  for (const [exported, local] of locals) {
    const binding = bindings.get(local)
    if (binding !== undefined) reexports.push({ exported, ...binding })
  }
  const isConstant = (local: string): boolean => scope.set.get(local)?.references.some((use) => use.isWrite() && !use.init) !== true
  const getters = own.map(([exported, local]) => `[${JSON.stringify(exported)}]:()=>${local}`)
  const link = `const[${imports.map((_, at) => prefix + at)}]=$sb_link({${getters}});${declarations.afterLink}yield;`
  const usesCommonJs = scope.through.some(({ identifier }) => identifier.name === 'module' || identifier.name === 'exports')
  return {
    code: `(${expressions.isAsync ? 'async ' : ''}function*($sb_link){'use strict';${link}${applyEdits(code, edits)}\n})`,
    imports: [...imports.map((one, at) => ({ ...one, usedNames: [...(used[at] ?? [])] })), ...expressions.imports],
    es: {
      isAsync: expressions.isAsync,
      constants: own.flatMap(([exported, local]) => (isConstant(local) ? [exported] : [])),
      reexports,
      stars,
      ...(usesCommonJs && locals.size + reexports.length + stars.length === 0 && { exportsAsCommonJs: true }),
    },
  }
}

/** A `first callee` begins a statement in a list of statements. */
type IdentifierRole = 'value' | 'shorthand' | 'callee' | 'first callee'

function referenceTo(prefix: string, { from, imported }: Binding, local: string, role: IdentifierRole): string {
  const member = imported === null ? '' : /^[a-z_$][\w$]*$/i.test(imported) ? `.${imported}` : `[${JSON.stringify(imported)}]`
  const value = `${prefix}${from}${member}`
  if (role === 'value') return value
  if (role === 'shorthand') return `${local}:${value}`
  // The comma keeps `this` undefined. Without the semicolon, the parenthesis would continue the line above.
  return `${role === 'first callee' ? ';' : ''}(0,${value})`
}

/** Finds `import()`, `import.meta`, calls of `require`, a top-level `await`, and how each identifier is used. */
function scanExpressions(tree: Program) {
  const edits: Edit[] = []
  const imports: ModuleImport[] = []
  const identifiers = new Map<number, { readonly end: number; readonly role: IdentifierRole }>()
  const statementStarts = new Set<number>()
  let isAsync = false
  let hasMeta = false
  walk(tree, (node, ancestors) => {
    const parent = ancestors.at(-1)
    const { start, end } = node
    isAsync ||= isTopLevelAwait(node, ancestors)
    hasMeta ||= isImportMeta(node)
    if (isImportMeta(node)) edits.push({ start, end, text: ' $sb_meta' })
    if (node.type === 'ImportExpression') edits.push({ start, end: start, text: ' $sb_' })
    const isRequire = node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === 'require'
    const source = isRequire ? node.arguments[0] : node.type === 'ImportExpression' ? node.source : undefined
    if (source?.type === 'Literal') {
      const specifier = isRequire ? String(source.value) : splitQuery(String(source.value)).name
      imports.push({ specifier, kind: isRequire ? 'require' : 'dynamic', line: lineOf(node), names: null })
    }
    if (node.type === 'ExpressionStatement' && /^(?:Program|BlockStatement|StaticBlock|SwitchCase)$/.test(parent?.type ?? ''))
      statementStarts.add(start)
    if (node.type !== 'Identifier' || parent === undefined || parent.type.endsWith('Specifier')) return
    const isCallee = (parent.type === 'CallExpression' && parent.callee === node) || parent.type === 'TaggedTemplateExpression'
    const isShorthand = parent.type === 'Property' && parent.shorthand
    const role = isShorthand ? 'shorthand' : !isCallee ? 'value' : statementStarts.has(start) ? 'first callee' : 'callee'
    identifiers.set(start, { end, role })
  })
  return { edits, imports, identifiers, isAsync, needsModule: isAsync || hasMeta }
}

function isImportMeta(node: AnyNode): boolean {
  return node.type === 'MetaProperty' && node.meta.name === 'import'
}

function isTopLevelAwait(node: AnyNode, ancestors: readonly AnyNode[]): boolean {
  return (node.type === 'AwaitExpression' || (node.type === 'ForOfStatement' && node.await)) && !ancestors.some(isFunction)
}

/** The edits must not overlap. The line breaks of a replaced range are kept. */
function applyEdits(code: string, edits: readonly Edit[]): string {
  let result = ''
  let copied = 0
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    result += code.slice(copied, start) + text + code.slice(start, end).replace(/[^\n]+/g, '')
    copied = end
  }
  return result + code.slice(copied)
}
