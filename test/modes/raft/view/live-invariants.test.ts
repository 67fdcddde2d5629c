/** Tests the live invariants: each fails with evidence when violated, stays failed afterwards, and never fails otherwise. */
import { describe, expect, test } from 'vitest'
import { RaftLiveInvariants } from '../../../../src/modes/raft/view/live-invariants.ts'
import type { RaftStatus } from '../../../../src/modes/raft/view/node-queries.ts'
import type { NodeView } from '../../../../src/protocol/mode.ts'
import { quickOr, SLOW } from '../../../quick-tier.ts'
import { figure8 } from '../support/figure-8-scenario.ts'
import { violationsUnderRandomFaults } from '../support/live-invariants-harness.ts'

const STATUS: RaftStatus = {
  role: 'follower',
  term: 2,
  vote: null,
  leader: 'n1',
  members: 3,
  voters: ['n1', 'n2', 'n3'],
  outgoing: [],
  learners: [],
  standbys: [],
  standing: 'voter',
  last: 3,
  first: 1,
  snapshot: 0,
  snapshotBytes: 0,
  lastTerm: 2,
  commit: 2,
  applied: 2,
  uncommitted: 1,
  durable: 3,
  digest: 'd3',
  commitDigest: 'd2',
  tail: [
    [1, 2],
    [2, 1],
  ],
  peers: [],
  electionsStarted: 0,
  electionsWon: 0,
  uncommittedBytes: 0,
  leaseReads: 0,
  sessions: 0,
  sessionDigest: 's2',
  lostDisk: false,
  life: 1,
  dropped: {},
}

function view(id: string, more: Partial<RaftStatus> = {}): NodeView {
  return { id, state: 'live', status: { ...STATUS, ...more }, statusAgeMs: 0 }
}

/** Feeds each list of node views to the live invariants in turn. Returns the resulting rows by invariant name. */
function rowsAfter(...looks: readonly (readonly NodeView[])[]): ReadonlyMap<string, { holds: boolean | null; why: string }> {
  const watch = new RaftLiveInvariants()
  for (const nodes of looks) watch.checkStatuses(nodes)
  return new Map(watch.rows().map((row) => [row.name, row]))
}

/**
 * Tries up to 40 seeds and returns the violations of the first one that breaks all invariants in `names`. About one seed in ten does, so
 * a `firstSeed` that is known to do so saves time.
 */
function violationsUnder(bug: string, names: readonly string[], firstSeed: number): ReadonlyMap<string, string> {
  for (let seed = firstSeed; seed < firstSeed + 40; seed++) {
    const violations = violationsUnderRandomFaults({ bug, seed })
    if (names.every((name) => violations.has(name))) return violations
  }
  throw new Error(`${bug} never turns all of these red: ${names.join(', ')}`)
}

describe('on a cluster with partitions and crashes', () => {
  test('double voting violates election safety and the invariants that depend on it', () => {
    const all = ['at most one leader in each term', 'log matching', 'committed entries are kept', 'same state at the same entry']
    const violations = violationsUnder('double-vote', all, 2)
    expect([...violations.keys()]).toEqual(all)
    expect(violations.get('at most one leader in each term')).toMatch(/^n\d and n\d both le[ad]+ term \d+$/)
  })

  test('committing on a minority loses committed entries', SLOW, () => {
    expect(violationsUnder('commit-minority', ['committed entries are kept'], 11).get('committed entries are kept')).toMatch(/committed/)
  })

  test('an earlier-term entry committed by counting replicas is overwritten (§5.4.2, Figure 8)', () => {
    const violations = figure8('commit-old-term')
    expect([...violations.keys()]).toEqual(['committed entries are kept'])
    expect(violations.get('committed entries are kept')).toMatch(/^entry (\d+): n\d committed it with term 1, but n\d with term 2$/)
    expect(figure8('none')).toEqual(new Map())
  })

  test('a correct cluster holds every invariant under the same faults', () => {
    for (const seed of quickOr([5], [5, 12])) expect(violationsUnderRandomFaults({ bug: 'none', seed })).toEqual(new Map())
  })
})

