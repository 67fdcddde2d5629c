/** Tests that the simulator catches every deliberate bug by an invariant that it breaks, as `splitbrain sim --all-bugs` does. */

import { expect, test } from 'vitest'
import { runBugs } from '../../../src/sim/runner/bug-runner.ts'
import { dynamo, jobs, primary, raft, sharded } from '../../sim/simulated-modes.ts'

/** For each mode and variant, the invariants and checkers that may be the first to catch it. */
const CAUGHT_BY: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = {
  raft: {
    'double-vote': /^(one vote a term|election safety)$/,
    'commit-old-term': /^(commit only the current term|leader completeness|committed immutable)$/,
    'reply-before-sync': /^(durable before reply|committed on a quorum of disks)$/,
    'no-sessions': /^(exactly once|read safety|phantom|nothing lost|linearizable)$/,
    'volatile-answers': /^(exactly once|read safety|phantom|nothing lost|linearizable)$/,
    'expire-early': /^(exactly once|read safety|phantom|nothing lost|linearizable)$/,
    'local-reads': /^(read safety|nothing lost|linearizable)$/,
    'forget-vote': /^(records|one vote a term|durable before reply|election safety)$/,
    'truncate-always': /^(assertion|records|committed immutable|committed on a quorum of disks)$/,
    'commit-minority': /^(committed on a quorum of disks|state machine safety)$/,
    'ack-last': /^acknowledged log$/,
    'any-life': /^refused for certain$/,
    'forget-refusals': /^refused for certain$/,
    'no-agreement': /^(nothing lost|phantom|read safety|linearizable|exactly once)$/,
    'commit-unproven': /^(equal sessions|state machine safety|committed immutable|linearizable)$/,
    'join-old-round': /^(read safety|nothing lost|linearizable)$/,
    'never-step-down': /^liveness$/,
    'lease-from-answer': /^lease$/,
    'lease-by-timer': /^lease$/,
    'no-lease-margin': /^lease$/,
    'forget-promise': /^lease$/,
    'lease-after-transfer': /^lease$/,
    'forget-sessions': /^(equal sessions|exactly once)$/,
    'mix-snapshots': /^(snapshot|exception|assertion|liveness)$/,
    'ack-snapshot-early': /^durable before reply$/,
    'install-old-snapshot': /^(committed immutable|monotonic commit|assertion)$/,
    'keep-foreign-tail': /^(log matching|assertion)$/,
    'drop-log-early': /^(compaction|no gap)$/,
    'drop-vote': /^compaction$/,
    'forget-members': /^membership$/,
    'old-voters-count': /^(election safety|leader completeness)$/,
    'learners-count': /^committed on a quorum of disks$/,
    'new-majority-only': /^membership$/,
    'members-at-commit': /^membership$/,
    'overlapping-changes': /^(membership|committed on a quorum of disks)$/,
    'one-step-change': /^membership$/,
    'trust-wiped': /^lost disk$/,
    'token-goes-back': /^locks$/,
    'no-fence': /^locks$/,
    'lost-job': /^queue$/,
    'own-clock': /^(equal stores|equal sessions|locks)$/,
  },
  primary: {
    'accept-old-epoch': /^nothing answered is given up$/,
    'whole-too-early': /^candidates are whole$/,
    'state-twice': /^(log only grows|the primary is whole|liveness|nothing lost)$/,
    'old-copy': /^candidates are whole$/,
    'lease-from-reply': /^lease$/,
    'ack-by-position':
      /^(candidates are whole|replicated before answered|liveness|nothing lost|the primary is whole|nothing answered is given up)$/,
    'local-reads': /^(lease|read safety|nothing lost|linearizable)$/,
    'forget-map': /^one primary an epoch$/,
    'reply-before-sync': /^replicated before answered$/,
    'no-sessions': /^(exactly once|linearizable)$/,
    'apply-out-of-order': /^equal stores$/,
    'not-a-function': /^equal stores$/,
    'forget-position': /^sessions$/,
    'position-across-epochs': /^sessions$/,
  },
  sharded: {
    'serve-while-frozen': /^(true outcome|keys travel|equal stores|read safety|nothing lost)$/,
    'sessions-stay-behind': /^exactly once$/,
    'install-twice': /^nothing lost$/,
    'accept-old-map': /^nothing lost$/,
    'first-map-again': /^(one owner|true map|liveness|nothing lost|read safety)$/,
    'null-nowhere': /^tables$/,
    'move-inserts-only': /^tables$/,
    'gather-ignores-silent': /^tables$/,
    'range-asks-one': /^tables$/,
    'early-unlock': /^timestamp order$/,
    'no-first-committer': /^first committer wins$/,
    'blind-retry': /^snapshot-isolation$/,
    'snapshot-per-group': /^snapshot-isolation$/,
    'read-past-prepared': /^stable snapshots$/,
    'stamp-per-group': /^one outcome$/,
    'read-leaves-floor': /^stable snapshots$/,
    'readers-miss-stamp': /^timestamp order$/,
    'floor-stays': /^history travels$/,
    'abort-alone': /^one outcome$/,
    'wound-prepared': /^one outcome$/,
    'abort-unlogged': /^one outcome$/,
    'prepare-in-memory': /^one outcome$/,
    'move-prepared': /^one outcome$/,
    'unknown-as-fail': /^true outcome$/,
    'no-commit-wait': /^true time$/,
    'no-wound': /^liveness$/,
  },
  jobs: {
    'count-leaks': /^counts agree$/,
    'retry-all': /^counts agree$/,
    'no-bound': /^bounded queue$/,
    'forget-repeats': /^a question counts once$/,
    'answer-early': /^work comes before the answer$/,
    'sure-of-silence': /^refused for certain$/,
    'keep-lost-maps': /^a job ends$/,
    'no-rename': /^one process comes to the same$/,
    'rerun-all': /^what is safe runs once$/,
    'random-map': /^one process comes to the same$/,
    'keep-lost-cache': /^a job ends$/,
    'recompute-all': /^only-lost$/,
    'cut-lineage-early': /^a job ends$/,
    'change-cached': /^same-result$/,
    'wide-as-narrow': /^same-result$/,
  },
  dynamo: {
    // After losing its data, the node reuses old version ids. Its new writes are mistaken for known ones, so no disk stores them.
    'no-incarnation': /^(counters never go back|hints are served|durable before reply)$/,
    'same-node-replicas': /^(placement|durable before reply|liveness)$/,
    'hide-hints': /^hints are served$/,
    'forget-hints': /^no hint forgotten$/,
    'no-grace': /^(no acknowledged write lost|counters never go back|no deleted value returns)$/,
    'equal-dominates': /^(no acknowledged write lost|durable before reply)$/,
    'prune-own-dot': /^(counters never go back|clocks descend|no acknowledged write lost)$/,
    'delete-first': /^(source deletes last|no acknowledged write lost)$/,
    'old-confirmation': /^(source deletes last|no acknowledged write lost)$/,
    'silence-removes': /^no acknowledged write lost$/,
    'count-at-once': /^strict reads are fresh$/,
    'trust-one-map': /^strict reads are fresh$/,
    'compact-too-early': /^nothing needed is dropped$/,
  },
}

/** The Lamport clock variants, which every mode has. */
const CLOCK_VARIANTS = { 'merge-without-tick': /^clocks$/, 'tick-without-merge': /^clocks$/ }

/** Most variants are caught within the first 90 seeds. */
const SEEDS = { from: 1, to: 600 }

test.each([raft, dynamo, primary, sharded, jobs])('$name', async (mode) => {
  const caughtBy = { ...CAUGHT_BY[mode.name], ...CLOCK_VARIANTS }
  // The other core runs another test file, and a second worker would only repeat V8's warm-up.
  const mutants = await runBugs({ mode, ...SEEDS, jobs: 1 })
  expect(mutants.map(({ name }) => name).sort()).toEqual(Object.keys(caughtBy).sort())
  const wrong = mutants.filter(({ name, caughtBy: rule }) => rule === null || caughtBy[name]?.test(rule) !== true)
  expect(wrong).toEqual([])
})
