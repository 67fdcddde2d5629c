import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { roundOf } from '../../../src/chaos/rounds/round.ts'
import { roundLab } from '../../../src/chaos/rounds/round-lab.ts'
import { drawSwarm } from '../../../src/lab/nemesis/auto/swarm.ts'
import { systemLimitsOf } from '../../../src/lab/nemesis/auto/system-limits.ts'
import { optionsFromSettings } from '../../../src/lab/run/options-from-settings.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { MODE_NAMES } from '../../../src/modes/mode-table.ts'
import { FAULT_KINDS } from '../../../src/protocol/mode-chaos.ts'
import { loadLabs } from '../../../src/runner/lab-loader.ts'
import { everyNth, quickOr, SLOW } from '../../quick-tier.ts'

const changes = (settings) => Object.entries(settings).map(([name, value]) => ({ name, value }))

async function rounds(name, settings = {}, length = 3, more = {}) {
  const mode = await loadMode(name)
  const texts = Array.from({ length }, (_, seed) => roundLab({ mode, seed, checks: [], settings: changes(settings), ...more }))
  return Promise.all(texts.map(async (stdin) => ({ text: stdin, ...(await loadLabs({ paths: ['-'], stdin, tags: [] }))[0].lab.runs[0] })))
}

const EXAMPLES = ['service/service', 'nats/nats-kv', 'mariadb/galera'].map((name) => `./examples/${name}.yaml`)

test.each(everyNth(4, [...MODE_NAMES.filter((name) => name !== 'maelstrom'), ...EXAMPLES]))(
  'the rounds of %s are valid labs',
  async (name) => {
    expect((await rounds(name)).map(({ seed }) => seed)).toEqual(['0', '1', '2'])
  },
)

test.each(['raft', 'dynamo', 'primary', 'sharded', 'jobs'])('every variation of %s is valid with its defaults', async (name) => {
  const mode = await loadMode(name)
  const { settings, nodes } = optionsFromSettings(mode, [])
  for (const variation of mode.chaos(settings, nodes).variations.flat())
    expect(() => optionsFromSettings(mode, changes(variation))).not.toThrow()
})

test("rounds vary a setting, unless the user or the user's preset gave it", async () => {
  const valuesOf = async (mode, name, given) => new Set((await rounds(mode, given, quickOr(4, 12))).map(({ settings }) => settings[name]))
  expect((await valuesOf('raft', 'snapshot-after', {})).size).toBeGreaterThan(1)
  expect(await valuesOf('raft', 'snapshot-after', { 'snapshot-after': '77' })).toEqual(new Set(['77']))
  expect(await valuesOf('raft', 'check-quorum', { reads: 'lease' })).toEqual(new Set(['on']))
  expect(await valuesOf('primary', 'lease', { preset: 'async' })).toEqual(new Set(['off']))
})

test.each(
  everyNth(2, [
    ['raft', /lock:.*push:/],
    ['etcd', /lock:.*watch:/],
    ['sharded', /txn/],
    ['postgres', /txn/],
  ]),
)('a load of %s matches %s', async (name, pattern) => {
  expect((await rounds(name)).map(({ text }) => text).join()).toMatch(pattern)
})

test.each([
  ['raft', {}, 'disconnect promote lie damage graceful-stop rolling-restart'],
  ['raft', { nodes: '1' }, 'partition one-way disconnect wipe maintenance promote lie damage graceful-stop rolling-restart'],
  ['dynamo', { w: '1' }, 'disconnect wipe maintenance promote lie damage graceful-stop rolling-restart'],
  ['postgres', {}, 'one-way wipe dup clock disk membership lie damage'],
  ['redis', { persistence: 'off' }, 'one-way powercut wipe dup clock disk membership promote lie damage'],
])('%s with %j gets no %s', async (name, given, kinds) => {
  const { mode, settings, nodes } = optionsFromSettings(await loadMode(name), changes(given))
  expect(Object.keys(systemLimitsOf(mode, settings, nodes).excluded)).toEqual(kinds.split(' '))
})

const commandsOf = ({ parts }) => parts.flatMap(({ steps = [] }) => steps.map(({ command }) => command))
const startsOf = (round, name) => commandsOf(round).flatMap((one) => (one.name === name && one.change.kind === 'start' ? one.change : []))

