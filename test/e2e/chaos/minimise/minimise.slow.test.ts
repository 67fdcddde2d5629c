/** Shrinks failed runs through the built command, and runs the labs that come out. */
import { existsSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'
import { openSession, processesOf } from '../../pseudo-terminal.ts'

const LONG = { timeout: 400_000 }
const exitCode = async (dir, line, input = '') => (await runBuilt(line.split(' '), input, dir)).code
const latestOf = (dir) => realpathSync(join(dir, '.splitbrain/latest'))
const commandsIn = (file) => readFileSync(file, 'utf8').match(/(?<=^> ).*/gm)

const STALE_READ = `---
mode: dynamo
nodes: 3
seed: 1
w: 2
r: 1
checks: linearizable
---
~~~lab
> put other 1
> put seat free w=3
> sleep n2 for=300ms
> clock n1 +5s
> wait 500ms
> partition n1 n2 | n3
> put seat Ada via=n1
> get other via=n1
> get seat via=n3
~~~
`

async function failedRun() {
  const dir = freshFolder()
  writeFileSync(join(dir, 'lab.md'), STALE_READ)
  const { code, out } = await runBuilt(['run', 'lab.md', '--simulated'], '', dir)
  expect([code, out]).toEqual([1, expect.stringMatching(/ minimise \.splitbrain\/runs\//)])
  return { dir, folder: latestOf(dir) }
}

test('the example of the guide on shrinking gives the lab that it shows, which fails with the bug and passes without it', {
  ...LONG,
  tags: 'deep',
}, async () => {
  const [, line, shown] = /^\$ splitbrain (chaos .* --minimise)\n…\n([\s\S]*?\n```\n)/m.exec(
    readFileSync('docs/guides/minimise.md', 'utf8'),
  )
  const dir = freshFolder()
  // The longer limit keeps a slow machine from ending the work early.
  const { code, out } = await runBuilt(`${line} --minimise-time 5m --json -`.split(' '), '', dir)
  const folder = join(dir, JSON.parse(out).suites[0].folder)
  const lab = join(folder, 'minimal.md')
  expect([code, readdirSync(join(dir, '.splitbrain/runs')).filter((name) => name.includes('replays'))]).toEqual([1, []])
  expect([latestOf(dir), readFileSync(lab, 'utf8')]).toEqual([realpathSync(folder), shown])
  expect(commandsIn(lab).join('\n')).not.toMatch(/^load|^chaos|\bn\d/m)
  expect(commandsIn(lab).at(-1)).toMatch(/^get /)
  expect(await exitCode(dir, `run ${lab} --simulated --seed 99`)).toBe(1)
  expect(await exitCode(dir, `run ${lab} --simulated --set bug=none`)).toBe(0)
})

test('a run folder is shrunk afterwards, and the lab and its result stay as they are', { ...LONG, tags: 'deep' }, async () => {
  const { dir, folder } = await failedRun()
  const result = readFileSync(join(folder, 'result.json'), 'utf8')
  expect(await exitCode(dir, 'minimise --minimise-time 5m')).toBe(0)
  expect(commandsIn(join(folder, 'minimal.md')).join('\n')).not.toMatch(/other|sleep|clock/)
  expect([readFileSync(join(dir, 'lab.md'), 'utf8'), readFileSync(join(folder, 'result.json'), 'utf8')]).toEqual([STALE_READ, result])
  expect(await exitCode(dir, `run ${folder}/minimal.md --simulated`)).toBe(1)
  expect(await exitCode(dir, `run ${folder}/minimal.md --simulated --set r=2`)).toBe(0)
})

test('a run folder without the fields of today is shrunk too', { ...LONG, tags: 'deep' }, async () => {
  const { dir, folder } = await failedRun()
  const isNew = (name) => ['sides', 'faultId', 'ends', 'rule'].includes(name)
  const events = readFileSync(join(folder, 'events.jsonl'), 'utf8').trim().split('\n')
  // Such a folder has no header either.
  const earlier = events.slice(1).map((line) => JSON.stringify(JSON.parse(line, (name, value) => (isNew(name) ? undefined : value))))
  writeFileSync(join(folder, 'events.jsonl'), `${earlier.join('\n')}\n`)
  writeFileSync(join(folder, 'result.json'), readFileSync(join(folder, 'result.json'), 'utf8').replaceAll('"kind"', '"other"'))
  expect(await exitCode(dir, 'minimise --minimise-time 5m')).toBe(0)
  expect(commandsIn(join(folder, 'minimal.md')).join('\n')).not.toMatch(/other|sleep|clock/)
})

test('a check with "for" ends at the first violation, and otherwise takes its time', { ...LONG, tags: 'deep' }, async () => {
  const steps = '> load start keys=1 mix=put:50,get:50 rate=30/s\n> expect linearizable for 10s\n'
  const outcomeWith = async (mode) => {
    const lab = `---\nmode: ${mode}\nseed: 1\n---\n~~~lab\n${steps}~~~\n`
    const { code, out } = await runBuilt(['run', '-', '--simulated', '--json', '-'], lab, freshFolder())
    const { passed, ms } = JSON.parse(out).suites[0].cases[0].commands[1]
    return { code, passed, hasTakenItsTime: ms >= 10_000 }
  }
  expect(await outcomeWith('dynamo')).toEqual({ code: 1, passed: false, hasTakenItsTime: false })
  expect(await outcomeWith('raft')).toEqual({ code: 0, passed: true, hasTakenItsTime: true })
})

test('a failure that does not come back gives no lab', LONG, async () => {
  const { dir, folder } = await failedRun()
  const events = join(folder, 'events.jsonl')
  writeFileSync(events, readFileSync(events, 'utf8').replace('"r":"1"', '"r":"2"'))
  expect([await exitCode(dir, 'minimise --minimise-time 5m'), existsSync(join(folder, 'minimal.md'))]).toEqual([4, false])
})

test('ctrl-c leaves the best lab so far, and no process', { ...LONG, tags: 'deep' }, async () => {
  const { dir, folder } = await failedRun()
  const session = openSession(dir, ['minimise', '--minimise-time', '5m'])
  onTestFinished(() => session.end())
  await session.sees(/\d+ commands: /)
  session.type('\x03')
  // The signal ends the session's shell too, so it reports no exit code.
  await session.sees(/interrupted.*again /s)
  expect(processesOf(dir)).toEqual([])
  expect(await exitCode(dir, `run ${folder}/minimal.md --simulated`)).toBe(1)
})

test('the record of a run has the options, the nodes and the end of each fault', async () => {
  const dir = freshFolder()
  const faults = ['sleep n2 for=300ms', 'wait 1s', 'let x = n3', 'clock $x +5s', 'link $x | rest delay=5ms', 'powercut $x torn']
  await exitCode(dir, '--nodes 3 --simulated', faults.join('\n'))
  const events = readFileSync(join(latestOf(dir), 'events.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  const changes = events.filter(({ type }) => ['fault', 'undone'].includes(type))
  expect(changes.map(({ resolved, command }) => resolved ?? command)).toEqual([
    ...['sleep n2', 'wake n2', 'clock n3 +5s', 'link n3 | n1 n2 delay=5ms', 'powercut n3 torn'],
  ])
  expect(changes).toMatchObject([{ faultId: 1 }, { ends: [1] }, { nodes: ['n3'] }, { sides: [['n3'], ['n1', 'n2']] }, { faultId: 4 }])
})

describeWith('redis', 'real servers', () => {
  test('a lost write of Redis shrinks to one fault in real time', { tags: 'deep' }, async () => {
    const dir = freshFolder()
    const steps = ['load start clients=4 keys=2 mix=append:100 rate=40/s', 'link n2 | n3 delay=20ms', 'wait 500ms', 'link clear']
    const split = ['partition n1 l1 l2 | n2 n3 l3 l4', 'expect primary != n1 within 30s', 'wait 2s', 'heal', 'wait 1s']
    writeFileSync(join(dir, 'lab.md'), `---\nmode: redis\npreset: fast\n---\n~~~lab\n> ${[...steps, ...split].join('\n> ')}\n~~~\n`)
    expect(await exitCode(dir, 'run lab.md --minimise')).toBe(1)
    const faults = commandsIn(join(latestOf(dir), 'minimal.md')).filter((command) => /^(?:partition|link) /.test(command))
    expect(faults).toEqual([expect.stringMatching(/^partition (?:[cl]\d+ )*primary /)])
  })
})
