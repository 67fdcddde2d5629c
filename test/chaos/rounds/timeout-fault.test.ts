import { join } from 'node:path'
import { expect, test } from 'vitest'
import { roundAsGiven } from '../../../src/chaos/rounds/round.ts'
import { roundLab } from '../../../src/chaos/rounds/round-lab.ts'
import { timeoutFaultMs } from '../../../src/chaos/rounds/timeout-fault-length.ts'
import { timeoutNotes, timerWarnings } from '../../../src/chaos/rounds/timeout-note.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { folderWith } from '../../own-code.ts'

async function specWith(faults, choices = {}) {
  const dir = folderWith('standby', 'none', (source) => source.replace(/faults: \{.*\}/, `faults: { ${faults} }`))
  return { mode: await loadMode(join(dir, 'mine.ts')), settings: [], checks: [], seed: 0, choices }
}

const timeoutsOf = (timersMs, more = {}) => ({
  ...{ timers: timersMs.map((ms) => ({ name: 'lease', ms, node: 'n1' })), readsClock: false, isRefused: false, limitMs: 125_000 },
  ...more,
})
const CLOCK = timeoutsOf([500], { readsClock: true })
const NO_OUTAGES = 'crash: false, pause: false, partition: false'
const commandsOf = (spec) => roundLab(spec).match(/^> .*/gm)

test.each([
  // The lengths are those of a short run, of a round with time, and of every third round with time.
  ['no timer and no clock', '', timeoutsOf([]), [undefined, undefined, undefined]],
  ['short timers', '', timeoutsOf([500]), [20_000, 20_000, 20_000]],
  ['a clock', '', CLOCK, [20_000, 20_000, 125_000]],
  ['what the simulator cannot run', '', timeoutsOf([], { isRefused: true }), [20_000, 20_000, 125_000]],
  ['a timer of 25 s', '', timeoutsOf([25_000]), [30_000, 52_000, 125_000]],
  ['timers of a minute and 12 s', '', timeoutsOf([60_000, 12_000]), [26_000, 122_000, 125_000]],
  ['a timer of an hour', '', timeoutsOf([3_600_000]), [20_000, 20_000, 20_000]],
  ['a bound', 'longestMs: 10_000', CLOCK, [9_000, 9_000, 9_000]],
  ['no long faults', '', { ...CLOCK, limitMs: 0 }, [undefined, undefined, undefined]],
  ['no outages', NO_OUTAGES, CLOCK, [undefined, undefined, undefined]],
])('the extra fault of code with %s', async (_, faults, timeouts, lengthsMs) => {
  const round = roundAsGiven(await specWith(faults))
  const places = [
    { index: 2, hasTime: false },
    { index: 0, hasTime: true },
    { index: 2, hasTime: true },
  ]
  expect(places.map((place) => timeoutFaultMs(round, timeouts, place))).toEqual(lengthsMs)
})

test('a stated failover time replaces the extra fault', async () => {
  expect(timeoutFaultMs(roundAsGiven(await specWith('', { failoverMs: 9_000 })), CLOCK, { index: 0, hasTime: true })).toBeUndefined()
})

test.each([
  ['', ['partition', 'sleep', 'partition', 'kill']],
  ['loss: false', ['sleep', 'kill', 'sleep', 'kill']],
  ['pause: false, crash: false', ['partition', 'partition', 'partition', 'partition']],
])('with the faults "%s", seeds take the kinds %s, and keep their other parts', async (faults, kinds) => {
  const spec = await specWith(faults)
  for (const [seed, kind] of kinds.entries()) {
    const [plain, extended] = [{}, { extraFaultMs: 20_000 }].map((choices) => commandsOf({ ...spec, seed, choices }))
    expect(extended.slice(0, plain.length)).toEqual(plain)
    expect(extended).toContain(`> chaos start faults=auto kinds=${kind} hold=20s`)
  }
})

test.each([
  ['', 1],
  ['longestMs: 10_000', 2],
])('with the faults "%s", a round waits %i times for the length of the fault', async (faults, waits) => {
  expect(commandsOf(await specWith(faults, { extraFaultMs: 9_000 })).filter((command) => command === '> wait 9s')).toHaveLength(waits)
})

test.each([
  ['', timeoutsOf([3_000]), []],
  ['', timeoutsOf([5_000, 3_000]), ['timer-not-outlasted']],
  ['longestMs: 4_000', timeoutsOf([5_000]), []],
  ['', CLOCK, ['unseen-timeouts']],
  [NO_OUTAGES, CLOCK, []],
])('with the faults "%s" and the timeouts %j, a fault of 3.7 s leaves the codes %j', async (faults, timeouts, codes) => {
  const given = [roundAsGiven(await specWith(faults)), timeouts, 3_700]
  expect([...timerWarnings(...given), ...timeoutNotes(...given)].map(({ code }) => code)).toEqual(codes)
})

test.each(['raft', 'pbft'])('the built-in mode %s is no protocol of a user', async (name) => {
  const { limits } = roundAsGiven({ mode: await loadMode(name), settings: [], checks: [], seed: 0 })
  expect(limits.profile.isUserProtocol).not.toBe(true)
})
