/** Checks with the built command that a full disk, a second writer, pruning and a lab's `save` lose no file of the user's. */
import { once } from 'node:events'
import * as fs from 'node:fs'
import { dirname, join } from 'node:path'
import { csvParse } from 'd3-dsv'
import { afterAll, describe, expect, it } from 'vitest'
import { start } from '../../../start.ts'
import { COMMAND, freshFolder, refusal, runBuilt } from '../../built-cli-runner.ts'

const lab = (body: string): string => `---\nmode: raft\nnodes: 1\nsimulated: true\n---\n\`\`\`lab\n${body}\n\`\`\`\n`
const KEY = `${lab('> put z 1')}\`\`\`lab todo write\n> put a 1\n\`\`\`\n\`\`\`lab check write points=2\n> get a\n1\n\`\`\`\n`
const MARK = '--key key.md --csv marks.csv --seeds 1 --jobs 1'
const root = freshFolder()
afterAll(() => fs.rmSync(root, { recursive: true, force: true }))

function project(files: Readonly<Record<string, string>>) {
  const dir = fs.mkdtempSync(join(root, 'p'))
  const at = (name: string): string => join(dir, name)
  const read = (name: string): string => fs.readFileSync(at(name), 'utf8')
  const write = (name: string, text: string): void => {
    fs.mkdirSync(dirname(at(name)), { recursive: true })
    fs.writeFileSync(at(name), text)
  }
  for (const [name, text] of Object.entries(files)) write(name, text)
  /** A limit on the size of files, in KiB, stands in for a full disk. */
  const onFullDisk = async (kib: number, line: string): Promise<{ code: number; out: string }> => {
    const child = start('bash', ['-c', `ulimit -f ${kib}; exec "$0" "$1" ${line} 2>&1`, process.execPath, COMMAND], { cwd: dir })
    const [chunks, [code]] = await Promise.all([child.stdout.toArray(), once(child, 'close')])
    return { code, out: chunks.join('') }
  }
  return {
    ...{ dir, at, read, write, onFullDisk },
    cli: (line: string) => runBuilt(line.split(' '), '', dir),
    names: (folder = '.') => fs.readdirSync(at(folder)).filter((name) => name !== '.splitbrain'),
    students: () => csvParse(read('marks.csv')).map(({ student }) => student),
  }
}

describe('a full disk', () => {
  it('leaves the lab of --update, which with room keeps its mode and its link', async () => {
    const text = lab(`> put a ${'v'.repeat(2000)}\n> get a\nold`).padEnd(65_000, 'my own prose\n')
    const { at, cli, names, onFullDisk, read } = project({ 'real.md': text })
    fs.chmodSync(at('real.md'), 0o640)
    fs.symlinkSync('real.md', at('lab.md'))
    expect(await onFullDisk(64, 'run lab.md --update')).toEqual({ code: 3, out: expect.stringMatching(/lab\.md.*EFBIG/) })
    expect([read('real.md'), names()]).toEqual([text, ['lab.md', 'real.md']])
    expect((await cli('run lab.md --update')).code).toBe(0)
    expect(read('real.md')).not.toContain('\nold\n')
    expect([fs.statSync(at('real.md')).mode & 0o777, fs.readlinkSync(at('lab.md'))]).toEqual([0o640, 'real.md'])
  })

  it('leaves the table of marks', async () => {
    const { cli, names, onFullDisk, read, write } = project({ 'key.md': KEY, 'ada.md': KEY, 'bob.md': KEY })
    await cli(`mark ada.md ${MARK}`)
    const table = `${read('marks.csv').padEnd(65_500, 'x')}\r\n`
    write('marks.csv', table)
    expect(await onFullDisk(64, `mark bob.md ${MARK}`)).toEqual({ code: 3, out: expect.stringMatching(/marks\.csv.*EFBIG/) })
    expect([read('marks.csv'), names()]).toEqual([table, ['ada.md', 'bob.md', 'key.md', 'marks.csv']])
  })
})

