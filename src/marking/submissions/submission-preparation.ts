/** Prepares a submission for marking: extracts its blocks, chooses its seeds, and groups identical submissions. */

import { createHash } from 'node:crypto'
import { basename } from 'node:path'
import { stripMarkdownExtension } from '../../runner/markdown-files.ts'
import { runOptionsForLab } from '../../runner/run-labs.ts'
import { messageOf } from '../../util/error-message.ts'
import type { AnswerKey } from '../answer-key.ts'
import type { MarkRequest } from '../marking-types.ts'
import { SEED_LIMIT, selectSeeds } from '../runs/distinct-leader-seeds.ts'
import { DEFAULT_SEED_COUNT } from '../runs/repeat-until-stable.ts'
import { type ExtractedLab, extractBlocks } from './block-extraction.ts'
import type { SubmissionFile } from './file-discovery.ts'
import { workFingerprint } from './work-fingerprint.ts'

export interface ParsedSubmission {
  readonly solution: SubmissionFile
  /** The lab extracted from the submission; null if the file is unreadable or extraction threw. */
  readonly taken: ExtractedLab | null
  readonly broken: string | null
  readonly seeds: readonly string[]
  readonly work: string
}

export function parseSubmission(key: AnswerKey, solution: SubmissionFile, request: MarkRequest): ParsedSubmission {
  const work = workFingerprint(key.source.text, solution.student, solution.content)
  const submission = { solution, taken: null, broken: null, seeds: seedsOf(key, solution.path, request), work }
  if (!solution.content.ok) return submission
  try {
    return { ...submission, taken: extractBlocks(key, solution.file, solution.content.text) }
  } catch (error) {
    return { ...submission, broken: messageOf(error) }
  }
}

/** Groups submissions with the same commands and seeds. Each group runs once, so its members earn the same points. */
export function groupIdentical(submissions: readonly ParsedSubmission[]): readonly (readonly ParsedSubmission[])[] {
  const groups = new Map<string | ParsedSubmission, ParsedSubmission[]>()
  for (const submission of submissions) {
    const { taken, seeds } = submission
    const groupKey = taken?.lab == null ? submission : JSON.stringify([seeds, normaliseSpaces(taken.text)])
    groups.set(groupKey, [...(groups.get(groupKey) ?? []), submission])
  }
  return [...groups.values()]
}

/** Collapses spaces in command lines, except in lines with quotes or comments. */
function normaliseSpaces(text: string): string {
  return text.replace(/^>[^"'#\n]*$/gm, (line) => line.trimEnd().replace(/[ \t]+/g, ' '))
}

/** `path` is that of the submission. */
export function seedsOf(
  { source }: AnswerKey,
  path: string,
  { seedFromName, seeds = DEFAULT_SEED_COUNT, ...request }: Pick<MarkRequest, 'seedFromName' | 'seeds' | 'patience'>,
): readonly string[] {
  const [labRun] = source.lab.runs
  if (labRun === undefined) return []
  const given = source.lab.runs.find(({ seed }) => seed !== null)?.seed
  // If the key sets no seed, derive one from its file name so that marking is repeatable.
  const first = seedFromName ? seedFromFileName(path) : (given ?? seedFromFileName(source.file))
  return selectSeeds(Number(first), seeds, runOptionsForLab({ source, labRun }, { ...request, seed: first }))
}

/**
 * Derives a random seed from the file name without `.md`. The student name is not used, because it depends on which other files are being
 * marked.
 */
export function seedFromFileName(file: string): string {
  const name = stripMarkdownExtension(basename(file))
  return String(createHash('sha256').update(name.normalize('NFC')).digest().readUInt32BE(0) % SEED_LIMIT)
}
