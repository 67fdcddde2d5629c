/** Buffered reading and atomic writing of a job's intermediate files (plan, map output, reduce output) as lines of UTF-8. */

import { closeSync, fsyncSync, openSync, readSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { StringDecoder } from 'node:string_decoder'
import { LineSplitter } from '../../../util/io/line-splitter.ts'
import { openFile } from '../../../util/io/open-file.ts'

/** Size of a file's read buffer. Kept small because a reduce task reads up to 200 files side by side. */
const READ_BYTES = 65_536
const WRITE_CHARACTERS = 262_144

export function* readFileLines(path: string): Generator<string> {
  using file = openFile(path, 'r')
  const buffer = Buffer.allocUnsafe(READ_BYTES)
  const decoder = new StringDecoder()
  const splitter = new LineSplitter({ maxLength: Number.POSITIVE_INFINITY })
  for (let count = readSync(file.fd, buffer); count > 0; count = readSync(file.fd, buffer))
    for (const { text } of splitter.feed(decoder.write(buffer.subarray(0, count)))) yield text as string
}

/** Writes to the temporary file `draft` and renames it, so readers never see partial output. Returns the number of `write` calls. */
export async function writeLinesAtomically(
  path: string,
  draft: string,
  produce: (write: (line: string) => void) => void | Promise<void>,
  shouldFsync = false,
): Promise<number> {
  const file = openSync(draft, 'w')
  let count = 0
  try {
    let text = ''
    await produce((line) => {
      count++
      text += line
      if (text.length < WRITE_CHARACTERS) return
      writeFileSync(file, text)
      text = ''
    })
    writeFileSync(file, text)
    if (shouldFsync) fsyncSync(file)
    renameSync(draft, path)
  } finally {
    closeSync(file)
    rmSync(draft, { force: true })
  }
  return count
}
