/** Reads one student's folder: its files, its commands and its fingerprint, or why it cannot be run. */

import { relative } from 'node:path'
import { pathKindOf } from '../../runner/markdown-files.ts'
import { systemReasonOf } from '../../util/io/environment-errors.ts'
import { UsageError } from '../../util/usage-error.ts'
import type { Fingerprinted, StudentName } from '../marking-types.ts'
import { fingerprintsOf } from '../submissions/work-fingerprint.ts'
import type { GlomersKey } from './glomers-key.ts'
import { type CommandTable, NODE_FILE, readNodeFile } from './node-commands.ts'
import type { Outcome } from './run-judgement.ts'
import { fingerprintOf, listFiles, type SubmittedFile } from './submission-files.ts'
import { ARCHIVE, type SubmissionFolder } from './submission-folders.ts'

export interface NodeSubmission extends StudentName, Fingerprinted {
  readonly root: string
  readonly files: readonly SubmittedFile[]
  readonly commands: CommandTable
  /** The outcome of all challenges, if nothing can be run. */
  readonly problem: Outcome | null
}

const PACKED: Outcome = { result: 'unmarkable', why: 'it is an archive. Unpack it into a folder, and mark again' }

/** `csv` is the absolute path of the table of marks, which is no part of a submission even if it lies in its folder. */
export function readSubmission(
  { student, earlierName, platform, root, nodeFiles }: SubmissionFolder,
  key: GlomersKey,
  csv: string | null,
): NodeSubmission {
  let files: readonly SubmittedFile[] = []
  let commands: CommandTable = new Map()
  let problem: Outcome | null = null
  let fingerprint = ''
  try {
    const isArchive = pathKindOf(root) === 'file'
    files = isArchive ? [] : listFiles(root, csv)
    fingerprint = fingerprintOf(root, files)
    const [nodeFile, second] = nodeFiles
    if (isArchive || (files.length > 0 && files.every(({ name }) => ARCHIVE.test(name)))) problem = PACKED
    else if (files.length === 0) throw new UsageError('the folder is empty')
    else if (second !== undefined)
      throw new UsageError(
        `the submission has several ${NODE_FILE} files: ${nodeFiles.map((path) => relative(root, path)).join(', ')}. Keep only one, in the top folder`,
      )
    else if (nodeFile !== undefined) commands = readNodeFile(nodeFile)
  } catch (error) {
    problem =
      error instanceof UsageError
        ? { result: 'failed', why: error.message }
        : { result: 'unmarkable', why: `it cannot be read: ${systemReasonOf(error)}` }
  }
  const fingerprints = fingerprintsOf(key, { student, earlierName, content: { ok: true, text: fingerprint } })
  return { student, earlierName, platform, root, files, commands, problem, ...fingerprints }
}
