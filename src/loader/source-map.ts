/** Gives a debugger the user's own text of a compiled file. */

import { pathToFileURL } from 'node:url'
import { readBounded } from '../util/io/bounded-read.ts'
import { IS_INSPECTOR_OPEN } from '../util/io/inspector-state.ts'

/** Returns the comment with the file's source map; an empty text without a debugger. Compiling keeps each line's number. */
export function sourceMapComment(path: string, code: string): string {
  if (!IS_INSPECTOR_OPEN) return ''
  // The first segment maps line 1 to line 1, and each further one advances both by a line.
  const mappings = `AAAA${';AACA'.repeat(code.split('\n').length - 1)}`
  const map = { version: 3, sources: [pathToFileURL(path).href], sourcesContent: [readText(path)], names: [], mappings }
  return `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(map)).toString('base64')}`
}

/** A saved run has its compiled code, but the file may be gone. */
function readText(path: string): string | null {
  try {
    return readBounded(path).toString()
  } catch {
    return null
  }
}
