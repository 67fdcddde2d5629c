/** Suspends `splitbrain run` in the middle of a block, with and without warning. */

import { expect, test } from 'vitest'
import { exit } from '../../../src/util/exit-code-table.ts'
import { runStalled, STALL_KEY, UNANSWERED_KEY } from './stalled-lab.ts'

/** The suspension outlasts both the lab's limit and the timeout of its read. */
const LIMIT_S = 10
const READ = `get ${STALL_KEY}`
const SLOW_LINK = 'link c0 | n1 delay=300ms'
const SLOW_READ = [SLOW_LINK, `${READ} timeout=8s`]

async function runSuspended(signal: NodeJS.Signals, steps: readonly string[], flags: readonly string[] = []) {
  const front = ['mode: raft', 'nodes: 1', `limit: ${LIMIT_S}s`]
  const ran = await runStalled({ front, steps: ['put city Oslo timeout=5s', ...steps], stallMs: (LIMIT_S + 1) * 1000, signal, flags })
  expect(ran.suite.stalls).toContainEqual(expect.objectContaining({ stopped: true }))
  return ran
}

test.concurrent.for([
  ['ctrl-Z uses up neither a timeout nor the limit', 'SIGTSTP', [...SLOW_READ, '=none'], exit.passed],

  ['a wrong answer still fails after ctrl-Z', 'SIGTSTP', [...SLOW_READ, '=Bergen'], exit.failed],
  ['a pause without warning uses up neither', 'SIGSTOP', [...SLOW_READ, '=none', 'wait 2s'], exit.passed],
] as const)('%s', async ([, signal, steps, expected]) => {
  const { exitCode, out } = await runSuspended(signal, steps)
  expect(exitCode, out).toBe(expected)
})

test.concurrent.for([
  ['ctrl-Z uses up neither a timeout nor the limit', 'SIGTSTP', [...SLOW_READ, '=none'], exit.passed],
  ['a pause without warning does not use up the limit', 'SIGSTOP', [READ, 'wait 2s', 'wait 500ms'], exit.passed],
  [
    'a timeout during a pause without warning is no verdict',
    'SIGSTOP',
    [SLOW_LINK, `get ${UNANSWERED_KEY} timeout=8s`, '=none'],
    exit.unknown,
  ],
] as const)('in real time, %s', { tags: 'deep' }, async ([, signal, steps, expected]) => {
  const { exitCode, out } = await runSuspended(signal, steps, ['--real-time'])
  expect(exitCode, out).toBe(expected)
})

test('the limit still applies after a suspension', { tags: 'deep' }, async () => {
  const { exitCode, out } = await runSuspended('SIGTSTP', [READ, 'wait 15s'])
  expect(exitCode, out).toBe(exit.timeLimit)
})
