/** How the files of a job's user are named in messages. */
import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { BadText, decodeText } from '../../util/text-decoding.ts'
import { reasonOf } from '../failure.ts'

/** Relative to the working directory if it is inside it, as the user will have typed it. */
export function shownPath(path: string): string {
  const inside = relative(process.cwd(), path)
  return inside === '..' || inside.startsWith('../') ? path : inside || '.'
}

/** Adds the file's name to an error of the decoder or of the system. Other errors pass unchanged. */
export function unreadable(path: string, error: unknown): unknown {
  if (error instanceof BadText) return new Error(error.in(shownPath(path)))
  return error instanceof Error && 'errno' in error ? new Error(`${shownPath(path)} cannot be read: ${reasonOf(error)}`) : error
}

/** Runs `read`, with the file's name in its errors. */
export function reading<T>(path: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw unreadable(path, error)
  }
}

/** Source code. Scripts with comments in Windows-1252 are common enough to be accepted. */
export function readScript(path: string): string {
  return reading(path, () => decodeText(readFileSync(path), 'windows-1252').text)
}
