/** The `work` column of a submitted file. A changed value starts a new hand-in, so it must not depend on the wording of a message. */
import { createHash } from 'node:crypto'
import type { Fingerprinted, StudentName } from '../marking-types.ts'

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
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly why: string; readonly placeholder: string }

/** Hashes a submission with its key. The hash starts with a letter, so spreadsheets do not read it as a number. */
export function workFingerprint(key: unknown, student: string, content: SubmittedContent): string {
  const parts = [key, student, content.ok ? content.text : content.placeholder]
  return `w${createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 12)}`
}

export function fingerprintsOf(
  key: unknown,
  { student, earlierName, content }: StudentName & { content: SubmittedContent },
): Fingerprinted {
  return { work: workFingerprint(key, student, content), earlierWork: workFingerprint(key, earlierName, content) }
}
