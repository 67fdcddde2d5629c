/** A teacher's way with a challenge, through the built command: `new`, `run`, `page` and `mark`. */

import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { beforeAll, expect, it, vi } from 'vitest'
import { linkOf } from '../../../src/browser-lab/run/link.ts'
import { readAnswerKey } from '../../../src/marking/answer-key.ts'
import { replaySimulatedAttacks } from '../../../src/simulated-lab/thread-pool.ts'
import { deepOnly } from '../../depth.ts'
import { start } from '../../start.ts'
import { COMMAND, freshFolder, refusal, runBuilt } from '../built-cli-runner.ts'
import { withChallenge } from '../course/challenge-student.ts'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 })

const WIN = ['partition n1 | n2 n3', 'put door locked via=n2', 'get door via=n1']
const SOLVED = [...WIN, 'set r=2']
const MARK = ['mark', 'class', '--key', 'level.md', '--csv', 'marks.csv', '--separator', 'tab']
let key: string
let page: { build: string; files: Record<string, string> }
let saved: string

function folderWith(files) {
  const dir = freshFolder()
  for (const [name, content] of Object.entries<string | Buffer>(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true })
    writeFileSync(join(dir, name), content)
  }
  return dir
}

function classOf(files, level = key) {
  return folderWith({ 'level.md': level, ...Object.fromEntries(Object.entries(files).map(([name, text]) => [`class/${name}`, text])) })
}

function url(lines, lesson = 'level', build = page.build) {
  const inputs = lines.map((line) => ({ type: 'do', atMs: 0, line }))
  return `https://example.org/lab.html#${linkOf({ setup: { lesson }, inputs, untilMs: 20, origin: { build, hash: 'a'.repeat(16) } })}`
}

/** `points` has each student's points for the attack and the repair, with `?` for no mark. */
async function mark(dir, ...flags) {
  const { code } = await runBuilt([...MARK, ...flags], '', dir)
  const [head, ...lines] = readFileSync(join(dir, 'marks.csv'), 'utf8')
    .split('\r\n')
    .filter(Boolean)
    .map((line) => line.split('\t'))
  const rows = lines.map((cells) => Object.fromEntries(head.map((name, at) => [name, cells[at]])))
  const points: Record<string, string> = {}
  for (const row of rows) points[row.student] = `${points[row.student] ?? ''}${row.result === 'not marked' ? '?' : ''}${row.points}`
  return { code, points, of: (student) => rows.filter((row) => row.student === student) }
}

