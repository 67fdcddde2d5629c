/** The flag of every command that opens a lab. */
import { resolve } from 'node:path'
import { type Command, InvalidArgumentError } from 'commander'

export interface FolderFlag {
  readonly folder?: string
}

export function addFolderFlag(command: Command): void {
  command.option('--folder <path>', 'where runs are kept, in a folder .splitbrain; here by default', named)
}

/** A shell makes an empty word of a variable that nobody set. */
export function named(path: string): string {
  if (path === '') throw new InvalidArgumentError('a folder is wanted.')
  return path
}

/** As `baseDir` of a request: a whole path, since a lab names it in command lines. */
export function baseOf({ folder }: FolderFlag): { readonly baseDir?: string } {
  return folder === undefined ? {} : { baseDir: resolve(folder) }
}
