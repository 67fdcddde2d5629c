import { closeSync, openSync } from 'node:fs'

export interface OpenFile extends Disposable {
  readonly fd: number
}

/** Opens a file for a `using` declaration. Node's own disposable handle has only asynchronous methods. */
export function openFile(path: string | Buffer, flags: string | number): OpenFile {
  const fd = openSync(path, flags)
  return { fd, [Symbol.dispose]: () => closeSync(fd) }
}
