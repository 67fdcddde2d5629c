import { readFileSync } from 'node:fs'
import { join } from 'node:path'
/** Plays a lesson on a small real cluster, and tests how the lab reacts to what a student does between the blocks. */
import { expect, test } from 'vitest'
import { play } from '../../course/lessons/player-harness.ts'
import { freshFolder, must } from '../../lab/real-lab.ts'
import { block, labText } from '../../runner/run-labs-fixture.ts'
import { eventually } from '../../wait.ts'

const QUESTION = '```predict\nIs it there?\n- [x] yes\n- [ ] no\nbecause: a majority has it.\n```\n'

test('a question comes before its block, the answer after; student faults are undone, keeping last and variables', async () => {
  const { lab, player, enter, say, events, kept } = await play(
    labText(
      `${QUESTION}${block('One', ['> put city Oslo timeout=10s', '> let a = n1', '> kill n2'])}` +
        block('Two', ['> expect failed = 1', '> expect local(city, $a) = Oslo', '> restart last', '> expect healthy within 10s']),
      'nodes: 3',
      'seed: 5',
    ),
  )
  try {
    expect(player.state.phase).toEqual({ kind: 'asking', at: 1 })
    expect((await enter()).notice?.tone).toBe('warn')
    expect((await say({ type: 'choose', choice: 0 })).phase).toEqual({ kind: 'ready', at: 3 })
    expect(player.state.revealed.size).toBe(0)
    const one = await enter()
    expect(one.phase).toEqual({ kind: 'ready', at: 5 })
    expect(one.revealed).toEqual(new Set([1]))
    expect(one.blocks.get(3)?.steps.map(({ command, status }) => `${status} ${command}`)).toEqual([
      'passed put city Oslo timeout=10s',
      'passed let a = n1',
      'passed kill n2',
    ])
    await must(lab, 'restart n2', 'kill n3', 'let a = n3', 'cut n1 -> c3')
    const changed = await enter()
    expect(changed.phase).toEqual({
      kind: 'changed',
      at: 5,
      changes: { words: ['made cut n1 -> c3', 'killed n3', 'restarted n2'], commands: ['heal', 'restart n3', 'kill n2'] },
    })
    expect((await enter()).phase).toEqual({ kind: 'ready', at: 6 })
    expect(lab.run.faults()).toEqual([])
    const done = await enter()
    if (done.phase.kind !== 'done') throw new Error(JSON.stringify(done.phase))
    expect(done.phase.outcome.suite.checks.map(({ name, verdict }) => `${name} ${verdict}`)).toEqual([
      'termination valid',
      'nothing-lost valid',
      'linearizable valid',
    ])
    expect(kept.at(-1)).toMatchObject({ steps: 2, of: 2, right: 1, asked: 1, finishedAt: expect.any(String) })
    expect(events.filter(({ type }) => type === 'block').map(({ heading, status }) => `${heading} ${status}`)).toEqual([
      'One begun',
      'One passed',
      'Two begun',
      'Two passed',
    ])
  } finally {
    await lab.close()
  }
})

test("student commands during a block are tracked separately from the block's and undone after it", async () => {
  const { lab, player, enter } = await play(
    labText(
      block('One', ['> let a = n1', '> expect failed = 1 within 60s', '> restart n3', '> kill n2', '> link n1 | n2 delay=5ms']) +
        block('Two', ['> expect failed = 1', '> expect local(city, $a) = none', '> restart last', '> expect healthy within 10s']),
      'nodes: 3',
    ),
  )
  try {
    const ended = enter()
    const waits = () => player.state.blocks.get(2)?.steps[1]?.status === 'running'
    await eventually(() => expect(waits()).toBe(true), 20)
    await must(lab, 'link n1 | n3 delay=10ms', 'clock n1 +60s', 'let a = n2', 'kill n3')
    expect((await ended).phase).toEqual({ kind: 'ready', at: 4 })
    expect((await enter()).phase).toEqual({
      kind: 'changed',
      at: 4,
      changes: {
        words: ['made link n1 | n3 delay=10ms', 'changed the clock of n1'],
        commands: ['link clear', 'link n1 | n2 delay=5ms', 'clock n1 ok'],
      },
    })
    expect((await enter()).phase).toEqual({ kind: 'ready', at: 5 })
    expect(lab.run.faults()).toEqual(['link n1 | n2 delay=5ms'])
  } finally {
    await lab.close()
  }
})

