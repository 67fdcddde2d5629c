/** Lists, fingerprints and copies the files of a submission. The copy has what archives and Windows editors take from scripts. */

import { createHash } from 'node:crypto'
import { lstatSync, mkdirSync, readFileSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, isAbsolute, join } from 'node:path'
import { rawPath, readFolder } from '../../util/io/raw-paths.ts'
import { UsageError } from '../../util/usage-error.ts'
import { repairScript } from '../submissions/script-repair.ts'
import { entriesOf } from '../submissions/unmarked-entries.ts'

export interface SubmittedFile {
  /** The path below the submission's folder. */
  readonly name: string
  readonly kind: 'file' | 'folder' | 'link'
  readonly bytes: number
}

const MAX_FILES = 20_000
const MAX_MB = 256
const LEFT_OUT = /^(?:\.git|\.splitbrain|__MACOSX|__pycache__|\.DS_Store|\._.*)$/
/** The search goes on past the limit, up to this many files, to find the largest folder. */
const MAX_COUNTED_FILES = 5 * MAX_FILES
/** Maelstrom keeps its runs in `store/WORKLOAD/TIME`. An upload may drop the links to them, or turn those into copies. */
const STORE = /^store(?![a-z])/i
const RUN_TIME = /^\d{8}T\d{6}/
const RUN_LINKS = ['latest', 'current']

/** Lists the files, parents first. It omits `skipped`, stored test runs, and links that lead outside. Throws UsageError past a limit. */
export function listFiles(root: string, skipped: string | null): SubmittedFile[] {
  const files: SubmittedFile[] = []
  const visit = (folder: string, names: readonly string[]): void => {
    for (const base of names) {
      if (files.length >= MAX_COUNTED_FILES) return
      const name = join(folder, base)
      const path = join(root, name)
      if (path === skipped) continue
      const stats = lstatSync(rawPath(path))
      if (stats.isFile()) files.push({ name, kind: 'file', bytes: stats.size })
      else if (stats.isSymbolicLink() && staysInside(folder, readlinkSync(rawPath(path)))) files.push({ name, kind: 'link', bytes: 0 })
      else if (stats.isDirectory()) {
        const all = namesIn(path)
        const kept = STORE.test(base) ? withoutStoredRuns(path, all) : all
        if (kept.length > 0 || all.length === 0) files.push({ name, kind: 'folder', bytes: 0 })
        visit(name, kept)
      }
    }
  }
  visit('', namesIn(root))
  checkLimit(files, MAX_FILES, 'files', () => 1)
  checkLimit(files, MAX_MB, 'MB', ({ bytes }) => bytes / 2 ** 20)
  return files
}

function namesIn(folder: string): string[] {
  return readFolder(folder)
    .map(({ name }) => name)
    .filter((name) => !LEFT_OUT.test(name))
}

/** Keeps the rest of the folder, since `store` is also a common name of a source package. */
function withoutStoredRuns(store: string, names: readonly string[]): readonly string[] {
  const holdsRuns = (name: string): boolean => entriesOf(join(store, name)).some((run) => run.isFolder && RUN_TIME.test(run.name))
  const others = names.filter((name) => !holdsRuns(name))
  const hasRuns = others.length < names.length || names.includes('latest')
  return hasRuns ? others.filter((name) => !RUN_LINKS.includes(name)) : names
}

function checkLimit(files: readonly SubmittedFile[], limit: number, unit: string, sizeOf: (file: SubmittedFile) => number): void {
  if (files.reduce((sum, file) => sum + sizeOf(file), 0) <= limit) return
  const sizes = new Map<string, number>()
  for (const file of files) {
    const top = file.name.replace(/\/.*/s, '/')
    sizes.set(top, (sizes.get(top) ?? 0) + sizeOf(file))
  }
  const [largest, size] = [...sizes].reduce((a, b) => (b[1] > a[1] ? b : a))
  throw new UsageError(
    `it has more than ${limit} ${unit}. The largest part is ${largest} with at least ${Math.floor(size)}. ` +
      'Hand in the source code, without build output',
  )
}

function staysInside(folder: string, target: string): boolean {
  return !isAbsolute(target) && join(folder, target).split('/')[0] !== '..'
}

export function fingerprintOf(root: string, files: readonly SubmittedFile[]): string {
  const hash = createHash('sha256')
  for (const { name, kind } of files) {
    const path = rawPath(join(root, name))
    const content = kind === 'file' ? readFileSync(path) : kind === 'link' ? readlinkSync(path) : ''
    hash.update(`${name.normalize('NFC')}\0${kind}\0${content.length}\0`).update(content)
  }
  return hash.digest('hex')
}

/** Copies the files to the new folder `target`. All become executable, so that a mark never depends on how an archive was unpacked. */
export function copyFiles(root: string, files: readonly SubmittedFile[], target: string): void {
  mkdirSync(target, { recursive: true })
  for (const { name, kind } of files) {
    const from = rawPath(join(root, name))
    const to = rawPath(join(target, name))
    if (kind === 'folder') mkdirSync(to)
    else if (kind === 'link') symlinkSync(readlinkSync(from, 'buffer'), to)
    else writeFileSync(to, repairScript(name, readFileSync(from)), { mode: 0o755 })
  }
  // macOS decomposes the accents in file names, while the commands that name those files are typed with composed ones.
  const names = new Set(files.map(({ name }) => name))
  for (const name of names) {
    const composed = join(dirname(name), basename(name).normalize('NFC'))
    if (!names.has(composed) && lstatSync(rawPath(join(target, composed)), { throwIfNoEntry: false }) === undefined)
      symlinkSync(basename(name), rawPath(join(target, composed)))
  }
}

/** Returns a function that removes what has been added to `folder` since this call, so that no run sees the files of an earlier one. */
export function rememberFiles(folder: string): () => void {
  const known = new Set<string>()
  const walk = (parent: string, visit: (path: string) => boolean): void => {
    for (const entry of readFolder(parent)) if (visit(join(parent, entry.name)) && entry.isFolder) walk(join(parent, entry.name), visit)
  }
  walk(folder, (path) => known.add(path).has(path))
  return () =>
    walk(folder, (path) => {
      if (!known.has(path)) rmSync(rawPath(path), { recursive: true, force: true })
      return known.has(path)
    })
}
