/** Converts one file of a package to CommonJS. Every line keeps its number. */
import { compileFunction } from 'node:vm'
import { type AnyNode, parse } from 'acorn'
import { transform } from 'sucrase'
import type { PackageModule } from './compiled-protocol.ts'
import { walk } from './syntax-tree.ts'

/** An ES module may declare the variables of CommonJS itself, as in `const require = createRequire(import.meta.url)`. */
const DECLARATION = /(?:\b(?:const|let|var|import|as)\s+|,\s*(?=\w+\s*=[^=]))(require|exports|module|__filename|__dirname)\b/g
const IMPORT_FUNCTION = 'async function $import(name){await 0;const m=require(name);return m?.__esModule?m:{...m,default:m}}'

/** Returns null for a file with a syntax error. */
export function toCommonJs(path: string, text: string): Pick<PackageModule, 'code' | 'isEsm' | 'isAsync'> | null {
  if (path.endsWith('.json')) return { code: `module.exports=JSON.parse(${JSON.stringify(text)})`, isEsm: false }
  try {
    if (isScript(text)) return { code: replaceImportCalls(text), isEsm: false }
    const prepared = renameCommonJsVariables(text).replace(/\bimport\.meta\b/g, '$meta')
    const { code } = transform(prepared, { transforms: ['imports'], disableESTransforms: true })
    if (isScript(code)) return { code, isEsm: true }
    return isScript(`async()=>{${code}\n}`) ? { code, isEsm: true, isAsync: true } : null
  } catch {
    return null
  }
}

function isScript(code: string): boolean {
  try {
    compileFunction(code)
    return true
  } catch {
    return false
  }
}

/** Node would answer `import()` after the step, and with a module that all nodes share. */
function replaceImportCalls(text: string): string {
  if (!/\bimport\(/.test(text)) return text
  const tree = parse(text, { ecmaVersion: 'latest', allowReturnOutsideFunction: true })
  const code = insertPrefixes(text, tree, (node) => (node.type === 'ImportExpression' ? '$' : ''))
  return code === text ? text : `${code}\n${IMPORT_FUNCTION}`
}

function renameCommonJsVariables(text: string): string {
  const declared = new Set([...text.matchAll(DECLARATION)].map(([, name]) => name))
  if (declared.size === 0) return text
  return insertPrefixes(text, parse(text, { ecmaVersion: 'latest', sourceType: 'module' }), (node, parent) => {
    const variable = shorthandOf(node) ?? node
    if (variable.type !== 'Identifier' || !declared.has(variable.name)) return ''
    if (node.type === 'Property') return `${variable.name}:$own_`
    if (node.type === 'ImportSpecifier') return `${variable.name} as $own_`
    if (node.type === 'ExportSpecifier')
      return parent?.type === 'ExportNamedDeclaration' && parent.source ? '' : `$own_${variable.name} as `
    const isLabel = ['key', 'property', 'imported', 'exported'].some((field) => parent && Reflect.get(parent, field)?.start === node.start)
    return isLabel && !(parent && 'computed' in parent && parent.computed) ? '' : '$own_'
  })
}

/** Returns the name in `{ name }`, where it is both a variable and a key. */
function shorthandOf(node: AnyNode): AnyNode | null {
  if (node.type === 'Property') return node.shorthand ? node.key : null
  const isSpecifier = node.type === 'ImportSpecifier' || node.type === 'ExportSpecifier'
  return isSpecifier && node.local.start === node.start && node.local.end === node.end ? node.local : null
}

/** Inserts a text before nodes. Of those that start at the same offset, the outermost one with a text wins. */
function insertPrefixes(text: string, tree: AnyNode, prefixOf: (node: AnyNode, parent: AnyNode | undefined) => string): string {
  const prefixes = new Map<number, string>()
  walk(tree, (node, ancestors) => {
    const prefix = prefixOf(node, ancestors.at(-1))
    if (prefix !== '' && !prefixes.has(node.start)) prefixes.set(node.start, prefix)
  })
  const starts = [...prefixes.keys()].sort((a, b) => a - b)
  return text.slice(0, starts[0]) + starts.map((start, at) => prefixes.get(start) + text.slice(start, starts[at + 1])).join('')
}
