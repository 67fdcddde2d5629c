/** Tests `splitbrain chaos` and `chaos start faults=auto` through the built command. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { deepOnly, repetitions } from '../../depth.ts'
import { describeWith } from '../../needs.ts'
import { freshFolder, ROOT, refusal, runBuilt } from '../built-cli-runner.ts'
import { simulatedTable } from '../simulated-table.ts'

const LONG = { timeout: 400_000 }
const SHORT_ROUND = '--rounds 1 --length 4s'

async function run(line, dir = freshFolder()) {
  const { code, out, err } = await runBuilt([...line.split(' '), '--json', '-'], '', dir)
  const { suites } = JSON.parse(out || '{"suites":[]}')
  const violated = suites.flatMap(({ checks }) => checks.flatMap(({ name, verdict }) => (verdict === 'invalid' ? name : [])))
  return { code, err, dir, suites: suites.map((suite) => ({ ...suite, folder: suite.folder && resolve(dir, suite.folder) })), violated }
}

function commandsOfChaos({ folder }) {
  const events = readFileSync(join(folder, 'events.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  return events.filter(({ type, author }) => type === 'command' && author === 'chaos').map(({ text }) => text)
}

/** Attacks a durable register, which answers a request only if `condition` holds. */
function attackRegister(condition, more = '', flags = `--rounds ${repetitions(1, 3)}`) {
  const dir = freshFolder()
  const source = `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const n1 = p.role({ disk: { values: {} } }, { request(me, op) { if (${condition}) me.reply(op, applyOp(me.disk.values, op)) } })
export default p.define({ roles: { n1 }, checks: ['nothing-lost'], ${more} })`
  writeFileSync(join(dir, 'mine.js'), source)
  return run(`chaos --mode ./mine.js --simulated --seed 1 ${flags}`, dir)
}

describe('a saved round', { ...LONG, tags: 'deep' }, () => {
  const add = simulatedTable()
  for (const [name, check] of Object.entries({
    'chaos-old-leader': 'linearizable',
    'chaos-minority': 'linearizable',
    'volatile-answers': 'queue',
    'reply-before-sync': 'nothing-lost',
    'forget-sessions': 'invariants',
    'no-fence': 'locks',
  })) {
    const result = add(readFileSync(join(ROOT, `test/fixtures/chaos/${name}.md`), 'utf8'))
    test(`${name} breaks ${check}`, async () => {
      const { status, checks } = await result()
      expect([status, checks]).toEqual(['failed', expect.arrayContaining([expect.objectContaining({ name: check, verdict: 'invalid' })])])
    })
  }
})

test.for(['mode: raft\nnodes: 3', 'mode: dynamo\nnodes: 2\nn: 2\nw: 2\nr: 1'])(
  'victims=majority cuts off another node around the wipe, with %j',
  { ...LONG, tags: 'deep' },
  async (front) => {
    const dir = freshFolder()
    const commands = [
      'load start',
      'chaos start faults=auto kinds=wipe victims=majority',
      'wait 8s',
      'chaos stop',
      'expect recovered within 30s',
    ]
    writeFileSync(join(dir, 'wipe.md'), `---\n${front}\nseed: 1\n---\n\`\`\`lab\n> ${commands.join('\n> ')}\n\`\`\`\n`)
    const { code, suites } = await run('run wipe.md --simulated', dir)
    const words = commandsOfChaos(suites[0]).map((command) => command.split(' '))
    expect([code, ...words.map(([name]) => name)]).toEqual([0, 'partition', 'wipe', 'heal', 'restart'])
    const [[, cutOff], [, wiped]] = words
    expect(wiped).not.toBe(cutOff)
  },
)

