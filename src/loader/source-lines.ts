/** Finds the line of a function, a key or an error in a user's files. */
import { basename } from 'node:path'
import { types } from 'node:util'
import { displayPath } from '../util/io/user-script-files.ts'
import type { CompiledProtocol } from './compiled-protocol.ts'
import { withoutInsertions } from './function-text.ts'

export class SourceLines {
  readonly #modules: CompiledProtocol['modules']
  /** The path and the code of each file, without the guards. */
  readonly #texts: readonly (readonly [string, string])[]
  readonly #byFunctionText = new Map<string, string | undefined>()

  constructor(modules: CompiledProtocol['modules']) {
    this.#modules = modules
    this.#texts = Object.entries(modules).map(([path, { code }]) => [path, withoutInsertions(code)])
  }

  /** Returns a function's file and line by searching the compiled code for its text; undefined if the user did not write it. */
  ofFunction(target: unknown): string | undefined {
    if (typeof target !== 'function') return undefined
    const text = withoutInsertions(Function.prototype.toString.call(target))
    if (!this.#byFunctionText.has(text)) {
      const [path, code = ''] = this.#texts.find(([, candidate]) => candidate.includes(text)) ?? []
      this.#byFunctionText.set(text, path && `${basename(path)}:${code.slice(0, code.indexOf(text)).split('\n').length}`)
    }
    return this.#byFunctionText.get(text)
  }

  /**
   * Returns the file and line where the object key with path `wanted` is written, or else its parent key. Paths are matched by longest
   * common suffix, because a role's handlers may be written in a separate object.
   */
  ofKey(wanted: readonly string[]): string | undefined {
    let best: { readonly score: number; readonly place: string } | undefined
    for (const [file, { keys }] of Object.entries(this.#modules)) {
      for (const { path, line } of keys) {
        let shared = 0
        while (shared < wanted.length && path.at(-1 - shared) === wanted.at(-1 - shared)) shared++
        const score = shared === 0 ? 0 : shared + (shared === path.length ? 0.5 : 0)
        if (score > (best?.score ?? 0)) best = { score, place: `${basename(file)}:${line}` }
      }
    }
    return best?.place ?? (wanted.length > 1 ? this.ofKey(wanted.slice(0, -1)) : undefined)
  }

  /** Returns the file and line of the error's innermost stack frame that lies in a user's file. */
  ofError(error: unknown): string | undefined {
    for (const frame of types.isNativeError(error) ? String(error.stack).split('\n') : []) {
      const file = Object.keys(this.#modules).find((path) => frame.includes(`${path}:`))
      if (file !== undefined) return `${displayPath(file)}:${Number.parseInt(frame.slice(frame.indexOf(`${file}:`) + file.length + 1), 10)}`
    }
    return undefined
  }
}
