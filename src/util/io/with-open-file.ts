import { closeSync, openSync } from 'node:fs'

/** Runs synchronous work on a file's descriptor, and closes the file afterwards. */
export function withOpenFile<T>(path: string | Buffer, flags: string, work: (fd: number) => T): T {
  const fd = openSync(path, flags)
  try {
    return work(fd)
  } finally {
    closeSync(fd)
  }
}
