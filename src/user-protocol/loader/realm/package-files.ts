/** `node:fs` in a realm. It can only read the files of packages, such as a `.wasm` file, because those do not change during a run. */
import fs from 'node:fs'
import { resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { RealmParts } from './node-globals.ts'
import { FILES, refusal, refusalsOf } from './refusals.ts'

const READERS = ['existsSync', 'statSync', 'lstatSync', 'readdirSync', 'realpathSync'] as const

export function pathOf(file: unknown): string {
  const text = String(file)
  return text.startsWith('file:') ? fileURLToPath(text) : resolve(text)
}

/** A package that is linked from a workspace lies outside `node_modules`, so its usual files are known by name. */
function isPackageFile(path: string): boolean {
  return path.includes(`${sep}node_modules${sep}`) || path.endsWith('.wasm') || path.endsWith(`${sep}package.json`)
}

function restricted<O>(name: string, read: (path: string, options: O) => unknown): (file: unknown, options: O) => unknown {
  return (file, options) => (isPackageFile(pathOf(file)) ? read(pathOf(file), options) : refusal(`fs.${name}`, FILES)())
}

type ReadOptions = BufferEncoding | { readonly encoding?: BufferEncoding } | undefined

/** Passes on only the encoding, since a flag such as `w+` would change the file. */
function readWhole(path: string, options: ReadOptions): unknown {
  return fs.readFileSync(path, typeof options === 'string' ? options : options?.encoding)
}

/** Returns the members that replace those of `node:fs`. */
export function fileFunctions({ global, loop }: RealmParts): object {
  const readFile = restricted('readFile', readWhole)
  return {
    ...refusalsOf('fs', fs, FILES),
    ...Object.fromEntries(READERS.map((name) => [name, restricted<never>(name, fs[name])])),
    readFileSync: restricted('readFileSync', readWhole),
    readFile(file: unknown, ...rest: unknown[]): void {
      const callback = rest.pop() as () => void
      loop.nextTick(callback, null, readFile(file, rest[0] as ReadOptions))
    },
    promises: {
      ...refusalsOf('fs.promises', fs.promises, FILES),
      constants: fs.constants,
      readFile: (file: unknown, options: ReadOptions) => new global.Promise((done) => done(readFile(file, options))),
    },
  }
}
