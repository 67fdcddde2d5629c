/**
 * Tests deliberate bugs on real clusters. Ordinary lab commands create the situation that exposes each bug, and the named check must
 * catch it. Six variants are left to the simulator, which catches them all. `commit-old-term` needs a leader that loses its own first entry
 * but not the one before (Raft, Figure 8), which no command can arrange. `ack-last` changes no answer unless a leader counts an entry
 * because of it. `any-life` and `forget-refusals` need a duplicate request that arrives seconds late, after the node that refused the
 * original has become leader. `commit-unproven` needs a wiped node to change sides at the right moment. `own-clock` makes replicas differ
 * only by milliseconds.
 */
import { expect, test } from 'vitest'
import type { LabHandle } from '../../../src/api-types.ts'
import { findMode } from '../../../src/modes/core-modes.ts'
import { openBuilt } from './soak.ts'

const TRIES = 5
const FAST = { election: '150ms-300ms', heartbeat: '50ms' }
const PAPER = { preset: 'paper', ...FAST }

interface Scene {
  readonly bug: string
  /** What must catch the bug: a checker, `election safety` (two leaders in one term, §5.2), or a pattern for an event's text. */
  readonly caughtBy: 'linearizable' | 'nothing-lost' | 'locks' | 'queue' | 'election safety' | RegExp
  readonly nodes?: number
  readonly settings: Readonly<Record<string, string>>
  readonly lines: readonly string[]
}

const repeated = (count: number, line: (i: number) => string): string[] => Array.from({ length: count }, (_, i) => line(i + 1))