describe('its power', LONG, () => {
  test.each(['volatile-answers', 'reply-before-sync', 'forget-sessions', 'no-fence'])(
    "five rounds find Raft's %s",
    { tags: 'deep' },
    async (bug) => {
      expect((await run(`chaos --simulated --seed 1 --rounds 5 --set bug=${bug}`)).code).toBe(1)
    },
  )

  // About one round in 15 finds such a bug, and any change of timing moves it to another seed. The rounds stop at the first that fails.
  test.each([
    ['--set quorum=strict --set bug=count-at-once', 'fresh-reads'],
    ['--set bug=no-grace', 'nothing-lost'],
    ['--set bug=no-incarnation', 'nothing-lost'],
  ])('one of 60 rounds of Dynamo with %s breaks %s', { tags: 'deep', timeout: 2_400_000 }, async (flags, check) => {
    const result = await run(`chaos --mode dynamo ${flags} --simulated --seed 1 --rounds 60 --jobs 1`)
    expect(result).toMatchObject({ code: 1, violated: [check] })
  })

  test('the same rounds pass without a bug, and split the clients too', async () => {
    const { code, err, suites } = await run(`chaos --simulated --seed 1 --rounds ${repetitions(1, 5)} --strict`)
    expect(code, err).toBe(0)
    for (const suite of suites) {
      expect(commandsOfChaos(suite)[0]).toMatch(/^partition n.* l\d \| n.* l\d$/)
      expect(Object.keys(suite.exercised.chaos.struck).length).toBeGreaterThan(2)
    }
  })
})

describe('a round', LONG, () => {
  test('adds a check, stops the run at its violation, and repeats by its command and by its file', async () => {
    const { code, violated, suites, dir } = await run(
      'chaos --mode dynamo --nodes 3 --set r=1 --set w=1 --check linearizable --simulated --seed 1 --length 2s --jobs 1',
    )
    expect([code, violated, suites.length]).toEqual([1, ['linearizable'], 1])
    const [{ reproduce, file, simulated }] = suites
    const again = [await run(reproduce.replace('splitbrain ', '')), await run(`run ${file} --simulated`, dir)]
    for (const one of again) expect([one.code, one.suites[0].simulated]).toEqual([1, simulated])
  })

  test('fails a system that takes no write after a restart, unless it is not meant to survive a crash', { tags: 'deep' }, async () => {
    const condition = "op.f === 'get' || me.incarnation === 1"
    expect((await attackRegister(condition)).code).toBe(1)
    const { code, err, suites } = await attackRegister(condition, 'faults: { crash: false }')
    expect(code, err).toBe(0)
    expect(suites.flatMap(commandsOfChaos).filter((line) => /^(kill|powercut|wipe)/.test(line))).toEqual([])
  })

  test.each([...deepOnly(['> 0', 0, []]), ['> 99', 1, ['at-end']]])(
    'judges an atEnd rule that the number of keys is %s',
    async (bound, code, violated) => {
      const rule = `atEnd: { stored: (world) => Object.keys(world.all(n1)[0].disk.values).length ${bound} }`
      expect(await attackRegister('true', rule, SHORT_ROUND)).toMatchObject({ code, violated })
    },
  )

  test.each([
    ['mustAnswer: true', 1],
    ['', 4],
    ["mayWait: ['census']", 0],
  ])('with recovers: { %s }, an own operation without an answer gives exit code %i', { tags: 'deep' }, async (recovers, code) => {
    const more = `operations: { get: {}, put: {}, census: {} }, history: { any: (ops) => ops.length > 0 }, recovers: { ${recovers} }`
    const result = await attackRegister("op.f !== 'census'", more, SHORT_ROUND)
    expect(result.code, result.err).toBe(code)
  })

  test('has no verdict if it served too little', { tags: 'deep' }, async () => {
    const { code, suites } = await attackRegister('me.now < 500 || me.now > 24_000', 'faults: { crash: false, clock: false }', '--rounds 1')
    expect([code, suites[0].cases[0].commands.find(({ passed }) => !passed).command]).toEqual([4, 'expect acked >= 50'])
  })

  test.each([
    ['--check linearisble', 'unknown check'],
    ['--set r=9', 'unknown setting r'],
    ['--set seed=3', '--seed'],
    ['--rounds -1', 'from 0 to 1000'],
    ['--mode maelstrom', '--bin'],
    ['--shard 1/2', 'the same --seed'],
    ['--mode jobs --check linearizable', 'nothing to judge'],
    ['--mode etcd --simulated', 'cannot be simulated'],
  ])('refuses %s', async (flags, cause) => {
    expect(await runBuilt(['chaos', ...flags.split(' ')])).toMatchObject(refusal(cause))
  })
})

