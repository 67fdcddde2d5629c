import { expect, test } from 'vitest'
import { formatSteps } from '../../src/events/step-text.ts'
import type { Step } from '../../src/events/step-types.ts'

/** Makes steps from letters: `t` is a resend of c1, `d` its arrival, `x` an arrival that changes the state, and `n` a node's timer. */
function stepsOf(letters: string): Step[] {
  return [...letters].map((letter, at): Step => {
    const message = { from: 'c1', to: 'n1', type: 'request', nth: 1, body: {}, sentIn: 0 }
    const step = { number: at + 1, atUs: at, handlers: [], changes: [], sent: [], notes: [], state: null }
    if (letter === 't') return { ...step, kind: 'timer', process: 'c1', text: 'c1 fires', sent: [message] }
    if (letter === 'n') return { ...step, kind: 'timer', process: 'n1', text: 'n1 fires', sent: [{ ...message, from: 'n1', to: 'n2' }] }
    const changes = letter === 'x' ? [{ path: 'memory.seen', after: true }] : []
    return { ...step, kind: 'deliver', process: 'n1', text: 'n1 receives', message, changes }
  })
}

function numbersOf(letters: string, foldsRetries = true): string {
  return formatSteps(stepsOf(letters), { foldsRetries })
    .flatMap((line) => /^ *([\d-]+)\. /.exec(line)?.[1] ?? [])
    .join(' ')
}

test.for([
  ['tdtdtdtd', '1 2 3-7 8'],
  ['tdtdxxtdn', '1 2 3-4 5 6 7-8 9'],
  ['tdtn', '1 2 3 4'],
  ['nnnnn', '1 2-4 5'],
] as const)('the steps %s are printed as %s', ([letters, numbers]) => {
  expect(numbersOf(letters)).toBe(numbers)
})

test('retries are folded only on request', () => {
  expect(numbersOf('tdtdt', false)).toBe('1 2 3 4 5')
})

test.for([
  [1, '(6 s later)'],
  [2, 'over 6 s'],
] as const)('a gap before the step at %i is shown, also if that step is folded', ([gapAt, text]) => {
  const steps = stepsOf('xnnnx').map((step, at) => ({ ...step, atUs: at < gapAt ? 0 : 6_000_000 }))
  expect(formatSteps(steps, { foldsRetries: true }).filter((line) => line.includes('6 s'))).toEqual([expect.stringContaining(text)])
})
