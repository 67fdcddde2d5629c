/** Plays each bundled challenge. `run`, in CI's part `simulated`, also checks that waiting wins none of them. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { roundOf } from '../../../src/course/challenges/game-state.ts'
import { lineOf, openPatterns, repairNameOf } from '../../../src/language/challenge/challenge-rules.ts'
import { examplesOf } from '../../../src/language/challenge/move-pattern.ts'
import { loadLabs } from '../../../src/runner/lab-loader.ts'
import { lessonNames } from '../../../src/runner/lesson-index.ts'
import { runBuilt } from '../built-cli-runner.ts'
import { withChallenge } from './challenge-student.ts'

const WRITES = ['put', 'add', 'cas', 'del', 'pay']
const levels = []
for (const name of lessonNames().filter((name) => name.startsWith('challenges/'))) {
  const [{ lab }] = await loadLabs({ paths: [name], stdin: null, tags: [] })
  const [{ challenge, mode }] = lab.runs
  levels.push({ name, mode, challenge, solution: challenge.attack.steps.map(({ command }) => lineOf(command)) })
}

/** Another level's request would be refused for its key alone. So it becomes this level's next read or write, through the same node. */
function translate(line, { challenge, moves }) {
  const [name] = line.split(' ')
  const kind = WRITES.includes(name) ? WRITES : name === 'get' ? ['get'] : []
  const [, via = 'n1'] = /via=(\w+)/.exec(line) ?? []
  const made = moves.map(({ command }) => lineOf(command))
  const all = openPatterns(challenge, made).flatMap((pattern) => (kind.includes(pattern.name) ? examplesOf(pattern, [via]) : []))
  const alike = all.filter((request) => request.includes('via=') === line.includes('via='))
  const isNew = (request) => !made.some((earlier) => earlier.split(' via=')[0] === request.split(' via=')[0])
  return alike.find(isNew) ?? alike[0] ?? all[0] ?? line
}

async function winsWith({ type, game }, solution) {
  await type('reset')
  for (const line of solution) await type(translate(line, game())).catch((error) => expect(error.code).toBe('usage'))
  return game().goal.status === 'met'
}

test('there are fifteen levels, most of them of Raft or Dynamo, and the first takes one move', () => {
  expect([levels.length, levels[0].challenge.best]).toEqual([15, 1])
  expect(levels.filter(({ mode }) => ['raft', 'dynamo'].includes(mode)).length).toBeGreaterThanOrEqual(8)
})

test('a level that only repeats another under a new key is found', async () => {
  const { dir } = await runBuilt(['new', '--challenge', 'door.md'])
  const { solution } = levels.find(({ name }) => name.endsWith('stale-seat'))
  expect(await withChallenge(join(dir, 'door.md'), (student) => winsWith(student, solution))).toBe(true)
})

for (const [at, level] of levels.entries())
  test(`${level.name} is won by its own solution, by no earlier one, and is repaired`, { tags: at < 2 ? [] : ['deep'] }, () =>
    withChallenge(level.name, async (student) => {
      const { type, game, trace } = student
      const { challenge, solution } = level
      for (const line of solution) {
        expect(roundOf(game())).toBe('attack')
        await type(line)
      }
      expect([roundOf(game()), game().moves.length]).toEqual(['repair', challenge.best])
      const first = trace()
      await type(`set ${repairNameOf(challenge.repair.known)}`)
      expect(roundOf(game())).toBe('done')
      for (const earlier of levels.slice(0, levels.indexOf(level)))
        expect(await winsWith(student, earlier.solution), earlier.name).toBe(false)
      await type('reset', ...solution)
      expect(trace()).toEqual(first)
    }),
  )

const OTHER_CURES = {
  'challenges/one-move': ['nodes=4'],
  'challenges/sold-twice': ['lease=2s'],
  'challenges/one-power-cut': ['sync=batch'],
}

// A setting that only changes the timing can stop an attack by accident.
test.for(levels)('$name accepts no offer that is no cure', { tags: 'deep' }, ({ name, challenge, solution }) =>
  withChallenge(name, async ({ type }) => {
    const offers = challenge.repairs.filter((offer) => offer !== challenge.repair.known).map(repairNameOf)
    await type(...solution)
    const answers = await type(...offers.map((offer) => `set ${offer}`))
    expect(offers.filter((_, at) => answers[at].code !== 'repair')).toEqual(OTHER_CURES[name] ?? [])
  }),
)

/**
 * The shortest attack on Figure 8 needs n1's first pre-vote to succeed, which depends on the phase of its election timer.
 * With a wait, there is time for a second pre-vote.
 */
const ATTACKS_FOR_ANY_TIMING = {
  'challenges/committed-and-gone': ['partition n1 | n2 n3', 'partition n1 n2 | n3', 'wait 1s', 'partition n1 | n2 n3'],
}

// The first goal holds only through a count from before the last fault, and the second attack also violates linearizability.
test.for([
  ['challenges/lost-cart', 'unknown'],
  ['challenges/sold-twice', 'failed'],
])('only the goal judges the saved attack on %s, but not another lab with the same blocks', { tags: 'deep' }, ([name, ofOtherLab]) =>
  withChallenge(name, async ({ type, baseDir }) => {
    const [first, ...others] = levels.find((level) => level.name === name).solution
    await type(first, `save ${baseDir}/begun.md`, ...others, `save ${baseDir}/won.md`)
    writeFileSync(join(baseDir, 'other.md'), readFileSync(join(baseDir, 'won.md'), 'utf8').replace('saved-attack: true\n', ''))
    const { out } = await runBuilt(['run', 'begun.md', 'other.md', 'won.md', '--simulated', '--json', '-'], '', baseDir)
    expect(JSON.parse(out).suites.map(({ status }) => status)).toEqual(['failed', ofOtherLab, 'passed'])
  }),
)

// The simulated timings show in every run what real processes would show only by chance.
test.for(levels)('the saved solution of $name wins with six timings and on real processes', { tags: 'deep' }, ({ name, solution }) =>
  withChallenge(name, async ({ type, baseDir }) => {
    await type(...(ATTACKS_FOR_ANY_TIMING[name] ?? solution), `save ${baseDir}/attack.md`)
    for (const flags of [['--simulated', '--repeat', '6'], []]) {
      const { code, out, err } = await runBuilt(['run', 'attack.md', ...flags], '', baseDir)
      expect(code, out + err).toBe(0)
    }
  }),
)
