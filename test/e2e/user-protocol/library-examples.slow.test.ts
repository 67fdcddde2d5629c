import { join } from 'node:path'
import { beforeEach, describe, expect, test } from 'vitest'
import { needs } from '../../needs.ts'
import { ROOT, runBuilt } from '../built-cli-runner.ts'

const EXAMPLES = join(ROOT, 'examples/libraries')

async function simulate(file: string, seeds: number, ...flags: string[]) {
  const { code, out, err } = await runBuilt(['sim', '--mode', file, '--seeds', `1..${seeds}`, '--jobs', '1', ...flags])
  return { code, text: out + err }
}

const passed = (seeds: number) => ({ code: 0, text: expect.stringContaining(`${seeds} valid, 0 invalid`) })
const broke = (rule: string) => ({ code: 1, text: expect.stringContaining(rule) })

test('the async class is linearizable, except with its bug', async () => {
  const file = join(EXAMPLES, 'async-class.ts')
  expect(await simulate(file, 5)).toEqual(passed(5))
  expect(await simulate(file, 5, '--bug', 'joins-late')).toEqual(broke('linearizable'))
})

describe('published libraries', { tags: 'deep' }, () => {
  beforeEach((context) => needs('example-libraries', context))

  test.each([
    ['yjs.js', 'a key stays until it is deleted', 'push=false'],
    ['liferaft.js', 'no vote for a candidate with a shorter log', 'fixed=true'],
  ])('%s breaks "%s", and passes with %s', async (name, rule, setting) => {
    const file = join(EXAMPLES, name)
    expect(await simulate(file, 10)).toEqual(broke(rule))
    expect(await simulate(file, 10, '--set', setting)).toEqual(passed(10))
  })
})
