/** Recognises files that were probably meant as labs, but that the run of a folder does not take for one. */

import { readSync } from 'node:fs'
import { isLabText } from '../language/lab-file/lab-file-parser.ts'
import { isLabFence, readMarkdown } from '../language/lab-file/lab-file-splitter.ts'
import { findSkippedBlocks } from '../language/lab-file/malformed-block-finder.ts'
import { MODE_NAMES } from '../modes/mode-table.ts'
import { openFile } from '../util/io/open-file.ts'
import { rawPath } from '../util/io/raw-paths.ts'
import { findFrontMatter, splitLines } from '../util/markdown/front-matter.ts'
import { nearestWord } from '../util/nearest-word.ts'

export interface SkippedLab {
  readonly line: number
  readonly why: string
}

/** Matches the copies that editors and merge tools leave, and the names that switch a lab off on purpose. */
const SET_ASIDE = /(?:[~#]|\.(?:bak|backup|old|orig|rej|tmp|off|skip|disabled))$/i
/** Enough for the front matter and the first block. A folder may hold many large files that are no labs. */
const HEAD_BYTES = 16_384

/** Examines a Markdown file whose front matter names no mode. Returns null for an ordinary document. */
export function findLabWithoutMode(text: string): SkippedLab | null {
  const lines = splitLines(text)
  const front = findFrontMatter(lines)
  // Front matter that is never closed hides all blocks, so they are looked for without its first line.
  const body = front?.closed === false ? lines.with(front.line - 2, '').join('\n') : text
  const block = firstLabBlock(body)
  if (block !== undefined) return { line: block, why: 'this block does not run: the file has no front matter with a mode' }
  const misspelt = front?.closed === true ? front.lines.findIndex(isMisspeltMode) : -1
  if (front === null || misspelt < 0) return null
  return { line: front.line + misspelt, why: 'this file does not run: its front matter has no mode. Did you mean "mode:"?' }
}

/** Examines a file that is not named like Markdown. */
export function findMisnamedLab(path: string): SkippedLab | null {
  if (SET_ASIDE.test(path)) return null
  const head = headOf(path)
  if (!isLabText(head) || firstLabBlock(head) === undefined) return null
  return { line: 1, why: 'this lab does not run, because the name of its file does not end in .md. Rename the file' }
}

function firstLabBlock(text: string): number | undefined {
  const fence = readMarkdown(text).find(isLabFence)
  if (fence !== undefined) return fence.line
  // Without the word "lab" after a fence, a problem such as an unclosed comment says nothing about labs.
  return /[`~]{2}\W{0,3}lab/i.test(text) ? findSkippedBlocks(text).find(({ shown }) => !shown)?.line : undefined
}

function isMisspeltMode(line: string): boolean {
  const [, key = '', value = ''] = /^\s*(\w+)[\s:=]+(\S+)\s*$/.exec(line) ?? []
  return nearestWord(key, ['mode']) !== undefined && MODE_NAMES.some((name) => name === value)
}

/** Returns an empty text for a file that cannot be read: nothing suggests that it is a lab. */
export function headOf(path: string): string {
  try {
    using file = openFile(rawPath(path), 'r')
    const bytes = Buffer.alloc(HEAD_BYTES)
    return bytes.toString('utf8', 0, readSync(file.fd, bytes))
  } catch {
    return ''
  }
}