beforeAll(async () => {
  const { dir } = await runBuilt(['new', '--challenge', 'level.md'])
  key = readFileSync(join(dir, 'level.md'), 'utf8')
  writeFileSync(join(dir, 'level.md'), key.replace(/```lab todo \w+\n/g, '$&> # secret\n'))
  expect(await runBuilt(['page', 'level.md', '--blank'], '', dir)).toMatchObject({ code: 0, err: '' })
  const [, data] = /id="page-content"[^>]*>([^<]*)/.exec(readFileSync(join(dir, 'splitbrain.html'), 'utf8')) ?? []
  page = JSON.parse(String(gunzipSync(Buffer.from(data, 'base64'))))
  expect((await runBuilt(['mark', '--blank', 'level.md'], '', dir)).out).toBe(page.files['labs/level.md'])
  writeFileSync(join(dir, 'handout.md'), page.files['labs/level.md'])
  await withChallenge(join(dir, 'handout.md'), ({ type }) => type(...SOLVED, `save ${join(dir, 'saved.md')}`))
  saved = readFileSync(join(dir, 'saved.md'), 'utf8')
})

it('starts a challenge that passes a strict run', { tags: 'deep' }, async () => {
  expect(await runBuilt(['run', '--strict', 'level.md'], '', classOf({}))).toMatchObject({ code: 0, err: '' })
})

it('leaves the solution out of a blank page', () => {
  expect(JSON.stringify(page.files)).not.toMatch(/secret|partition n3|reset r=2|\\nopen\\n/)
})

it('takes links and labs as students hand them in, and keeps the best result', async () => {
  const link = url(SOLVED)
  const files = {
    'notepad.txt': Buffer.from(`\ufeffMine: <${link}>.\r\n`, 'utf16le'),
    'windows.url': `[InternetShortcut]\r\nURL=${link}\r\n`,
    'moodle/online.html': `<a href="${link.replaceAll('&', '&amp;')}">${link.slice(0, 60)}…</a>`,
    'safari.webloc': Buffer.from(`bplist00\xd1\x01\x02SURL_\x10\xf0${link}\x08\x0b\x0f\0\0\0`, 'latin1'),
    'several.md': `[1](${url(['heal'], 'other')}), [2](${url(['partition n2 | rest'])}), [3](${link}).`,
    'older.txt': url(SOLVED, 'level', '0.0.1-0'),
    'wanders.txt': url(['hint', 'pt x', 'save a.md', 'report a.html', 'quit', 'heal', ...SOLVED, 'set r=3', 'reset', ...WIN, 'undo']),
    'saved.md': saved,
    'pasted.md': saved.replaceAll('# ', '#\u00a0'),
    'typed.md': key,
  }
  const dir = classOf(files)
  const { code, points, of } = await mark(dir, url([...Array(400).fill('status'), ...SOLVED]))
  expect(Object.values(points)).toEqual(Array(11).fill('21'))
  expect(of('wanders')[0].runs).toContain('3 moves')
  expect(code).toBe(0)
  expect(readdirSync(dir).sort()).toEqual(['class', 'level.md', 'marks.csv'])
})

it("believes only the moves and the repair, under the key's rules", async () => {
  const { code, points, of } = await mark(
    classOf({
      'settings.md': saved.replace('w: 2', 'w: 1').replace(WIN[0], 'partition n2 | n1 n3'),
      'wipe.md': saved.replace(WIN[0], 'wipe all'),
      'goal.md': saved.replace(WIN[0], 'heal').replace('not linearizable', 'linearizable'),
      'unoffered.txt': url([...WIN, 'set r=2 w=2']),
      'unavailable.txt': url([...WIN, 'set r=3']),
      'blank.md': page.files['labs/level.md'],
    }),
  )
  expect(points).toEqual({ settings: '00', wipe: '00', goal: '00', unoffered: '20', unavailable: '20', blank: '00' })
  expect(of('wipe')[0].failed).toContain('wipe all')
  expect(of('unoffered')[1].failed).toContain('r=2 w=2')
  expect(code).toBe(0)
})

it("gives nothing for a repair that stops only the student's attack", async () => {
  const level = key.replace('w: 2', 'w: 1').replace('repair: w=1,3', 'repair: w=2 r=1,2').replace('reset r=2', 'reset r=2 w=2')
  const lines = ['partition n1 | n2 n3', 'put door locked via=n1', 'get door via=n2', 'set r=1 w=2']
  // A blank page accepts both of Bob's repairs, and names the later one as his choice.
  const { points, of } = await mark(classOf({ 'ada.txt': url(lines), 'bob.txt': url(lines.toSpliced(3, 0, 'set r=2 w=2')) }, level))
  expect(points).toEqual({ ada: '20', bob: '20' })
  expect(of('ada')[1].failed).toContain('known attack')
})

it('judges one repair, alike in a link and a saved lab, and counts the tries', { tags: 'deep' }, async () => {
  const [curious, guesses] = [
    [...SOLVED, 'set r=3'],
    [...WIN, 'set r=3', 'set w=1', 'set r=3', 'set r=2'],
  ]
  const dir = classOf({
    'curious-link.txt': url(curious),
    'guesses-link.txt': url(guesses),
    'lists.md': key.replace('> reset r=2', '> reset r=2\n> reset r=3'),
    'none.txt': url(WIN),
  })
  for (const [name, lines] of Object.entries({ curious, guesses }))
    await withChallenge(join(dir, 'level.md'), ({ type }) => type(...lines, `save ${join(dir, 'class', `${name}-lab.md`)}`))
  const { points, of } = await mark(dir)
  const cellsOf = (student) => of(student).map((row) => [row.points, row.splitbrain_tries, row.splitbrain_first_try_points].join())
  expect(Object.fromEntries(Object.keys(points).map((student) => [student, cellsOf(student)]))).toEqual({
    'curious-lab': ['2,,2', '1,2,1'],
    'curious-link': ['2,,2', '1,2,1'],
    'guesses-lab': ['2,,2', '1,3,0'],
    'guesses-link': ['2,,2', '1,3,0'],
    lists: ['2,,2', '0,2,1'],
    none: ['2,,2', '0,0,0'],
  })
})

it('tells the teacher who asked for the solution', { tags: 'deep' }, async () => {
  const dir = classOf({ 'link.txt': url(['solution', ...WIN]), 'own.txt': url(WIN) })
  await withChallenge(join(dir, 'level.md'), ({ type }) => type('solution', ...WIN, `save ${join(dir, 'class', 'lab.md')}`))
  const { points, of } = await mark(dir)
  expect(points).toEqual({ lab: '20', link: '20', own: '20' })
  expect(['lab', 'link', 'own'].map((student) => of(student)[0].runs.includes('solution'))).toEqual([true, true, false])
})

it('gives no mark for what it cannot replay, and continues the table with --lesson', { tags: 'deep' }, async () => {
  const dir = classOf({
    'cut.txt': url(SOLVED).slice(0, -5),
    'bare.txt': 'https://example.org/#lesson=level',
    'free.txt': url(SOLVED).replace('lesson=level', 'mode=dynamo'),
    'other.txt': url(SOLVED, 'week2/level'),
    'title.md': saved.replace('My first', 'Another').replace(WIN[0], 'heal'),
    'older.txt': url(['heal'], 'level', '0.0.1-0'),
    'word.docx': 'PK',
  })
  const { code, points } = await mark(dir)
  expect([code, ...Object.values(points)]).toEqual([3, ...Array(7).fill('??')])
  expect((await mark(dir, '--lesson', 'week2/level')).points).toEqual({ ...points, other: '21' })
})

it('gives no points for an undecided goal', { tags: 'deep' }, async () => {
  const level = key.replace('> put door open w=3', '> wait 1s').replace('\nopen\n', '\n')
  expect((await mark(classOf({ 'ada.txt': url(['heal']) }, level))).points).toEqual({ ada: '00' })
})

const ENDLESS = [...WIN, 'reset', ...Array(29).fill('heal'), ...Array(900).fill(['heal', 'undo']).flat(), 'reset', ...SOLVED]

it('stops at the limit on the work, and keeps what was won before', { tags: 'deep' }, async () => {
  const baseDir = classOf({})
  const { source } = readAnswerKey(join(baseDir, 'level.md'))
  // The five moves alone are within the limit, so the undos must count too.
  const games = [{ from: 'link', lines: [...WIN, 'undo', WIN[2], 'undo', WIN[2], 'set r=2'] }]
  const result = await replaySimulatedAttacks({ source, games, baseDir, maxSteps: 8 }, new AbortController().signal)
  expect(result).toMatchObject({ attack: { passed: true }, repair: { passed: null } })
})

it('marks shards', { tags: 'deep' }, async () => {
  const { points } = await mark(classOf({ 'ada.txt': url(WIN), 'bob.txt': url(WIN) }), '--shard', '2/2')
  expect(points).toEqual({ bob: '20' })
})

it('leaves no folder and no false mark after ctrl-C', { tags: 'deep' }, async () => {
  const [cwd, TMPDIR] = [classOf({ 'ada.txt': url(WIN), 'bob.txt': url(ENDLESS) }), freshFolder()]
  const child = start(process.execPath, [COMMAND, ...MARK], { cwd, env: { ...process.env, TMPDIR } })
  await once(child.stdout, 'data')
  expect(readdirSync(TMPDIR).join()).toContain('replays')
  child.kill('SIGINT')
  await once(child, 'close')
  expect(readdirSync(TMPDIR).join()).not.toContain('replays')
  expect(readFileSync(join(cwd, 'marks.csv'), 'utf8')).not.toContain('bob')
})

it.each([
  ['loses', () => key.replace('get door via=n3', 'get door via=n1'), 'no win'],
  ...deepOnly(['has a wrong repair', () => key.replace('reset r=2', 'reset r=3'), 'its own repair']),
  ['is a handout', () => page.files['labs/level.md'], 'no move'],
])('refuses a key that %s', async (_, level, cause) => {
  const result = await runBuilt(MARK, '', classOf({ 'ada.md': saved }, level()))
  expect(result).toMatchObject(refusal(cause))
  expect(existsSync(join(result.dir, 'marks.csv'))).toBe(false)
})

it.each([
  ['loses', () => key.replace('get door via=n3', 'get door via=n1'), refusal('no win')],
  ...deepOnly(['has a wrong repair', () => key.replace('reset r=2', 'reset r=3'), refusal('its own repair')]),
  ['is a handout', () => page.files['labs/level.md'], { code: 0 }],
])('packs a challenge unless its own solution fails: one that %s', async (_, level, wanted) => {
  const result = await runBuilt(['page', 'level.md', '--blank'], '', classOf({}, level()))
  expect(result).toMatchObject(wanted)
  expect(existsSync(join(result.dir, 'splitbrain.html'))).toBe(wanted.code === 0)
})

it.each([
  [...MARK, '--seeds', '3'],
  [...MARK, '--patience', '2'],
  ['mark', 'class', '--key', 'level.md', '--gradescope', 'results.json'],
  ['mark', 'class', '--key', 'paxos', '--csv', '-', '--lesson', 'level'],
  ['new', '--autograder', 'level.md'],
  ['new', '--challenge', '--protocol', 'a.md'],
])('refuses what does not fit a challenge (%#)', async (...args) => {
  expect(await runBuilt(args, '', classOf({ 'ada.md': saved }))).toMatchObject({ code: 2, err: expect.stringContaining('challenge') })
})
