import { appendFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { fence, papers } from '../../marking/submission-fixtures.ts'
import { start } from '../../start.ts'
import { eventually } from '../../wait.ts'
import { COMMAND, refusal, runBuilt } from '../built-cli-runner.ts'
import { leftAfter, mark } from '../process-finder.ts'
import { openSession } from '../pseudo-terminal.ts'

const DEEP = { tags: 'deep' }

const lab = (mode, ...lines) => `---\nmode: ${mode}\nnodes: 1\n---\n# A lab\n${fence('lab', ...lines)}`
const reading = (city, mode = 'raft') => lab(mode, '> put city Oslo timeout=20s', '> get city timeout=20s', city)
const SLOW_LAB = lab('raft', '> wait 50s')

const PROTOCOL = `import { applyOp, protocol } from 'splitbrain/protocol'
import { place } from './lib/place'
const p = protocol()
const n = p.role({ [place]: { values: {} } }, { request: (me, op) => me.reply(op, applyOp(me[place].values, op)) })
export default p.define({ roles: { n }, nodes: 1 })`
const placeIs = (place) => `export const place = '${place}'`

function watch(line, cwd, env = process.env) {
  const child = start(process.execPath, [COMMAND, ...line.split(' ')], { cwd, env })
  onTestFinished(async () => {
    child.kill()
    await child.result
  })
  let output = ''
  let runs = 0
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += data))
  const statuses = () => [...output.matchAll(/WATCH {2}(.*);/g)].map(([, status]) => status)
  return {
    child,
    reruns: () => output.match(/(?<=RERUN {2})\S+/g),
    ran: () => JSON.parse(readFileSync(join(cwd, 'out.json'), 'utf8')).suites.map(({ file }) => file),
    /** Saves by a rename, as many editors do. */
    save(name, text) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true })
      writeFileSync(join(cwd, 'draft'), text)
      renameSync(join(cwd, 'draft'), join(cwd, name))
    },
    async ends(status) {
      await eventually(() => expect(statuses().length, output).toBeGreaterThan(runs), 20)
      expect(statuses()[runs++], output).toContain(status)
    },
  }
}

const nodeStarts = (marked) => eventually(() => expect([...marked.living().values()].join()).toContain('node-raft'), 20)
const expectNoProcess = async (marked) => expect(await leftAfter(() => [...marked.living().values()], 20_000)).toEqual([])

test('sim follows an import that is missing, broken, wrong and then right', { tags: 'deep' }, async () => {
  const sim = watch('sim --watch --mode ./p.ts --seeds 1..8 --jobs 1', papers({ 'p.ts': PROTOCOL }))
  await sim.ends('error')
  sim.save('lib/place.ts', 'export const = ')
  await sim.ends('error')
  sim.save('lib/place.ts', placeIs('memory'))
  await sim.ends('failed')
  sim.save('lib/place.ts', placeIs('disk'))
  await sim.ends('passed')
})

test('sim follows a chain of `extends` in a tsconfig, also to a file that is missing', { tags: 'deep' }, async () => {
  const aliasOf = (place) => JSON.stringify({ compilerOptions: { paths: { '@place': [`../lib/${place}.ts`] } } })
  const cwd = papers({
    'p.ts': PROTOCOL.replace('./lib/place', '@place'),
    'lib/disk.ts': placeIs('disk'),
    'lib/memory.ts': placeIs('memory'),
    'tsconfig.json': '{ "extends": "./config/shared" }',
    'config/shared.json': '{ "extends": ["./base.json"] }',
  })
  const sim = watch('sim --watch --mode ./p.ts --seeds 1..8 --jobs 1', cwd)
  await sim.ends('error')
  sim.save('config/base.json', aliasOf('disk'))
  await sim.ends('passed')
  sim.save('config/base.json', aliasOf('memory'))
  await sim.ends('failed')
})

test('run repeats only the affected labs, and remembers the failures of others', async () => {
  const cwd = papers({ 'own.md': reading('Oslo', './p.ts'), 'p.ts': PROTOCOL, 'lib/place.ts': placeIs('disk') })
  const run = watch('run -w . --json out.json', cwd)
  await run.ends('passed')
  run.save('README.md', '# Notes')
  run.save('more/new.md', reading('Bergen'))
  await run.ends('failed')
  expect(run.ran()).toEqual(['more/new.md'])
  run.save('lib/place.ts', placeIs('memory'))
  await run.ends('more/new.md')
  expect(run.ran()).toEqual(['own.md'])
  rmSync(join(cwd, 'more'), { recursive: true })
  await run.ends('passed')
  expect(run.reruns()).toEqual(['more/new.md', 'lib/place.ts', 'more/new.md'])
})

