/**
 * The guard for every file that the user names as an output. An output may be new, empty, a stream, or an earlier output of its kind. It is
 * never an input of the same command, or an output of another kind.
 */
import { lstatSync, readlinkSync, readSync, type Stats, statSync } from 'node:fs'
import { basename, dirname, isAbsolute } from 'node:path'
import { openFile } from './open-file.ts'
import type { OutputKind } from './output-kinds.ts'
import { rawPath } from './raw-paths.ts'
import { encodingOf } from './text-decoding.ts'

export interface Output {
  /** The flag or command that names the file, such as `--json`. */
  readonly option: string
  readonly path: string
  readonly kind: OutputKind
}

export interface Inputs {
  readonly paths: readonly string[]
  /** What the files are to the command, such as `the protocol`. */
  readonly role?: string | undefined
}

export class OutputRefused extends Error {
  static override readonly name = 'OutputRefused'
  /** Makes the CLI exit with the code for a usage error. */
  readonly code = 'usage'
}

/** More than the longest release text, whose signature is its last line. */
const BEGINNING_BYTES = 512 * 1024
/** Linux gives up after this many symbolic links (path_resolution(7)). */
const MAX_LINKS = 40
/** The shell has opened these for writing, so they are streams even if they lead to a regular file. */
export const OPEN_DESCRIPTOR = /^\/dev\/std(?:out|err)$|^\/(?:dev|proc\/self)\/fd\/[1-9]\d*$/

/** Throws OutputRefused for the first output that must not be written. Changes no file. */
export function guardOutputs(outputs: readonly Output[], inputs: Inputs = { paths: [] }): void {
  for (const output of outputs) {
    const refusal = refusalOf(output, outputs, inputs)
    if (refusal !== null) throw new OutputRefused(`${refusal}. Choose another file name`)
  }
}

/** Returns why `output` must not be written, or null. `outputs` are all outputs of the command. */
export function refusalOf(output: Output, outputs: readonly Output[], inputs: Inputs): string | null {
  const { option, path, kind } = output
  const stats = statsOf(withoutMissingFolders(path))
  if (stats !== undefined && !stats.isFile()) return null
  const identity = identityOf(path)
  const overwrites = `${option} would overwrite ${path}, which is`
  if (isInput(path, inputs)) return `${overwrites} ${inputs.role ?? 'an input of this command'}`
  if (OPEN_DESCRIPTOR.test(path)) return null
  const rival = outputs.find((other) => other.kind !== kind && identityOf(other.path) === identity)
  if (rival !== undefined) return `${option} and ${rival.option} would both write ${path}`
  if (stats === undefined) return null
  const beginning = beginningOf(withoutMissingFolders(path))
  if (beginning === null) return `${overwrites} a file that cannot be read`
  return beginning.trim() === '' || kind.recognises(beginning) ? null : `${overwrites} not ${kind.name}`
}

export function isInput(path: string, { paths }: Inputs): boolean {
  const identity = identityOf(path)
  return paths.some((input) => identityOf(input) === identity)
}

/** Whether the path is a regular file that keeps what is written to it, and not a stream. */
export function isStoredFile(path: string): boolean {
  return !OPEN_DESCRIPTOR.test(path) && statsOf(path)?.isFile() === true
}

/** Shortens `new/../lab.md` to `lab.md`. The two are one file as soon as the writer has created the missing folder. */
function withoutMissingFolders(path: string): string {
  const names: string[] = []
  for (const name of path.split('/')) {
    const isMissing = name === '..' && names.join('/') !== '' && statsOf(names.join('/')) === undefined
    if (isMissing) names.pop()
    else if (names.length === 0 || (name !== '.' && name !== '')) names.push(name)
  }
  return names.join('/')
}

/** Equal for all names of one file, also if the file does not exist yet. Paths are not normalised, because `..` may follow a link. */
function identityOf(spelling: string, links = 0): string {
  const path = withoutMissingFolders(spelling)
  try {
    const { dev, ino } = statSync(rawPath(path), { bigint: true })
    return `${dev}:${ino}`
  } catch {
    const [folder, name] = [dirname(path), basename(path)]
    const target = links < MAX_LINKS ? linkTargetOf(path) : null
    if (target !== null) return identityOf(isAbsolute(target) ? target : `${folder}/${target}`, links + 1)
    return folder === path ? path : `${identityOf(folder, links)}/${name}`
  }
}

function linkTargetOf(path: string): string | null {
  try {
    return lstatSync(path).isSymbolicLink() ? readlinkSync(path) : null
  } catch {
    return null
  }
}

function statsOf(path: string): Stats | undefined {
  try {
    return statSync(rawPath(path))
  } catch {
    // A path that cannot be looked up cannot be written either, and the writer reports why.
    return undefined
  }
}

function beginningOf(path: string): string | null {
  const buffer = Buffer.allocUnsafe(BEGINNING_BYTES)
  try {
    using file = openFile(path, 'r')
    const length = readSync(file.fd, buffer)
    // Git or an editor may have added a byte-order mark, or changed the line endings. Excel saves "Unicode text" as UTF-16.
    const beginning = buffer.subarray(0, length)
    return new TextDecoder(encodingOf(beginning)).decode(beginning).replaceAll('\r\n', '\n')
  } catch {
    return null
  }
}