describe('from node statuses', () => {
  test('invariants are undecided before any status arrives, and passing ones say what was checked', () => {
    expect([...rowsAfter([]).values()].map(({ holds }) => holds)).toEqual([null, null, null, null, null])
    const green = rowsAfter([view('n1', { role: 'leader' }), view('n2')])
    expect([...green.values()].map(({ holds }) => holds)).toEqual([true, true, true, true, true])
    expect(green.get('committed entries are kept')?.why).toBe('none lost, up to entry 2')
    expect(green.get('at most one leader in each term')?.why).toBe('term 2: n1')
  })

  test.each([
    ['at most one leader in each term', [view('n1', { role: 'leader' }), view('n2', { role: 'leader' })], 'n1 and n2 both led term 2'],
    ['log matching', [view('n1'), view('n2', { digest: 'other' })], 'the logs of n1 and n2 differ up to entry 3 of term 2'],
    [
      'committed entries are kept',
      [view('n1'), view('n2', { commitDigest: 'other' })],
      'n1 and n2 both committed 2 entries, but those entries differ',
    ],
    [
      'committed entries are kept',
      [
        view('n1'),
        view('n2', {
          term: 3,
          last: 3,
          lastTerm: 3,
          digest: 'x',
          commit: 1,
          applied: 1,
          tail: [
            [1, 1],
            [3, 2],
          ],
          role: 'leader',
        }),
      ],
      'n2 leads term 3 and its entry 2 has term 3, but n1 had committed an entry of term 1 at that index',
    ],
    [
      'committed entries are kept',
      [view('n1'), view('n2', { term: 3, last: 1, lastTerm: 1, digest: 'd1', commit: 0, applied: 0, tail: [[1, 1]], role: 'leader' })],
      'n2 leads term 3 and its log ends at entry 1, but n1 had committed up to entry 2 in term 2',
    ],
    [
      'same state at the same entry',
      [view('n1'), view('n2', { sessionDigest: 'other' })],
      'n1 and n2 both applied 2 entries, but their stored data differs',
    ],
    ['terms and commits never go back', [view('n1', { applied: 3 })], 'n1 applied entry 3, but committed only up to entry 2'],
  ] as const)('%s: is the only invariant violated, and stays violated', (name, nodes, why) => {
    const violations = [...rowsAfter(nodes, [view('n1')]).values()].filter(({ holds }) => holds === false)
    expect(violations).toMatchObject([{ name, holds: false, why }])
  })

  test('term, commit index and applied index may decrease only in a new incarnation', () => {
    for (const [name, value] of [
      ['term', 1],
      ['commit', 1],
      ['applied', 1],
    ] as const) {
      const back = { ...(name === 'commit' ? { applied: 1, commitDigest: 'd1' } : {}), [name]: value }
      const violations = [...rowsAfter([view('n1')], [view('n1', back)]).values()].filter(({ holds }) => holds === false)
      expect(violations).toMatchObject([{ name: 'terms and commits never go back', holds: false, why: `n1 went back from ${name} 2 to 1` }])
      expect(rowsAfter([view('n1')], [view('n1', { ...back, life: 2 })]).get('terms and commits never go back')?.holds).toBe(true)
    }
  })

  test('a stale leader may lack entries committed in later terms', () => {
    const old = view('n2', { term: 1, role: 'leader', last: 1, lastTerm: 1, digest: 'd1', commit: 0, applied: 0, tail: [[1, 1]] })
    expect(rowsAfter([view('n1'), old]).get('committed entries are kept')?.holds).toBe(true)
  })

  test('memory stays bounded over a long run', SLOW, () => {
    const watch = new RaftLiveInvariants()
    for (let i = 1; i <= 6_000; i++)
      watch.checkStatuses([
        view('n1', {
          last: i,
          commit: i,
          applied: i,
          digest: `d${i}`,
          commitDigest: `d${i}`,
          sessionDigest: `s${i}`,
          tail: [[2, Math.min(i, 64)]],
        }),
      ])
    expect(watch.rows().find(({ name }) => name === 'committed entries are kept')).toMatchObject({
      holds: true,
      why: 'none lost, up to entry 6000',
    })
    expect(watch.remembered).toBeLessThanOrEqual(5 * 4_096)
  })
})