test('a student’s reset during a block is not part of the lesson; changes they keep are not asked about again', async () => {
  const { lab, player, enter, say } = await play(
    labText(block('One', ['> wait 300s']) + block('Two', ['> wait 1ms']) + block('Three', ['> wait 1ms']), 'nodes: 3'),
  )
  try {
    const ended = enter()
    await eventually(() => expect(player.state.blocks.get(2)?.steps[0]?.status).toBe('running'), 20)
    await must(lab, 'reset mode=dynamo')
    player.handleInput({ type: 'stop' })
    expect((await ended).phase).toMatchObject({ kind: 'failed', at: 2 })
    expect((await enter()).phase).toEqual({ kind: 'ready', at: 4 })
    expect((await enter()).phase).toMatchObject({ kind: 'changed', changes: { words: ['reset the cluster'], commands: null } })
    expect((await say({ type: 'as-it-is' })).phase).toEqual({ kind: 'ready', at: 6 })
    expect((await enter()).phase).toEqual({ kind: 'ready', at: 7 })
  } finally {
    await lab.close()
  }
})

test('a failed block is explained, retried on a fresh cluster with the same set-up, and can be skipped', async () => {
  const { lab, player, enter, say } = await play(
    labText(
      block('One', ['> put city Oslo timeout=10s', '> always term < 1000', '> add n 1']) +
        block('Do', [], 'lab todo it') +
        block('Two', ['> get n', '1', '> get city', 'Turku', '> del city'], 'lab check it') +
        block('Three', ['> get city', 'Oslo']),
      'nodes: 1',
    ),
  )
  try {
    expect((await enter()).phase).toEqual({ kind: 'doing', at: 4, typed: false, warned: false })
    await must(lab, 'put own 1', 'clock n1 +60s')
    expect((await enter()).phase).toEqual({ kind: 'failed', at: 6, explained: false })
    const result = player.state.blocks.get(6)?.result
    expect(result).toMatchObject({
      status: 'failed',
      why: 'get city: expected Turku, got Oslo',
    })
    expect(result?.events.length).toBeGreaterThan(0)
    expect(player.state.meddled).toEqual(['changed the clock of n1'])
    expect(player.state.blocks.get(6)?.steps.map(({ status }) => status)).toEqual(['passed', 'failed', 'waiting'])
    expect((await say({ type: 'explain' })).phase).toMatchObject({ explained: true })
    const before = lab.run.folder.path
    expect((await say({ type: 'retry' })).phase).toEqual({ kind: 'doing', at: 4, typed: false, warned: false })
    expect(lab.run.folder.path).not.toBe(before)
    await must(lab, 'put city Turku')
    expect((await enter()).phase).toEqual({ kind: 'ready', at: 8 })
    expect((await enter()).phase).toMatchObject({ kind: 'failed', at: 8 })
    await say({ type: 'retry' })
    expect(player.state.phase).toMatchObject({ kind: 'failed', at: 8 })
    const end = await enter()
    expect(end.phase).toEqual({ kind: 'ready', at: 9 })
    const done = await enter()
    if (done.phase.kind !== 'done') throw new Error(JSON.stringify(done.phase))
    const { suite } = done.phase.outcome
    expect(suite.cases.map(({ status }) => status)).toEqual(['passed', 'passed', 'passed', 'failed'])
    expect(suite.checks.filter(({ name }) => name.startsWith('always'))).toHaveLength(1)
  } finally {
    await lab.close()
  }
})

