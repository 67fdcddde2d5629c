/** Compiles one of a user's files, TypeScript or JavaScript, to CommonJS. Every line keeps its number. */
import { type AnyNode, type Program, parse } from 'acorn'
import { type Transform, transform } from 'sucrase'
import { displayPath } from '../../../util/io/user-files.ts'
import type { CompiledModule, ModuleImport } from './compiled-protocol.ts'
import { ModeLoadError } from './load-error.ts'
import { lineOf, walk } from './syntax-tree.ts'

export function compileModule(path: string, text: string): CompiledModule {
  const convert = (code: string, step: Transform): string => transform(code, { transforms: [step], disableESTransforms: true }).code
  try {
    const source = text.replace(/\r\n?/g, '\n').replace(/^#!.*/, '')
    const script = /\.[cm]?ts$/.test(path) ? convert(source, 'typescript') : source
    const tree = parse(script, { ecmaVersion: 'latest', sourceType: 'module', locations: true })
    return { code: convert(script, 'imports'), imports: importsOf(tree) }
  } catch (error) {
    const { message, loc } = error as Error & { readonly loc?: { readonly line: number } }
    throw new ModeLoadError(`${displayPath(path)}${loc ? `:${loc.line}` : ''}: syntax error: ${message.replace(/ \(\d+:\d+\)$/, '')}`)
  }
}

function importsOf(tree: Program): ModuleImport[] {
  const imports: ModuleImport[] = []
  const add = (source: AnyNode | null | undefined, isRequire: boolean): void => {
    if (source?.type === 'Literal') imports.push({ specifier: String(source.value), line: lineOf(source), isRequire })
  }
  walk(tree, (node) => {
    if ('source' in node) add(node.source, false)
    if (node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === 'require') add(node.arguments[0], true)
  })
  return imports
}
