/** Reads the answer keys of an assignment: exercises, challenges and lessons, given as files or folders. */
import { basename, resolve } from 'node:path'
import { todoFences } from '../course/exercise-block-finder.ts'
import type { Challenge } from '../language/lab-file/lab-file-types.ts'
import { bundledLabName } from '../runner/bundled-labs.ts'
import { bundledModesOf, type LabSource, readLabs } from '../runner/lab-loader.ts'
import { stripMarkdownExtension } from '../runner/markdown-files.ts'
import { UsageError } from '../util/usage-error.ts'
import { type AnswerKey, answerKeyOf } from './answer-key.ts'
import { sanitiseLine } from './mark-row.ts'

export type AssignmentKey = {
  /** The lab's name in the table of marks. It does not depend on the other keys, so that a later command can add to the table. */
  readonly name: string
  readonly source: LabSource
} & (
  | { readonly kind: 'lesson' }
  | { readonly kind: 'exercise'; readonly key: AnswerKey }
  | { readonly kind: 'challenge'; readonly key: AnswerKey; readonly challenge: Challenge }
)

/** A lab without a todo block is a lesson. Throws UsageError for an invalid key, and for two keys that cannot be told apart. */
export async function loadAssignmentKeys(paths: readonly string[], separatesHidden = false): Promise<readonly AssignmentKey[]> {
  const selection = { paths, stdin: null, tags: [] }
  const modes = await bundledModesOf(selection)
  const sources = new Map(readLabs(selection, modes).map((source) => [resolve(source.file), source]))
  const keys = [...sources].map(([path, source]): AssignmentKey => {
    const name = sanitiseLine(bundledLabName(path) ?? stripMarkdownExtension(basename(path))).normalize('NFC')
    if (todoFences(source.text).length === 0) return { kind: 'lesson', name, source }
    const key = answerKeyOf(source, separatesHidden, modes)
    const challenge = source.lab.runs[0]?.challenge
    return challenge === undefined ? { kind: 'exercise', name, source, key } : { kind: 'challenge', name, source, key, challenge }
  })
  refuseTwins(keys, ({ name }) => name, 'the same file name, which names the lab in the table. Rename one')
  refuseTwins(
    keys,
    ({ source }) => source.lab.title,
    "the same title, which tells the students' files apart. Change one title, or mark without one of these keys",
  )
  return keys
}

function refuseTwins(keys: readonly AssignmentKey[], featureOf: (key: AssignmentKey) => string, problem: string): void {
  for (const key of keys) {
    const first = keys.find((other) => featureOf(other) === featureOf(key))
    if (first !== key) throw new UsageError(`the keys ${first?.source.file} and ${key.source.file} have ${problem}`)
  }
}
