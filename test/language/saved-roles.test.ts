import { expect, it } from 'vitest'
import type { SeenCluster, SessionEnd } from '../../src/language/lab-file/saved/session-types.ts'
import { saveLab } from '../../src/language/lab-file/session-export.ts'
import { raft } from './mode-syntax-fixtures.ts'

const NO_EFFECT = '# may have no effect'
const IDS = ['n1', 'n2', 'n3', 'n4', 'n5']

const CALM: SeenCluster = {
  leader: 'n1',
  electedMs: 0,
  live: IDS,
  dead: [],
  down: 0,
  unreachable: [],
  lastTargets: [],
  isHealthy: true,
  healthSinceMs: 0,
  hasFaults: false,
  hasScheduledChange: false,
  hasLoad: false,
  loadOutcome: null,
}

type Given = readonly [text: string, seen?: Partial<SeenCluster> | 'in a lab file', lengthMs?: number]

function cutOff(leader: string, ...unreachable: string[]): Partial<SeenCluster> {
  return { leader, unreachable, hasFaults: true, isHealthy: false }
}

function killed(leader: string, ...dead: string[]): Partial<SeenCluster> {
  return { ...cutOff(leader, ...dead), dead, down: dead.length, lastTargets: dead, live: IDS.filter((id) => !dead.includes(id)) }
}

/** The commands begin 100 ms apart, which is no pause. Each is answered with `ok`, or the value `v`. */
function saved(given: readonly Given[], end?: Partial<SessionEnd>): string[] {
  const transcript = given.map(([text, seen, lengthMs = 0], i) => ({
    text,
    startMs: i * 100,
    endMs: i * 100 + lengthMs,
    printed: { answer: { status: 'ok' as const, value: 'v' }, lines: ['v'] },
    seen: seen === 'in a lab file' ? undefined : { ...CALM, ...seen },
  }))
  const calmEnd = {
    atMs: given.length * 100,
    speed: 1,
    seen: CALM,
    violations: [],
    idleChecks: [],
    stateChecks: [],
  }
  const session = { title: 'T', mode: 'raft', nodes: 5, seed: '1', settings: [], transcript, ...(end && { end: { ...calmEnd, ...end } }) }
  const result = saveLab(session, { modes: [raft] })
  if (!result.ok) throw new Error(result.why)
  const lines = result.text.split('\n')
  return lines.slice(lines.indexOf('```lab') + 1, lines.lastIndexOf('```')).map((line) => line.replace(/^> /, ''))
}

it('waits for the successor of a leader, and follows the old one', () => {
  expect(saved([['kill n1'], ['put n1 n4 via=n4', killed('n4', 'n1')], ['restart n1', killed('n4', 'n1')]])).toEqual([
    'let leader1 = leader',
    'kill $leader1',
    'expect leader != $leader1 within 30s',
    'put n1 n4 via=leader',
    'restart $leader1',
  ])
})

it('follows the node that a typed role chose', () => {
  expect(saved([['kill follower'], ['restart n3', killed('n1', 'n3')]])).toEqual([
    'let follower1 = follower',
    'kill $follower1',
    'restart $follower1',
  ])
})

it("names a node anew once the faults have ended, and leaves the user's variables alone", () => {
  expect(saved([['let follower1 = term'], ['kill n2'], ['restart n2', killed('n1', 'n2')], ['kill n2', { leader: 'n2' }]])).toEqual([
    'let follower1 = term',
    'let follower2 = follower',
    'kill $follower2',
    'restart $follower2',
    'kill leader',
  ])
})

it('writes the largest side of a partition as the rest', () => {
  expect(saved([['partition n3 n4 n5 | n1,n2']])).toEqual([NO_EFFECT, 'partition rest | leader,follower'])
})