test('a stopped block starts no more commands, leaves none running, fails, and can be retried or skipped', async () => {
  const { lab, player, enter, say, events } = await play(
    labText(
      block('Long', [
        '> put city Oslo timeout=10s',
        '> wait 300s &',
        '> every 300s kill n1',
        '> expect term > 1000 within 300s',
        '> put n 1',
      ]) + block('Next', ['> get n', 'none']),
      'nodes: 1',
    ),
  )
  const waits = () => player.state.blocks.get(2)?.steps.find(({ command }) => command.startsWith('expect'))?.status === 'running'
  const stopped = { status: 'failed', why: expect.stringMatching(/^you stopped this step before it finished/) }
  try {
    const ended = enter()
    await eventually(() => expect(waits()).toBe(true), 20)
    player.handleInput({ type: 'stop' })
    expect((await ended).phase).toEqual({ kind: 'failed', at: 2, explained: false })
    expect(player.state.blocks.get(2)?.result).toMatchObject(stopped)
    expect(lab.session.stopRepeating()).toBe(0)
    await eventually(() => expect(lab.session.pending.size).toBe(0))
    expect(events.filter(({ type }) => type === 'answer').map(({ command }) => command)).toContain('wait 300s')
    const again = say({ type: 'retry' })
    await eventually(() => expect(waits()).toBe(true), 20)
    player.handleInput({ type: 'stop' })
    expect((await again).phase).toMatchObject({ kind: 'failed', at: 2 })
    expect((await enter()).phase).toEqual({ kind: 'ready', at: 4 })
    expect((await enter()).blocks.get(4)?.status).toBe('passed')
  } finally {
    await lab.close()
  }
})

test('a command on a missing node is answered as in a run; delayed lab commands are not blamed on the student', async () => {
  const { lab, player, enter } = await play(
    '---\ntitle: A test\nmode: dynamo\nnodes: 4\n---\n# A test\n\n' +
      block('One', ['> leave n4', '> restart n4', 'refused: *', '> after 1s kill n2', '> expect failed = 1 within 20s']) +
      block('Two', ['> expect failed = 1']),
  )
  try {
    const one = enter()
    await eventually(() => expect(player.state.blocks.get(2)?.steps[3]?.status).toBe('passed'))
    await must(lab, 'clock n1 +60s')
    expect((await one).phase).toEqual({ kind: 'ready', at: 4 })
    expect((await enter()).phase).toMatchObject({ kind: 'changed', changes: { words: [expect.stringContaining('clock')] } })
  } finally {
    await lab.close()
  }
})

test('a block stopped as it begins runs no command', async () => {
  const { lab, player, enter } = await play(labText(block('One', ['> put city Oslo timeout=10s']), 'nodes: 1'))
  try {
    const ended = enter()
    player.handleInput({ type: 'stop' })
    expect((await ended).phase).toMatchObject({ kind: 'failed', at: 2 })
    expect(player.state.blocks.get(2)?.steps.map(({ status }) => status)).toEqual(['waiting'])
    expect(lab.run.history.events()).toHaveLength(0)
  } finally {
    await lab.close()
  }
})

test('a block stopped during its reset finishes the reset, so the next block has a fresh cluster', async () => {
  const { lab, player, enter } = await play(
    labText(block('One', ['> reset', '> put n 1']) + block('Two', ['> put city Oslo timeout=10s']), 'nodes: 1'),
  )
  try {
    const ended = enter()
    await eventually(() => expect(lab.resetting).toBe(true), 1)
    player.handleInput({ type: 'stop' })
    expect((await ended).phase).toMatchObject({ kind: 'failed', at: 2 })
    await enter()
    expect((await enter()).blocks.get(4)?.status).toBe('passed')
  } finally {
    await lab.close()
  }
})

test('a late answer from before a retry is ignored, and the running block waits for its own', async () => {
  const { lab, player, enter, say } = await play(
    labText(block('One', ['> put city Oslo timeout=10s']) + block('Two', ['> wait 3s &', '> get city', 'Turku']), 'nodes: 1'),
  )
  const now = () => player.state.blocks.get(4)?.result ?? null
  try {
    await enter()
    expect((await enter()).phase).toMatchObject({ kind: 'failed', at: 4 })
    const first = now()?.commands[0]?.ms
    expect((await say({ type: 'retry' })).phase).toMatchObject({ kind: 'failed', at: 4 })
    const again = now()?.commands[0]?.ms
    expect(again).not.toBe(first)
    await eventually(() => expect(now()?.commands).toHaveLength(2), 50)
    expect(now()?.commands.map(({ command }) => command)).toEqual(['wait 3s', 'get city'])
    expect(now()?.commands[1]?.ms).toBe(again)
  } finally {
    await lab.close()
  }
})

