/** An open load has hundreds of operations of one key under way in an outage. These histories must need few search states. */
import { expect, test } from 'vitest'
import { checkLinearizable } from '../../../src/checkers/linearizability/checker.ts'
import { BUILT_IN_KV } from '../../../src/checkers/linearizability/register-model.ts'
import { seededRandom } from '../../../src/protocol/random.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 200_000 }

/** A register applies 400 operations in turn. Each one begins up to 100 turns before, and ends up to 100 after, or never. */
function historyOf(mix: readonly string[]) {
  const random = seededRandom('crowd')
  const events = []
  let state = null
  for (let process = 0; process < 400; process++) {
    const f = random.pick(mix)
    const value = f === 'put' || f === 'append' ? `v${process};` : null
    if (f !== 'get') state = f === 'append' ? (state ?? '') + value : value
    const outcome = f !== 'get' && random.chance(0.3) ? { type: 'info', value } : { type: 'ok', value: state }
    events.push({ process, f, key: 'k', type: 'invoke', value, time: process + 100 - 100 * random.next() })
    events.push({ process, f, key: 'k', ...outcome, time: process + 100 + 100 * random.next() })
  }
  return events.sort((a, b) => a.time - b.time)
}

test.each([
  ['put', 'put', 'del', 'get', 'get', 'get'],
  ['append', 'get'],
])('a crowded key with %s and more gets its verdict', (...mix) => {
  const history = historyOf(mix)
  expect(checkLinearizable(history, LIMITS, BUILT_IN_KV).verdict).toBe('valid')
  const early = history.find(({ type, f, value }) => type === 'ok' && f === 'get' && value !== null)
  const stale = ['invoke', 'ok'].map((type, at) => ({ ...early, process: 400, type, time: 700 + at }))
  expect(checkLinearizable([...history, ...stale], LIMITS, BUILT_IN_KV).verdict).toBe('invalid')
})