describe('a table of marks', () => {
  it('refuses a second writer, and accepts it once the first is killed', async () => {
    const { at, cli, dir, names, students } = project({ 'key.md': KEY, 'ada.md': KEY, 'bob.md': KEY })
    const first = start(process.execPath, [COMMAND, ...`mark ada.md ${MARK}`.split(' ')], { cwd: dir })
    const lockText = (): string => fs.readFileSync(at('.marks.csv.splitbrain-lock'), 'utf8')
    await expect.poll(lockText, { interval: 5, timeout: 20_000 }).not.toBe('')
    first.kill('SIGSTOP')
    const second = await cli(`mark bob.md ${MARK}`).finally(() => first.kill('SIGKILL'))
    await once(first, 'close')
    expect(second).toMatchObject(refusal('another command'))
    expect((await cli(`mark bob.md ${MARK}`)).code).toBe(0)
    expect([students(), names()]).toEqual([['bob'], ['ada.md', 'bob.md', 'key.md', 'marks.csv']])
  })

  it('that ends in half a row is whole after the next mark', { tags: 'deep' }, async () => {
    const { at, cli, read } = project({ 'key.md': KEY, 'class/ada.md': KEY, 'class/zoë, b.md': KEY })
    await cli(`mark class ${MARK}`)
    const whole = read('marks.csv')
    const rowStart = whole.indexOf('"zo')
    const insideCharacter = rowStart + 4
    for (const size of [insideCharacter, rowStart + 18, whole.length - 60, whole.length - 8]) {
      fs.truncateSync(at('marks.csv'), size)
      expect([size, (await cli(`mark class ${MARK}`)).code, read('marks.csv')]).toEqual([size, 0, whole])
    }
  })

  it("keeps the teacher's last row that has no line end", async () => {
    const { cli, read, students, write } = project({ 'key.md': KEY, 'ada.md': KEY, 'bob.md': KEY })
    await cli(`mark ada.md ${MARK}`)
    write('marks.csv', `${read('marks.csv')}bob,bonus,1`)
    await cli(`mark bob.md ${MARK}`)
    expect(students()).toEqual(['ada', 'bob', 'bob'])
  })
})

it("an edited report outlives a second minimise and pruning, as do the user's folders", { tags: 'deep' }, async () => {
  const losesWrite = lab('> put a 1\n> powercut all lose-all').replace('nodes: 1', 'nodes: 3\nseed: 1\nsync: never')
  const mine = ['.splitbrain/runs/0-mine/notes.txt', '.splitbrain/runs/20200101-000000.000-1-1.1/notes.txt']
  const files = { 'loses.md': losesWrite, 'fails.md': lab('> get a\nwrong'), ...Object.fromEntries(mine.map((name) => [name, 'mine'])) }
  const { at, cli, names, read, write } = project(files)
  fs.chmodSync(at('.splitbrain'), 0o755)
  await cli('run loses.md --minimise')
  expect(fs.statSync(at('.splitbrain')).mode & 0o777).toBe(0o700)
  const run = join('.splitbrain', fs.readlinkSync(at('.splitbrain/latest')))
  expect([(await cli('minimise latest')).code, names(run).includes('report-2')]).toEqual([0, false])
  const edited = [`${run}/bug-report.md`, `${run}/report-2/minimal.md`, `${run}/report-3/bug-report/notes.txt`]
  for (const name of edited) {
    write(name, 'mine')
    expect((await cli('minimise latest')).code).toBe(0)
  }
  expect((await cli(`run ${run}/report-4/minimal.md`)).code).toBe(1)
  await cli('run fails.md --repeat 22')
  for (const name of [...mine, ...edited]) expect(read(name)).toBe('mine')
  expect(names('.splitbrain/runs').length).toBeLessThan(26)
})

it('save with force at the prompt puts a whole new file in place of the old one', async () => {
  const { at, dir, read } = project({ 'mine.md': 'mine' })
  // The second name shows whether the old file was ever written to.
  fs.linkSync(at('mine.md'), at('old.md'))
  await runBuilt(['--nodes', '1', '--simulated'], 'put a 1\nsave mine.md force\n', dir)
  expect([read('mine.md'), read('old.md')]).toEqual([expect.stringContaining('> put a 1'), 'mine'])
})

it('a lab file saves only a new file in its own folder', async () => {
  const refused = ['save notes.txt force', 'save ../new.md', 'save up/new.md', `save ${root}/new.md`, 'at 1s save notes.txt force']
  const labs = refused.map((line, index) => [`labs/${index}.md`, lab(`> put a 1\n> ${line}\nrefused: *`)])
  const { at, cli, names, read, write } = project({ 'labs/notes.txt': 'mine', ...Object.fromEntries(labs) })
  fs.symlinkSync('..', at('labs/up'))
  write('labs/outer.md', lab('> put a 1\n> run labs/0.md\n> save saved.md'))
  const { code, out } = await cli(`run ${labs.map(([name]) => name).join(' ')} labs/outer.md`)
  expect(code, out).toBe(0)
  expect([read('labs/notes.txt'), names(), names('labs').includes('saved.md')]).toEqual(['mine', ['labs'], true])
})
