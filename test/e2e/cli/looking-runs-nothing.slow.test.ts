/** Tests that commands which only look load none of an author's code, pack no solutions, and read no endless file. */
import { existsSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { packLabs } from '../../../src/browser-lab/pack/packed-labs.ts'
import { packagePath } from '../../../src/package.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const lab = (front: string, ...commands: readonly string[]): string =>
  `---\n${front}\n---\n# A lab\n\`\`\`lab\n${commands.map((command) => `> ${command}\n`).join('')}\`\`\`\n`

const LEAVES_TRACE = "import { writeFileSync } from 'node:fs'\nwriteFileSync('loaded.txt', 'ran')\n"
const FILES = {
  'mine.js': `${LEAVES_TRACE}import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.role({ disk: { values: {} } }, { request: (me, op) => me.reply(op, applyOp(me.disk.values, op)) })
export default p.define({ roles: { n1: server } })`,
  'count.js': `${LEAVES_TRACE}export function* map(line) { yield [line, 1] }\nexport const reduce = () => 1`,
  'own.md': lab('mode: ./mine.js\ntags: own', 'put a 1'),
  'reset.md': lab('mode: raft', 'reset mode=./mine.js', 'put a 1'),
  'job.md': lab('mode: jobs', 'job ./count.js files=job.md out=out.txt'),
  'plain.md': lab('mode: raft\ntags: plain', 'put a 1'),
}

function folderWith(files: Readonly<Record<string, string>>): string {
  const dir = freshFolder()
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text)
  return dir
}

function labsIn(dir: string): Readonly<Record<string, string>> {
  const [, data = ''] = /id="page-content"[^>]*>([^<]*)/.exec(readFileSync(join(dir, 'splitbrain.html'), 'utf8')) ?? []
  return JSON.parse(String(gunzipSync(Buffer.from(data, 'base64')))).files
}

const hasRunCode = (dir: string): boolean => existsSync(join(dir, 'loaded.txt'))

describe.concurrent("an author's code", () => {
  it.each([
    ['run own.md --list --repeat 2', 0],
    ['run . --check --tag plain', 0],
    ['run job.md --check', 0],
    ['page .', 0],
    ['page own.md reset.md job.md', 2],
    ['play own.md', 2],
    ['run own.md missing.md', 2],
    ['run own.md mine.js', 2],
    ['run own.md --tag other', 2],
    ['mark plain.md --key own.md --csv -', 2],
    ['__complete run own.md --mode ./mine.js --tag o', 0],
  ])('is not loaded by %s', async (words, code) => {
    const ran = await runBuilt(words.split(' '), '', folderWith(FILES))
    expect({ code: ran.code, hasRunCode: hasRunCode(ran.dir) }).toEqual({ code, hasRunCode: false })
  })

  it('is not loaded to list the labs and schedules that name it', async () => {
    const saved = readFileSync(packagePath('test/fixtures/releases/4f3b1ef5/stored/delete-first.schedule'), 'utf8')
    const dir = folderWith({ ...FILES, 'saved.schedule': saved.replace(/^mode .*$/m, 'mode ./mine.js') })
    const { code, out } = await runBuilt(['run', '.', '--list'], '', dir)
    const listed = [...out.matchAll(/^(\S+) .*\[(.*)\]$/gm)].map(([, file, modes]) => `${file} ${modes}`)
    expect(listed).toEqual(['job.md jobs', 'own.md mine', 'plain.md raft', 'reset.md raft', 'saved.schedule mine'])
    expect({ code, hasRunCode: hasRunCode(dir) }).toEqual({ code: 0, hasRunCode: false })
  })

  it.each([
    ['run own.md --check', '`run --check`'],
    ['run reset.md --check', '`reset mode=`'],
    ['run job.md', '`job FILE`'],
  ])('is loaded by %s, as the manual says', async (words, entry) => {
    const { dir } = await runBuilt(words.split(' '), '', folderWith(FILES))
    expect(hasRunCode(dir)).toBe(true)
    expect(readFileSync(packagePath('docs/guides/secrets.md'), 'utf8')).toContain(entry)
  })
})

describe('the page of an answer key', () => {
  const key = `${lab('mode: raft', 'put a 1')}\`\`\`lab todo write\n> put b solved\n\`\`\`\n\`\`\`lab check write hidden\n> get b\nunseen\n\`\`\`\n`

  it.each([
    [[], []],
    [['--blank'], []],
    [['--solutions'], ['solved', 'unseen']],
  ])('with %j has %j', async (flags, words) => {
    const { code, dir } = await runBuilt(['page', 'key.md', ...flags], '', folderWith({ 'key.md': key }))
    expect(code).toBe(0)
    expect(labsIn(dir)['labs/key.md']?.match(/solved|unseen/g) ?? []).toEqual(words)
  })

  it('keeps the whole text of a bundled lesson', async () => {
    const { content } = await packLabs(['challenges/one-move'], () => {})
    expect(content.files['labs/challenges/one-move.md']).toBe(readFileSync(packagePath('labs/challenges/one-move.md'), 'utf8'))
  })
})

describe.concurrent('a file over its limit', () => {
  it.each([
    'run /dev/zero --check',
    'run huge.md --check',
    'run . --list',
    'page huge.md',
    'mark plain.md --key huge.md --csv -',
    'join /dev/zero --csv -',
  ])('is refused by %s', async (words) => {
    const dir = folderWith({ 'huge.md': FILES['plain.md'], 'plain.md': FILES['plain.md'] })
    // Node cannot hold a file of this size in one piece, so only a refusal before the reading gives the expected message.
    truncateSync(join(dir, 'huge.md'), 5 * 2 ** 30)
    expect(await runBuilt(words.split(' '), '', dir)).toMatchObject({ code: 2, err: expect.stringMatching(/too large.* \d+ MiB/) })
  })

  it('is refused on standard input', async () => {
    const { code, err } = await runBuilt(['run', '-', '--check'], `${'x'.repeat(1_023)}\n`.repeat(8 * 1_024 + 1))
    expect({ code, err }).toEqual({ code: 2, err: expect.stringMatching(/standard input.* 8 MiB/) })
  })

  it('is passed over in a folder if it is no lab', async () => {
    const dir = folderWith({ 'notes.md': '# Notes\n', 'plain.md': FILES['plain.md'] })
    truncateSync(join(dir, 'notes.md'), 2 ** 30)
    expect((await runBuilt(['run', '.', '--check'], '', dir)).code).toBe(0)
  })
})
