/** Tests the deliberate bugs that random faults rarely expose. A directed scenario in virtual time triggers each of them. */

import { describe, expect, test } from 'vitest'
import { hasDirectedScenario, runDirectedScenario } from '../../src/sim/simulation.ts'
import { simulatedMode } from './simulated-modes.ts'

describe.each([
  ['raft', 'ack-last', /^acknowledged log: n\d says in term \d+ that its log matches the leader's log up to entry \d+/],
  ['raft', 'any-life', /^refused for certain: n\d has the write/],
  ['raft', 'lease-from-answer', /^lease: n\d answers reads under its lease of term \d+, although n\d/],
  ['raft', 'lease-by-timer', /^lease: n\d answers reads under its lease of term \d+, although n\d/],
  ['raft', 'no-lease-margin', /^lease: n\d answers reads under its lease of term \d+, although n\d/],
  ['raft', 'lease-after-transfer', /^lease: n\d answers reads under its lease of term \d+, although n\d/],
  ['raft', 'forget-promise', /^lease: n\d votes for n\d in term \d+, \d+ µs before the lease that it granted/],
  ['raft', 'one-step-change', /^membership: n\d changes the membership to .* before an entry of its term \d+ is committed/],
  ['primary', 'lease-from-reply', /^lease: n\d serves under a lease in epoch \d+, but epoch \d+ already has another primary/],
  ['primary', 'whole-too-early', /^candidates are whole: v0 would let n\d become the primary, but n\d lacks the acknowledged entry \d+/],
  ['primary', 'forget-map', /^one primary an epoch: epoch \d+ has two different assignments of server roles: n\d with .*, and n\d with/],
  ['primary', 'old-copy', /^candidates are whole: v0 would let n\d become the primary, but n\d lacks the acknowledged entry \d+/],
  ['primary', 'accept-old-epoch', /^nothing answered is given up: n\d discarded \d+ entries/],
  ['primary', 'forget-position', /^sessions: .*c2 read the value first/],
  ['primary', 'position-across-epochs', /^sessions: .*c1 read the value first/],
  ['sharded', 'sessions-stay-behind', /^exactly once: get city showed Oslo;Voss;Bergen;Bergen;/],
  ['sharded', 'install-twice', /^nothing lost: get city showed Oslo;, not Bergen;/],
  ['sharded', 'accept-old-map', /^nothing lost: get city showed undefined, not Oslo;/],
  ['sharded', 'null-nowhere', /^tables: users: row 102 was inserted, but is in no fragment/],
  ['sharded', 'move-inserts-only', /^tables: users: row 101 is in two fragments, Normal and Premium/],
  ['sharded', 'range-asks-one', /^tables: .* row 101/],
  ['sharded', 'gather-ignores-silent', /^tables: users: c2's select show=user_id did not show row 10\d/],
  ['sharded', 'early-unlock', /^timestamp order:/],
  ['sharded', 'no-first-committer', /^first committer wins:/],
  ['sharded', 'blind-retry', /^snapshot-isolation: .*lost-update/],
  ['sharded', 'snapshot-per-group', /^snapshot-isolation: .*read skew/],
  ['sharded', 'read-past-prepared', /^stable snapshots:/],
  ['sharded', 'stamp-per-group', /^one outcome:/],
  ['sharded', 'read-leaves-floor', /^stable snapshots:/],
  ['sharded', 'readers-miss-stamp', /^timestamp order:/],
  ['sharded', 'floor-stays', /^history travels:/],
  ['sharded', 'abort-alone', /^one outcome:/],
  ['sharded', 'wound-prepared', /^one outcome:/],
  ['sharded', 'abort-unlogged', /^one outcome:/],
  ['sharded', 'prepare-in-memory', /^one outcome:/],
  ['sharded', 'move-prepared', /^one outcome:/],
  ['sharded', 'unknown-as-fail', /^true outcome:/],
  ['sharded', 'no-commit-wait', /^true time:/],
  ['sharded', 'no-wound', /^liveness:/],
  ['jobs', 'keep-lost-maps', /^a job ends: the job makes no progress/],
  ['jobs', 'rerun-all', /^what is safe runs once: reduce task \d runs again/],
  ['jobs', 'no-rename', /^one process comes to the same: a job returned the wrong result/],
  ['jobs', 'random-map', /^one process comes to the same: a job returned the wrong result/],
  ['jobs', 'keep-lost-cache', /^a job ends: the job makes no progress/],
  ['jobs', 'recompute-all', /^only-lost: partition \d of round 1 ran again, although n\d still had it/],
  ['jobs', 'cut-lineage-early', /^a job ends: the job makes no progress/],
  ['jobs', 'change-cached', /^same-result: sums answered/],
  ['jobs', 'wide-as-narrow', /^same-result: ranks answered/],
  ['dynamo', 'silence-removes', /^no acknowledged write lost/],
  ['dynamo', 'old-confirmation', /^no acknowledged write lost: n\d deleted its copy of data that n\d had lost with its disk/],
  ['dynamo', 'trust-one-map', /^strict reads are fresh: n\d and n\d acknowledged the value "new" under the old membership/],
])('%s %s', async (name, bug, found) => {
  const mode = await simulatedMode(name)
  const seeds = [1, 2, 3, 4]

  test('is caught', () => {
    let why = runDirectedScenario(mode, bug, 1)
    for (const seed of seeds.slice(1)) why ??= runDirectedScenario(mode, bug, seed)
    expect(`${why?.invariant}: ${why?.message}`).toMatch(found)
  })

  test('passes without the bug', () => {
    expect(hasDirectedScenario(mode, bug)).toBe(true)
    expect(seeds.map((seed) => runDirectedScenario(mode, bug, seed, 'none')).filter((violation) => violation !== null)).toEqual([])
  })
})
