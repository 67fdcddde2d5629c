/** The one writer of the files that a user keeps. A reader finds the old content or the new, also after a kill or on a full disk. */
import { randomBytes } from 'node:crypto'
import {
  accessSync,
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  readlinkSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, isAbsolute } from 'node:path'
import { attempt } from '../attempt.ts'
import { EnvironmentFailure, systemReasonOf } from './environment-errors.ts'
import { openFile } from './open-file.ts'
import { OPEN_DESCRIPTOR } from './output-guard.ts'
import { rawPath } from './raw-paths.ts'

type Content = string | Uint8Array

export interface WriteOptions {
  /** The permissions of a new file. An existing file keeps its own. */
  readonly mode?: number
  /** Whether to fail with EEXIST if the name is taken, also by a link. */
  readonly mustBeNew?: boolean
  /** Whether the file matters only while its run lasts. Its writer then does not wait for the disk. */
  readonly isTransient?: boolean
  /** Called just before the file changes. If it throws, the file stays. */
  readonly confirm?: () => void
}

/** With these codes a folder refuses a new name, or a mount point refuses to be replaced. The file itself may still be writable. */
const FIXED_NAME_CODES: readonly unknown[] = ['EACCES', 'EPERM', 'EROFS', 'EBUSY']

/**
 * Writes a file whole, or not at all. A symbolic link stays, and its target is written. A pipe or device is written directly. Throws
 * EnvironmentFailure, which names the file and has the system's error as its cause.
 */
export function writeFileAtomically(file: string, content: Content, options: WriteOptions = {}): void {
  try {
    if (options.mustBeNew === true) create(file, content, options)
    else write(file, content, options)
  } catch (cause) {
    throw new EnvironmentFailure(`${file} cannot be written: ${systemReasonOf(cause)}`, cause)
  }
}

/** Follows symbolic links, also to a file that does not exist yet. The path is not normalised, because `..` may follow a link. */
export function followLinks(file: string): string {
  // `statSync` throws for a loop of links.
  statSync(rawPath(file), { throwIfNoEntry: false })
  if (lstatSync(rawPath(file), { throwIfNoEntry: false })?.isSymbolicLink() !== true) return file
  const target = readlinkSync(rawPath(file))
  return followLinks(isAbsolute(target) ? target : `${dirname(file)}/${target}`)
}

function write(file: string, content: Content, options: WriteOptions): void {
  const old = statSync(rawPath(file), { throwIfNoEntry: false })
  // Opening /dev/stdout afresh would truncate the file that the shell appends to.
  if (OPEN_DESCRIPTOR.test(file) || old?.isFile() === false) {
    writeFileSync(rawPath(file), content, { flag: 'a' })
    return
  }
  // A rename would also replace a file that its owner has made read-only.
  if (old !== undefined) accessSync(rawPath(file), constants.W_OK)
  try {
    replace(followLinks(file), content, options, old)
  } catch (error) {
    if (old === undefined || !FIXED_NAME_CODES.includes(Object(error).code)) throw error
    options.confirm?.()
    overwrite(file, typeof content === 'string' ? Buffer.from(content) : content)
  }
}

function replace(file: string, content: Content, options: WriteOptions, old: Stats | undefined): void {
  // The name is random, since containers that share the folder can have equal pids.
  const draft = `${dirname(file)}/.splitbrain-${randomBytes(4).toString('hex')}.part`
  create(draft, content, options, old)
  try {
    options.confirm?.()
    renameSync(rawPath(draft), rawPath(file))
  } catch (error) {
    remove(draft)
    throw error
  }
}

/** Creates a file with the owner and the permissions of `old`, and removes it again if it cannot be completed. */
function create(file: string, content: Content, { mode = 0o666, isTransient }: WriteOptions, old?: Stats): void {
  try {
    // Only the owner can open the draft of an existing file, until it has that file's permissions.
    const flush = old !== undefined && isTransient !== true
    writeFileSync(rawPath(file), content, { flag: 'wx', mode: old === undefined ? mode : 0o600, flush })
    if (old !== undefined) copyPermissions(file, old)
  } catch (error) {
    if (Object(error).code !== 'EEXIST') remove(file)
    throw error
  }
}

/** Only root can give a file away, and some file systems have no permissions, so a refusal is no error. */
function copyPermissions(file: string, { uid, gid, mode }: Stats): void {
  using opened = openFile(rawPath(file), 'r')
  const { fd } = opened
  attempt(() => fchownSync(fd, -1, gid))
  attempt(() => fchownSync(fd, uid, -1))
  attempt(() => fchmodSync(fd, mode & 0o777))
}

/** Writes a file that cannot be renamed over. The file grows first, so a full disk is met before any of its old bytes change. */
function overwrite(file: string, bytes: Uint8Array): void {
  using opened = openFile(rawPath(file), 'r+')
  const { size } = fstatSync(opened.fd)
  try {
    writeFileSync(rawPath(file), bytes.subarray(size), { flag: 'a' })
  } catch (error) {
    ftruncateSync(opened.fd, size)
    throw error
  }
  writeFileSync(opened.fd, bytes)
  ftruncateSync(opened.fd, bytes.length)
}

function remove(file: string): void {
  attempt(() => rmSync(rawPath(file), { force: true }))
}
