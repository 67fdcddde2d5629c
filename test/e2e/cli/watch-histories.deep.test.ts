/** Gives `splitbrain check --model watches` one history file for each rule of the checker. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const event = (revision: number, key: string) => ({ revision, key, value: `v${revision}` })
/** Revision 3 changes two keys, as a transaction does. */
const [A, B, C, D] = [event(2, 'k1'), event(3, 'k1'), event(3, 'k2'), event(4, 'k1')]
const list = (...events: object[]) => ({ events })
const [START, RESUMED] = [{ start: 2 }, { resumed: 'n2' }]

/** Each of `answers` is the result of one `watch`; null is an unknown outcome. */
async function check(answers: readonly (readonly unknown[] | null)[], hasRevisions = true): Promise<string> {
  const writes = [A, B, C, D].flatMap(({ revision, key, value }) => [
    { process: 0, type: 'invoke', f: 'put', key, value },
    { process: 0, type: 'ok', f: 'put', key, value, ...(hasRevisions && { facts: { revision } }) },
  ])
  const watches = answers.flatMap((value, at) => [
    { process: at + 1, client: 'c1', type: 'invoke', f: 'watch', key: 'k', value: null },
    { process: at + 1, client: 'c1', type: value === null ? 'info' : 'ok', f: 'watch', key: 'k', value },
  ])
  const dir = freshFolder()
  writeFileSync(join(dir, 'h.jsonl'), [...writes, ...watches].map((line, time) => `${JSON.stringify({ ...line, time })}\n`).join(''))
  const { code, out, err } = await runBuilt(['check', 'h.jsonl', '--model', 'watches'], '', dir)
  return `${code === 0 ? 'passed' : 'failed'} ${out}${err}`.replace(/\s+/g, ' ')
}

test.each<[string, (readonly unknown[] | null)[], RegExp]>([
  [
    'a resumed watch that a compaction ends',
    [
      [START, list(A)],
      [RESUMED, list(B, C), { compacted: 5 }],
    ],
    /^passed.*3 events/,
  ],
  ['ordered', [[START, list(B, C), list(A)]], /^failed.*not ordered/],
  [
    'unique',
    [
      [START, list(A)],
      [RESUMED, list(A)],
    ],
    /^failed.*not unique/,
  ],
  ['reliable', [[START, list(A), list(D)]], /^failed.*not reliable/],
  ['atomic: a split revision', [[START, list(A, B), list(C)]], /^failed.*not atomic/],
  ['atomic: half a revision', [[START, list(A, B)]], /^failed.*not atomic/],
  [
    'resumable: a gap',
    [
      [START, list(A)],
      [RESUMED, list(D)],
    ],
    /^failed.*not resumable.*but not revision 3/,
  ],
  ['resumable: a needless end', [[START, list(A), { compacted: 3 }]], /^failed.*not resumable.*compaction/],
  ['an event that nobody wrote', [[START, list(A, event(2, 'k9'))]], /^failed.*no client had written/],
  ['an event from before the start', [[{ start: 3 }, list(A)]], /^failed.*did not ask for/],
  ['a gap at an unknown answer', [[START, list(A)], null, [list(D)]], /^failed.*unknown.*has a gap, but/],
  ['a malformed answer', [[START, list({ revision: 'x' })]], /^failed.*10.*list of messages/],
])('%s', async (_name, answers, expected) => {
  expect(await check(answers)).toMatch(expected)
})

test('writes without revisions make the verdict unknown', async () => {
  expect(await check([[START, list(A)]], false)).toMatch(/^failed.*unknown.*4 writes were acknowledged without a revision/)
})
