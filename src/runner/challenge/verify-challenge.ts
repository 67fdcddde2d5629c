/** What `run` does with a challenge: waiting must not win, the solution must win and need each move, and the known repair must hold. */

import type { Challenge, LabBlock, LabStep } from '../../language/lab-file/lab-file-types.ts'
import { plural } from '../../util/plural.ts'
import { compareAnswer } from '../answer-comparison.ts'
import type { BlockRunner } from '../block-runner.ts'
import type { BlockState } from '../block-state.ts'
import { Attempt, type ChallengeLab } from './attempt.ts'
import { whyUnmet } from './goal.ts'
import { describeTest, testRepair } from './repair.ts'
import type { Move } from './result-types.ts'

const IDLE_MOVES = 5
const NO_SOLUTION = 'this challenge has no solution to check. Play it with "splitbrain play"'

/** Returns on how many clusters `verifyChallenge` runs commands. The lab's time limit is meant for one. */
export function verifiedClusters({ best }: Challenge): number {
  return best + 5
}

/** Returns the moves of a player who only waits. They must not win. */
export function idleMovesOf({ best }: Challenge): readonly string[] {
  return Array(Math.max(IDLE_MOVES, best)).fill('wait 1s')
}

/** Records the results in `states`. The winning attack comes last, so that the run folder holds it. */
export async function verifyChallenge(on: ChallengeLab, runner: BlockRunner, states: readonly BlockState[]): Promise<void> {
  const { lab, challenge, signal } = on
  const { attack, check, repair } = challenge
  const stateOf = (block: LabBlock): BlockState => states.find((state) => state.block === block) as BlockState
  const judge = async (block: LabBlock, work: (state: BlockState) => void | Promise<void>): Promise<void> => {
    if (signal.aborted || states.some(({ wrong }) => wrong)) return
    await runner.begin(stateOf(block))
    await work(stateOf(block))
    runner.end(stateOf(block))
  }
  const idle = await Attempt.replay(
    on,
    idleMovesOf(challenge).map((line) => ({ command: lab.parse(line) })),
  )
  const needless = await findNeedlessMove(on)
  const unanswered = attack.steps.map(({ command }) => ({ command, answer: null }))
  const repaired = repair?.known ? await testRepair(on, repair.service, repair.known, unanswered) : null
  const attempt = await Attempt.start(on, [], async (block) => {
    await runner.run(stateOf(block), () => !signal.aborted)
    return stateOf(block)
  })
  await judge(attack, async (state) => {
    if (idle.goal.status === 'met') return state.fail('failed', 'the goal is met without any move. Change the goal or the set-up')
    if (attack.steps.length === 0) return state.fail('unknown', NO_SOLUTION)
    for (const { command } of attack.steps) if (attempt.isOpen) await attempt.move(command, { scripted: true })
    for (const [at, move] of attempt.moves.entries()) await compareMove(on, state, attack.steps[at] as LabStep, move)
    if (attempt.goal.status === 'met' && attempt.moves.length < attack.steps.length)
      state.fail('failed', `the solution wins after ${plural(attempt.moves.length, 'move')}. Remove the later ones, and correct "best"`)
    if (needless !== undefined)
      state.fail('failed', `the solution also wins without "${needless.command.text}". Remove that move, or change the level`)
  })
  await judge(check, (state) => {
    const { goal } = attempt
    if (goal.status !== 'met') state.fail(goal.status === 'unmet' ? 'failed' : 'unknown', `the solution does not win: ${whyUnmet(goal)}`)
  })
  if (repair === null) return
  for (const block of [repair.block, repair.service])
    await judge(block, (state) => {
      const test = repaired?.tests.find(({ name }) => name === (block === repair.block ? 'known-attack' : 'service'))
      if (test === undefined) state.fail('unknown', 'this challenge has no known repair to check. Write one into this block')
      else if (test.passed !== true)
        state.fail(test.passed === null ? 'unknown' : 'failed', `with ${repaired?.name}, ${describeTest(test)}`)
    })
}

async function findNeedlessMove(on: ChallengeLab): Promise<LabStep | undefined> {
  const { steps } = on.challenge.attack
  for (const [at, step] of steps.slice(0, -1).entries())
    if (!on.signal.aborted && (await Attempt.replay(on, steps.toSpliced(at, 1))).goal.status === 'met') return step
  return undefined
}

/** A move may fail, so its answer is compared only if the solution states one. */
async function compareMove({ lab, signal }: ChallengeLab, state: BlockState, step: LabStep, { answer }: Move): Promise<void> {
  if (answer?.status === 'refused') return state.fail('failed', `${step.command.text}: refused: ${answer.text}`)
  const given = answer ?? { status: 'unknown', code: 'pending', text: 'the move has no answer yet', ms: 0 }
  const comparison = compareAnswer(lab, step.expected.length === 0 ? { ...step, expected: ['*'] } : step, given)
  state.judge(step, comparison, { ms: given.ms, lateMs: 0 }, signal.aborted)
}