test('a lab keeps the seed that failed until it passes', DEEP, async () => {
  const dir = papers({ 'a.md': reading('Bergen') })
  const run = watch('run -w a.md --json out.json', dir)
  const seeds = []
  for (const [status, next] of [
    ['failed', 'Turku'],
    ['failed', 'Oslo'],
    ['passed', 'Bergen'],
    ['failed', 'Bergen'],
  ]) {
    await run.ends(status)
    seeds.push(JSON.parse(readFileSync(join(dir, 'out.json'), 'utf8')).suites[0].seed)
    run.save('a.md', reading(next))
  }
  expect(seeds.map((seed) => seed === seeds[0])).toEqual([true, true, true, false])
})

test('the files that a run writes start no further run', DEEP, async () => {
  const cwd = papers({ 'a.md': reading('Bergen') })
  const run = watch('run -w . --update --json out.json --report report', cwd)
  await run.ends('passed')
  expect(readFileSync(join(cwd, 'a.md'), 'utf8')).toBe(reading('Oslo'))
  run.save('b.md', reading('Oslo'))
  await run.ends('passed')
  expect([run.reruns(), run.ran()]).toEqual([['b.md'], ['b.md']])
})

test('a change restarts a run, with the labs that it had not reached', DEEP, async () => {
  const marked = mark()
  const run = watch('run -w . --json out.json', papers({ 'a.md': SLOW_LAB, 'b.md': reading('Oslo') }), marked.env)
  await nodeStarts(marked)
  run.save('a.md', reading('Oslo'))
  await run.ends('passed')
  expect(run.ran()).toEqual(['a.md', 'b.md'])
})

test('a schedule runs again when its protocol changes', DEEP, async () => {
  const cwd = papers({ 'p.ts': PROTOCOL, 'lib/place.ts': placeIs('memory') })
  await runBuilt('sim --mode ./p.ts --seeds 1..8 --save lost.schedule'.split(' '), '', cwd)
  const both = [watch('run -w .', cwd), watch('sim -w --schedule lost.schedule', cwd)]
  for (const one of both) await one.ends('failed')
  both[0].save('lib/place.ts', placeIs('disk'))
  for (const one of both) await one.ends('passed')
})

test('a service file and the programs that it names are watched', DEEP, async () => {
  const { env } = mark()
  const cwd = papers({ 'a.md': reading('Oslo', './service.yaml') })
  await runBuilt(['new', '--service', 'service.yaml'], '', cwd)
  const run = watch('run -w a.md', cwd, env)
  await run.ends('passed')
  for (const name of ['service.yaml', 'service-server.mjs']) {
    appendFileSync(join(cwd, name), '\n')
    await run.ends('passed')
  }
})

for (const [signal, code] of Object.entries({ SIGKILL: undefined, SIGINT: 130, SIGTERM: 143, SIGHUP: 129 }))
  test(`${signal} leaves no process`, signal === 'SIGKILL' ? {} : DEEP, async () => {
    const marked = mark()
    const { child } = watch('run -w a.md', papers({ 'a.md': SLOW_LAB }), marked.env)
    await nodeStarts(marked)
    child.kill(signal)
    await expectNoProcess(marked)
    expect((await child.result).exitCode).toBe(code)
  })

test('a closed terminal leaves no process', DEEP, async () => {
  const marked = mark()
  const session = openSession(papers({ 'a.md': SLOW_LAB }), ['run', '-w', '.'], undefined, marked.env)
  await nodeStarts(marked)
  session.end()
  await expectNoProcess(marked)
})

test('the keys run what failed, run all, and quit with the terminal restored', DEEP, async () => {
  const session = openSession(papers({ 'a.md': reading('Oslo'), 'b.md': reading('Bergen') }), ['run', '-w', '.'])
  onTestFinished(() => session.end())
  await session.sees(/WATCH/)
  session.type('f')
  await session.sees(/RERUN.*WATCH/s)
  expect(session.text().split('RERUN')[1]).not.toContain('a.md')
  session.type('\r')
  await session.sees(/RERUN {2}all.*a\.md.*WATCH/s)
  session.type('q')
  await session.sees(/left 1\b/)
  expect(session.settings('after')).toBe(session.settings('before'))
})

test.each([
  ['run -w', 'needs a lab file'],
  ['run -w . --failed', 'with --failed'],
  ['run -w -', 'standard input'],
  ['run -w smoke --jbos 2', '--jbos'],
  ['sim -w', '--seeds'],
])('%s is refused', async (line, cause) => {
  expect(await runBuilt(line.split(' '))).toMatchObject(refusal(cause))
})