const SCENES: readonly Scene[] = [
  {
    bug: 'reply-before-sync',
    caughtBy: 'nothing-lost',
    settings: FAST,
    // Unsynced writes may survive a power cut, so make many of them to ensure that some are lost.
    lines: [
      ...['put x 0', 'disk all slow=2s', ...repeated(20, (i) => `put x ${i} timeout=1s`)],
      ...['powercut all', 'disk all ok', 'restart all', 'get x timeout=5s'],
    ],
  },
  {
    bug: 'no-sessions',
    caughtBy: 'linearizable',
    settings: FAST,
    lines: ['put n 0', 'link c0 | rest loss=30%', ...repeated(30, () => 'add n 1 timeout=5s'), 'link clear', 'get n'],
  },
  {
    bug: 'volatile-answers',
    caughtBy: 'linearizable',
    settings: FAST,
    lines: [
      ...[
        'put n 0 as=c1',
        'let old = leader',
        'link $old -> c1 loss=100%',
        'add n 1 as=c1 timeout=30s &',
        'expect local(n, all) = 1 within 10s',
      ],
      ...['kill $old', 'await c1', 'wait 2s', 'get n timeout=10s'],
    ],
  },
  {
    bug: 'expire-early',
    caughtBy: 'linearizable',
    settings: FAST,
    // With this bug, opening the second client's session evicts the first client's session.
    lines: [
      ...['put n 0 as=c1', 'put m 0 as=c2', 'link c1 | rest loss=30%'],
      ...repeated(30, () => 'add n 1 as=c1 timeout=5s'),
      ...['link clear', 'get n'],
    ],
  },
  {
    bug: 'local-reads',
    caughtBy: 'linearizable',
    settings: PAPER,
    lines: ['put x 1', 'let old = leader', 'partition $old | rest', 'put x 2 timeout=5s', 'get x via=$old timeout=1s'],
  },
  {
    // Followers' replies are delayed by 4 s. The leader sleeps while a new leader accepts a write. The next read then joins the old, still
    // pending heartbeat round.
    bug: 'join-old-round',
    caughtBy: 'linearizable',
    nodes: 3,
    settings: { 'check-quorum': 'off' },
    lines: [
      ...['put x old as=c2 timeout=5s', 'get x as=c1', 'get x as=c3', 'let l = leader', 'link rest -> $l delay=4s'],
      ...['get x as=c1 via=$l timeout=20s &', 'wait 150ms', 'sleep $l', 'put x new as=c2 timeout=10s'],
      ...['get x as=c3 via=$l timeout=20s &', 'wait 50ms', 'wake $l', 'wait 5s', 'link clear'],
    ],
  },
  {
    bug: 'never-step-down',
    caughtBy: /^FINDING unhealthy for \d/,
    settings: FAST,
    lines: ['put x 1', 'cut rest -> leader', 'expect unhealthy within 10s', 'wait 6s'],
  },
  {
    bug: 'commit-minority',
    caughtBy: 'nothing-lost',
    settings: FAST,
    lines: [
      ...['put x 0', 'let a = leader', 'let b = followers(1)', 'partition $a $b | rest', 'put x 1 via=$a timeout=1s'],
      ...['kill $a $b', 'heal', 'get x timeout=5s'],
    ],
  },
  {
    bug: 'no-agreement',
    caughtBy: 'linearizable',
    settings: FAST,
    lines: [
      ...['cas seat none none as=c1', 'partition n1 n2 c1 | n3 n4 n5 c2', 'cas seat none Ada as=c1', 'cas seat none Grace as=c2', 'heal'],
      ...['get seat via=n1', 'get seat via=n3'],
    ],
  },
  {
    // Each append is duplicated, and the late duplicate truncates the entries that arrived in between.
    bug: 'truncate-always',
    caughtBy: /^n\d halted: cut at \d+ would remove committed entries/,
    settings: { election: '1500ms-3000ms', heartbeat: '100ms' },
    lines: [
      ...['put x 0', 'let old = leader', 'link $old -> rest dup=100% jitter=600ms'],
      ...[...repeated(8, (i) => `put x ${i} timeout=3s`), 'wait 700ms', 'link clear', 'get x timeout=5s'],
    ],
  },
  {
    // All nodes have the same election timeout, so they campaign at once, and the bug makes each vote for every candidate.
    bug: 'double-vote',
    caughtBy: /^n\d and n\d both lead term \d+$/,
    settings: { ...PAPER, election: '300ms-300ms' },
    lines: [
      ...[...repeated(5, (i) => `link n${i} | rest delay=30ms`), 'kill leader', 'wait 1s'],
      ...[...repeated(5, (i) => `put x ${i} via=n${i} timeout=400ms`), ...repeated(5, (i) => `get x via=n${i} timeout=400ms`)],
    ],
  },
  {
    // n1 and n3 campaign at once. n2 votes for n1, restarts, and receives n3's vote request before it hears from leader n1.
    bug: 'forget-vote',
    caughtBy: 'election safety',
    nodes: 3,
    settings: { preset: 'paper', election: '6s-6s', heartbeat: '100ms' },
    lines: [
      ...['put x 0', 'cut n1 | n3', 'hold n3 -> n2', 'link n1 -> n2 delay=2s', 'kill all', 'restart n1 n3', 'wait 4s', 'restart n2'],
      ...['expect leader = n1 within 15s', 'restart n2', 'release', 'wait 1s'],
    ],
  },
  {
    bug: 'token-goes-back',
    caughtBy: 'locks',
    settings: {},
    lines: ['lock printer as=c1 timeout=20s', 'unlock printer as=c1 timeout=20s', 'lock printer as=c2 timeout=20s'],
  },
  {
    bug: 'no-fence',
    caughtBy: 'locks',
    settings: {},
    lines: [
      ...['lock printer for=100ms as=c1 timeout=20s', 'wait 200ms', 'lock printer as=c2 timeout=20s'],
      ...['put file new fence=printer:2 as=c2 timeout=20s', 'put file old fence=printer:1 as=c1 timeout=20s'],
    ],
  },
  {
    bug: 'lost-job',
    caughtBy: 'queue',
    settings: {},
    lines: ['push jobs work timeout=20s', 'take jobs for=100ms as=c1 timeout=20s', 'wait 200ms', 'take jobs as=c2 timeout=20s'],
  },
]

