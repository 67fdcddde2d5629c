/** Checks with the built command that no output destroys a user's file, and that no earlier pass outlives a command without a result. */
import { once } from 'node:events'
import { copyFileSync, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { parseXml } from '../../../report/xml-validator.ts'
import { start } from '../../../start.ts'
import { COMMAND, freshFolder, ROOT, refusal, runBuilt } from '../../built-cli-runner.ts'

const LAB = '---\nmode: raft\nnodes: 3\n---\n```lab\n> put a 1 timeout=20s\n```\n'
const REPORTS = '--json r.json --junit r.xml --report out'
const root = freshFolder()
const passed = join(root, 'passed')
afterAll(() => rmSync(root, { recursive: true, force: true }))

beforeAll(async () => {
  mkdirSync(passed)
  writeFileSync(join(passed, 'lab.md'), LAB)
  expect((await runBuilt(`run lab.md ${REPORTS} --folder ${root}`.split(' '), '', passed)).code).toBe(0)
}, 60_000)

/** A copy of the folder in which a lab has passed. */
function afterPass() {
  const dir = join(root, `copy-${readdirSync(root).length}`)
  cpSync(passed, dir, { recursive: true })
  return {
    dir,
    cli: (line: string, input = '') => runBuilt(line.split(' '), input, dir),
    read: (name: string) => readFileSync(join(dir, name), 'utf8'),
    write: (name: string, text: string) => writeFileSync(join(dir, name), text),
  }
}

async function inShell(script: string, cwd: string): Promise<{ code: number; err: string }> {
  const child = start('bash', ['-c', `splitbrain() { "$0" '${COMMAND}' "$@"; }; ${script}`, process.execPath], { cwd })
  let err = ''
  child.stdout.resume()
  child.stderr.on('data', (chunk: Buffer) => {
    err += chunk.toString()
  })
  const [code] = await once(child, 'close')
  return { code, err }
}

describe("a user's file", () => {
  it('survives run --json *.md, and no lab runs', async () => {
    const { dir, cli, read, write } = afterPass()
    write('first.md', LAB)
    expect(await cli('run --json first.md lab.md')).toMatchObject(refusal('would overwrite first.md'))
    expect(read('first.md')).toBe(LAB)
    expect(existsSync(join(dir, '.splitbrain'))).toBe(false)
  })

  it.each([
    ['run lab.md --report out', 'lab-raft.html'],
    ['run lab.md --repeat 2 --report out', 'index.html'],
    ['join part --report out', 'lab-raft.html'],
  ])('survives %s as out/%s', async (line, name) => {
    const { dir, cli, read, write } = afterPass()
    cpSync(join(dir, 'out'), join(dir, 'part'), { recursive: true })
    write(`out/${name}`, '<p>mine</p>')
    expect(await cli(line)).toMatchObject(refusal('would overwrite'))
    expect(read(`out/${name}`)).toBe('<p>mine</p>')
    expect(existsSync(join(dir, '.splitbrain'))).toBe(false)
  })

  it('a report folder stays whole if join is told to write into it', async () => {
    const { cli, read } = afterPass()
    const files = () => ['result.json', 'junit.xml', 'lab-raft.html'].map((name) => read(`out/${name}`))
    const before = files()
    expect(await cli('join out --report out')).toMatchObject(refusal('an input of this command'))
    expect(files()).toEqual(before)
  })

  it("survives save at the lab's prompt: the protocol even with force", async () => {
    const { cli, read } = afterPass()
    await cli('new --protocol mine.ts')
    const protocol = read('mine.ts')
    await cli('--mode ./mine.ts', 'kill n1\nsave lab.md\nsave mine.ts force\nsave r.xml force\n')
    expect([read('lab.md'), read('mine.ts')]).toEqual([LAB, protocol])
    expect(read('r.xml')).toMatch(/^---/)
  })

  it("survives save at the debugger's prompt, unless it is forced", async () => {
    const { dir, cli, read, write } = afterPass()
    const stored = join(ROOT, 'test/fixtures/releases/ce3c49cf')
    mkdirSync(join(dir, 'stored'))
    copyFileSync(join(stored, 'register.js'), join(dir, 'register.js'))
    const schedule = `# mine\n${readFileSync(join(stored, 'stored/forgets.schedule'), 'utf8')}`
    write('stored/open.schedule', schedule)
    write('week.schedule', 'Monday: Raft')
    for (const name of ['week', 'stored/open'])
      expect(await cli('debug stored/open.schedule', `save ${name}\n`)).toMatchObject(refusal('would overwrite'))
    expect([read('week.schedule'), read('stored/open.schedule')]).toEqual(['Monday: Raft', schedule])
    expect((await cli('debug stored/open.schedule', 'save stored/open force\n')).code).toBe(1)
    expect(read('stored/open.schedule')).toMatch(/^splitbrain schedule/)
  })
})

describe('an earlier pass', () => {
  async function expectNoPass({ cli, read }: ReturnType<typeof afterPass>, exitCode: number): Promise<void> {
    for (const name of ['r.json', 'out/result.json']) expect(JSON.parse(read(name))).toMatchObject({ exitCode, error: expect.any(String) })
    for (const name of ['r.xml', 'out/junit.xml']) expect(parseXml(read(name)).attributes.errors).toBe('1')
    expect((await cli(`join ${passed}/out r.json --report joined`)).code).toBe(3)
    expect(parseXml(read('joined/junit.xml')).attributes.failures).toBe('1')
  }

  it.each([
    ['bad.md', 'ptu'],
    ['lab.md --jobs many', '--jobs'],
  ])('is replaced by the error of run %s', async (words, cause) => {
    const copy = afterPass()
    copy.write('bad.md', LAB.replace('put', 'ptu'))
    expect(await copy.cli(`run ${words} ${REPORTS}`)).toMatchObject(refusal(cause))
    await expectNoPass(copy, 2)
    expect(copy.read('out/lab-raft.html')).toContain(JSON.parse(copy.read('r.json')).error.slice(0, 6))
    expect(copy.read('out/lab-raft.html')).not.toContain('passed')
  })

  it('is gone if the run is killed, and the next run replaces the placeholders', async () => {
    const copy = afterPass()
    copy.write('lab.md', LAB.replace('> put', '> wait 60s\n> put'))
    const child = start(process.execPath, [COMMAND, 'run', 'lab.md', ...REPORTS.split(' ')], { cwd: copy.dir })
    await once(child.stdout, 'data')
    child.kill('SIGKILL')
    await once(child, 'exit')
    await expectNoPass(copy, 3)
    expect(existsSync(join(copy.dir, 'out/lab-raft.html'))).toBe(false)
    copy.write('lab.md', LAB)
    expect((await copy.cli(`run lab.md ${REPORTS}`)).code).toBe(0)
    expect((await copy.cli('join out r.json')).code).toBe(0)
  })

  it.each([
    ['sim --mode ./missing.ts --seeds 1 --json r.json', 'r.json'],
    ['check missing.edn --model kv --report out/lab-raft.html', 'out/lab-raft.html'],
    ['join missing.json --report out', 'out/junit.xml'],
  ])('is replaced by the error of %s', async (line, name) => {
    const { cli, read } = afterPass()
    expect(await cli(line)).toMatchObject(refusal('missing.'))
    expect(read(name)).toContain('missing.')
  })

  it('stays after run --check, which runs nothing', async () => {
    const { cli, read } = afterPass()
    const before = read('r.json')
    expect((await cli(`run lab.md --check ${REPORTS}`)).code).toBe(0)
    expect(read('r.json')).toBe(before)
  })
})

describe('in a shell', () => {
  it('line mode does not pass if head leaves before the input is judged', async () => {
    const script =
      "printf 'put a 1\\nwait 200ms\\nwait 200ms\\nwait 60s\\nexpect healthy\\n' | splitbrain --nodes 1 | head -1; exit $((PIPESTATUS[1]))"
    expect((await inShell(script, afterPass().dir)).code).toBe(4)
  })

  it.runIf(process.platform === 'linux' && process.env.SPLITBRAIN_IMITATE_MACOS === undefined).each(['-n 40', '-v 2000000'])(
    'ulimit %s gives exit code 3 and names the limit',
    async (limit) => {
      const { code, err } = await inShell(`ulimit ${limit}; splitbrain run lab.md`, afterPass().dir)
      expect([code, err]).toEqual([3, expect.stringContaining(`ulimit ${limit.slice(0, 2)}`)])
    },
  )

  it('a lab in place of a command suggests run and play', async () => {
    const { code, err } = await afterPass().cli('lab.md')
    expect([code, err]).toEqual([2, expect.stringMatching(/run lab\.md.*play lab\.md/)])
  })
})
