/** Tests that the simulator repeats a trace of `explore`, with each kind of step that a trace has. */
import { type Definition, protocol } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import type { BoundFlags } from '../../src/explore/bound-flags.ts'
import { scheduleOfTrace } from '../../src/explore/output/trace-to-schedule.ts'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import { toMode } from '../../src/user-protocol/mode.ts'
import { toProgram } from '../../src/user-protocol/resolved-definition.ts'
import { counter, failureDetector, twoNotes, vote } from './protocols.ts'
import { runExplore } from './run-explore.ts'

const p = protocol<{ type: 'note' }>()

async function kindsOfChoices(definition: Definition, flags: BoundFlags = {}): Promise<string[] | undefined> {
  const { failure } = await runExplore(definition, flags)
  const program = toProgram(definition, 'test')
  expect(failure).not.toBeNull()
  return scheduleOfTrace(await withSimulation(toMode(program)), program, 'none', failure)?.choices.map(({ does }) => does)
}

function withLuck(): Definition {
  const gambler = p.role(
    { memory: { drawn: '' } },
    {
      start(me) {
        const { random } = me
        me.memory.drawn = [random.shuffle(['a', 'b', 'c']).join(''), random.between(4, 6), random.chance(0.001), random.pick([1, 2])].join()
      },
    },
  )
  return { operations: [], roles: { n1: gambler }, always: { unlucky: (w) => w.all(gambler)[0]?.memory.drawn !== 'bca,5,true,2' } }
}

/** n1 fires its late timer while n2 has not fired its early one, and then handles n2's note. */
function withSeparateClocks(): Definition {
  const node = p.role(
    { memory: { fired: false, heard: false } },
    {
      start: (me) => me.after('wait', me.id === 'n1' ? 500 : 10),
      timers: {
        wait(me) {
          me.memory.fired = true
          if (me.id === 'n1') me.send('n2', { type: 'note' })
        },
      },
      note: (me) => void Object.assign(me.memory, { heard: true }),
    },
  )
  const inTime = (w): boolean => w.all(node).every(({ memory }) => memory.fired || !memory.heard)
  return { operations: [], roles: { n1: node, n2: node }, always: { 'in time': inTime } }
}

function countingByMessages(): Definition {
  const definition = counter('message')
  return { ...definition, always: { small: (w) => w.all(definition.roles.n1).every(({ memory }) => memory.count < 3) } }
}

test.each([
  ['a duplicate', twoNotes((got) => new Set(got).size === got.length), ['deliver', 'deliver']],
  ['idle timers before a late one', failureDetector({}), Array(11).fill('timer')],
  ['messages to oneself', countingByMessages(), ['deliver', 'deliver']],
  ['random draws', withLuck(), []],
  ['separate clocks', withSeparateClocks(), ['timer', 'deliver']],
])('%s', async (_, definition, kinds) => {
  expect(await kindsOfChoices(definition)).toEqual(kinds)
})

test.each([
  ['kill', vote('memory')],
  ['power-cut', vote('unsynced')],
  ['wipe', vote('disk', { wipe: true })],
])('a crash: %s', async (kind, definition) => {
  expect(await kindsOfChoices(definition)).toContain(kind)
})

test('a client that gives up', async () => {
  const node = p.role({ memory: { seq: 0 } }, { request: (me, op) => void Object.assign(me.memory, { seq: op.seq }) })
  const definition = { operations: ['put'], roles: { n1: node }, always: { first: (w) => w.all(node)[0]?.memory.seq !== 2 } }
  expect(await kindsOfChoices(definition, { clients: 1, operations: 2 })).toEqual(['invoke', 'timer', 'invoke', 'deliver'])
})

test('a trace that the simulator cannot repeat gives no schedule', async () => {
  const order = (name: string) => (me) => void me.memory.fired.push(name)
  const start = (me): void => ['a', 'b'].forEach((name) => void me.after(name, 10))
  const node = p.role({ memory: { fired: [] } }, { start, timers: { a: order('a'), b: order('b') } })
  const always = { ordered: (w) => w.all(node)[0]?.memory.fired[0] !== 'b' }
  expect(await kindsOfChoices({ operations: [], roles: { n1: node }, always })).toBeUndefined()
})

test('me.lostDisk stays true after a later crash', async () => {
  const node = p.role(
    { disk: { hasStarted: false } },
    {
      start(me) {
        me.assert(!(me.lostDisk && me.disk.hasStarted), 'lostDisk means an empty disk')
        me.disk.hasStarted = true
      },
    },
  )
  const definition = { operations: [], roles: { n1: node }, faults: { wipe: true } }
  expect(await kindsOfChoices(definition, { crashes: 2 })).toEqual(['kill', 'wipe', 'restart', 'kill', 'restart'])
})

test('a request keeps its via', async () => {
  const node = p.role({}, { request: (me, op) => me.assert(op.via === undefined, 'no request has a via') })
  const definition = { operations: ['get'], roles: { n: node }, workload: () => ({ f: 'get', key: 'x', via: 'n2' }) }
  expect(await kindsOfChoices(definition)).toEqual(['invoke', 'deliver'])
})

test('a crash undoes the event of an unsynced step, unless a message revealed it', async () => {
  const voting = (reveals: boolean): Definition => {
    const voter = p.role(
      { disk: { hasVoted: false } },
      {
        start: (me) => me.sendNow('n2', { type: 'note' }),
        note(me) {
          if (!me.disk.hasVoted) me.emit('voted', { start: me.incarnation })
          me.disk.hasVoted = true
          if (reveals) me.sendNow('n2', { type: 'note' })
        },
      },
    )
    const asker = p.role({}, { note: (me) => me.send('n1', { type: 'note' }) })
    return { operations: [], roles: { n1: voter, n2: asker }, always: { once: (w) => w.events('voted').length <= 1 } }
  }
  expect((await runExplore(voting(false))).code).toBe(0)
  expect(await kindsOfChoices(voting(true))).toContain('power-cut')
})