/** Runs the scenario. Returns whether its check caught the bug, and the output seen along the way. */
async function play(scene: Scene, seed: number): Promise<{ readonly caught: boolean; readonly seen: readonly string[] }> {
  const lab = await openBuilt({ nodes: scene.nodes ?? 5, seed, settings: { ...scene.settings, bug: scene.bug } })
  const seen: string[] = []
  const told: string[] = []
  lab.on('event', ({ text }) => void told.push(text ?? ''))
  await lab.do('expect leaders > 0 within 10s')
  const running: Promise<void>[] = []
  for (const line of scene.lines) {
    const command = line.replace(/ &$/, '')
    const answered = lab.do(command).then(({ status, value, text }) => void seen.push(`${line}: ${status} ${value ?? text ?? ''}`))
    if (command === line) await answered
    else running.push(answered)
  }
  await Promise.all(running)
  const caught = await judge(lab, scene.caughtBy, told, seen)
  // A seed for which the scenario's own claims fail is only a seed that has not caught the bug.
  await lab.close().catch((error: unknown) => seen.push(String(error)))
  return { caught, seen }
}

async function judge(lab: LabHandle, by: Scene['caughtBy'], told: readonly string[], seen: string[]): Promise<boolean> {
  if (by instanceof RegExp) return matches(told, by, seen)
  if (by === 'election safety') return twoLeaders(told, seen)
  const { verdict, why, witness } = await lab.check(by)
  seen.push(`${by}: ${verdict}, ${why}`)
  return verdict === 'invalid' && witness.length > 0
}

function twoLeaders(told: readonly string[], seen: string[]): boolean {
  const leaders = new Map<string, string>()
  for (const text of told) {
    const [, node, term] = /^(n\d) became leader, term (\d+)$/.exec(text) ?? []
    if (node === undefined || term === undefined) continue
    const other = leaders.get(term)
    leaders.set(term, node)
    if (other === undefined || other === node) continue
    seen.push(`${other} and ${node} both became leader of term ${term}`)
    return true
  }
  return false
}

function matches(told: readonly string[], pattern: RegExp, seen: string[]): boolean {
  const line = told.find((text) => pattern.test(text))
  if (line !== undefined) seen.push(line)
  return line !== undefined
}

test.each(SCENES)('$bug is caught by $caughtBy', async (scene) => {
  for (let seed = 1; seed <= TRIES; seed++) {
    const { caught, seen } = await play(scene, seed)
    if (caught) {
      console.log(`${scene.bug}: at try ${seed}, ${seen.at(-1)}`)
      return
    }
    if (seed === TRIES) expect.fail(seen.join('\n'))
  }
})

test.each(SCENES.filter(({ caughtBy }) => typeof caughtBy === 'string'))('the same scenario is valid without $bug', async (scene) => {
  const { caught, seen } = await play({ ...scene, bug: 'none' }, 1)
  expect(caught, seen.join('\n')).toBe(false)
})

test('every variant has a scenario, except those only the simulator can trigger', () => {
  const played = SCENES.map(({ bug }) => bug)
  expect(
    findMode('raft')
      ?.bugs.map(({ name }) => name)
      .filter((name) => !played.includes(name)),
  ).toEqual([
    'commit-old-term',
    'ack-last',
    'any-life',
    'forget-refusals',
    'commit-unproven',
    'lease-from-answer',
    'lease-by-timer',
    'no-lease-margin',
    'forget-promise',
    'forget-sessions',
    'mix-snapshots',
    'ack-snapshot-early',
    'install-old-snapshot',
    'keep-foreign-tail',
    'drop-log-early',
    'drop-vote',
    'forget-members',
    'lease-after-transfer',
    'own-clock',
    'old-voters-count',
    'learners-count',
    'new-majority-only',
    'members-at-commit',
    'overlapping-changes',
    'one-step-change',
    'trust-wiped',
    'merge-without-tick',
    'tick-without-merge',
  ])
})
