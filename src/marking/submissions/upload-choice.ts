/** Chooses the file to mark in one student's upload, which may hold the whole handout, old copies and documents. */

import { existsSync } from 'node:fs'
import { basename, join, sep } from 'node:path'
import { todoFences } from '../../course/exercise-block-finder.ts'
import { SKELETON } from '../../course/exercise-lookup.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { realPathOf } from '../../util/io/raw-paths.ts'
import type { SubmissionFile } from './file-discovery.ts'
import { PLACEHOLDERS } from './work-fingerprint.ts'

const OUTSIDE = { ok: false, why: 'it is a link to a file outside the upload', placeholder: PLACEHOLDERS.outside } as const

export function chooseProgram(files: readonly SubmissionFile[], upload: readonly string[], exercise: string): SubmissionFile[] {
  return choose(files, upload, programRanker(exercise))
}

/** Prefers a changed file that exports a protocol, and among several the one that has the skeleton's name. */
export function programRanker(exercise: string): (text: string, name: string) => number {
  // The handout adds a `/// <reference` line, and an editor may change the line ends.
  const codeOf = (text: string): string => text.replace(/^\/\/\/.*/gm, '').replace(/\s+/g, '')
  const skeleton = existsSync(join(exercise, SKELETON)) ? codeOf(readBounded(join(exercise, SKELETON)).toString()) : null
  return (text, name) => {
    const isProtocol = /\bexport\s+default\b|\bdefault\s*\}/.test(text) && !/\.config\.\w+$/.test(name)
    return !isProtocol ? 0 : codeOf(text) === skeleton ? 1 : name === SKELETON ? 3 : 2
  }
}

/** Prefers the file with the most todos that hold a command. */
export function chooseLab(files: readonly SubmissionFile[], upload: readonly string[]): SubmissionFile[] {
  return choose(files, upload, (text) => Math.min(1, todoFences(text).length) + countFilledTodos(text))
}

export function countFilledTodos(text: string): number {
  return todoFences(text).filter(({ fence }) => fence.body.some((line) => /^\s*>\s*[^#\s]/.test(line))).length
}

/** Returns the file of the highest rank, and of several the one with the shortest path. An unreadable file has rank 0. */
function choose(
  files: readonly SubmissionFile[],
  upload: readonly string[],
  rank: (text: string, name: string) => number,
): SubmissionFile[] {
  const roots = upload.map((path) => `${realPathOf(path)}${sep}`)
  const isInside = (path: string): boolean => roots.some((root) => `${realPathOf(path)}${sep}`.startsWith(root))
  return files
    .map((one): SubmissionFile => (!one.content.ok || isInside(one.path) ? one : { ...one, content: OUTSIDE }))
    .map((one) => ({ one, rank: one.content.ok ? rank(one.content.text, basename(one.path)) : 0 }))
    .sort((a, b) => b.rank - a.rank || a.one.path.length - b.one.path.length)
    .slice(0, 1)
    .map(({ one }) => one)
}
