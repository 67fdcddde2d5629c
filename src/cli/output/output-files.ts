/** Writes a command's output files, and checks that they are writable before the work starts. */

import { accessSync, closeSync, constants, lstatSync, mkdirSync, openSync, readlinkSync, rmSync, statSync } from 'node:fs'
import { dirname, parse, resolve } from 'node:path'
import { attempt } from '../../util/attempt.ts'
import { messageOf } from '../../util/error-message.ts'
import { type WriteOptions, writeFileAtomically } from '../../util/io/atomic-write.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import type { CliContext } from '../context.ts'

export class OutputUnwritable extends EnvironmentFailure {
  static override readonly name = 'OutputUnwritable'
}

/** Like `writeFileAtomically`, but also creates the file's folder. */
export function writeOutput(file: string, content: string | Uint8Array, options?: WriteOptions): void {
  // If the folder cannot be made, the write fails too, and its error names the file.
  attempt(() => mkdirSync(dirname(file), { recursive: true }))
  writeFileAtomically(file, content, options)
}

/** Like `writeOutput`, but the file `-` is standard output. */
export function writeOutputOrPrint({ stdout }: CliContext, file: string, text: string): void {
  if (file === '-') stdout.write(text)
  else writeOutput(file, text)
}

/**
 * Throws OutputUnwritable for the first file that cannot be written. Folders that this check creates are not removed, because a
 * concurrent run may be using them.
 */
export function checkWritable(files: Iterable<string>): void {
  for (const file of files) {
    try {
      if (file !== '-') probeOutput(file)
    } catch (cause) {
      throw new OutputUnwritable(`${file} cannot be written: ${messageOf(cause)}`, cause)
    }
  }
}

function probeOutput(file: string): void {
  const stats = statSync(file, { throwIfNoEntry: false })
  if (stats?.isDirectory() === true) throw new Error('it is a folder')
  if (stats !== undefined) {
    // Check permissions without opening the file: if it is a named pipe, opening and closing it would send its reader end-of-file.
    accessSync(file, constants.W_OK)
  } else if (lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink() === true) {
    // Writing to a dangling symlink creates its target, so probe the target.
    probeOutput(resolve(dirname(file), readlinkSync(file)))
  } else {
    mkdirSync(dirname(file), { recursive: true })
    closeSync(openSync(file, 'wx'))
    rmSync(file)
  }
}

export function uniqueFileName(page: string, taken: ReadonlySet<string>): string {
  const { name, ext } = parse(page)
  for (let count = 1; ; count++) {
    const free = `${name}${count === 1 ? '' : `-${count}`}${ext}`
    if (!taken.has(free)) return free
  }
}
