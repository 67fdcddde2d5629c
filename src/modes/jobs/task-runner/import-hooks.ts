/**
 * Node module hooks for importing the user's map/reduce file and its imports. They strip TypeScript types without changing line numbers,
 * and resolve relative imports as TypeScript does. Packages and `require` are left to Node.
 */
import { statSync } from 'node:fs'
import type { LoadHookSync, ResolveHookSync } from 'node:module'
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { compileFunction } from 'node:vm'
import { parse } from 'acorn'
import { transpile } from '../../../util/io/transpiler/transpile.ts'
import { displayPath, importCandidates, readScript } from '../../../util/io/user-script-files.ts'

function isUserFile(url: string): boolean {
  return url.startsWith('file:') && !url.includes('/node_modules/')
}

export const resolve: ResolveHookSync = (specifier, context, next) => {
  const { parentURL = '' } = context
  if (!context.conditions.includes('import') || !isUserFile(parentURL) || !/^\.\.?(?:\/|$)/.test(specifier)) return next(specifier, context)
  const candidates = importCandidates(specifier, { prefersTypeScript: /\.m?ts$/.test(parentURL) })
  const found = candidates.find((name) => statSync(new URL(name, parentURL), { throwIfNoEntry: false })?.isFile())
  if (found !== undefined) return next(found, context)
  const parent = fileURLToPath(parentURL)
  const line =
    readScript(parent)
      .split('\n')
      .findIndex((text) => text.includes(specifier)) + 1
  throw new Error(`there is no file ${specifier} to import (${displayPath(parent)}${line > 0 ? `:${line}` : ''})`)
}

export const load: LoadHookSync = (url, context, next) => {
  if (!context.conditions.includes('import') || !url.startsWith('file:')) return next(url, context)
  const path = fileURLToPath(url)
  const extension = extname(path)
  if (extension === '.ts' || extension === '.mts')
    return { format: 'module', source: compile(path, readScript(path), true), shortCircuit: true }
  if (!isUserFile(url)) return next(url, context)
  if (extension === '.json' && context.importAttributes.type === undefined)
    return { format: 'module', source: `export default JSON.parse(${JSON.stringify(readScript(path))})`, shortCircuit: true }
  if (extension !== '.js' && extension !== '.mjs') return next(url, context)
  const source = readScript(path)
  // Let Node load CommonJS files. Any other .js file is loaded below as an ES module, whatever its package.json says.
  if (extension === '.js' && isCommonJs(source)) return next(url, context)
  // The result is unused. Compiling here gives a syntax error its file and line, which Node omits for an ES module.
  compile(path, source, false)
  return { format: 'module', source, shortCircuit: true }
}

function isCommonJs(source: string): boolean {
  try {
    compileFunction(source)
    return true
  } catch {
    return false
  }
}

function compile(path: string, source: string, isTypeScript: boolean): string {
  try {
    if (isTypeScript) return transpile(path, source)
    parse(source, { ecmaVersion: 'latest', sourceType: 'module' })
    return source
  } catch (error) {
    const { message, loc } = error as Error & { readonly loc?: { readonly line: number } }
    throw new Error(
      `syntax error: ${message.replace(/ \(\d+:\d+\)$/, '')} (${displayPath(path)}${loc === undefined ? '' : `:${loc.line}`})`,
    )
  }
}
