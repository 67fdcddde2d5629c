/** Tells whether a path names a folder, or a link to one. */
import { statSync } from 'node:fs'

export function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
}