test("chaos stop undoes its faults, and leaves the user's", { ...LONG, tags: 'deep' }, async () => {
  const lines = [
    'load start rate=20/s',
    'cut c0 -> n1',
    'chaos start faults=auto',
    'wait 9s',
    'chaos stop',
    'expect failed = 0',
    'heal n1 | n2',
  ]
  const { code, out } = await runBuilt(['--simulated', '--seed', '1'], lines.join('\n'))
  expect([code, /^ok healed n1 \| n2.*: (.*)$/m.exec(out)?.[1]], out).toEqual([0, 'cut c0 -> n1'])
})

test('kinds= and with= choose the faults, also those that one fault adds to another', LONG, async () => {
  const dir = freshFolder()
  const play = (options) => {
    const commands = ['load start rate=20/s first-key=7 keys=1', `chaos start faults=auto ${options}`, 'wait 6s']
    writeFileSync(join(dir, 'a.md'), `---\nmode: raft\nnodes: 3\nseed: 5\n---\n\`\`\`lab\n> ${commands.join('\n> ')}\n\`\`\`\n`)
    return run('run a.md --simulated', dir)
  }
  const [suite] = (await play('kinds=sleep,lost-answers with=delay')).suites
  expect(Object.keys(suite.exercised.chaos.struck).sort()).toEqual(['delay', 'lost-answers', 'sleep'])
  expect(commandsOfChaos(suite).filter((line) => /^(partition|cut|kill)/.test(line))).toEqual([])
  expect(new Set(readFileSync(join(suite.folder, 'history.jsonl'), 'utf8').match(/\bk\d+/g))).toEqual(new Set(['k7']))
  expect((await play('kinds=promote')).suites[0].cases[0].commands[1].passed).toBe(false)
})

test("the summary names a lab's own faults beside those of chaos", { ...LONG, tags: 'deep' }, async () => {
  const dir = freshFolder()
  writeFileSync(
    join(dir, 'a.md'),
    '---\nmode: raft\nseed: 5\n---\n```lab\n> cut c0 -> n1\n> put a 1 timeout=1s\n*\n> put b 1 as=c1\n> chaos start faults=auto\n> wait 3s\n```\n',
  )
  const { suites, err } = await run('run a.md --simulated', dir)
  expect(suites[0].exercised.faults.filter(({ byChaos }) => !byChaos)).toEqual([{ command: 'cut c0 -> n1', count: 1 }])
  expect(err).toMatch(/cut c0 -> n1.*partition/)
})

test('chaos leaves the record of run --failed alone', { ...LONG, tags: 'deep' }, async () => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'a.md'), '---\nmode: raft\n---\n```lab\n> get a\n"1"\n```\n')
  await run('run a.md --simulated', dir)
  await run('chaos --simulated --seed 1 --rounds 1 --length 2s --nodes 1 --faults sleep --rate 20/s', dir)
  expect(await run('run --failed --simulated', dir)).toMatchObject({ code: 1, suites: [{ file: 'a.md' }] })
})

test('a list of faults gives a seed the faults that it had in 0.3.0', async () => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'a.md'), '---\nmode: raft\nseed: 5\n---\n```lab\n> put a 1\n> chaos start\n> wait 9s\n```\n')
  expect(commandsOfChaos((await run('run a.md --simulated', dir)).suites[0])).toEqual([
    'kill n2',
    'cut n5 -> n4',
    'restart n2',
    'kill n4',
    'heal',
    'link n3 | rest loss=6%',
    'restart n4',
    'link n3 | rest loss=0%',
  ])
})

for (const [server, flags] of [
  ['etcd', ' --set reads=serializable'],
  ['redis', ''],
  ['postgres', ''],
])
  describeWith(server, server, () => {
    // A round of real servers takes up to two minutes on a busy machine, and the finding may come in the fifth.
    test('shows what it does not guarantee', { tags: 'deep', timeout: 900_000 }, async () => {
      const { code, err, violated } = await run(`chaos --mode ${server}${flags} --seed 1 --rounds 5 --patience 2`)
      expect([code, violated], err).toEqual([1, expect.arrayContaining(['linearizable'])])
    })
  })
