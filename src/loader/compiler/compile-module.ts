/** Compiles one file, of the user or of a package. Its imports are listed, and not yet resolved. */
import { compileFunction } from 'node:vm'
import type { AnyNode, Program } from 'acorn'
import { ModeLoadError } from '../../protocol/mode-load-error.ts'
import { RESERVED_HANDLERS } from '../../user-protocol/definition-check.ts'
import { attempt } from '../../util/attempt.ts'
import { messageOf } from '../../util/error-message.ts'
import { isTypeScript } from '../../util/io/transpiler/transpile.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import type { CompiledModule, ModuleImport, UserModule } from '../compiled-protocol.ts'
import { instrument } from '../instrument.ts'
import { findOpaqueLine } from '../opaque-syntax.ts'
import { lineOf, nameOf, walk } from '../syntax-tree.ts'
import { commonJsFunction, esModuleFunction, hasModuleSyntax } from './module-function.ts'
import { startsStrictMode, usesGlobalObject, withCheckedWrites } from './sloppy-mode.ts'
import { packageScriptOf, parseAs, type SourceFile, userScriptOf } from './source-script.ts'

/** Also matches inside comments and strings. That does no harm, because a module runs only when it is required. */
const REQUIRE_CALL = /\brequire\(\s*(['"])([^'"\n]+)\1\s*\)/g

/** Compiles a user's file with the guards. Throws ModeLoadError if it is invalid. */
export function compileUserFile(file: SourceFile): UserModule {
  const { path } = file
  if (path.endsWith('.json')) return { ...compileJson(file), keys: [] }
  return withSyntaxErrors(path, () => {
    const { script, tree } = userScriptOf(file)
    const isEs = file.isDeclaredEs || hasModuleSyntax(tree)
    const compiled = isEs ? guardedEsModule(script, tree) : guardedCommonJs(script, tree)
    // Decorator metadata refers to imported names that may be types.
    const mayUseTypes = script.includes('__metadata(')
    return {
      path,
      ...compiled,
      ...(mayUseTypes && { imports: compiled.imports.map((one) => ({ ...one, usedNames: [] })) }),
      keys: keysOf(tree),
      opaqueLine: findOpaqueLine(script, tree),
      reservedTypes: reservedTypesOf(tree),
      emittedTypes: emittedTypesOf(tree),
      roleKinds: roleKindsOf(tree),
    }
  })
}

function guardedEsModule(script: string, tree: Program): Omit<CompiledModule, 'path'> {
  const guarded = instrument(script, tree)
  return esModuleFunction(guarded, parseAs('module', guarded))
}

function guardedCommonJs(script: string, tree: Program): Omit<UserModule, 'path' | 'keys'> {
  const isStrict = startsStrictMode(tree)
  const instrumented = instrument(script, tree)
  const guarded = isStrict ? instrumented : withCheckedWrites(instrumented, parseAs('script', instrumented))
  return { ...commonJsFunction(guarded, parseAs('script', guarded), { isStrict }), usesGlobalObject: !isStrict && usesGlobalObject(tree) }
}

/** Throws ModeLoadError if the file is invalid. */
export function compilePackageFile(file: SourceFile): CompiledModule {
  const { path } = file
  if (path.endsWith('.json')) return compileJson(file)
  return withSyntaxErrors(path, () => {
    const script = packageScriptOf(file)
    // V8 tells much faster than a parser in JavaScript that a file is CommonJS.
    if (file.isDeclaredEs || attempt(() => compileFunction(script)) === undefined) {
      const { es, ...compiled } = esModuleFunction(script, parseAs('module', script))
      const { exportsAsCommonJs: _, ...asInNode } = es
      return { path, ...compiled, es: asInNode }
    }
    const { code } = commonJsFunction(script, /\bimport\s*\(/.test(script) ? parseAs('script', script) : null, { isStrict: false })
    const specifiers = new Set([...script.matchAll(REQUIRE_CALL)].map(([, , specifier = '']) => specifier))
    return { path, code, imports: [...specifiers].map((specifier): ModuleImport => ({ specifier, kind: 'require', line: 1, names: null })) }
  })
}

function compileJson({ path, text }: SourceFile): CompiledModule {
  try {
    JSON.parse(text)
  } catch (error) {
    throw new ModeLoadError(`${displayPath(path)} is not valid JSON: ${messageOf(error).replace(/\s+/g, ' ')}`)
  }
  return { path, ...commonJsFunction(`module.exports=JSON.parse(${JSON.stringify(text)})`, null, { isStrict: true }) }
}

function withSyntaxErrors<T>(path: string, compile: () => T): T {
  try {
    return compile()
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    const { message, loc } = error as SyntaxError & { readonly loc?: { readonly line: number } }
    const reason = message.replace(/ \(\d+:\d+\)$/, '')
    const advice = isTypeScript(path) ? '' : '. If the file has types, its name must end in .ts'
    const hint = /^Unexpected token| expected$/.test(reason) ? `. Look for a missing bracket or comma here or above${advice}` : ''
    throw new ModeLoadError(`${displayPath(path)}${loc ? `:${loc.line}` : ''}: syntax error: ${reason}${hint}`)
  }
}

function roleKindsOf(tree: AnyNode): string[] {
  const called = new Set<string>()
  walk(tree, (node) => {
    if (node.type === 'CallExpression') called.add(nameOf(node.callee.type === 'MemberExpression' ? node.callee.property : node.callee))
  })
  return ['role', 'objectRole'].filter((name) => called.has(name))
}

function keysOf(tree: AnyNode): UserModule['keys'] {
  const keys: { path: string[]; line: number }[] = []
  walk(tree, (node, ancestors) => {
    if (node.type !== 'Property' || ancestors.at(-1)?.type !== 'ObjectExpression') return
    const path = [...ancestors, node].flatMap((one) => (one.type === 'Property' ? [nameOf(one.key)] : []))
    keys.push({ path, line: lineOf(node) })
  })
  return keys
}

function emittedTypesOf(tree: AnyNode): (string | null)[] {
  const types: (string | null)[] = []
  walk(tree, (node) => {
    if (node.type !== 'CallExpression') return
    const name = nameOf(node.callee.type === 'MemberExpression' ? node.callee.property : node.callee)
    const [type] = node.arguments
    if (name === 'emit') types.push(type?.type === 'Literal' ? String(type.value) : null)
  })
  return types
}

function reservedTypesOf(tree: AnyNode): NonNullable<UserModule['reservedTypes']> {
  const found: { type: string; line: number; isSent: boolean }[] = []
  walk(tree, (node, ancestors) => {
    if (node.type !== 'Property' || nameOf(node.key) !== 'type' || node.value.type !== 'Literal') return
    const call = ancestors.at(-2)
    const method = call?.type === 'CallExpression' && call.callee.type === 'MemberExpression' ? nameOf(call.callee.property) : ''
    const type = String(node.value.value)
    if (RESERVED_HANDLERS.includes(type)) found.push({ type, line: lineOf(node), isSent: /^send(?:Now)?$/.test(method) })
  })
  return found
}
