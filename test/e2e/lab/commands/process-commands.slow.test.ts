/** Tests what each process command does to a live, a sleeping and a dead node, and what it answers (LANGUAGE §1). */

import { describe, expect, test } from 'vitest'
import { sharedLab } from '../../../lab/real-lab.ts'
import { eventually } from '../../../wait.ts'

describe('on five nodes', () => {
  const shared = sharedLab({ nodes: 5 })
  const { say, must, events } = shared

  async function bring(state: 'live' | 'asleep' | 'dead'): Promise<void> {
    const now = shared.lab.run.views()[0]?.state
    if (now === state) return
    if (now !== 'live') await must(now === 'asleep' ? 'wake n1' : 'restart n1')
    if (state === 'asleep') await must('sleep n1')
    if (state === 'dead') await must('kill n1')
  }

  test('concurrent commands on one node are serialised, and only one succeeds', async () => {
    await bring('live')
    const said = await Promise.all([say('kill n1'), say('sleep n1'), say('kill n1')])
    expect(said.map((answer) => answer.split(' ')[0])).toEqual(['ok', 'refused:', 'refused:'])
  })

  test.each([
    ['kill', 'live', /^ok killed n1( \(leader, term \d+\))?; undo: restart n1$/],
    ['kill', 'asleep', /^ok killed n1; undo: restart n1$/],
    ['kill', 'dead', /^refused: n1 is dead; restart it first$/],
    ['sleep', 'live', /^ok put to sleep n1( \(leader, term \d+\))?; undo: wake n1$/],
    ['sleep', 'asleep', /^refused: n1 is asleep already$/],
    ['sleep', 'dead', /^refused: n1 is dead; restart it first$/],
    ['wake', 'live', /^refused: n1 is live$/],
    ['wake', 'asleep', /^ok woke n1$/],
    ['wake', 'dead', /^refused: n1 is dead, not asleep; try restart$/],
    ['restart', 'live', /^ok restarted n1( \(leader, term \d+\))?$/],
    ['restart', 'asleep', /^ok restarted n1$/],
    ['restart', 'dead', /^ok restarted n1$/],
    [
      'powercut',
      'live',
      /^ok cut the power of n1( \(leader, term \d+\))?, (nothing was lost|lost \d+ of \d+ bytes written); undo: restart n1$/,
    ],
    ['powercut', 'asleep', /^ok cut the power of n1, (nothing was lost|lost \d+ of \d+ bytes written); undo: restart n1$/],
    ['powercut', 'dead', /^refused: n1 is dead; restart it first$/],
  ] as const)('%s on a node that is %s', async (command, state, answer) => {
    await bring(state)
    expect(await say(`${command} n1`)).toMatch(answer)
    const after = { kill: 'dead', sleep: 'asleep', wake: 'live', restart: 'live', powercut: 'dead' }[command]
    const refused = answer.source.startsWith('^refused')
    expect(await say('nodes')).toMatch(new RegExp(`^n1 +${refused ? state : after}`, 'm'))
  })

  test('a plural set skips and reports inapplicable nodes; an inapplicable named node refuses the whole command', async () => {
    await must('recover', 'kill n2')
    expect(await say('kill n2 n3')).toBe('refused: n2 is dead; restart it first')
    expect(await say('expect failed = 1')).toBe('ok')
    expect(await say('kill all')).toMatch(/^ok killed n1.* n3.* n4.* n5.*; skipped n2 \(dead\); undo: restart n1 n3 n4 n5$/)
    expect(await say('kill all')).toMatch(/^refused: nothing to kill: n1 \(dead\), /)
    expect(await say('sleep leader')).toBe('refused: there is no leader now')
  })

  test('last, dead, asleep and variables resolve to the right nodes', async () => {
    expect(await say('restart last')).toMatch(/^ok restarted n1 n3 n4 n5$/)
    expect(await say('restart dead')).toBe('ok restarted n2')
    expect(await say('restart dead')).toBe('refused: no node is dead')
    await must('expect healthy within 20s')
    expect(await say('let two = followers(2)')).toMatch(/^ok \$two is n\d n\d$/)
    await must('sleep $two')
    expect(await say('wake asleep')).toMatch(/^ok woke n\d n\d$/)
    expect(await say('kill last')).toMatch(/^ok killed n\d n\d; undo: restart n\d n\d$/)
    await must('restart last')
  })

  test('fault and undone events are emitted between the command and its answer', async () => {
    await must('expect healthy within 20s')
    events.length = 0
    await must('kill follower', 'restart last')
    const types = events.map(({ type }) => type).filter((type) => ['command', 'fault', 'undone', 'answer'].includes(type))
    expect(types).toEqual(['command', 'fault', 'answer', 'command', 'undone', 'answer'])
  })

  test('a timed sleep ends by itself, and `every stop` does not end it early', async () => {
    await must('mark', 'let napper = follower')
    expect(await say('sleep $napper for=1s')).toMatch(/^ok put n\d to sleep for 1 s$/)
    expect(await say('every stop')).toBe('ok stopped 0')
    expect(await say('expect failed = 1 for 200ms')).toBe('ok')
    expect(await say('expect failed = 0 within 10s')).toBe('ok')
    expect(await say('expect faults = 1')).toBe('ok')
  })

  test('the timer of a sleep that was ended early does not end a later sleep', async () => {
    await must('let other = followers(2)')
    const [first = '', second = ''] = shared.lab.session.variables.get('other') as readonly string[]
    await must(`sleep ${first} ${second} for=1s`, `wake ${first}`, `sleep ${first}`, 'expect failed = 1 within 10s')
    expect(shared.lab.run.faults()).toEqual([`${first} asleep`])
    await must(`wake ${first}`)
  })
})

