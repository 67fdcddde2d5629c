/** Tests the files that describe Maelstrom challenges and nodes: the teacher's key, and a student's folder. */
import { writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { findChallengeKey } from '../../src/course/exercise-lookup.ts'
import { readGlomersKey, testCommand } from '../../src/marking/nodes/glomers-key.ts'
import { commandsFor, readNodeFile } from '../../src/marking/nodes/node-commands.ts'
import { findSubmissionFolders } from '../../src/marking/nodes/submission-folders.ts'
import { packKey } from '../../src/marking/platforms/packed-key.ts'
import { UsageError } from '../../src/util/usage-error.ts'
import { quickOr } from '../quick-tier.ts'
import { papers } from './submission-fixtures.ts'

const folder = papers({})
function fileOf(text: string | Buffer): string {
  writeFileSync(join(folder, 'key.yaml'), text)
  return join(folder, 'key.yaml')
}

const KEY = 'seed: 7\nbuild:\nchallenges:\n  3c: 3\n  1: { points: 1, time-limit: 5, hidden: true } # the secret one\n'

test('a key gives each challenge its points and the command that repeats it', () => {
  const { challenges } = readGlomersKey(fileOf(KEY))
  expect(challenges.map((one) => [one.points, one.hidden, testCommand(one, { build: 'make', run: './node a' })])).toEqual([
    [3, false, "make && splitbrain maelstrom test --challenge 3c --seed 7 --run './node a'"],
    [1, true, "make && splitbrain maelstrom test --challenge 1 --seed 7 --time-limit 5 --run './node a'"],
  ])
})

test('a challenge is strict unless the key says otherwise', () => {
  const { challenges } = readGlomersKey(
    fileOf('challenges:\n  3b: 1\n  6a: { points: 1, strict: true }\n  6c: { points: 1, strict: false, latency: 5 }'),
  )
  expect(challenges.map(({ words }) => words.slice(4).join(' '))).toEqual(['', '', '--latency 5 --latency-dist exponential --no-strict'])
})

test('a key that Windows saved reads like a clean one', () => {
  const [clean, windows] = [readGlomersKey(fileOf(KEY)), `\ufeff${KEY.replaceAll('\n', '\r\n')}`]
  for (const encoding of ['utf8', 'utf16le'] as const) expect(readGlomersKey(fileOf(Buffer.from(windows, encoding)))).toEqual(clean)
})

test.each([
  ['', /:1: the answer key needs the line "challenges:"/],
  ['challenges:\n  3f: 1', /:2: unknown key 3f/],
  ['challenges:\n  3c: 1.5', /:2: challenges.3c takes a whole number/],
  ['challenges:\n  3c: { hidden: true }', /:2: challenge 3c needs the field "points"/],
  ['challenges:\n  3d: { points: 1, time-limit: 5 }', /:2: the performance limits of 3d apply only to a run of 20 s/],
  ['challenges:\n  3e: { points: 1, rate: 10 }', /:2: .* Remove its rate/],
  ['challenges:\n  2: { points: 1, time-limit: 5 }', /:2: .* from 15 to/],
  ['#'.repeat(70_000), /at most 65536 bytes/],
])('a wrong key is refused with its line (%#)', (text, message) => {
  expect(() => readGlomersKey(fileOf(text))).toThrow(message)
})

test('a missing key is named', () => {
  expect(() => readGlomersKey('nowhere.yml')).toThrow('nowhere.yml: there is no such file')
})

test('any text is either read or refused with a usage error', async () => {
  const word = fc.constantFrom(...'challenges:|3c:|1:|points:|run:|build:|hidden:|true|2|{|}|,|-|*a|"|\n|\n  |\n    '.split('|'))
  await fc.assert(
    fc.property(fc.array(word, { maxLength: 12 }), fc.constantFrom(readGlomersKey, readNodeFile), (words, read) => {
      try {
        read(fileOf(words.join(' ')))
      } catch (error) {
        expect(error).toBeInstanceOf(UsageError)
        expect((error as Error).message).toMatch(/yaml:\d+: /)
      }
    }),
    { numRuns: quickOr(30, 200) },
  )
})

test('the most specific commands count, and an own run command does not get the build of the key', () => {
  const table = readNodeFile(fileOf('build: make\nrun: ./a\nchallenges:\n  3: { run: ./b }\n  3c: { run: ./c, build: }'))
  expect(['1', '3a', '3c'].map((id) => commandsFor(id, table, {}))).toEqual([
    { build: 'make', run: './a' },
    { build: 'make', run: './b' },
    { build: '', run: './c' },
  ])
  const defaults = { build: 'go build', run: './node' }
  expect(commandsFor('1', new Map(), defaults)).toEqual(defaults)
  expect(commandsFor('1', readNodeFile(fileOf('run: python3 a.py')), defaults)).toEqual({ run: 'python3 a.py' })
})

test("a student's node is found below the folders of an unpacked archive", () => {
  const root = papers({
    'ada/node.yaml': '',
    'bob/hw/v2/Node.yml.txt': '',
    'bob/__MACOSX/node.yaml': '',
    'cy/top/main.go': '',
    'di.zip': '',
  })
  const found = (path: string, isSingle = false) =>
    findSubmissionFolders([join(root, path)], readGlomersKey(fileOf(KEY)), isSingle).map((one) => [one.student, relative(root, one.root)])
  expect(found('.')).toEqual([
    ['ada', 'ada'],
    ['bob', 'bob/hw/v2'],
    ['cy', 'cy/top'],
    ['di.zip', 'di.zip'],
  ])
  expect([found('ada'), found('bob', true)]).toEqual([[['ada', 'ada']], [['bob', 'bob/hw/v2']]])
})

test('a packed key means the same, and its public form has no trace of a hidden challenge', async () => {
  const key = readGlomersKey(fileOf(KEY))
  const { files, publicFiles } = await packKey(fileOf(KEY))
  expect(readGlomersKey(fileOf(files[0]?.content ?? ''))).toEqual(key)
  expect(readGlomersKey(fileOf(publicFiles?.[0]?.content ?? '')).challenges).toEqual(key.challenges.slice(0, 1))
  expect(publicFiles?.[0]?.content).not.toContain('secret')
})

test("the shipped key fits a platform's limits, and one that does not gets a warning", async () => {
  expect(await packKey(findChallengeKey('gossip-glomers') ?? '')).toMatchObject({ name: 'gossip-glomers', warnings: [] })
  const { warnings } = await packKey(fileOf('challenges:\n  3d: 1\n  5a: { points: 1, time-limit: 600 }'))
  expect(warnings).toEqual(['rate of 5a', 'take 670 s', '25 nodes of 3d'].map((text) => expect.stringContaining(text)))
})
