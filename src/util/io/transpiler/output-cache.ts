/** Keeps the compiler's output in the state folder, under a hash of its input. A cache that cannot be used only costs time. */

import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { attempt } from '../../attempt.ts'
import { writeFileAtomically } from '../atomic-write.ts'
import { stateFolder } from '../state-folder.ts'

/** Entries are spread over 16 folders by the first digit of their hash, so that a write lists only one of them. */
const MAX_ENTRIES_PER_FOLDER = 256

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex')

export function cachedOutput(input: readonly string[], compile: () => string): string {
  const key = hashOf(JSON.stringify(input))
  const folder = join(stateFolder(process.env), 'compiled', key.charAt(0))
  const cached = attempt(() => read(folder, key))
  if (cached !== undefined) return cached
  const output = compile()
  attempt(() => write(folder, key, output))
  return output
}

/** An entry is a line with the hash of the output, and then the output. */
function read(folder: string, key: string): string | undefined {
  if (!isPrivate(folder)) return undefined
  const entry = readFileSync(join(folder, key), 'utf8')
  const output = entry.slice(entry.indexOf('\n') + 1)
  return entry.startsWith(hashOf(output)) ? output : undefined
}

function write(folder: string, key: string, output: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  if (!isPrivate(folder)) return
  writeFileAtomically(join(folder, key), `${hashOf(output)}\n${output}`)
  const files = readdirSync(folder).map((name) => join(folder, name))
  if (files.length <= MAX_ENTRIES_PER_FOLDER) return
  const newestFirst = files.map((file) => ({ file, ms: statSync(file).mtimeMs })).sort((a, b) => b.ms - a.ms)
  for (const { file } of newestFirst.slice(MAX_ENTRIES_PER_FOLDER / 2)) rmSync(file, { force: true })
}

/** The entries are executable code, so those that another user can write must not run. */
function isPrivate(folder: string): boolean {
  const { uid, mode } = statSync(folder)
  return uid === process.geteuid?.() && (mode & 0o022) === 0
}
