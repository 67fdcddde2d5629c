/** Creates a folder and its missing parents. */
import { existsSync, mkdirSync, statSync } from 'node:fs'
import { dirname } from 'node:path'

/** Like `mkdir -p`. Node's `recursive` option would loop forever under a folder that rejects every name, such as /proc. */
export function makeFolder(path: string, mode = 0o777): void {
  if (isFolder(path)) return
  const parent = dirname(path)
  // If the parent is a file, creating the child gives the clearer error, ENOTDIR.
  if (parent !== path && !existsSync(parent)) makeFolder(parent, mode)
  try {
    mkdirSync(path, { mode })
  } catch (error) {
    // Another process may have created the folder meanwhile.
    if (!isFolder(path)) throw error
  }
}

export function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
}
