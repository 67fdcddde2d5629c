/** `node:fs` in a realm. It can only read the files of packages, such as a `.wasm` file, because those do not change during a run. */
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isPackageLoading } from '../../user-protocol/protocol-errors.ts'
import { withCallback } from './members.ts'
import type { RealmParts } from './realm-parts.ts'
import { FILES, refusal, refusalsOf } from './refusals.ts'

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
  return fs.readFileSync(path, { encoding: (typeof options === 'string' ? options : options?.encoding) ?? null })
}

/**
 * Packages probe for files such as `/.dockerenv` as they load, and find none, on any machine. For other code it would be a lie that an
 * existing file is absent, so the call is refused.
 */
function refuseIfPresent(name: string, path: string): false {
  return !isPackageLoading() && fs.existsSync(path) && refusal(`fs.${name}`, FILES)()
}

function probe(syscall: 'access' | 'stat' | 'lstat'): (file: unknown, options?: fs.StatSyncOptions) => unknown {
  return (file, options) => {
    const path = pathOf(file)
    if (isPackageFile(path)) return Reflect.apply(fs[`${syscall}Sync`], fs, [path, options])
    refuseIfPresent(syscall, path)
    if (options?.throwIfNoEntry === false) return undefined
    throw Object.assign(new Error(`ENOENT: no such file or directory, ${syscall} '${file}'`), { errno: -2, code: 'ENOENT', syscall, path })
  }
}

/** Packages resolve the temporary folder as they load, long before they use it. A script resolves its path to test whether it is the main program. */
function realpathSync(file: unknown, options: never): unknown {
  if (/\.[cm]?[jt]sx?$/.test(String(file))) return fs.realpathSync(pathOf(file), options)
  return file === tmpdir() ? file : restricted<never>('realpathSync', fs.realpathSync)(file, options)
}

/** Returns the members that replace those of `node:fs`. */
export function fileFunctions(parts: RealmParts): object {
  const { global, loop } = parts
  const readFile = restricted('readFile', readWhole)
  const promising =
    (work: CallableFunction) =>
    (...args: unknown[]) =>
      new global.Promise((done) => done(work(...args)))
  const probes = (['access', 'stat', 'lstat'] as const).map((name) => [name, probe(name)] as const)
  return {
    ...refusalsOf('fs', fs, FILES, /^(?!Stats$|Dirent$)/),
    ...Object.fromEntries(probes.map(([name, work]) => [`${name}Sync`, work])),
    ...Object.fromEntries(probes.map(([name, work]) => [name, withCallback(parts, work)])),
    existsSync: (file: unknown) =>
      isPackageFile(pathOf(file)) ? fs.existsSync(pathOf(file)) : refuseIfPresent('existsSync', pathOf(file)),
    readdirSync: restricted<never>('readdirSync', fs.readdirSync),
    realpathSync: Object.assign(realpathSync.bind(null), { native: realpathSync }),
    realpath: Object.assign(refusal('fs.realpath', FILES), { native: refusal('fs.realpath.native', FILES) }),
    readFileSync: restricted('readFileSync', readWhole),
    readFile(file: unknown, ...rest: unknown[]): void {
      const callback = rest.pop() as () => void
      loop.nextTick(callback, null, readFile(file, rest[0] as ReadOptions))
    },
    promises: {
      ...refusalsOf('fs.promises', fs.promises, FILES),
      ...Object.fromEntries(probes.map(([name, work]) => [name, promising(work)])),
      constants: fs.constants,
      readFile: promising(readFile),
    },
  }
}
