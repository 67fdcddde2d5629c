/** Saves the command history in the user's state folder. I/O errors are ignored, so the prompt works without a writable home. */
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { addToHistory, MAX_HISTORY } from './line-editor.ts'

export function readCommandHistory(file: string): readonly string[] {
  return addToHistory([], readLines(file))
}

/** Appends the lines in a single write, so that concurrent labs do not overwrite each other. Returns false on failure. */
export function appendCommandHistory(file: string, lines: readonly string[]): boolean {
  if (lines.length === 0) return true
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
    appendFileSync(file, lines.map((line) => `${line}\n`).join(''), { mode: 0o600 })
    // Let the file grow to twice the limit before truncating it, because truncating loses any line that another lab appends meanwhile.
    if (readLines(file).length > 2 * MAX_HISTORY) truncateHistory(file)
    return true
  } catch {
    return false
  }
}

function truncateHistory(file: string): void {
  writeFileAtomically(file, `${readCommandHistory(file).join('\n')}\n`, { mode: 0o600 })
}

function readLines(file: string): readonly string[] {
  try {
    return readFileSync(file, 'utf8').split('\n')
  } catch {
    return []
  }
}
