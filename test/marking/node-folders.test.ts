/** Tests which folders are students, and which of their files are copied. */
import { truncateSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { expect, test } from 'vitest'
import { readGlomersKey } from '../../src/marking/nodes/glomers-key.ts'
import { listFiles } from '../../src/marking/nodes/submission-files.ts'
import { findSubmissionFolders } from '../../src/marking/nodes/submission-folders.ts'
import { packKey } from '../../src/marking/platforms/packed-key.ts'
import { papers } from './submission-fixtures.ts'

const folderWith = (names: string): string => papers(Object.fromEntries(names.split(' ').map((name) => [name, ''])))
const keyFile = (run: string): string => join(papers({ 'key.yaml': `run: ${run}\nchallenges:\n  1: 1` }), 'key.yaml')

test.each([
  ['python3 node.py', 'unpack.py ada/node.py', 'ada'],
  ['python3 node.py', 'node.py ada/node.py bo/hw/node.py', 'ada bo'],
  ['python3 node.py', 'unpack.py ada.zip', 'ada.zip'],
  ['go run .', 'Makefile ada/go.mod bo/go.mod', 'ada bo'],
  ['go run .', 'unpack.py ada/main.go', 'ada'],
  ['python3 node.py', 'node.py lib/wire.py tests/all.py', '.'],
  ['go run .', 'go.mod main.go kv/kv.go', '.'],
  ['cargo run', 'Cargo.toml a/Cargo.toml b/Cargo.toml', '. (warning)'],
  ['python3 node.py', 'ada_node.py bo_node.py', '. (warning)'],
  ['python3 node.py', 'node.yaml ada/node.yaml', '. (warning)'],
])('with %s, the folder of %s has the students %s', (run, files, students) => {
  const root = folderWith(files)
  const found = findSubmissionFolders([root], readGlomersKey(keyFile(run)), false)
  expect(found.map(({ top, warning }) => `${relative(root, top) || '.'}${warning === null ? '' : ' (warning)'}`).join(' ')).toBe(students)
})

test.each([
  ['store/echo/20260101T000000/test.jepsen', ''],
  ['store/echo/20260101T000000.1Z/a store/latest/a store/current/a store/kv.go', 'store store/kv.go'],
  ['store/current/kv.go', 'store store/current store/current/kv.go'],
])('stored runs are left out of %s', (files, kept) => {
  const names = listFiles(folderWith(files), null).map(({ name }) => name)
  expect(names.join(' ')).toBe(kept)
})

test('past the limit, the largest folder is named', () => {
  const root = folderWith('data/a target/debug/b')
  truncateSync(join(root, 'data/a'), 260 * 2 ** 20)
  truncateSync(join(root, 'target/debug/b'), 300 * 2 ** 20)
  expect(() => listFiles(root, null)).toThrow('more than 256 MB. The largest part is target/ with at least 300')
})

test.each(['utf8', 'utf16le'] as const)("the teacher's setup.sh is repaired if Windows saved it as %s", async (encoding) => {
  const key = keyFile('./node')
  writeFileSync(join(key, '../setup.sh'), '\ufeffset -e\r\nmkdir ö\r\n', encoding)
  const { files } = await packKey(key)
  expect(String(files.find(({ name }) => name === 'setup.sh')?.content)).toBe('set -e\nmkdir ö\n')
})
