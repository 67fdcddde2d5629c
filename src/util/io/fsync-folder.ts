/** Fsyncs a folder, which makes the creation and deletion of its files durable. */

import { fsync, fsyncSync } from 'node:fs'
import { openFile } from './open-file.ts'

/** Error codes of file systems that cannot fsync a folder, such as some network shares and shared folders of virtual machines. */
const UNSUPPORTED_CODES = ['EINVAL', 'EBADF', 'ENOSYS', 'ENOTSUP', 'EOPNOTSUPP', 'EISDIR']

/** Fsyncs a folder. Rejects on a disk error, but not if the file system does not support the call. */
export async function syncFolder(path: string): Promise<void> {
  using folder = openFile(path, 'r')
  await new Promise<void>((resolve, reject) =>
    fsync(folder.fd, (error) => (error === null || isUnsupported(error) ? resolve() : reject(error))),
  )
}

export function syncFolderBlocking(path: string): void {
  using folder = openFile(path, 'r')
  try {
    fsyncSync(folder.fd)
  } catch (error) {
    if (!(error instanceof Error && isUnsupported(error))) throw error
  }
}

function isUnsupported(error: NodeJS.ErrnoException): boolean {
  return UNSUPPORTED_CODES.includes(error.code ?? '')
}
