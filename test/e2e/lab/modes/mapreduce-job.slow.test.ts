/** Tests a MapReduce job on real servers, with functions from a TypeScript file and with input and output in files. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, say } from '../../../lab/real-lab.ts'

const FUNCTIONS = `export const map = (line: string): [string, number][] => [[line.slice(0, 1), line.length]]
export const reduce = (_first: string, lengths: Iterable<number>): number => Math.max(...lengths)
`

test('a job finds the longest line for each first letter, and errors are reported', async () => {
  const folder = freshFolder()
  const at = (name: string): string => join(folder, name)
  writeFileSync(at('longest.ts'), FUNCTIONS)
  writeFileSync(at('wrong.js'), 'export function map() { throw new Error("no such line") }\nexport const reduce = map\n')
  writeFileSync(at('text.txt'), 'Oslo\nBergen\nBodø\nOdda\nBø i Telemark\n')
  const lab = await openLabFor({ mode: 'jobs', nodes: 2, seed: 7, baseDir: folder })
  try {
    const job = (functions: string, out: string): Promise<string> =>
      say(lab, `job ${at(functions)} files=${at('text.txt')} out=${at(out)} timeout=60s`)
    expect(await job('longest.ts', 'longest.tsv')).toBe(at('longest.tsv'))
    expect(readFileSync(at('longest.tsv'), 'utf8')).toBe('B\t13\nO\t4\n')
    expect(await job('wrong.js', 'wrong.tsv')).toMatch(/^fail failed: map 1: no such line \(.*wrong\.js:1, input .*text\.txt:1\)$/)
    expect(await job('longest.ts', 'longest.tsv')).toContain('already exists')
  } finally {
    await lab.close()
  }
})

test('a key-value check in jobs mode is rejected because the mode stores no values', async () => {
  const lab = await openLabFor({ mode: 'jobs', nodes: 1, seed: 7, baseDir: freshFolder() })
  try {
    expect(await say(lab, 'job photo timeout=60s')).toMatch(/^ok|^n1/)
    await expect(say(lab, 'check linearizable')).rejects.toThrow(
      'jobs mode stores no values, so the check "linearizable" has nothing to judge',
    )
    expect(await say(lab, 'check availability')).toMatch(/valid|unknown/)
  } finally {
    await lab.close()
  }
})