test("set-up runs automatically up to a heading; undoing a student's reset needs a fresh cluster", async () => {
  const { lab, player, enter, events } = await play(
    labText(block('One', ['> put city Oslo timeout=10s', '> put n 1']) + block('Two', ['> get city', 'Oslo']), 'nodes: 1'),
    3,
  )
  try {
    expect(player.state.phase).toEqual({ kind: 'ready', at: 4 })
    expect(player.state.blocks.get(2)?.status).toBe('passed')
    expect(events.filter(({ type }) => type === 'block').map(({ heading }) => heading)).toEqual(['One', 'One'])
    await must(lab, 'reset')
    expect((await enter()).phase).toMatchObject({ kind: 'changed', changes: { words: ['reset the cluster'], commands: null } })
    const after = await enter()
    expect(after.phase).toEqual({ kind: 'ready', at: 5 })
    expect(after.blocks.get(4)?.status).toBe('passed')
  } finally {
    await lab.close()
  }
})

test('a student’s own variable used in a todo does not prevent retrying the next todo', async () => {
  const todo = (name: string, check: readonly string[]): string =>
    block(`Do ${name}`, [], `lab todo ${name}`) + block(`Judge ${name}`, check, `lab check ${name}`)
  const { lab, enter, say } = await play(
    labText(block('One', ['> put city Oslo timeout=10s']) + todo('a', ['> expect failed = 0']) + todo('b', ['> get b', '1']), 'nodes: 1'),
  )
  try {
    await must(lab, 'let mine = leader')
    expect((await enter()).phase).toMatchObject({ kind: 'doing', at: 4 })
    await must(lab, 'expect role($mine) = leader')
    expect((await enter()).phase).toMatchObject({ kind: 'doing', at: 8 })
    await must(lab, 'put b 2')
    expect((await enter()).phase).toMatchObject({ kind: 'failed', at: 10 })
    expect((await say({ type: 'retry' })).phase).toEqual({ kind: 'doing', at: 8, typed: false, warned: false })
  } finally {
    await lab.close()
  }
})

test("skipping to a heading runs each todo's solution; a todo without one is skipped with its check", async () => {
  const { lab, player } = await play(
    labText(
      block('Solved', ['> # a hint', '> put city Oslo timeout=10s'], 'lab todo a') +
        block('Judge', ['> get city', 'Oslo'], 'lab check a') +
        block('Open', ['> # a hint'], 'lab todo b') +
        block('Judge', ['> get b', '1'], 'lab check b') +
        block('Here', ['> get city', 'Oslo']),
      'nodes: 1',
    ),
    9,
  )
  try {
    expect(player.state.phase).toEqual({ kind: 'ready', at: 10 })
    expect([...player.state.blocks].map(([at, { status }]) => `${at} ${status}`)).toEqual(['2 passed', '4 passed'])
  } finally {
    await lab.close()
  }
})

test('save writes the solved exercise: commands in their todo, the choice ticked, the rest unchanged', async () => {
  const question = '```predict\nWhich?\n- [ ] one\n- [ ] two\n```\n'
  const text = labText(
    block('One', ['> put city Oslo timeout=10s']) +
      question +
      block('Do', ['> # how?'], 'lab todo it') +
      block('Judge', ['> get b', '2'], 'lab check it'),
    'nodes: 1',
  )
  const { lab, player, enter, say } = await play(text)
  try {
    expect(player.state.phase.kind).toBe('ready')
    await enter()
    await say({ type: 'choose', choice: 1 })
    while (player.state.phase.kind !== 'doing') await enter()
    await must(lab, 'put b 2')
    expect((await lab.do('cas b 7 8')).status).toBe('fail')
    const file = join(freshFolder(), 'ada.md')
    await must(lab, `save "${file}"`)
    expect(readFileSync(file, 'utf8')).toBe(
      text.replace('- [ ] two', '- [x] two').replace('> # how?\n', '> # how?\n> put b 2\n> cas b 7 8\n*\n'),
    )
  } finally {
    await lab.close()
  }
})

