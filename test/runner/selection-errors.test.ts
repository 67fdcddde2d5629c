/** The loader refuses whatever looks like a test, or a part of one, and would not run or could not fail. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { labsFolder } from '../../src/runner/bundled-labs.ts'
import { type LabSelection, loadLabs } from '../../src/runner/lab-loader.ts'
import { freshFolder } from '../lab/real-lab.ts'

const BLOCK = '```lab\n> put a 1\n```\n'
const LAB = `---\nmode: raft\ntags: [smoke]\n---\n${BLOCK}`

/** Returns the place of each error, as `a.md:4`. It is empty for an error without a file. */
async function errorsOf(files: Readonly<Record<string, string>>, selection: Partial<LabSelection> = {}): Promise<readonly string[]> {
  const folder = freshFolder()
  for (const [name, text] of Object.entries({ 'ok.md': LAB, ...files })) writeFileSync(join(folder, name), text)
  try {
    await loadLabs({ paths: [folder], stdin: null, tags: [], areTests: true, ...selection })
    return []
  } catch (error) {
    expect(error.code).toBe('usage')
    return error.message.split('\n').map((line) => /^\S*\/(\S+): /.exec(line)?.[1] ?? '')
  }
}

test.each([
  ['a misspelt mode', 'a.md', `---\nmdoe: raft\n---\n${BLOCK}`, 4],
  ['no front matter', 'a.md', `mode: raft\n\n${BLOCK}`, 3],
  ['front matter that is never closed', 'a.md', `---\ntitle: A\n${BLOCK}`, 3],
  ['no mode and a misspelt fence', 'a.md', '# A\n```labs\n> put a 1\n```\n', 2],
  ['a misspelt mode and an unnamed fence', 'a.md', '---\nmod: raft\n---\n```\n> put a 1\n```\n', 2],
  ['another extension', 'a.txt', LAB, 1],
  ['no extension', 'a', LAB, 1],
])('a lab with %s is refused', async (_, name, text, line) => {
  expect(await errorsOf({ [name]: text })).toEqual([`${name}:${line}`])
})

test('documents, backups and other files are no error', async () => {
  const files = {
    'README.md': `# Labs\n<!-- never closed`,
    'guide.md': `\`\`\`\`md\n${LAB}\`\`\`\`\n`,
    'post.md': '---\nmodel: small\n---\nText\n',
    'ok.md~': LAB,
    'ok.md.orig': LAB,
    'UPPER.MD': LAB,
    'config.yaml': '---\nmode: raft\n',
    'data.bin': '\0\0\0',
  }
  expect(await errorsOf(files)).toEqual([])
})

test('--exclude leaves out a file that only looks like a lab', async () => {
  expect(await errorsOf({ 'a.md': BLOCK }, { exclude: ['a.md'] })).toEqual([])
})

test.each([
  '```\n> kill leader\n```',
  '```splitbrain\n> get a\n4\n```',
  '```sh\n> get a\n3\n```',
  '~~~\n> gett a\n> restart $old\n~~~',
  '    ```lab\n    > get a\n    ```',
])('the commands in %j are an error', async (fence) => {
  expect(await errorsOf({ 'a.md': `${LAB}\nText\n\n${fence}\n` })).toEqual(['a.md:11'])
})

test.each([
  '```sh\n> npm test\n> kill -9 1234\n> kill 1234\n> sleep 5\n> # a comment\n```',
  '```sh\n$ splitbrain\n> kill leader\n```',
  '```text\n> kill leader\n```',
  '```\nkill leader\n```',
  'Text\n\n> kill leader',
  `\`\`\`\`\n${BLOCK}\`\`\`\``,
  '<!--\n```\n> kill leader\n```\n-->',
])('the example %j is no error', async (prose) => {
  expect(await errorsOf({ 'a.md': `${LAB}\n${prose}\n` })).toEqual([])
})

test('an unknown tag is an error, although another tag selects a lab', async () => {
  expect(await errorsOf({}, { tags: ['smoke', 'failovr', 'failovr'] })).toEqual([''])
  expect(await errorsOf({}, { tags: ['smoke'] })).toEqual([])
})

test('a bundled lab is an error only if it was named like a file', async () => {
  expect(await errorsOf({}, { paths: ['smoke.md'] })).toHaveLength(1)
  expect(await errorsOf({}, { paths: ['smoke', join(labsFolder(), 'smoke.md')] })).toEqual([])
})

test('a caller that runs no tests gets a note', async () => {
  const notes: string[] = []
  expect(await errorsOf({ 'a.md': BLOCK }, { areTests: false, note: (text) => notes.push(text) })).toEqual([])
  expect(notes).toEqual([expect.stringContaining('a.md:1: ')])
})

const labOf = (lines: string): string => `---\nmode: raft\n---\n\`\`\`lab\n> let old = leader\n${lines}\n\`\`\`\n`

test.each([
  '> expect leader != old',
  '> after 1s expect not leader = old',
  '> always acked >= 0',
  '> expect not term > high',
  '> expect role(n1) != leadr',
  '> expect local(a, n1) != 2*',
  '> get a\n2 OR *',
])('%j cannot fail, which is an error', async (lines) => {
  expect(await errorsOf({ 'a.md': labOf(lines) })).toEqual(['a.md:6'])
})

test.each(['> expect leader != $old', '> expect leader = old', '> expect acked > 0', '> expect local(a, n1) != "old"', '> get a\n*'])(
  '%j is no error',
  async (lines) => {
    expect(await errorsOf({ 'a.md': labOf(lines) })).toEqual([])
  },
)

test('an application with a background process that the lab cannot watch is an error', async () => {
  const app = 'app: { start: "node worker.mjs | cat & node app.mjs", write: "POST /orders/{id}", read: GET /orders }'
  expect(await errorsOf({ 'a.md': LAB.replace('mode: raft', `mode: redis\n${app}`) })).toEqual(['a.md:1'])
})

test('a lab without a command is an error', async () => {
  expect(await errorsOf({ 'a.md': LAB.replace('put a 1', '# nothing') })).toEqual(['a.md:1'])
})

test('a command after the closing fence is an error', async () => {
  expect(await errorsOf({ 'a.md': `${LAB}> kill leader\n` })).toEqual(['a.md:8'])
})

test.each(['```console\n❯ kill leader\n```', '```check one\nexpect failed = 1\n```', '    > kill leader', '---\nmode: dynamo\n---'])(
  'the stray lines %j are an error',
  async (lines) => {
    expect(await errorsOf({ 'a.md': `${LAB}\n${lines}\n` })).toEqual([expect.stringMatching(/^a\.md:\d/)])
  },
)

test.each(['SMOKE', 'smoke slow'])('a lab with the tag "%s" is not left out of -t smoke silently', async (tag) => {
  expect(await errorsOf({ 'a.md': LAB.replace('smoke', tag) }, { tags: ['smoke'] })).toEqual(['a.md'])
})
