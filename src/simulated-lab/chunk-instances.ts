/**
 * Runs the build's own chunks on a simulated computer. Each computer gets new instances of them, in which parameters hide the real
 * globals. Its processes and threads share those instances, except for the file that each one starts from. A restart keeps them.
 */
import { basename } from 'node:path'
import type { Computer } from '../simulated-host/computer.ts'
import { chunkUrl, hasChunk, runChunk } from './built-chunks.ts'

const LOADER = './chunk-loader.cjs'

export class ChunkInstances {
  readonly #computer: Computer
  readonly #instances = new Map<string, unknown>()
  readonly #require: (path: string) => unknown

  /** `moduleOf` returns one of Node's modules, or a chunk's replacement. It returns undefined for a chunk that is not replaced. */
  constructor(computer: Computer, moduleOf: (path: string) => unknown) {
    this.#computer = computer
    const load = (path: string): unknown => {
      if (!this.#instances.has(path)) this.#instances.set(path, moduleOf(path) ?? this.run(path))
      return this.#instances.get(path)
    }
    this.#require = Object.assign(load, {
      // Only Node's own loader can run an ES module, and so outside the computer. That suits a user's package, but none of our chunks.
      import: async (specifier: string): Promise<unknown> => {
        if (specifier.startsWith('node:')) return load(specifier)
        return specifier.startsWith('./') ? computer.refuse(`the ES module ${specifier}`) : computer.waitOutside(import(specifier))
      },
      meta: { url: chunkUrl(LOADER) },
    })
    this.#instances.set(LOADER, this.#require)
  }

  /** Returns the function that starts a program of the build, or null if the file is no CommonJS program. */
  programOf(file: string): (() => void) | null {
    const name = [`chunk-${basename(file)}`, basename(file)].find((one) => one.endsWith('.cjs') && hasChunk(one))
    return name === undefined ? null : () => void this.run(name)
  }

  /** Runs a file of the build anew, and returns its exports. */
  run(path: string): unknown {
    return runChunk(path, this.#require, this.#computer.globals)
  }
}
