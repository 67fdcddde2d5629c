import { describe, expect, test } from 'vitest'
import { mostRepeatable } from '../../../src/chaos/short-labs/repeating-lab.ts'

const crash = (signature) => ({ kind: 'death', text: '', signature, explained: null })

/** Each lab is the list of its runs' results: the signature of a crash, or null for a pass. */
async function chosenAmong(first, ...others) {
  const play = async (lab) => {
    const signature = lab.results.shift() ?? null
    return { lab, suite: { cases: [], checks: [], incidents: signature === null ? [] : [crash(signature)], cut: 'none' } }
  }
  const [firstLab, ...labs] = [first, ...others].map((results, at) => ({ at, results: [...results] }))
  const plan = { nextLike: () => labs.shift() ?? null, record() {} }
  const { run, failed, of } = await mostRepeatable(await play(firstLab), { plan, jobs: 1, endMs: Number.POSITIVE_INFINITY, play })
  return { at: run.lab.at, failed, of }
}

const always = (signature) => Array(5).fill(signature)

describe('a failed short lab', () => {
  test('stays if it always fails', async () => {
    expect(await chosenAmong(always('a'), always('a'))).toEqual({ at: 0, failed: 4, of: 4 })
  })

  test('gives way to one that repeats the same finding more often', async () => {
    expect(await chosenAmong(['a', 'a', null], [null], always('b'), ['a', null], always('a'))).toEqual({ at: 4, failed: 4, of: 4 })
  })

  test('is kept if no lab repeats it', async () => {
    expect(await chosenAmong(['a', null], [null], always('b'))).toEqual({ at: 0, failed: 0, of: 1 })
  })
})
