/** Finds the files that a service needs, by following the names in its service file, and in each file that this leads to. */

import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, extname, join, relative, resolve, sep } from 'node:path'
import { envFilesNamedBy, isEnvFileName } from '../secrets/env-file-names.ts'
import type { FileSyntax } from '../secrets/file-credentials.ts'
import { CERTAIN_NAME } from '../secrets/masking/credential-names.ts'
import { attempt } from '../util/attempt.ts'
import { isInside } from '../util/io/path-containment.ts'

export const MAX_FILES = 100
const MAX_FILE_BYTES = 1024 * 1024
const PATH_WORD = /[\w.@/-]{1,255}/g
/** An import or a command may leave out these extensions, and a compiled file such as `rebind.so` has its source beside it. */
const PROGRAM_EXTENSIONS = '.js .mjs .cjs .ts .mts .py .rb .pl .php .lua .java .class .c .cc .cpp .go .rs .exs'.split(' ')
/** Matches the name of a file that may consist of a secret alone, which no mask would recognise. */
const CREDENTIAL_FILE = new RegExp(
  String.raw`${CERTAIN_NAME}|cookie|keyfile|(?:^|/)(?:id_|\.(?:envrc|npmrc|netrc)$)|(?<![a-z])key$|\.(?:pem|der|p12|pfx|jks|keystore)$`,
  'i',
)
/** The files that an import of their folder loads. */
const PACKAGE_FILES = ['index.js', '__init__.py']
const MAY_HOLD_SECRETS = 'it may hold secrets'
const FOREIGN_FOLDERS = ['node_modules', '.git', '.splitbrain']

export interface NamedFile {
  readonly path: string
  readonly bytes: Buffer
  /** Null for a binary file. */
  readonly text: string | null
}

export interface LeftOutFile {
  readonly path: string
  readonly why: string
}

export interface NamedFiles {
  readonly files: readonly NamedFile[]
  readonly leftOut: readonly LeftOutFile[]
  /** The paths of the `.env` files, which are never copied, but whose values must be masked. */
  readonly envFiles: readonly string[]
}

interface NamingTexts {
  readonly dir: string
  readonly texts: readonly string[]
}

/** `texts` are the strings of the service file. Only files within `roots` count: any other belongs to the computer, like the server. */
export function filesNamedBy(
  serviceFile: string,
  texts: readonly string[],
  roots: readonly string[],
  ofLab: readonly NamingTexts[] = [],
): NamedFiles {
  const serviceDir = dirname(serviceFile)
  const realRoots = roots.map((root) => realpathSync(root))
  const seen = new Set([serviceFile])
  const envFiles = new Set<string>()
  const files: NamedFile[] = []
  const leftOut: LeftOutFile[] = []
  const pending = [{ dir: serviceDir, texts }, ...ofLab]
  for (const { dir, texts } of pending) {
    // An import starts at the folder of its file, and any other path at that of the service file or the lab, where the commands run.
    const pathsOf = (word: string): string[] => [dir, serviceDir, ...ofLab.map((lab) => lab.dir)].map((base) => resolve(base, word))
    for (const path of envFilesNamedBy(texts).flatMap(pathsOf)) envFiles.add(path)
    const words = new Set(texts.flatMap((text) => text.match(PATH_WORD) ?? []).flatMap(withImportedPaths))
    const candidates = [...new Set([...words].flatMap(pathsOf))].filter((path) => isWithin(roots, path))
    for (const path of existingFiles(candidates)) {
      if (seen.has(path)) continue
      seen.add(path)
      const why = files.length < MAX_FILES ? whyLeftOut(path, realRoots, envFiles) : `the limit is ${MAX_FILES} files`
      const file = why === null ? attempt(() => readNamedFile(path)) : undefined
      if (file === undefined) leftOut.push({ path, why: why ?? 'it cannot be read' })
      else files.push(file)
      if (file?.text != null) pending.push({ dir: dirname(path), texts: file.text.split('\n') })
    }
  }
  // A later file may have named an earlier one as its `.env` file.
  const late = files.filter(({ path }) => envFiles.has(path)).map(({ path }) => ({ path, why: MAY_HOLD_SECRETS }))
  return {
    files: files.filter(({ path }) => !envFiles.has(path)),
    leftOut: [...leftOut, ...late],
    // A library such as dotenv loads `.env` although no file names it.
    envFiles: [...envFiles, ...[...seen, join(serviceDir, '.env')].filter(isEnvFileName)],
  }
}

/** Python and Java write the path of a module with dots. */
function withImportedPaths(word: string): string[] {
  const paths = /^\.?\w+(?:\.\w+){0,9}$/.test(word) ? [word, word.replace(/^\./, '').replaceAll('.', '/')] : [word]
  return paths.flatMap((path) => [path, ...PACKAGE_FILES.map((name) => `${path}/${name}`)])
}

function isWithin(roots: readonly string[], path: string): boolean {
  const isForeign = (root: string): boolean => FOREIGN_FOLDERS.some((name) => relative(root, path).split(sep).includes(name))
  return roots.some((root) => isInside(root, path) && !isForeign(root))
}

/** Returns the files at these paths, and the programs of the same name. Each folder is listed once. */
function existingFiles(paths: readonly string[]): string[] {
  const listings = new Map([...new Set(paths.map(dirname))].map((dir) => [dir, new Set(attempt(() => readdirSync(dir)))]))
  return paths.flatMap((path) => {
    const stem = basename(path, extname(path))
    const names = [basename(path), ...PROGRAM_EXTENSIONS.map((extension) => stem + extension)]
    const listing = listings.get(dirname(path)) ?? new Set()
    const innerClasses = listing.has(`${stem}.class`) ? [...listing].filter((name) => name.startsWith(`${stem}$`)) : []
    const listed = [...names.filter((name) => listing.has(name)), ...innerClasses].map((name) => join(dirname(path), name))
    return listed.filter((file) => attempt(() => statSync(file).isFile()))
  })
}

function whyLeftOut(path: string, realRoots: readonly string[], envFiles: ReadonlySet<string>): string | null {
  const real = realpathSync(path)
  const root = realRoots.find((one) => isWithin([one], real))
  if (root === undefined) return 'it is a link to a file outside the project'
  const isSecret = (name: string): boolean => isEnvFileName(name) || (CREDENTIAL_FILE.test(name) && !isProgram(name))
  if (envFiles.has(path) || [basename(path), relative(root, real)].some(isSecret)) return MAY_HOLD_SECRETS
  return statSync(path).size > MAX_FILE_BYTES ? 'it is larger than 1 MiB' : null
}

/** Several service files may share a program, such as `../redis-cluster/client.mjs`, whose folder then belongs to each of them. */
export function foldersOfSharedPrograms(serviceDir: string, texts: readonly string[]): string[] {
  const programs = texts.filter((text) => text.startsWith('../') && isProgram(text)).map((text) => resolve(serviceDir, text))
  return programs.filter((path) => existsSync(path)).map((path) => dirname(path))
}

function isProgram(path: string): boolean {
  return PROGRAM_EXTENSIONS.includes(extname(path))
}

export function syntaxOf(path: string, text: string): FileSyntax {
  if (path.endsWith('.sh') || /^#!.{0,80}\b(?:ba|da|z)?sh\b/.test(text)) return 'shell'
  return isProgram(path) || text.startsWith('#!') ? 'program' : 'configuration'
}

function readNamedFile(path: string): NamedFile {
  const bytes = readFileSync(path)
  const text = bytes.includes(0) ? undefined : attempt(() => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes))
  return { path, bytes, text: text ?? null }
}
