/**
 * Finds changed files by polling. Unlike `fs.watch`, that works alike on all systems and on shared folders, and for a file that is replaced
 * by a rename or whose folder does not exist yet.
 */
import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { isSchedulePath } from '../../events/saved-steps.ts'
import { isLabText } from '../../language/lab-file/lab-file-parser.ts'
import { findMarkdownFiles, isMarkdown, pathKindOf } from '../../runner/markdown-files.ts'
import { readTextFile } from '../../runner/text-file.ts'
import { attempt } from '../../util/attempt.ts'
import { rawPath } from '../../util/io/raw-paths.ts'

const NO_FILE = ''

/** Returns a text that changes whenever the file does. */
export function stampOf(path: string): string {
  const stats = attempt(() => statSync(rawPath(path), { throwIfNoEntry: false }))
  return stats?.isFile() === true ? `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}` : NO_FILE
}

export interface WatchedPaths {
  /** The files that the command line names. */
  readonly inputs: readonly string[]
  /** The labs, schedules and folders of them that it names. */
  readonly tests: readonly string[]
  readonly outputs: readonly string[]
}

export class WatchedFiles {
  readonly #paths: WatchedPaths
  readonly #stamps = new Map<string, string>()
  /** The stamps of the Markdown files that are not labs, which are read again only after a change. */
  readonly #otherMarkdown = new Map<string, string>()

  constructor(paths: WatchedPaths) {
    this.#paths = paths
  }

  /** Forgets the files that runs have reported. */
  reset(): void {
    this.#stamps.clear()
    for (const path of [...this.#paths.inputs, ...this.#paths.tests, ...this.#newTests()]) this.add(resolve(path), stampOf(path))
  }

  /** A known file keeps its earlier stamp, so that an edit between two reads counts as a change. */
  add(path: string, stamp: string): void {
    if (!this.#stamps.has(path)) this.accept(path, stamp)
  }

  /** Takes this version of the file as unchanged. */
  accept(path: string, stamp: string): void {
    if (!this.#paths.outputs.some((output) => resolve(output) === path)) this.#stamps.set(path, stamp)
  }

  /** Returns the files that were changed, created or deleted since the last call. */
  takeChanges(): string[] {
    for (const path of this.#newTests()) this.add(path, NO_FILE)
    const changed: string[] = []
    for (const [path, before] of this.#stamps) {
      const stamp = stampOf(path)
      if (stamp !== before) changed.push(path)
      this.#stamps.set(path, stamp)
    }
    return changed
  }

  #newTests(): string[] {
    const isNewTest = (path: string): boolean => !this.#stamps.has(path) && (isSchedulePath(path) || this.#isLab(path))
    const folders = this.#paths.tests.filter((path) => pathKindOf(path) === 'folder')
    return folders.flatMap((folder) => findMarkdownFiles(resolve(folder), isNewTest))
  }

  #isLab(path: string): boolean {
    const stamp = isMarkdown(path) ? stampOf(path) : NO_FILE
    if (stamp === NO_FILE || this.#otherMarkdown.get(path) === stamp) return false
    const text = attempt(() => readTextFile(path))
    // A file that is unreadable, or has any front matter, may be a broken lab. The run says what is wrong with it.
    if (text === undefined || text.trimStart().startsWith('---') || isLabText(text)) return true
    this.#otherMarkdown.set(path, stamp)
    return false
  }
}
