/** Shrinks a failure of a user's own server through the built command, and reads what a maintainer would get. */
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import MarkdownIt from 'markdown-it'
import { describe, expect, test } from 'vitest'
import { readRecording } from '../../../../src/chaos/minimise/recording/recording.ts'
import { skipIfStalled } from '../../../stalls.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const LONG = { timeout: 400_000 }
const LAB = '---\nmode: ./service.yaml\n---\n~~~lab\n> put city "<b>Oslo" timeout=30s\n> restart n1\n~~~\n'
const COMMENTED = '# was hush-above\ncheck: # hush-key\n  - linearizable # hush-item\n  - nothing-lost\n\n# env: { OLD: hush-below }\n'
const run = (dir, line) => runBuilt(line.split(' '), '', dir)

async function failedRun(context, lab = LAB) {
  const dir = freshFolder()
  cpSync(join(ROOT, 'test/fixtures/forgetful'), dir, { recursive: true })
  appendFileSync(join(dir, 'service.yaml'), COMMENTED)
  writeFileSync(join(dir, 'lab.md'), lab)
  const { code, out, err } = await run(dir, 'run lab.md --json -')
  skipIfStalled(JSON.parse(out).suites[0], context)
  expect(code, err).toBe(1)
  return { dir, folder: realpathSync(join(dir, '.splitbrain/latest')) }
}

describe.runIf(process.platform === 'linux')('a failure of a service', LONG, () => {
  test('becomes a lab that runs from a copy of the project, and a masked bug report', { tags: 'deep' }, async (context) => {
    const { dir, folder } = await failedRun(context)
    const { code, out, err } = await run(dir, 'minimise')
    expect(code, out + err).toBe(0)
    expect(readdirSync(join(dir, '.splitbrain/runs'))).toHaveLength(1)
    const [original, ...replays] = new Set(readFileSync(join(dir, 'folders.txt'), 'utf8').trim().split('\n'))
    expect(Math.max(...replays.map(({ length }) => length))).toBeLessThanOrEqual(original.length)

    const report = readFileSync(join(folder, 'bug-report.md'), 'utf8')
    const tokens = new MarkdownIt({ html: true }).parse(report, {})
    const [quoted, prose] = ['fence', 'inline'].map((type) =>
      tokens.flatMap((token) => (token.type === type ? token.content : [])).join('\n'),
    )
    for (const text of [
      'forgetful 1.2',
      'memory=volatile',
      readFileSync(join(folder, 'minimal.md'), 'utf8'),
      '<b>Oslo',
      'for SECRET\n',
      'n1   ```\n',
      'n1   # heading',
    ])
      expect(quoted).toContain(text)
    expect(prose).not.toMatch(/Oslo|heading/)
    expect([report.includes('hush'), report.includes(realpathSync(dir))]).toEqual([false, false])

    expect(quoted).toMatch(/^addresses +n1 127\.[\d.]+ .*127\.[\d.]+/m)
    expect(quoted).toMatch(/put city .* n1 +ok$/m)
    const lines = [...quoted.matchAll(/^ *([\d.]+) ms {2}(\w+) /gm)]
    const times = lines.map(([, ms]) => Number(ms))
    expect(times).toEqual(times.toSorted((a, b) => a - b))
    expect(lines.map(([, , source]) => source)).toEqual(expect.arrayContaining(['lab', 'c0', 'n1']))

    const elsewhere = freshFolder()
    cpSync(join(folder, 'bug-report'), elsewhere, { recursive: true })
    for (const name of readdirSync(elsewhere)) expect(readFileSync(join(elsewhere, name), 'utf8'), name).not.toContain('hush')
    expect(readFileSync(join(elsewhere, 'service.yaml'), 'utf8')).toContain('env: { ADMIN_TOKEN: SECRET }')
    expect((await run(elsewhere, 'run minimal.md')).code).toBe(1)

    const copy = freshFolder()
    cpSync(dir, copy, { recursive: true, verbatimSymlinks: true })
    rmSync(join(dir, 'service.yaml'))
    cpSync(join(folder, 'minimal.md'), join(copy, 'kept.md'))
    for (const lab of ['.splitbrain/latest/minimal.md', 'kept.md']) expect((await run(copy, `run ${lab}`)).code, lab).toBe(1)
  })

  test('gets a folder with the program that the service shares with another folder', { tags: 'deep' }, async () => {
    const parent = freshFolder()
    const dir = join(parent, 'service')
    cpSync(join(ROOT, 'test/fixtures/forgetful'), join(parent, 'shared'), { recursive: true })
    cpSync(join(parent, 'shared/service.yaml'), join(dir, 'service.yaml'))
    writeFileSync(join(dir, 'service.yaml'), readFileSync(join(dir, 'service.yaml'), 'utf8').replaceAll('./store', '../shared/store'))
    writeFileSync(join(dir, 'lab.md'), LAB)
    await run(dir, 'run lab.md --minimise')
    const elsewhere = freshFolder()
    cpSync(join(realpathSync(join(dir, '.splitbrain/latest')), 'bug-report'), elsewhere, { recursive: true })
    const { code, err } = await run(elsewhere, 'run minimal.md')
    expect([code, existsSync(join(elsewhere, 'shared/store.mjs'))], err).toEqual([1, true])
  })

  test('is called a lost write if the final reads miss the write too', async (context) => {
    const { dir, folder } = await failedRun(context, LAB.replace('n1\n', 'n1\n> get city timeout=30s\n*\n'))
    expect((await run(dir, 'minimise')).code).toBe(0)
    const report = readFileSync(join(folder, 'bug-report.md'), 'utf8')
    expect([report.includes('nothing-lost: Lost write'), report.includes('Stale read')]).toEqual([true, false])
  })

  test('of an application is shrunk with the real value of a masked variable', { tags: 'deep' }, async () => {
    const dir = freshFolder()
    cpSync(join(ROOT, 'test/fixtures/forgetful'), dir, { recursive: true })
    const app = `app: { start: 'test "$JWT_SECRET" = hush-jwt-1 && sleep 600', ready: none, env: { JWT_SECRET: hush-jwt-1 } }`
    writeFileSync(join(dir, 'lab.md'), LAB.replace('\n---', `\n${app}\n---`))
    expect((await run(dir, 'run lab.md')).code).toBe(1)
    const { code, out, err } = await run(dir, 'minimise')
    const [lab, report] = ['minimal.md', 'bug-report.md'].map((name) => readFileSync(join(dir, '.splitbrain/latest', name), 'utf8'))
    expect([code, ...[lab, report, out].map((text) => text.includes('hush-jwt-1'))], out + err).toEqual([0, false, false, false])
  })

  test('is replayed with the real text of a masked command', async (context) => {
    const { folder } = await failedRun(context, LAB.replace('> restart', '> exec true --password hush-exec-1\n*\n> restart'))
    const { steps } = await readRecording(folder)
    expect(readFileSync(join(folder, 'events.jsonl'), 'utf8')).not.toContain('hush-exec-1')
    expect(steps.flatMap(({ command }) => command.words)).toContain('true --password hush-exec-1')
  })

  test('is an error with the log if no replay starts', { tags: 'deep' }, async (context) => {
    const { dir, folder } = await failedRun(context)
    writeFileSync(join(dir, 'broken'), '')
    const { code, err } = await run(dir, 'minimise')
    expect([code, err.includes('the licence has expired'), existsSync(join(folder, 'minimal.md'))], err).toEqual([3, true, false])
  })
})