it('tells a follower apart from those that a fault has struck', () => {
  const partitioned = cutOff('n1', 'n2', 'n3')
  expect(saved([['partition n2 n3 | n1 n4 n5'], ['kill n4', partitioned], ['kill n3', { ...partitioned, ...killed('n1', 'n4') }]])).toEqual(
    [
      'let follower1 = follower',
      'let follower2 = follower except $follower1',
      NO_EFFECT,
      'partition $follower1 $follower2 | rest',
      'let follower3 = follower except $follower1 $follower2',
      'kill $follower3',
      'kill $follower2',
    ],
  )
})

it.each([
  ['after 2s kill n1', 'after 2s kill $leader1'],
  ['expect leader = n1', 'expect leader = $leader1'],
  ['expect commit(n1) > 0', 'expect commit($leader1) > 0'],
])('gives %s a variable, since a role would be resolved later', (text, line) => {
  expect(saved([[text]])).toEqual(['let leader1 = leader', line])
})

it('accepts any answer to a request that raced with a fault, and to reads until the next write', () => {
  const lines = saved([['put a 1', {}, 150], ['kill n1'], ['get a'], ['put a v'], ['get a']])
  expect(lines).toEqual(['put a 1 &', '*', 'kill leader', 'await all', 'get a', '*', 'put a v', 'get a', 'v'])
})

it('says that a load fails, if it was never served', () => {
  const failing = { ...cutOff('n1'), hasLoad: true, loadOutcome: 'failed' as const }
  const given: Given[] = [['load start'], ['put a v', failing]]
  expect(saved([...given, ['load stop', failing]])).toEqual(['load start', 'expect unserved-ops > 0 within 30s', 'put a v', 'load stop'])
  expect(saved([...given, ['load stop', { loadOutcome: 'served' }]])).toEqual(['load start', 'put a v', 'load stop'])
  expect(saved([['load start'], ['put a v', { ...failing, loadOutcome: 'pending' }]])[0]).toMatch(/^# Not saved: load start/)
})

it.each(['failed', 'pending'] as const)('saves the load of a lab file as it was written, although it is %s at the end', (loadOutcome) => {
  const lines = ['load start', 'load stop', 'mark']
  const given = lines.map((text): Given => [text, 'in a lab file'])
  expect(saved(given, { seen: { ...CALM, loadOutcome } })).toEqual(lines)
})

it('takes the first leader for the leader of the time before it was seen', () => {
  expect(
    saved([
      ['kill n2', { leader: null }],
      ['kill n1', killed('n1', 'n2')],
    ]),
  ).toEqual(['kill follower', 'kill leader'])
})

it('does not wait for the return of a deposed leader', () => {
  const lines = saved([
    ['isolate n1'],
    ['kill n2', { ...cutOff('n2', 'n1'), electedMs: 50 }],
    ['status', { ...killed('n1', 'n2'), electedMs: 50 }],
  ])
  expect(lines.slice(3)).toEqual(['expect leader != $leader1 within 30s', 'kill leader', 'status'])
})

it('does not claim the health of a cluster that still recovers', () => {
  const recovering = { ...CALM, hasFaults: true, isHealthy: false }
  const lines = saved([['kill n2'], ['restart n2', killed('n1', 'n2')]], { atMs: 600, seen: recovering })
  expect(lines.at(-1)).toBe('expect failed = 0')
})

it.each(['isolate n2', 'cut n2 -> n3', 'link n2 | n3 loss=5%', 'disk n2 slow=50ms', 'clock n2 +5s', 'after 1s partition n2 | rest'])(
  'says that %s may have no effect, unless a lab file gave it',
  (fault) => {
    expect(saved([[fault]]).at(-2)).toBe(NO_EFFECT)
    expect(saved([[fault, 'in a lab file']])).toEqual([fault])
  },
)

it.each(['kill n2', 'disk n2 ok', 'link clear', 'heal', 'every 1s put a 1'])('does not say so of %s', (command) => {
  expect(saved([[command]])).not.toContain(NO_EFFECT)
})
