/** The job's own files (plan, pieces, results) as lines of UTF-8, read and written a block at a time. */
import { closeSync, fsyncSync, openSync, readSync, renameSync, rmSync, writeFileSync } from 'node:fs'

/** A reduce task reads up to 200 files side by side, each with a buffer of this size. */
const READ_BYTES = 65_536
const WRITE_CHARACTERS = 262_144
const LINE_FEED = 10

/** The lines of a file that `writeWhole` wrote, without their line feeds. */
export function* linesIn(path: string): Generator<string> {
  const file = openSync(path, 'r')
  try {
    const buffer = Buffer.allocUnsafe(READ_BYTES)
    let begun: Buffer[] = []
    for (let count = readSync(file, buffer); count > 0; count = readSync(file, buffer)) {
      const block = buffer.subarray(0, count)
      let start = 0
      for (let end = block.indexOf(LINE_FEED); end >= 0; end = block.indexOf(LINE_FEED, start)) {
        yield begun.length === 0 ? block.toString('utf8', start, end) : Buffer.concat([...begun, block.subarray(start, end)]).toString()
        begun = []
        start = end + 1
      }
      if (start < count) begun.push(Buffer.from(block.subarray(start)))
    }
  } finally {
    closeSync(file)
  }
}

/**
 * Writes what `produce` hands over to `draft`, and renames that to `path` when it is complete. Two attempts at one file therefore never mix, and a
 * failed one leaves nothing. Returns the number of calls of `write`.
 */
export async function writeWhole(
  path: string,
  draft: string,
  produce: (write: (line: string) => void) => void | Promise<void>,
  synced = false,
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
    if (synced) fsyncSync(file)
    renameSync(draft, path)
  } finally {
    closeSync(file)
    rmSync(draft, { force: true })
  }
  return count
}