test('a round begins with the whole round that its seed had in 0.4.0', async () => {
  const stored = readFileSync('test/fixtures/releases/67645a7a/stored/round.md', 'utf8').replace(/```\n$/, '')
  const { text } = (await rounds('raft', { bug: 'local-reads' }, 4))[3]
  expect(text.slice(0, stored.length)).toBe(stored)
})

test.each(everyNth(6, ['raft', 'dynamo', 'primary', 'sharded', 'pbft', 'postgres']))(
  'any two consecutive rounds of %s draw every kind',
  async (name) => {
    const { mode, settings, nodes } = optionsFromSettings(await loadMode(name), [])
    const limits = systemLimitsOf(mode, settings, nodes)
    const listed = (await rounds(name, {}, 10)).map((round) =>
      startsOf(round, 'chaos').flatMap(({ kinds = [], victims }) => (victims === 'all' || victims === 'each' ? [] : kinds)),
    )
    const drawn = listed.map((kinds, seed) => [...drawSwarm(limits, seed), ...kinds])
    const allowed = new Set(FAULT_KINDS.filter((kind) => !(kind in limits.excluded)))
    for (let seed = 1; seed < drawn.length; seed++) expect(new Set([...drawn[seed - 1], ...drawn[seed]])).toEqual(allowed)
    expect(new Set(listed.map((kinds) => kinds.includes('partition')))).toEqual(new Set([true, false]))
  },
)

test('one round in seven has no partition in either part', SLOW, async () => {
  const starts = (await rounds('raft', {}, 15)).map((round) => startsOf(round, 'chaos'))
  const mayPartition = ({ kinds, victims }) => kinds === undefined || kinds.includes('partition') || victims === 'majority'
  expect(starts.flatMap((ofRound, seed) => (ofRound.some(mayPartition) ? [] : seed))).toEqual([0, 7, 14])
})

test('the second parts take turns between quiet keys and a contended one, and leave the first keys alone', async () => {
  const seconds = (await rounds('raft', {}, 2)).map((round) => ({ ...startsOf(round, 'load')[1], ...startsOf(round, 'chaos')[1] }))
  expect(seconds).toMatchObject([
    { keys: 60, firstKey: 4 },
    { keys: 1, firstKey: 4, alongside: ['delay'] },
  ])
})

test.each([
  [{ quorum: 'strict' }, true],
  [{ preset: 'strict', r: '3', w: '1' }, true],
  [{}, false],
  [{ quorum: 'strict', r: '1' }, false],
  [{ quorum: 'strict', versions: 'lww' }, false],
  [{ quorum: 'strict', durability: 'one' }, false],
  [{ quorum: 'strict', founders: 'n1,n2/n3,n4,n5' }, false],
])('whether rounds of dynamo with %j check fresh reads is %s', async (given, isChecked) => {
  const [{ addedChecks }] = await rounds('dynamo', given, 1)
  expect(addedChecks.includes('fresh-reads')).toBe(isChecked)
})

test.each([
  ['fields', 'node'],
  ['declared subjects', []],
])("a round reads the lab's subjects, although %s have their names", async (_, args) => {
  const raft = await loadMode('raft')
  const mode = { ...raft, subjects: ['acked', 'faults', 'recovered'].map((name) => ({ name, args, help: '' })) }
  const claimOf = (line) => parseLine(line, { mode }).command.expectation.claim
  const claims = roundLab({ mode, seed: 1, checks: [], settings: [] })
    .match(/(?<=^> )expect .*/gm)
    .map(claimOf)
  expect(claims.map(({ fact, statement }) => (fact ?? statement).kind)).toEqual(['acked', 'acked', 'count', 'recovered', 'recovered'])
  expect(claimOf(args === 'node' ? 'expect acked(n1) = 1' : 'expect acked = 1').fact.kind).toBe('mode')
})

test.each([
  'chaos start kinds=kill',
  'chaos start faults=auto kinds=delay',
  'chaos start faults=auto with=kill',
  'chaos start faults=auto kinds=kill every=1s',
  'chaos start faults=auto victims=all',
  'chaos start faults=auto kinds=sleep victims=all',
  'chaos start faults=auto kinds=wipe,kill victims=majority',
  'disk all sync',
  'load start mix=txn first-key=2',
  'load start mix=pay first-key=2',
])('"%s" is a mistake', async (line) => {
  expect(parseLine(line, { mode: await loadMode('sharded') }).ok).toBe(false)
})

function serviceFile(lines) {
  const path = join(mkdtempSync(join(tmpdir(), 'round-')), 'mine.yaml')
  writeFileSync(path, `ports: { client: 7001 }\nstart: [server]\nclient: [client]\n${lines}\n`)
  return path
}

const crashesOf = (round) => startsOf(round, 'chaos').flatMap(({ kinds, victims }) => (victims === 'all' ? kinds : []))

test.each([
  ['raft', 'raft', [['kill'], []]],
  ['etcd', 'etcd', Array(2).fill(['powercut', 'kill', 'powercut'])],
  ['a service', serviceFile(''), Array(2).fill(['kill', 'kill', 'kill'])],
  ['a service that survives a power cut', serviceFile('survives: powercut'), Array(2).fill(['powercut', 'kill', 'powercut'])],
])('two rounds of %s crash all nodes', async (_, name, crashes) => {
  expect((await rounds(name, {}, 2)).map(crashesOf)).toEqual(crashes)
})

test.each(
  everyNth(2, [
    ['', {}, []],
    ['survives: [damage]', {}, ['damage']],
    ['', { survives: ['powercut', 'damage'] }, ['powercut', 'damage']],
  ]),
)('a service with %j and %j gets the further kinds %j', async (lines, more, expected) => {
  const kinds = (await rounds(serviceFile(lines), {}, 6, more)).flatMap((round) => startsOf(round, 'chaos').flatMap(({ kinds }) => kinds))
  expect(['powercut', 'damage'].filter((kind) => kinds.includes(kind))).toEqual(expected)
})

test.each(
  everyNth(3, [
    ['operations: [txn]', ['txn'], ['nothing-lost', 'serializable']],
    ['operations: [get, put, txn]\ncheck: snapshot-isolation', ['get', 'put', 'txn'], ['snapshot-isolation']],
    ['operations: [get, put, add]\ncheck: counter', ['get', 'put', 'add'], ['counter']],
  ]),
)('every round of a service with %j sends just those, and runs its checks', async (lines, operations, checks) => {
  for (const round of await rounds(serviceFile(lines))) {
    const sent = startsOf(round, 'load').flatMap(({ mix }) => Object.keys(mix))
    expect([new Set(sent), round.addedChecks]).toEqual([new Set(operations), checks])
  }
})

test("flags replace the service file's choices, in every part", async () => {
  const file = serviceFile('chaos: { faults: [sleep, kill], rate: 500/s, clients: 3, keys: 7, length: 5s }')
  const [round] = await rounds(file, {}, 1, { choices: { clients: 5 } })
  const loads = startsOf(round, 'load')
  expect(loads).toMatchObject(Array(9).fill({ ratePerSecond: 500, clients: 5, keys: 7 }))
  expect(loads.map(({ firstKey }) => firstKey)).toEqual([undefined, undefined, 8, 22, 22, 29, 29, 36, 36])
  expect(new Set(startsOf(round, 'chaos').flatMap(({ kinds }) => kinds))).toEqual(new Set(['sleep', 'kill']))
  expect(commandsOf(round).flatMap(({ name, ms }) => (name === 'wait' ? ms : []))).toEqual([5000, 2000, 1000, 1000, 1000])
})

test.each([
  ['raft', undefined, []],
  ['etcd', undefined, ['rolling-restart', 'graceful-stop']],
  ['etcd', ['kill', 'graceful-stop'], ['graceful-stop']],
])('the last faults of a round of %s with the faults %j are the restarts %j', async (name, faults, expected) => {
  const [round] = await rounds(name, {}, 1, { choices: { faults } })
  expect(
    startsOf(round, 'chaos')
      .at(-1)
      .kinds.filter((kind) => kind !== 'kill'),
  ).toEqual(expected)
})

const heldOf = (round) => startsOf(round, 'chaos').flatMap(({ kinds, holdMs }) => (holdMs === undefined ? [] : `${kinds} ${holdMs}`))

test.each([
  ['failover-time: 60s', {}, ['partition 122000', 'sleep 122000', 'kill 122000']],
  ['failover-time: 60s', { failoverMs: 4000 }, ['partition 10000', 'sleep 10000', 'kill 10000']],
  ['failover-time: 4s', { faults: ['kill', 'disconnect'] }, ['kill 10000']],
  ['failover-time: 4s\nnodes: 1', {}, []],
])('a round of a service with %j and the choices %j has the long faults %j', async (lines, choices, expected) => {
  expect(heldOf((await rounds(serviceFile(lines), {}, 1, { choices }))[0])).toEqual(expected)
})

test.each(['', 'kinds=loss,kill', 'kinds=kill victims=all', 'kinds=kill with=delay'])('hold= is refused beside %j', async (options) => {
  expect(parseLine(`chaos start faults=auto hold=9s ${options}`, { mode: await loadMode('raft') }).ok).toBe(false)
})

test('a failover time adds faults that follow it, changes no other, and lengthens its time for recovery', async () => {
  const [[plain], [timed]] = await Promise.all(['', 'failover-time: 60s'].map((lines) => rounds(serviceFile(lines), {}, 1)))
  expect(startsOf(timed, 'chaos').filter(({ holdMs, failoverMs }) => (holdMs ?? failoverMs) === undefined)).toEqual(
    startsOf(plain, 'chaos'),
  )
  expect(startsOf(timed, 'chaos').flatMap(({ failoverMs }) => failoverMs ?? [])).toEqual([60_000])
  expect(new Set(timed.text.match(/expect recovered.*/g))).toEqual(new Set(['expect recovered within 180s']))
})

test('each node is cut off in turn only where the leader is unknown', async () => {
  const turns = async (name, settings) => startsOf((await rounds(name, settings, 1))[0], 'chaos').some(({ victims }) => victims === 'each')
  const modes = [['maelstrom', { bin: 'node' }], [serviceFile('')], [serviceFile('leader: { tcp: client }')], ['etcd'], ['dynamo']]
  expect(await Promise.all(modes.map((args) => turns(...args)))).toEqual([true, true, false, false, false])
})

test('rounds of etcd reach snapshots and compact, and one in three has its second part at the highest rate', SLOW, async () => {
  const all = await rounds('etcd')
  for (const round of all)
    expect([Number(round.settings['snapshot-count']) <= 400, round.text.includes('> compact\n')]).toEqual([true, true])
  expect(all.map((round) => startsOf(round, 'load')[2].ratePerSecond)).toEqual([0, 60, 60])
})

test('the planner names no mode', () => {
  for (const folder of ['src/lab/nemesis/auto', 'src/chaos/rounds'])
    for (const file of readdirSync(folder))
      expect(readFileSync(`${folder}/${file}`, 'utf8'), file).not.toMatch(new RegExp(`\\b(${MODE_NAMES.join('|')})\\b`, 'i'))
})

test('faults=auto without kinds= draws what saved labs expect: no power cut of a real server, and every kind that Maelstrom accepts', async () => {
  const excluded = async (name) =>
    Object.keys(roundOf({ seed: 1 }, { mode: await loadMode(name), settings: {}, nodes: 3 }).unlistedLimits.excluded)
  for (const name of ['etcd', 'postgres']) expect(await excluded(name)).toContain('powercut')
  expect(await excluded('raft')).not.toContain('powercut')
  expect((await excluded('maelstrom')).filter((kind) => ['kill', 'dup'].includes(kind))).toEqual([])
})

test("a round of Maelstrom's nodes lists its kinds, without kill and dup", async () => {
  const mode = await loadMode('maelstrom')
  for (const seed of [1, 2, 7]) {
    const text = roundLab({ mode, seed, checks: [], settings: changes({ bin: process.execPath, workload: 'lin-kv' }) })
    const starts = text.split('\n').filter((line) => line.startsWith('> chaos start'))
    const kinds = starts.map((line) => parseLine(line.slice(2), { mode }).command.change.kinds)
    expect(kinds.map((listed) => listed.filter((kind) => ['kill', 'dup'].includes(kind)))).toEqual([[], [], []])
  }
})

test('distance lengthens the timeouts of the clients and the waits for them', async () => {
  const times = async (delay) => {
    const labs = await rounds('raft', { zones: '3', 'zone-delay': delay, election: '4s-8s' })
    const text = labs.map((lab) => lab.text).join('')
    const least = (pattern) => Math.min(...[...text.matchAll(pattern)].map(([, amount]) => Number(amount)))
    return { timeoutMs: least(/timeout=(\d+)ms/g), recoverySeconds: least(/recovered within (\d+)s/g) }
  }
  const [near, far] = [await times('1ms'), await times('250ms')]
  expect(far.timeoutMs).toBeGreaterThanOrEqual(6 * 500)
  expect(far.recoverySeconds).toBeGreaterThan(near.recoverySeconds + 15)
})
