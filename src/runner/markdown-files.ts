/** Finds the Markdown files under a folder, skipping hidden and tool-generated folders. */

import { statSync } from 'node:fs'
import { join } from 'node:path'
import { type FolderEntry, rawPath, readFolder, realPathOf } from '../util/io/raw-paths.ts'

/** Folders to skip: installed packages have labs of their own, and macOS archives hold a metadata copy of each file. */
const IGNORED_FOLDERS = ['node_modules', '__MACOSX']

/** Matches the common Markdown extensions. Some Windows programs append `.txt`. */
const MARKDOWN = /\.(?:md|markdown|mdown|mkdn?)(?:\.txt)?$/i

export function stripMarkdownExtension(name: string): string {
  return name.replace(MARKDOWN, '')
}

/**
 * Lists the files whose path satisfies `wanted`, recursively and sorted by name. Hidden folders are skipped, since `.splitbrain` holds a
 * copy of each lab that ran. The list also includes any folder that is unreadable, or that is empty and named like a file (`x.md`).
 */
export function findMarkdownFiles(folder: string, wanted = isMarkdown): string[] {
  return filesBelow(folder, wanted, new Set())
}

export function isMarkdown(path: string): boolean {
  return MARKDOWN.test(path)
}

/** Lists the direct subfolders, without hidden or ignored ones and without symlinks. */
export function listSubfolders(folder: string): string[] {
  const entries = (entriesOf(folder, new Set()) ?? []).filter((entry) => isUserEntry(entry) && entry.isFolder)
  return entries.map(({ name }) => join(folder, name)).sort()
}

/** Lists the wanted files recursively. `visited` holds the real paths of folders already read, to stop symlink cycles. */
function filesBelow(folder: string, wanted: (path: string) => boolean, visited: Set<string>): string[] {
  const entries = entriesOf(folder, visited)
  if (entries === null) return [folder]
  return entries.filter(isUserEntry).flatMap((entry) => {
    const path = join(folder, entry.name)
    const named = wanted(path) ? [path] : []
    const below = isFolder(entry, path) ? filesBelow(path, wanted, visited) : []
    return below.length > 0 ? below : named
  })
}

function entriesOf(folder: string, visited: Set<string>): FolderEntry[] | null {
  try {
    const real = realPathOf(folder)
    if (visited.has(real)) return []
    visited.add(real)
    return readFolder(folder)
  } catch {
    return null
  }
}

function isUserEntry({ name }: FolderEntry): boolean {
  return !name.startsWith('.') && !IGNORED_FOLDERS.includes(name)
}

function isFolder(entry: FolderEntry, path: string): boolean {
  return entry.isLink ? pathKindOf(path) === 'folder' : entry.isFolder
}

/** Tells whether the path is a file or a folder. Returns null for a special file, a missing path or a dangling symlink. */
export function pathKindOf(path: string): 'file' | 'folder' | null {
  try {
    const stats = statSync(rawPath(path))
    return stats.isFile() ? 'file' : stats.isDirectory() ? 'folder' : null
  } catch {
    return null
  }
}
