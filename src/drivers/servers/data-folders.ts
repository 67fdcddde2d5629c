/**
 * The folders in which the servers keep their data: `data/ID` in the run folder. Servers that run as `nobody` may be unable to reach the
 * run folder, as under /root. Their folders are then in a private temporary folder, so that no existing folder's permissions must change.
 */
import { chmodSync, chownSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs'
import { open, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, relative, resolve } from 'node:path'
import type { EndpointId } from '../../protocol/machine.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { ProvisionedFiles } from './power-cut/provisioned-files.ts'

export interface ServerUser {
  readonly uid: number
  readonly gid: number
}

/** Returns the user `nobody` if the lab runs as root; otherwise null, which stands for the lab's own user. */
export function unprivilegedUser(): ServerUser | null {
  if (process.getuid?.() !== 0) return null
  const [, uid, gid] = /^nobody:[^:]*:(\d+):(\d+):/m.exec(readFileSync('/etc/passwd', 'utf8')) ?? []
  if (uid === undefined)
    throw new EnvironmentFailure('this server refuses to run as root, and the user "nobody" does not exist: run as another user')
  return { uid: Number(uid), gid: Number(gid) }
}

/** Whether any user may enter this folder, or execute this file, judged by its permissions and those of all folders above it. */
export function isOpenToAll(path: string): boolean {
  const isOpen = (real: string): boolean => (statSync(real).mode & 0o001) !== 0 && (dirname(real) === real || isOpen(dirname(real)))
  try {
    return isOpen(resolve(path)) && isOpen(realpathSync(path))
  } catch {
    return false
  }
}

export class DataFolders {
  readonly members: readonly EndpointId[]
  /** The user that owns the folders and runs the servers; null for the lab's own user. */
  readonly user: ServerUser | null
  /** The folder that holds the members' folders. */
  readonly root: string
  /** `data` in the run folder. It differs from `root` only if `user` cannot reach it; kept data are then moved here at the end. */
  readonly rootInRun: string
  readonly provisioned = new ProvisionedFiles()

  /** Creates an empty folder for each member. Throws EnvironmentFailure. */
  constructor(runDir: string, members: readonly EndpointId[], user: ServerUser | null) {
    this.members = members
    this.user = user
    this.rootInRun = resolve(runDir, 'data')
    this.root = explainingErrors(this.rootInRun, () => {
      mkdirSync(this.rootInRun, { recursive: true })
      return user === null || isOpenToAll(this.rootInRun) ? this.rootInRun : makePrivateFolder()
    })
    for (const id of members) this.#empty(id)
  }

  dirOf(id: EndpointId): string {
    return join(this.root, id)
  }

  /** Empties the member's folder. Deleting a thousand files takes long, so it must not block the thread in which the relay runs. */
  async wipe(id: EndpointId): Promise<void> {
    // `#empty` meets the same error again, and explains it.
    await rm(this.dirOf(id), { recursive: true, force: true }).catch(() => {})
    this.#empty(id)
  }

  /** Replaces the member's folder with an empty one. Throws EnvironmentFailure. */
  #empty(id: EndpointId): void {
    const dir = this.dirOf(id)
    explainingErrors(dir, () => {
      rmSync(dir, { recursive: true, force: true })
      mkdirSync(dir, { recursive: true, mode: 0o700 })
      if (this.user !== null) chownSync(dir, this.user.uid, this.user.gid)
    })
  }

  /** Whether the member's folder is empty. A folder that was deleted by hand is created again. */
  isEmpty(id: EndpointId): boolean {
    if (statSync(this.dirOf(id), { throwIfNoEntry: false }) === undefined) this.#empty(id)
    return readdirSync(this.dirOf(id)).length === 0
  }

  async writeFile(id: EndpointId, name: string, text: string): Promise<string> {
    const path = resolve(this.dirOf(id), name)
    const parts = relative(this.dirOf(id), path).split('/')
    if (parts[0] === '..' || parts[0] === '') throw new RangeError(`the file ${name} is outside the folder of ${id}`)
    for (let depth = 1; depth < parts.length; depth++) {
      const folder = join(this.dirOf(id), ...parts.slice(0, depth))
      const isNew = mkdirSync(folder, { recursive: true, mode: 0o700 }) !== undefined
      if (isNew && this.user !== null) chownSync(folder, this.user.uid, this.user.gid)
    }
    // The file is created anew, so that root never writes through a symbolic link that the servers' user has put in its place.
    rmSync(path, { force: true })
    await using file = await open(path, 'wx', 0o600)
    await file.writeFile(text)
    this.provisioned.addFile(id, await file.stat())
    if (this.user !== null) await file.chown(this.user.uid, this.user.gid)
    return path
  }
}

/** Creates a temporary folder that other users can pass through, but neither list nor change. */
function makePrivateFolder(): string {
  const parent = [tmpdir(), '/tmp', '/var/tmp'].find(isOpenToAll)
  if (parent === undefined)
    throw new Error('the user "nobody" cannot access any temporary folder; set TMPDIR to a folder that this user can access')
  const folder = mkdtempSync(resolve(parent, 'splitbrain-data-'))
  chmodSync(folder, 0o711)
  return folder
}

function explainingErrors<T>(folder: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw new EnvironmentFailure(`cannot create the data folder ${folder}: ${systemReasonOf(error)}`, error)
  }
}
