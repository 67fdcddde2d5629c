/** Reads and runs the chunks of the current build. The page for browsers has its own version of this file. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Script } from 'node:vm'
import type { Members } from '../simulated-host/platform.ts'
import { bundlePath } from '../util/io/bundle-paths.ts'

type ChunkFunction = (module: { exports: unknown }, require: unknown, ...globals: unknown[]) => void

const scripts = new Map<string, Script>()
let folder: string | undefined

/** A file of `dist/` only points to the file of the same name in the newest build. */
function buildFolder(): string {
  const entry = bundlePath('cli.cjs')
  folder ??= existsSync(join(dirname(entry), 'chunk-loader.cjs'))
    ? dirname(entry)
    : join(dirname(entry), /build-\w+/.exec(readFileSync(entry, 'utf8'))?.[0] ?? '')
  return folder
}

export function hasChunk(name: string): boolean {
  return existsSync(join(buildFolder(), name))
}

export function chunkUrl(name: string): string {
  return pathToFileURL(join(buildFolder(), name)).href
}

/** Runs a chunk anew, and returns its exports. `globals` hide the real globals of the same names. */
export function runChunk(name: string, require: unknown, globals: Members): unknown {
  const file = join(buildFolder(), name)
  const script =
    scripts.get(file) ??
    new Script(`(function(module,require,${Object.keys(globals)}){return function(){${readFileSync(file, 'utf8')}\n}()})`, {
      filename: chunkUrl(name),
    })
  scripts.set(file, script)
  const module = { exports: {} }
  ;(script.runInThisContext() as ChunkFunction)(module, require, ...Object.values(globals))
  return module.exports
}
