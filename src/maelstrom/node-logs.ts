/** Makes the nodes' logs available as `node-logs/NAME.log`, and follows them for `--log-stderr`. */
import { closeSync, copyFileSync, linkSync, mkdirSync, openSync, readSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { StringDecoder } from 'node:string_decoder'
import type { EndpointId } from '../protocol/machine.ts'
import { writeStoreFile } from './results/store-folder.ts'

/** The most that `readNewLines` takes from one log at a time, and the length at which it breaks an unfinished line. */
const READ_BYTES = 1 << 20

interface NodeLog {
  readonly name: string
  /** The file that the node writes, in the run folder's own layout. */
  readonly file: string
  readonly link: string
  readonly decoder: StringDecoder
  offset: number
  unfinishedLine: string
}

export class NodeLogs {
  readonly #logs: readonly NodeLog[]

  /** Creates the logs before the nodes start. Each is a hard link, so that `tail -f` and `grep -r` both work on it. */
  constructor(folder: string, ids: readonly EndpointId[], names: readonly string[]) {
    for (const name of ['nodes', 'node-logs']) mkdirSync(join(folder, name), { recursive: true })
    this.#logs = ids.map((id, at) => {
      const name = names[at] ?? id
      const file = join(folder, 'nodes', `${id}.log`)
      const link = join(folder, 'node-logs', `${name.replaceAll('/', '_')}.log`)
      writeStoreFile(file, '')
      try {
        linkSync(file, link)
      } catch {
        // The file system has no hard links, so `close` copies the log.
      }
      return { name, file, link, decoder: new StringDecoder(), offset: 0, unfinishedLine: '' }
    })
  }

  /** Returns the complete lines that were written since the last call, each after its node's name. */
  readNewLines(): string[] {
    const buffer = Buffer.allocUnsafe(READ_BYTES)
    return this.#logs.flatMap((log) => {
      const descriptor = openSync(log.file, 'r')
      const bytes = readSync(descriptor, buffer, 0, READ_BYTES, log.offset)
      closeSync(descriptor)
      log.offset += bytes
      const lines = (log.unfinishedLine + log.decoder.write(buffer.subarray(0, bytes))).split('\n')
      log.unfinishedLine = (lines.at(-1)?.length ?? 0) < READ_BYTES ? (lines.pop() ?? '') : ''
      return lines.map((line) => `${log.name} stderr: ${line}`)
    })
  }

  close(): void {
    const inodeOf = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.ino
    for (const { file, link } of this.#logs) if (inodeOf(file) !== undefined && inodeOf(file) !== inodeOf(link)) copyFileSync(file, link)
  }
}
