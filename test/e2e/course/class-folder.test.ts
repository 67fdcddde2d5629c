/** Tests that every entry of a class folder ends in a row or a warning, for each kind of key. */

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { fence, keyText, papers } from '../../marking/submission-fixtures.ts'
import { everyNth } from '../../quick-tier.ts'
import { cli } from './autograder.ts'

const KEYS = {
  'key.yaml': 'challenges:\n  1: { points: 1, time-limit: 5 }',
  'key.md': keyText(fence('lab todo it', '> put a 1') + fence('lab check it', '> get a', '1')),
  'kv/rules.ts': "export const stages = [{ name: 'store', points: 1, seeds: 1, rules: {} }]",
}

// macOS refuses file names that are not UTF-8.
test.runIf(process.platform === 'linux').each(
  everyNth(3, [
    ['key.yaml', 'node.yaml', 'run: |\n  echo "LookupError: echo_ok: not found" >&2; exit 1', /^Dani\\x89l,1 echo,0,1,.*LookupError/m],
    ['key.md', 'L\x94sung.md', fence('lab todo it', '> jump'), /^Dani\\x89l,it,0,1,.*jump/m],
    ['kv', 'L\x94sung.ts', "throw new Error('to do')", /^Dani\\x89l,store,0,1,.*to do/m],
  ]),
)('with the key %s', async (key, file, text, row) => {
  const root = papers({ ...KEYS, 'in/bo_123.json': '', 'in/.cy/work': '', 'in/.DS_Store': '' })
  const inFolder = (name: string): Buffer => Buffer.concat([Buffer.from(root), Buffer.from(`/in/Dani\x89l/${name}`, 'latin1')])
  mkdirSync(inFolder(''))
  writeFileSync(inFolder(file), text)
  writeFileSync(inFolder('\x9abung.log'), '')
  symlinkSync('nowhere', join(root, 'in/di'))
  const { stdout, stderr, exitCode } = await cli(root, `mark in --key ${key} --csv -`)
  expect(stdout).toMatch(row)
  expect(stderr.match(/(?<=^warning: )\S+/gm)).toEqual(['in/.cy', 'in/bo_123.json', 'in/di'])
  expect(exitCode).toBe(0)
})

test("a missing interpreter is the machine's fault", { tags: 'deep' }, async () => {
  const root = papers({ ...KEYS, 'in/ada/node.yaml': 'run: no-such-ruby node.rb' })
  const { stdout, exitCode } = await cli(root, 'mark in --key key.yaml --csv -')
  expect(stdout).toMatch(/^ada,1 echo,,1,.*lacks no-such-ruby/m)
  expect(exitCode).toBe(3)
})
