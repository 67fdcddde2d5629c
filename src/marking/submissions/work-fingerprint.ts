/** The `work` column of a submitted file. A changed value has it marked again, so it must not depend on the wording of a message. */

import { createHash } from 'node:crypto'
import { todoFences } from '../../course/exercise-block-finder.ts'
import type { Fingerprinted, StudentName } from '../marking-types.ts'
import { findLinks, lessonOfLink } from './link-finder.ts'

/** Stands for the content of a file that cannot be marked. Never shown, and never to be reworded: stored tables hold hashes of these. */
export const PLACEHOLDERS = {
  dangling: 'it leads nowhere',
  special: 'it is no file',
  outside: 'it is a link to a file outside the upload',
  unreadable: (code: string): string => `it cannot be read: ${code}`,
  folder: (extension: string): string => `it is a folder without a ${extension} file`,
  binary: (name: string): string => `it is no plain text: save the text as ${name}`,
  large: (bytes: number): string => `it has ${bytes} bytes; 262144 are the most`,
  encoding: (line: number): string => `encoding ${line}`,
} as const

export type SubmittedContent =
  { readonly ok: true; readonly text: string } | { readonly ok: false; readonly why: string; readonly placeholder: string }

/** Hashes a submission with its key. The hash starts with a letter, so spreadsheets do not read it as a number. */
export function workFingerprint(key: unknown, student: string, content: SubmittedContent): string {
  const parts = [key, student, content.ok ? content.text : content.placeholder]
  return `w${createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 12)}`
}

/** `linkNames` are the names of the lab in a link. Without them the file is a program, all of which is the solution. */
export function fingerprintsOf(
  key: unknown,
  { student, earlierName, content }: StudentName & { content: SubmittedContent },
  linkNames?: readonly string[],
): Fingerprinted {
  const parts = content.ok && linkNames !== undefined ? partsForLab(content.text, linkNames) : []
  return {
    work: workFingerprint(key, student, content),
    earlierWork: workFingerprint(key, earlierName, content),
    solutionHash: workFingerprint(null, '', parts.length === 0 ? content : { ok: true, text: parts.join('\n') }),
  }
}

function partsForLab(text: string, linkNames: readonly string[]): string[] {
  const links = findLinks(text).filter((link) => linkNames.includes(lessonOfLink(link) ?? ''))
  const todos = todoFences(text).flatMap(({ id, fence }) => [id, ...fence.body.map((line) => line.trim())])
  return [...links, ...todos].filter((part) => part !== '')
}
