/**
 * Runs the build's own chunks on a simulated computer. Each computer gets new instances of them, in which parameters hide the real
 * globals. Its processes and threads share those instances, except for the file that each one starts from.
 */
import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Script } from 'node:vm'
import type { Computer } from '../simulated-host/computer.ts'
import { bundlePath } from '../util/io/bundle-paths.ts'

type ChunkFunction = (module: { exports: unknown }, require: unknown, ...globals: unknown[]) => void

const LOADER = './chunk-loader.cjs'
const scripts = new Map<string, Script>()
let folder: string | undefined

/** A file of `dist/` only points to the file of the same name in the newest build. */
function buildFolder(): string {
  const entry = bundlePath('cli.cjs')
  folder ??= existsSync(join(dirname(entry), LOADER))
    ? dirname(entry)
    : join(dirname(entry), /build-\w+/.exec(readFileSync(entry, 'utf8'))?.[0] ?? '')
  return folder
}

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
      meta: { url: pathToFileURL(join(buildFolder(), LOADER)).href },
    })
    this.#instances.set(LOADER, this.#require)
  }

  /** Returns the function that starts a program of the build, or null if the file is no CommonJS program. */
  programOf(file: string): (() => void) | null {
    const name = [`chunk-${basename(file)}`, basename(file)].find((one) => one.endsWith('.cjs') && existsSync(join(buildFolder(), one)))
    return name === undefined ? null : () => void this.run(name)
  }

  /** Runs a file of the build anew, and returns its exports. */
  run(path: string): unknown {
    const { globals } = this.#computer
    const file = join(buildFolder(), path)
    const script =
      scripts.get(file) ??
      new Script(`(function(module,require,${Object.keys(globals)}){return function(){${readFileSync(file, 'utf8')}\n}()})`, {
        filename: pathToFileURL(file).href,
      })
    scripts.set(file, script)
    const module = { exports: {} }
    ;(script.runInThisContext() as ChunkFunction)(module, this.#require, ...Object.values(globals))
    return module.exports
  }
}
