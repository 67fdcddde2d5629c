import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { challengeButtons, challengeContent } from '../../../src/browser-lab/lesson/challenge-card.ts'
import { roundOf } from '../../../src/course/challenges/game-state.ts'
import { passageOf } from '../../../src/course/challenges/game-text.ts'
import { makeHandout } from '../../../src/marking/handout.ts'
import { deepOnly } from '../../depth.ts'
import { levelText, SOLUTION } from '../../language/challenge/level-fixture.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { withChallenge } from './challenge-student.ts'

function levelFile(edits) {
  const file = join(freshFolder(), 'level.md')
  writeFileSync(file, levelText(edits))
  return file
}

const NO_SOLUTION = { [SOLUTION.map((line) => `> ${line}`).join('\n')]: '' }
const statuses = (answers) => answers.map(({ status }) => status)

test('refused lines, looks and thinking cost neither a move nor time', () =>
  withChallenge(levelFile(), async ({ type, game, lab, baseDir }) => {
    await type('kill n1')
    const nowMs = () => Math.round(lab.nowNs() / 1e6)
    const beforeMs = nowMs()
    expect(statuses(await type('links', 'peek seat'))).toEqual(['ok', 'ok'])
    const refused = ['wipe all', 'set w=1', 'set r=2', 'reset r=2', 'kill n2', 'wake n1', 'check', 'speed 0']
    expect(statuses(await type(...refused))).toEqual(refused.map(() => 'refused'))
    expect(statuses(await type('hint', 'hint', 'help'))).toEqual(['ok', 'refused', 'ok'])
    await expect(type('kil n1')).rejects.toMatchObject({ code: 'usage' })
    for (let turn = 0; turn < 1_000; turn++) await setImmediate()
    expect(nowMs()).toBe(beforeMs)
    expect(game()).toMatchObject({ moves: { length: 1 }, hintsShown: 1, activity: 'waiting' })
    expect(statuses(await type('undo', 'undo', 'kill n2'))).toEqual(['ok', 'refused', 'ok'])
    expect(readdirSync(join(baseDir, '.splitbrain/runs'))).toHaveLength(1)
  }))

test('another attack wins with a proof, is repaired, and wins on real processes', { tags: 'deep' }, () =>
  withChallenge(levelFile(), async ({ type, game, player, saved, baseDir }) => {
    const round = () => [roundOf(game()), passageOf(game(), player.state.lesson.parts).trim()]
    const tests = () => game().repair.tests.map(({ passed }) => passed)
    await type('partition n1 | rest', 'put seat Ada via=n1', 'partition n2 | rest', 'put seat Bo via=n3')
    expect(round()).toEqual(['attack', 'SITUATION'])
    expect(statuses(await type('get seat via=n2 as=c1', 'kill n1', 'set w=3'))).toEqual(['ok', 'refused', 'refused'])
    expect(round()).toEqual(['repair', 'EXPLANATION'])
    expect(game().goal.conditions[0].witness.join()).toContain('put seat Bo')
    expect(saved).toMatchObject([{ moves: 5, finishedAt: null }])
    await type('set w=1')
    expect(tests()).toEqual([false, false, true])
    await type('r=3')
    expect(tests()).toEqual([true, true, false])
    await type('set r=2')
    expect(round()).toEqual(['done', 'CLOSING'])
    expect(game().repair.costs).toMatchObject([
      { before: 1, after: 2 },
      { after: expect.closeTo(22, -1), unit: 'ms' },
    ])
    expect(saved.at(-1)).toMatchObject({ moves: 5, steps: 2, finishedAt: expect.any(String) })
    await type(`save ${baseDir}/won.md`, 'reset', `save ${baseDir}/idle.md`)
    const won = await runBuilt(['run', 'won.md', '--json', '-'], '', baseDir)
    expect(won.code, won.out).toBe(0)
    expect(JSON.parse(won.out).suites[0].simulated).toBeUndefined()
    expect((await runBuilt(['run', 'idle.md'], '', baseDir)).code).toBe(1)
  }),
)

test("a repair leaves the attack's faults in place, although judging it has undone them", () =>
  withChallenge('challenges/stale-seat', async ({ type, game, lab }) => {
    await type(...SOLUTION, 'set r=2')
    expect([roundOf(game()), lab.scene.faultCount]).toEqual(['done', 1])
  }))

const buttonsOf = ({ state }) => challengeButtons(state, state.game).map(({ id }) => id)

test('the solution is shown round by round, and a win after it is no score', () =>
  withChallenge(levelFile(), async ({ type, game, player, saved }) => {
    expect(buttonsOf(player)).not.toContain('solution')
    await type('hint')
    expect(buttonsOf(player)).toContain('solution')
    await type('solution')
    expect([game().solutionShown, game().moves]).toEqual([SOLUTION, []])
    expect(saved).toMatchObject([{ steps: 0, sawSolution: true }])
    await type(...SOLUTION, 'solution')
    expect(game().solutionShown).toEqual([...SOLUTION, 'set r=2'])
    expect(saved.at(-1)).toMatchObject({ steps: 1, sawSolution: true })
    expect(saved.flatMap(({ moves }) => moves ?? [])).toEqual([])
  }))