test('a task completes with any equivalent command or is left to the lesson; the student’s choice is kept', async () => {
  const tasks = [
    '> # you: Kill a follower.',
    '> kill follower',
    '> put city Oslo timeout=10s',
    '> # you: Start it again.',
    '> restart last',
  ]
  const { lab, player } = await play(labText(block('One', [...tasks, '> expect failed = 0 within 10s']), 'nodes: 3'))
  try {
    const chosen = ['n3', 'n2'].find((id) => id !== lab.run.summary().leader) ?? ''
    // A wrong command is intercepted the first time. Typed again, it is passed on to the lab.
    expect(player.interceptLine('kill leader')).toBe(true)
    expect(player.state.phase.kind).toBe('ready')
    expect(player.state.notice?.lines.join()).toContain('`kill leader` did not run')
    expect(player.interceptLine('kill leader')).toBe(false)
    expect(player.interceptLine(`kill ${chosen}`)).toBe(true)
    await eventually(() => expect(player.state.phase.kind).toBe('turn'), 20)
    expect(lab.run.injected.lastTargets).toEqual([chosen])
    expect(player.interceptLine('status')).toBe(false)
    expect(player.state).toMatchObject({ phase: { shown: false }, notice: null })
    expect(player.interceptLine('restart all')).toBe(true)
    expect(player.state).toMatchObject({ phase: { shown: false }, notice: { tone: 'warn' } })
    player.advance()
    expect(player.state).toMatchObject({ phase: { shown: true }, notice: null })
    player.advance()
    await player.settled()
    expect(player.state.phase).toEqual({ kind: 'ready', at: 3 })
    expect(player.state.meddled).toEqual([])
  } finally {
    await lab.close()
  }
})

test('restoring a leader that the lesson named and the student killed requires a fresh cluster', async () => {
  const { lab, enter } = await play(
    labText(block('One', ['> let old = leader']) + block('Two', ['> expect leader = $old']), 'nodes: 3', 'election: 2s-3s'),
  )
  try {
    await enter()
    await must(lab, 'kill leader')
    expect((await enter()).phase).toMatchObject({ kind: 'changed', changes: { commands: null } })
    expect([...(await enter()).blocks.values()].map(({ status }) => status)).toEqual(['passed', 'passed'])
  } finally {
    await lab.close()
  }
})

test('a failed step reports what the student did for its task', async () => {
  const { lab, player, enter } = await play(labText(block('One', ['> # you: Kill n1.', '> kill n1', '> expect failed = 1']), 'nodes: 3'))
  try {
    player.advance()
    await eventually(() => expect(player.state.phase.kind).toBe('turn'), 20)
    await must(lab, 'kill n2')
    expect(await enter()).toMatchObject({ phase: { kind: 'failed' }, meddled: ['killed n2'] })
  } finally {
    await lab.close()
  }
})

test('a failed step lists the student’s writes but not their reads', async () => {
  const { lab, player, enter } = await play(labText(block('One', ['> put city Oslo']) + block('Two', ['> get city', 'Oslo']), 'nodes: 3'))
  try {
    await enter()
    await must(lab, 'get city', 'put city Rome')
    expect(await enter()).toMatchObject({ phase: { kind: 'failed' } })
    expect(player.state.dataChanges).toEqual(['typed `put city Rome`'])
  } finally {
    await lab.close()
  }
})

test('a task can be stopped like any other step', async () => {
  const { lab, player } = await play(labText(block('One', ['> get a', '> # you: Kill n1.', '> kill n1']), 'nodes: 1'))
  try {
    player.advance()
    await eventually(() => expect(player.state.phase.kind).toBe('turn'), 20)
    player.handleInput({ type: 'stop' })
    await player.settled()
    expect(player.state.phase).toMatchObject({ kind: 'failed', at: 2 })
    expect(lab.run.summary().leader).toBe('n1')
  } finally {
    await lab.close()
  }
})
