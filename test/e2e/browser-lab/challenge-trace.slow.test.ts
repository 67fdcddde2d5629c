/** The same moves must give the same run in the page as in the terminal, however many ticks the page needs between them. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { LessonClock } from '../../../src/browser-lab/lesson/lesson-clock.ts'
import { Playhead } from '../../../src/browser-lab/worker/playhead.ts'
import { freshFolder } from '../built-cli-runner.ts'
import { traceOf, withChallenge } from '../course/challenge-student.ts'
import { withRun } from './node-runs.ts'

const MOVES = ['put x 1', 'kill n1', 'put x 2', 'restart n1', 'partition n2 | rest', 'get x', 'heal', 'get x']

function traceInPage(file: string, idleTicks: readonly number[]) {
  return withRun({ lesson: file }, async (run) => {
    const [playhead, clock] = [new Playhead(run), new LessonClock(run)]
    const settle = async (minTicks: number) => {
      for (let ticks = 0; ticks < minTicks || clock.mustRun; ticks++) {
        await run.tick()
        playhead.capture()
      }
    }
    await settle(0)
    for (const [at, move] of MOVES.entries()) {
      run.command('hint')
      await settle(1 + (idleTicks[at] ?? 0))
      run.command(move)
      await settle(1)
    }
    expect(run.game.moves).toHaveLength(MOVES.length)
    return traceOf(run.lab)
  })
}

for (const mode of ['raft', 'dynamo'])
  it(`in ${mode} mode, hints and idle ticks change no event by a microsecond`, { tags: 'deep' }, async () => {
    const file = join(freshFolder(), 'level.md')
    const rules = ['goal: none', 'best: 1', 'hint: one', ...MOVES.map((move) => `move: ${move}`)].join('\n')
    const blocks = [`challenge\n${rules}`, 'todo attack', 'check attack\n> expect faults > 9']
    writeFileSync(file, `---\nmode: ${mode}\nseed: 3\n---\n${blocks.map((block) => `\`\`\`lab ${block}\n\`\`\`\n`).join('')}`)
    const inTerminal = await withChallenge(file, ({ type, trace }) => type(...MOVES).then(trace))
    expect(inTerminal.length).toBeGreaterThan(MOVES.length)
    expect(await traceInPage(file, [0, 1, 2, 3, 4, 5, 6, 7])).toEqual(inTerminal)
    // After this many ticks a move is too late, and the game replays the earlier ones.
    expect(await traceInPage(file, [0, 9, 40, 8])).toEqual(inTerminal)
  })
