/** Finds the line of a function, a key or an error in a user's files. */
import { basename } from 'node:path'
import { displayPath } from '../../../util/io/user-files.ts'
import type { CompiledProtocol } from './compiled-protocol.ts'

export class SourceLines {
  readonly #modules: CompiledProtocol['modules']
  readonly #byFunctionText = new Map<string, string | undefined>()

  constructor(modules: CompiledProtocol['modules']) {
    this.#modules = modules
  }

  /** Searches the compiled code for the function's text. Returns undefined for a function that the user did not write. */
  ofFunction(target: unknown): string | undefined {
    if (typeof target !== 'function') return undefined
    const text = Function.prototype.toString.call(target)
    if (!this.#byFunctionText.has(text)) {
      const [path, { code = '' } = {}] = Object.entries(this.#modules).find(([, module]) => module.code.includes(text)) ?? []
      this.#byFunctionText.set(text, path && `${basename(path)}:${code.slice(0, code.indexOf(text)).split('\n').length}`)
    }
    return this.#byFunctionText.get(text)
  }

  /**
   * Returns the line of the key whose own path shares the longest ending with `wanted`, since a role's handlers stand in an object of their
   * own. Without such a key, it returns the line of the enclosing one.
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

  /** Returns the innermost frame in a user's file. */
  ofError(error: unknown): string | undefined {
    for (const frame of error instanceof Error ? String(error.stack).split('\n') : []) {
      const file = Object.keys(this.#modules).find((path) => frame.includes(`${path}:`))
      if (file !== undefined) return `${displayPath(file)}:${Number.parseInt(frame.slice(frame.indexOf(`${file}:`) + file.length + 1), 10)}`
    }
    return undefined
  }
}
