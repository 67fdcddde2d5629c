/** Finds the tsconfig and the package.json that apply to a file. One instance serves one compilation, so a later one sees edits. */

import { statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { createFilesMatcher, createPathsMatcher, findTsconfig, parseTsconfig, type TsConfigJson, type TsConfigResult } from 'get-tsconfig'
import { attempt } from '../../util/attempt.ts'
import { messageOf } from '../../util/error-message.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { noteInputFile } from '../../util/io/input-files.ts'
import { parseJsonObject } from '../../util/io/json-lines.ts'
import { displayPath } from '../../util/io/user-script-files.ts'

interface Tsconfig {
  readonly options: TsConfigJson.CompilerOptions
  /** Returns the paths that a specifier may stand for, by `paths` and `baseUrl`. */
  aliasesOf(specifier: string): readonly string[]
  includes(file: string): boolean
  readonly references: readonly string[]
}

/** The result of a compilation depends on each file that it looks for, so this also notes the path as an input. */
export function isFile(path: string): boolean {
  noteInputFile(path)
  return attempt(() => statSync(path, { throwIfNoEntry: false })?.isFile()) === true
}

/**
 * get-tsconfig does not say which files a result depends on, such as those of `extends`. It consults its cache before each access to a
 * file, under a key such as `readFileSync:PATH:utf8`, so this cache notes them as inputs.
 */
class NotingFileCache extends Map<string, string> {
  override get(key: string): string | undefined {
    const path = /^(?:existsSync|readFileSync):(.*?)(?::utf8)?$/s.exec(key)?.[1]
    if (path !== undefined) noteInputFile(path)
    return super.get(key)
  }
}

export class ProjectFiles {
  /** One sentence for each tsconfig that cannot be used. */
  readonly notes: string[] = []
  readonly #tsconfigs = new Map<string, Tsconfig | null>()
  readonly #manifests = new Map<string, Readonly<Record<string, unknown>>>()
  readonly #fileCache = new NotingFileCache()

  /** The nearest tsconfig. If that only refers to others, as in a project of Vite, the one among them that includes the file. */
  tsconfigOf(file: string): Tsconfig | null {
    const found = findTsconfig(dirname(file), undefined, this.#fileCache) ?? findTsconfig(dirname(file), 'jsconfig.json', this.#fileCache)
    const nearest = found === undefined ? null : this.#load(found)
    if (nearest === null || nearest.references.length === 0 || nearest.includes(file)) return nearest
    return nearest.references.map((path) => this.#load(path)).find((tsconfig) => tsconfig?.includes(file)) ?? nearest
  }

  /** The content of the nearest package.json; empty if there is none. As in Node, the search ends at a `node_modules`. */
  manifestOf(path: string): Readonly<Record<string, unknown>> {
    const folder = dirname(path)
    if (folder === path || basename(folder) === 'node_modules') return {}
    const file = join(folder, 'package.json')
    const manifest =
      this.#manifests.get(folder) ?? (isFile(file) ? (parseJsonObject(readBounded(file).toString()) ?? {}) : this.manifestOf(folder))
    this.#manifests.set(folder, manifest)
    return manifest
  }

  #load(path: string): Tsconfig | null {
    if (!this.#tsconfigs.has(path)) {
      try {
        this.#tsconfigs.set(path, toTsconfig({ path, config: parseTsconfig(path, this.#fileCache) }))
      } catch (error) {
        this.notes.push(`${displayPath(path)} is ignored: ${messageOf(error)}`)
        this.#tsconfigs.set(path, null)
      }
    }
    return this.#tsconfigs.get(path) ?? null
  }
}

function toTsconfig(result: TsConfigResult): Tsconfig {
  const { compilerOptions = {}, references = [] } = result.config
  const referenced = references.map(({ path }) => resolve(dirname(result.path), path))
  return {
    options: compilerOptions,
    aliasesOf: createPathsMatcher(result) ?? (() => []),
    // Paths are real ones, so their case is exact. Without the argument, the library would write a file to test the file system.
    includes: (file) => createFilesMatcher(result, true)(file) !== undefined,
    references: referenced.map((path) => (path.endsWith('.json') ? path : join(path, 'tsconfig.json'))),
  }
}
