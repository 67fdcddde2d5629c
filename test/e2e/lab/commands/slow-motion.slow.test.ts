/** Tests on real processes that `speed` slows everything together: it causes no election or timeout, and hides no bug. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'
import type { EventOf, LabEvent } from '../../../../src/events/event-types.ts'
import type { Lab } from '../../../../src/lab/lab.ts'
import { type LabRequest, openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../../lab/real-lab.ts'

/** Long enough for a busy host at speed 1, and shorter than the host time of each period of slow motion below. */
const ELECTION = '1s-1500ms'

async function open(request: LabRequest): Promise<{ lab: Lab; events: LabEvent[] }> {
  const lab = await openLabFor({ nodes: 3, seed: 7, baseDir: freshFolder(), ...request })
  onTestFinished(() => lab.close())
  await must(lab, 'expect healthy within 20s')
  const events: LabEvent[] = []
  lab.on('event', (event) => events.push(event))
  return { lab, events }
}

function labelsOf(events: readonly LabEvent[]): string[] {
  const departures = events.filter((event): event is EventOf<'departures'> => event.type === 'departures')
  return departures.flatMap(({ messages }) => messages.filter(({ isRoutine }) => !isRoutine).map(({ label }) => label))
}

const changesOfHealth = (events: readonly LabEvent[]): LabEvent[] =>
  events.filter(({ type }) => ['health', 'finding', 'fault'].includes(type))

test.each([
  ['raft', { election: ELECTION, reads: 'lease' }, 'linearizable'],
  ['primary', { silence: '1s' }, 'nothing-lost'],
  ['dynamo', { 'detector-timeout': '1s' }, 'nothing-lost'],
])('%s under load notices no change of speed', { tags: 'deep' }, async (mode, settings, check) => {
  const { lab, events } = await open({ mode, settings })
  const before = lab.run.summary()
  await must(
    lab,
    'load start clients=2 rate=20/s',
    'speed 1/20',
    'wait 150ms',
    'speed 1',
    'wait 300ms',
    'speed 0.001',
    'wait 2ms',
    'speed 1/2',
  )
  await must(lab, 'wait 200ms', 'speed 1', 'wait 300ms', 'load stop', 'expect healthy', `expect ${check}`)
  expect(lab.run.summary()).toMatchObject({ leader: before.leader, term: before.term })
  expect(changesOfHealth(events)).toEqual([])
  const history = [...lab.run.history.settle()]
  expect(history.filter(({ type }) => type === 'ok').length).toBeGreaterThan(5)
  expect(history.filter(({ type }) => type === 'info')).toEqual([])
  expect(lab.run.history.recorder.faults()).toEqual([])
})

test('a node that is paused or restarted across a change keeps the time of the others', { tags: 'deep' }, async () => {
  const { lab } = await open({ settings: { election: ELECTION, 'pre-vote': 'off', 'lease-refusal': 'off' } })
  await must(
    lab,
    'put city Oslo',
    'let t = term',
    'let one = follower',
    'sleep $one',
    'speed 1/100',
    'wait 25ms',
    'wake $one',
    'speed 1/10',
  )
  await must(lab, 'expect term = $t for 100ms', 'kill $one', 'restart $one', 'speed 1', 'expect healthy within 20s')
  // The lab's wall clock is now seconds behind the host's, so a node on the host's clock would show a large offset.
  expect(lab.lagMs).toBeGreaterThan(3_000)
  await must(lab, 'expect offset($one, leader) < 500', 'expect offset($one, leader) > -500')
})

test('an election and a write can be watched, without the reads of the health probe', { tags: 'deep' }, async () => {
  const raft = await open({})
  await must(raft.lab, 'speed 1/5', 'kill leader', 'expect leader != none within 10s')
  expect(labelsOf(raft.events)).toEqual(expect.arrayContaining(['pre-vote', 'vote', 'vote-reply yes']))
  const { lab, events } = await open({ mode: 'dynamo', settings: { 'anti-entropy': 'off' } })
  await must(lab, 'put city Oslo', 'speed 1/5', 'wait 300ms')
  // The reply to a probe that left before slow motion is not recognised as routine.
  events.length = 0
  await must(lab, 'put city Bergen', 'wait 500ms')
  expect(labelsOf(events)).toEqual(['put', 'replicate', 'replicate', 'replicated', 'replicated', 'done'])
})

test('a stale read of a known-bad variant is found in slow motion', async () => {
  const { lab } = await open({ settings: { bug: 'local-reads', preset: 'paper', election: ELECTION } })
  await must(lab, 'put city Oslo', 'let old = leader', 'speed 1/2', 'partition $old | rest', 'put city Bergen timeout=10s')
  expect(await say(lab, 'get city via=$old')).toMatch(/^Oslo/)
  expect((await lab.check('linearizable')).verdict).toBe('invalid')
})

test('reset keeps the speed, and the time limit of a lab file counts lab time', { tags: 'deep' }, async () => {
  const folder = freshFolder()
  const block = '> speed 1/1000\n> wait 7ms\n> reset\n> speed\n1/1000\n> speed 1\n> put city Oslo timeout=10s\n'
  writeFileSync(join(folder, 'slow.md'), `---\nmode: raft\nnodes: 1\nlimit: 6s\n---\n# Slow\n\`\`\`lab\n${block}\`\`\`\n`)
  const cli = join(import.meta.dirname, '../../../../bin/splitbrain.js')
  const { stdout, exitCode } = await execa(process.execPath, [cli, 'run', 'slow.md'], { cwd: folder, reject: false })
  expect(exitCode, stdout).toBe(0)
})
