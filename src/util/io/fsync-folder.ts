/** Fsyncs a folder, which makes the creation and deletion of its files durable. */
import { closeSync, fsync, fsyncSync, openSync } from 'node:fs'

/** Error codes of file systems that cannot fsync a folder, such as some network shares and shared folders of virtual machines. */
const UNSUPPORTED_CODES = ['EINVAL', 'EBADF', 'ENOSYS', 'ENOTSUP', 'EOPNOTSUPP', 'EISDIR']

/** Fsyncs a folder. Rejects on a disk error, but not if the file system does not support the call. */
export async function syncFolder(path: string): Promise<void> {
  const fd = openSync(path, 'r')
  try {
    await new Promise<void>((resolve, reject) => fsync(fd, (error) => (error === null || isUnsupported(error) ? resolve() : reject(error))))
  } finally {
    closeSync(fd)
  }
}

export function syncFolderBlocking(path: string): void {
  const fd = openSync(path, 'r')
  try {
    fsyncSync(fd)
  } catch (error) {
    if (!(error instanceof Error && isUnsupported(error))) throw error
  } finally {
    closeSync(fd)
  }
}

function isUnsupported(error: NodeJS.ErrnoException): boolean {
  return UNSUPPORTED_CODES.includes(error.code ?? '')
}