describe('on three nodes with disk faults', () => {
  const shared = sharedLab()
  const { say, must, events } = shared

  test('wipe erases live, paused and dead nodes and leaves them dead', async () => {
    for (const before of ['status', 'sleep n1', 'kill n1']) {
      await must('restart n1', before)
      expect(await say('wipe n1')).toMatch(/^ok wiped n1( \(leader, term \d+\))?; the data are gone; restart starts it empty$/)
      expect(await say('nodes')).toMatch(/^n1 +dead/m)
    }
  })

  test('a node that lost its disk is readmitted and becomes a voter again', async () => {
    await must('put city Oslo timeout=10s', 'restart n1')
    await eventually(() => expect(shared.lab.run.lostForGood('n1')).toBe(false))
    await must('expect voters = 3 within 10s', 'expect healthy within 10s')
    expect(events.map(({ text }) => text)).toContain('n1 lost its disk: it neither votes nor counts until the others have readmitted it')
    expect(await say('recover')).toBe('ok nothing is broken')
    await must('kill n2', 'put city Bergen timeout=10s')
    expect(await say('get city via=n1 timeout=10s')).toBe('Bergen')
    await must('restart n2')
  })

  test('when lost disks leave no majority, recover fails and says that only reset helps', async () => {
    await must('reset', 'put city Oslo timeout=10s', 'wipe n1 n2', 'restart n1 n2', 'sleep n3')
    expect(await say('recover')).toBe(
      'fail lost: woke n3; n1 n2 lost the disk and cannot vote, so no majority is left: the data is lost. Type "reset" to start a new cluster',
    )
    await must('reset', 'put city Oslo timeout=10s')
  })

  test('a bit flip makes the next start fail, and both restart and recover report it', async () => {
    expect(await say('disk n2 flip')).toMatch(/^ok flipped one bit in the log of n2/)
    expect(await say('restart n2')).toMatch(/^fail halted: n2 did not start: /)
    expect(await say('recover')).toMatch(/^fail halted: n2 did not start/)
    expect(await say('wipe n2')).toMatch(/^ok/)
  })

  test('a bit flip that is refused for one disk corrupts none of the others', async () => {
    await must('reset', 'put city Oslo timeout=10s', 'expect uncommitted(all) = 0 within 10s', 'wipe n3')
    expect(await say('disk all flip')).toBe('refused: n3 has no data on its disk to damage yet. Write a value first')
    await must('restart n1 n2')
  })

  test('a torn power cut of all nodes loses no acknowledged write', async () => {
    await must('reset', 'put city Oslo timeout=10s', 'powercut all torn', 'restart dead', 'expect healthy within 20s')
    expect(await say('get city timeout=10s')).toBe('Oslo')
  })
})
