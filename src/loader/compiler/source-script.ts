/** Turns the text of a file into plain JavaScript. Every line keeps its number. */
import type { AnyNode, Program } from 'acorn'
import type { TsConfigJson } from 'get-tsconfig'
import { parseJavaScript } from '../../util/io/transpiler/parse-javascript.ts'
import { needsTranspiling, transpile } from '../../util/io/transpiler/transpile.ts'
import { applyWrappings, type Wrapping } from '../instrument.ts'
import { nameOf, walk } from '../syntax-tree.ts'

export interface SourceFile {
  readonly path: string
  readonly text: string
  /** Whether its extension or its package.json makes the file an ES module, whatever its syntax. */
  readonly isDeclaredEs: boolean
  /** Returns the options of the file's tsconfig. It is called only if the file needs them. */
  tsconfig(): TsConfigJson.CompilerOptions | undefined
}

export interface Script {
  readonly script: string
  readonly tree: Program
}

/** Throws SyntaxError. A JavaScript file goes through TypeScript only if it has a decorator or `using`. */
export function userScriptOf(file: SourceFile): Script {
  const source = sourceOf(file)
  const tree = needsTranspiling(file.path) ? null : parseUnlessNewer(source, file)
  if (tree !== null) return { script: source, tree }
  const script = transpiled(file)
  return { script, tree: parseAs('module', script) }
}

export function packageScriptOf(file: SourceFile): string {
  return needsTranspiling(file.path) ? transpiled(file) : sourceOf(file)
}

export function parseAs(sourceType: 'module' | 'script', code: string): Program {
  return parseJavaScript(code, { sourceType, ranges: true })
}

function sourceOf({ text }: SourceFile): string {
  return text.replace(/\r\n?/g, '\n').replace(/^#!.*/, '')
}

function transpiled(file: SourceFile): string {
  const script = transpile(file.path, sourceOf(file), file.tsconfig())
  return script.includes('__metadata(') ? withLenientMetadata(script) : script
}

/** Returns null if the code has a decorator, at which the parser stops, or `using`, which it reads and some browsers do not. */
function parseUnlessNewer(source: string, { isDeclaredEs }: SourceFile): Program | null {
  try {
    const tree = isDeclaredEs ? parseAs('module', source) : parseModuleOrScript(source)
    let hasUsing = false
    walk(tree, (node) => {
      hasUsing ||= node.type === 'VariableDeclaration' && node.kind.endsWith('using')
    })
    return hasUsing ? null : tree
  } catch (error) {
    if (source.charAt(offsetOf(error)) === '@') return null
    throw error
  }
}

/** Only a script may have the syntax of sloppy mode, such as `with`. If the code is neither, the error is that of the longer attempt. */
function parseModuleOrScript(source: string): Program {
  try {
    return parseAs('module', source)
  } catch (asModule) {
    try {
      return parseAs('script', source)
    } catch (asScript) {
      throw offsetOf(asScript) > offsetOf(asModule) ? asScript : asModule
    }
  }
}

function offsetOf(error: unknown): number {
  return (error as { readonly pos?: number }).pos ?? 0
}

/**
 * Decorator metadata reads the class of each member, which in an import cycle may not be initialised yet. Such a type becomes `Object`, as
 * in TypeScript's CommonJS output with `isolatedModules`.
 */
function withLenientMetadata(script: string): string {
  const wrappings: Wrapping[] = []
  walk(parseAs('module', script), (node) => {
    if (node.type !== 'CallExpression' || nameOf(node.callee) !== '__metadata') return
    const value = node.arguments[1]
    const types: readonly (AnyNode | null | undefined)[] = value?.type === 'ArrayExpression' ? value.elements : [value]
    for (const type of types)
      if (type) wrappings.push({ start: type.start, end: type.end, before: '(()=>{try{return(', after: ')}catch{return Object}})()' })
  })
  return applyWrappings(script, wrappings)
}
