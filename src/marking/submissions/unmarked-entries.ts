/** Names the entries of a class folder that get no row, so that no student is left out silently. */
import { dirname, join, resolve } from 'node:path'
import { type FolderEntry, readFolder } from '../../util/io/raw-paths.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { sanitiseLine } from '../mark-row.ts'

export interface FoundWork {
  /** The paths that were searched for students. */
  readonly searched: readonly string[]
  /** The absolute path of each file or folder that gets rows, in any slice. */
  readonly submissions: readonly string[]
  /** What a submission is, such as `a .md file`. */
  readonly expected: string
  readonly warnings?: readonly string[]
}

/** What operating systems and tools leave in any folder. */
const METADATA = /^(?:\.git|\.splitbrain|\.DS_Store|\._.*|__MACOSX|Thumbs\.db|desktop\.ini)$/

/** `ownFiles` are the teacher's key and table, which need no warning. */
export function warningsAbout({ searched, submissions, expected, warnings = [] }: FoundWork, ownFiles: readonly string[]): string[] {
  const counts = new Map<string, number>()
  for (const submission of submissions)
    for (let path = submission; path !== dirname(path); path = dirname(path)) counts.set(path, (counts.get(path) ?? 0) + 1)
  const own = new Set(ownFiles.map((file) => resolve(file)))
  const unmarkedIn = (folder: string): string[] =>
    entriesOf(folder).flatMap(({ name }) => {
      const path = join(folder, name)
      const count = counts.get(path) ?? 0
      // A folder with one submission is that student's. One with several may be a group.
      if (count > 1) return unmarkedIn(path)
      return count === 1 || own.has(path) ? [] : [path]
    })
  const unmarked = new Set(searched.flatMap((path) => unmarkedIn(resolve(path))))
  const describe = (path: string): string =>
    `${sanitiseLine(displayPath(path))} was not marked. If it is a student's work, make it ${expected} with the student's name`
  return [...warnings, ...[...unmarked].map(describe)]
}

/** Returns nothing for a file, or for an unreadable folder, which is reported in its own row. */
export function entriesOf(folder: string): FolderEntry[] {
  try {
    return readFolder(folder).filter(({ name }) => !METADATA.test(name))
  } catch {
    return []
  }
}
