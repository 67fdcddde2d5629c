import { expect, test } from 'vitest'
import { seededRandom } from '../../../src/protocol/random.ts'
import { FAULT_FREE_NETWORK } from '../../../src/sim/world/network.ts'
import { StaleMessages } from '../../../src/sim/world/stale-messages.ts'
import { datagramsOf } from '../../runtime/node/support.ts'

const MAX_AGE_US = 1_000_000

/** A network in which every chance above 0 comes true, and n2 answers n1. */
function network({ hold = 0, repeat = 0, overtake = 0, duplicate = 0, late = 0 }) {
  const names = new Map()
  const arrivals = []
  const state = { nowUs: 0, incarnation: 1, events: [] }
  const random = { ...seededRandom('stale'), chance: (probability) => probability > 0 }
  const stale = new StaleMessages({ hold, repeat, overtake, maxAgeUs: MAX_AGE_US }, random, {
    profile: () => ({ ...FAULT_FREE_NETWORK, duplicate, late }),
    incarnationOf: (id) => (id === 'n1' ? state.incarnation : 1),
    now: () => state.nowUs,
    at: (atUs, run) => state.events.push({ atUs, run }),
    arrive: ({ bytes }) => arrivals.push(names.get(bytes)),
  })
  const send = (from, to, type, name, { arrives = true } = {}) => {
    const [bytes] = datagramsOf(from, to, [{ type }])
    names.set(bytes, name)
    const isHeld = stale.onSend({ from, to, bytes }, false)
    if (arrives) stale.onArrival({ from, to, bytes })
    return isHeld
  }
  /** Returns the stale datagrams that have arrived in this time. */
  const wait = (us) => {
    state.nowUs += us
    for (const { run } of state.events.filter(({ atUs }) => atUs <= state.nowUs)) run()
    state.events = state.events.filter(({ atUs }) => atUs > state.nowUs)
    return arrivals.splice(0)
  }
  const exchange = (name) => {
    send('n1', 'n2', 'ask', 'ask')
    send('n2', 'n1', 'answer', name)
  }
  return { stale, state, send, wait, exchange }
}

test('a held answer arrives once, when its receiver asks again', () => {
  const { send, wait, exchange } = network({ hold: 1, late: 0.1 })
  exchange('old')
  send('n1', 'n2', 'other', 'other', { arrives: false })
  send('n1', 'n3', 'ask', 'to another node')
  expect(wait(10_000)).toEqual([])
  send('n1', 'n2', 'ask', 'again')
  expect(wait(10_000)).toEqual(['old'])
  expect(wait(2 * MAX_AGE_US)).not.toContain('old')
})

test('a held datagram is never lost: it arrives at the greatest age, or when the faults end', () => {
  const { stale, send, wait } = network({ hold: 1, late: 0.1 })
  send('n2', 'n1', 'answer', 'first')
  expect([wait(MAX_AGE_US - 1), wait(1)]).toEqual([[], ['first']])
  send('n2', 'n1', 'answer', 'second')
  stale.releaseAll()
  expect([wait(0), wait(MAX_AGE_US)]).toEqual([['second'], []])
})

test('a network that delays nothing holds nothing', () => {
  expect(network({ hold: 1 }).send('n2', 'n1', 'answer', 'first')).toBe(false)
})

test.each([
  [{ duplicate: 0.1 }, 10_000, ['old']],
  [{ duplicate: 0 }, 10_000, []],
  [{ duplicate: 0.1 }, MAX_AGE_US, []],
])('with %j, a request %i µs after an answer repeats %j', (profile, us, expected) => {
  const { send, wait, exchange } = network({ repeat: 1, ...profile })
  exchange('old')
  wait(us)
  send('n1', 'n2', 'ask', 'again')
  expect(wait(10_000)).toEqual(expected)
})

test('the requests of a restarted process get the answers to its earlier ones, in their order', () => {
  const { state, send, wait, exchange } = network({ duplicate: 0.1 })
  for (const name of ['first', 'second', 'third']) exchange(name)
  expect(wait(10_000)).toEqual([])
  state.incarnation++
  send('n1', 'n2', 'ask', 'ask')
  send('n1', 'n2', 'ask', 'ask')
  expect(wait(10_000)).toEqual(['first', 'second'])
})

test("a message overtakes another sender's of its type", () => {
  const { send, wait } = network({ repeat: 1, overtake: 1, duplicate: 0.1 })
  send('n1', 'n3', 'accept', 'old')
  send('n2', 'n3', 'other', 'other')
  expect(wait(10_000)).toEqual([])
  send('n2', 'n3', 'accept', 'new')
  expect(wait(10_000)).toEqual(['old'])
})
