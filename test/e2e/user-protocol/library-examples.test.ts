/** Runs examples/libraries through the built command. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, test } from 'vitest'
import { ROOT, runBuilt } from '../built-cli-runner.ts'

const EXAMPLES = join(ROOT, 'examples/libraries')
const LIBRARIES = join(EXAMPLES, 'node_modules')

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
  beforeEach(({ skip }) => {
    if (existsSync(LIBRARIES)) return
    const message = 'the libraries are not installed (npm ci --ignore-scripts --prefix examples/libraries)'
    if (process.env.SPLITBRAIN_REQUIRE_SERVERS === '1') throw new Error(message)
    skip(message)
  })

  test.each([
    ['yjs.js', 'a key stays until it is deleted', 'push=false'],
    ['liferaft.js', 'no vote for a candidate with a shorter log', 'fixed=true'],
  ])('%s breaks "%s", and passes with %s', async (name, rule, setting) => {
    const file = join(EXAMPLES, name)
    expect(await simulate(file, 10)).toEqual(broke(rule))
    expect(await simulate(file, 10, '--set', setting)).toEqual(passed(10))
  })
})
