/**
 * Finds the functions of built-in and bundled modes in their source files. The package includes those that declare a handler. They are
 * read when a line is first asked for, so the line is always that of the text that the user opens.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { packagePath } from '../../package.ts'

export interface SourcePlace {
  /** The file, from the package's root, and the line: `src/modes/raft/node.ts:66`. */
  readonly source: string
  /** The function that is declared there or, for a callback, the call that registers it: `serve('gossip')`. */
  readonly name: string
}

interface SourceFile {
  readonly path: string
  readonly lines: readonly string[]
}

const CLASS = /^(?:export )?(?:abstract )?class (\w+)/
const FUNCTION = /^(?:export )?function\*? (\w+)/
const METHOD = /^ {2}(?:private |protected |override )*(#?\w+)\(/
const TIMER = /\bafter\('([\w-]+)'/
const REQUEST_HANDLER = /\bserve\w*\((?:ctx, )?'([\w-]+)'/
const WRAPPED_HANDLER = /^ {2}'?([\w-]+)'?: \w+\(\w+\),$/

export class SourceIndex {
  static readonly #known = new Map<string, SourceIndex>()
  readonly #files: readonly SourceFile[]
  readonly #places = new Map<string, SourcePlace>()
  readonly #byText = new Map<string, string | undefined>()

  /** Returns the index of these folders of src/modes. If two declare a name, the earlier folder's counts. */
  static of(folders: readonly string[]): SourceIndex {
    return SourceIndex.#known.getOrInsertComputed(folders.join(), () => new SourceIndex(folders))
  }

  private constructor(folders: readonly string[]) {
    this.#files = folders.flatMap(readFolder)
    for (const file of this.#files) this.#add(file)
  }

  get keys(): readonly string[] {
    return [...this.#places.keys()]
  }

  /** `key` is a function's name, `Class.method`, `timer NAME` for the call that sets a timer, or `serve TYPE` for a request's handler. */
  find(key: string): SourcePlace | undefined {
    return this.#places.get(key)
  }

  /**
   * Returns the file and line of a function, also if the bundler has minified it. Of the declarations with the function's name, it is the
   * one whose words are most like the function's.
   */
  locate(handler: CallableFunction): string | undefined {
    const text = Function.prototype.toString.call(handler)
    if (!this.#byText.has(text)) this.#byText.set(text, this.#bestMatch(handler.name, new Set(text.match(/\w+/g))))
    return this.#byText.get(text)
  }

  /** Returns the line that gives a message type a handler made by a call: `prepare: authenticated(onVote),`. */
  locateWrapped(type: string): string | undefined {
    return this.#places.get(`wrapped ${type}`)?.source
  }

  #bestMatch(name: string, words: ReadonlySet<string>): string | undefined {
    if (!/^[\w-]+$/.test(name)) return undefined
    // The bundler adds a number to a name that several files declare.
    const declaration = new RegExp(
      `^\\s*(?:export )?(?:function |const )?'?${name.replace(/\d+$/, '')}\\d*'?(?:[:<].*=>| =.*=>|[(<].*[{(]$)`,
    )
    let best = { likeness: 0, source: undefined as string | undefined }
    for (const { path, lines } of this.#files)
      for (const [at, line] of lines.entries()) {
        if (!declaration.test(line)) continue
        const own = new Set(blockAt(lines, at).match(/\w+/g))
        const shared = [...own].filter((word) => words.has(word)).length
        const likeness = shared / (own.size + words.size - shared)
        if (likeness > best.likeness) best = { likeness, source: `${path}:${at + 1}` }
      }
    return best.source
  }

  #add({ path, lines }: SourceFile): void {
    let owner: string | null = null
    for (const [at, line] of lines.entries()) {
      owner = line === '}' ? null : (CLASS.exec(line)?.[1] ?? owner)
      const method = owner === null ? undefined : METHOD.exec(line)?.[1]
      const declared = method === undefined ? FUNCTION.exec(line)?.[1] : `${owner}.${method}`
      const [timer, request, wrapped] = [TIMER, REQUEST_HANDLER, WRAPPED_HANDLER].map((pattern) => pattern.exec(line)?.[1])
      const shown = request !== undefined ? `serve('${request}')` : timer !== undefined ? `after('${timer}')` : undefined
      for (const key of [declared, timer && `timer ${timer}`, request && `serve ${request}`, wrapped && `wrapped ${wrapped}`])
        if (key !== undefined && !this.#places.has(key))
          this.#places.set(key, { source: `${path}:${at + 1}`, name: key === declared ? key : (shown ?? key) })
    }
  }
}

function readFolder(folder: string): SourceFile[] {
  const root = packagePath(`src/modes/${folder}`)
  const names = existsSync(root) ? readdirSync(root, { recursive: true, encoding: 'utf8' }) : []
  return names
    .filter((name) => name.endsWith('.ts') && !name.startsWith('sim/'))
    .sort()
    .map((name) => ({ path: `src/modes/${folder}/${name}`, lines: readFileSync(`${root}/${name}`, 'utf8').split(/\r?\n/) }))
}

/** Returns a line with the more deeply indented lines that follow it, without comments. */
function blockAt(lines: readonly string[], at: number): string {
  const indent = (line = ''): number => line.search(/\S|$/)
  let end = at + 1
  while (end < lines.length && (lines[end] === '' || indent(lines[end]) > indent(lines[at]) || /^\s*\).*\{$/.test(lines[end] ?? ''))) end++
  return lines
    .slice(at, end)
    .join('\n')
    .replace(/\/\/.*/g, '')
}