test('a handout has no solution to show', () => {
  const file = levelFile()
  writeFileSync(file, makeHandout(levelText()))
  return withChallenge(file, async ({ type, game, player }) => {
    await type('hint')
    expect(buttonsOf(player)).not.toContain('solution')
    expect(statuses(await type('solution', ...SOLUTION, 'solution'))).toEqual(['refused', 'ok', 'ok', 'ok', 'refused'])
    expect(game().solutionShown).toEqual([])
  })
})

test('a handout accepts no setting that only lets a needless request succeed', { tags: 'deep' }, () =>
  withChallenge(levelFile(NO_SOLUTION), async ({ type }) => {
    await type('partition n1 | rest', 'put seat Ada via=n1', 'put seat Ada via=n2', 'get seat via=n1')
    expect(statuses(await type('set w=1', 'set r=2'))).toEqual(['fail', 'ok'])
  }),
)

test('the proof names the write that was retried, and the health says which way the link is cut', () =>
  withChallenge('challenges/paid-twice', async ({ type, game, lab }) => {
    await type('cut n1 -> c1', 'add paid 10 as=c1 via=n1', 'get paid')
    expect(game().goal.conditions[0].actual).toMatch(/add of the value 10 was sent \d+ times/)
    expect(lab.scene.predicted.why).toContain('n1 cannot reach c1')
  }))

test("the proof of a comparison is the author's sentence alone", () => {
  const goal = '> # Ada is booked\n> expect acked(c0) >= 1\n> expect faults = 1\n> # A stale read\n> expect not linearizable'
  return withChallenge(levelFile({ '> expect not linearizable': goal }), async ({ type, game, player }) => {
    await type(...SOLUTION)
    const [, ...proof] = challengeContent(player.state, game(), { substitute: String }).challenge.outcome.remarks
    const hasObservation = game().goal.conditions.map(({ actual }, at) => proof[at].text[0].endsWith(`: ${actual}`))
    expect(hasObservation).toEqual([false, true, true])
  })
})

test('a request in the background gets its answer during later moves', () =>
  withChallenge(levelFile({ 'move: wake NODE': 'move: get seat via=n1 &\nmove: wait 3s' }), async ({ type, game }) => {
    expect((await type('isolate n1', 'get seat via=n1 &'))[1].code).toBe('pending')
    await type('wait 3s')
    expect(game().moves[1].answer.code).toBe('timeout')
    await type('undo')
    expect(game().moves[1].answer).toBeNull()
  }))

test('a request says so only if its client is cut off', async () => {
  const script = ['isolate n1', 'get x via=n1', 'heal', 'sleep n2', 'get x via=n2', 'cut c1 | all', 'get x as=c1']
  const { out } = await runBuilt(['--simulated'], script.join('\n'))
  expect(out.match(/c\d is cut off from \w+/g)).toEqual(['c0 is cut off from n1', 'c1 is cut off from all'])
})

test('a set-up that fails ends the game', () =>
  withChallenge(levelFile({ 'free w=3': 'free w=3\nfail *' }), async ({ player }) => expect(player.state.phase.kind).toBe('broken')))

test.each([
  ['a failing set-up', { 'free w=3': 'free w=3\nfail *' }, 0, 1],
  ...deepOnly(
    ['a goal that waiting meets', { 'not linearizable': 'faults = 0' }, 1, 1],
    ['a solution that wins early', { 'not linearizable': 'faults = 1' }, 1, 1],
    ['a needless move', { 'best: 3': 'best: 4', '> put seat Ada': '> get seat via=n1\n> put seat Ada' }, 1, 1],
    ['a wrong stated answer', { '> get seat via=n3': '> get seat via=n3\nAda' }, 1, 1],
  ),
  ...deepOnly(['no solution', NO_SOLUTION, 1, 4]),
  ['a solution that does not win', { '> get seat via=n3': '> get seat via=n2' }, 2, 1],
  ...deepOnly(
    ['a repair that does not help', { 'reset r=2': 'reset w=1' }, 3, 1],
    [
      'a repair without a node of the solution',
      { 'repair: w=1': 'repair: nodes=2 n=2', 'reset r=2': 'reset nodes=2 n=2', '> kill n3': '' },
      3,
      4,
    ],
  ),
  ...deepOnly(['a repair that stops the service', { 'reset r=2': 'reset r=3' }, 4, 1]),
])('run finds %s', async (_, edits, block, exitCode) => {
  const { code, out } = await runBuilt(['run', levelFile(edits), '--json', '-'])
  expect([JSON.parse(out).suites[0].cases.findIndex(({ status }) => status !== 'passed'), code]).toEqual([block, exitCode])
})
