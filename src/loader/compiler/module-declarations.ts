/** Reads the `import` and `export` statements of an ES module. */
import type { AnyNode } from 'acorn'
import { type EsModuleInfo, type ModuleImport, splitQuery } from '../compiled-protocol.ts'
import { lineOf, nameOf } from '../syntax-tree.ts'

export interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

/** An imported binding: the index of its import, and its name there, or null for the namespace. */
export interface Binding {
  readonly from: number
  readonly imported: string | null
}

/** Collects what the `import` and `export` statements declare, and the edits that remove them. */
export class Declarations {
  readonly edits: Edit[] = []
  readonly imports: ModuleImport[] = []
  readonly bindings = new Map<string, Binding>()
  /** The variable of each exported name. */
  readonly locals = new Map<string, string>()
  readonly reexports: EsModuleInfo['reexports'][number][] = []
  readonly stars: number[] = []
  afterLink = ''
  readonly #code: string
  readonly #declaredBy: (node: AnyNode) => readonly { readonly name: string }[]

  constructor(code: string, declaredBy: (node: AnyNode) => readonly { readonly name: string }[]) {
    this.#code = code
    this.#declaredBy = declaredBy
  }

  add(node: AnyNode): void {
    if (node.type === 'ExportDefaultDeclaration') this.#addDefault(node)
    else if (node.type === 'ExportNamedDeclaration' && node.declaration) {
      for (const { name } of this.#declaredBy(node.declaration)) this.locals.set(name, name)
      this.edits.push({ start: node.start, end: node.declaration.start, text: ';' })
    } else if (node.type === 'ImportDeclaration' || node.type === 'ExportNamedDeclaration' || node.type === 'ExportAllDeclaration') {
      this.#addNames(node)
      this.edits.push({ start: node.start, end: node.end, text: ';' })
    }
  }

  #addNames(node: Extract<AnyNode, { type: 'ImportDeclaration' | 'ExportNamedDeclaration' | 'ExportAllDeclaration' }>): void {
    const from = this.imports.length
    const names: (string | null)[] = []
    if (node.type === 'ExportAllDeclaration') {
      names.push(null)
      if (node.exported) this.reexports.push({ exported: nameOf(node.exported), from, imported: null })
      else this.stars.push(from)
    }
    for (const one of 'specifiers' in node ? node.specifiers : []) {
      const imported = importedNameOf(one)
      names.push(imported)
      if (one.type !== 'ExportSpecifier') this.bindings.set(one.local.name, { from, imported })
      else if (node.source) this.reexports.push({ exported: nameOf(one.exported), from, imported })
      else this.locals.set(nameOf(one.exported), nameOf(one.local))
    }
    if (!node.source) return
    const listed = names.every((name) => name !== null) ? names : null
    const { name: specifier, query } = splitQuery(String(node.source.value))
    this.imports.push({ specifier, ...(query !== '' && { query }), kind: 'static', line: lineOf(node), names: listed })
  }

  #addDefault({ start, end, declaration }: Extract<AnyNode, { type: 'ExportDefaultDeclaration' }>): void {
    const isDeclaration = declaration.type === 'FunctionDeclaration' || declaration.type === 'ClassDeclaration'
    const name = isDeclaration ? declaration.id?.name : undefined
    this.locals.set('default', name ?? '$sb_default')
    const endOf = (word: string): number => this.#skip(start, word)
    if (name !== undefined) this.edits.push({ start, end: declaration.start, text: ';' })
    else if (declaration.type === 'FunctionDeclaration') {
      // It stays a declaration, so that it is hoisted.
      const keywords = `${declaration.async ? 'async ' : ''}function${declaration.generator ? '*' : ''}`
      this.edits.push({ start, end: endOf('('), text: `;${keywords} $sb_default(` })
      this.afterLink = "({}).constructor.defineProperty($sb_default,'name',{value:'default'});"
    } else {
      // As the value of a property, an anonymous function or class gets the name `default`.
      const last = this.#code.charAt(end - 1) === ';' ? end - 1 : end
      this.edits.push({ start, end: endOf('default'), text: ';const $sb_default={default:' }, { start: last, end, text: '}.default;' })
    }
  }

  /** Returns the offset after the next `word` that is not in a comment. */
  #skip(from: number, word: string): number {
    const comment = /\/\/.*|\/\*[\s\S]*?\*\//y
    let at = from
    while (!this.#code.startsWith(word, at)) {
      comment.lastIndex = at
      at += comment.exec(this.#code)?.[0].length ?? 1
    }
    return at + word.length
  }
}

function importedNameOf(specifier: AnyNode): string | null {
  if (specifier.type === 'ImportSpecifier') return nameOf(specifier.imported)
  if (specifier.type === 'ExportSpecifier') return nameOf(specifier.local)
  return specifier.type === 'ImportDefaultSpecifier' ? 'default' : null
}
