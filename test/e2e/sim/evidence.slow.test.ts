/** Tests through the built command that `sim` and `explore` say what they did not judge, and that `sim` judges lasting refusals. */

import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { deepOnly, sampled } from '../../depth.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const LONG = { timeout: 300_000 }
const folder = freshFolder()
cpSync(join(ROOT, 'test/fixtures/protocols/evidence'), folder, { recursive: true })
const run = (line: string) => runBuilt(line.split(' '), '', folder)

async function report(line: string) {
  const { code, out, err } = await run(`${line} --json -`)
  return { code, text: err, ...JSON.parse(out) }
}

describe('a refusal that lasts', LONG, () => {
  const BUGS = [
    ['an operation of the protocol', './busy.ts', 'stuck'],
    ['a cas', './refusals.js', 'keeps-locks'],
  ]

  test.each(sampled(2, BUGS))('breaks recovers for %s in a saved schedule, but not under the earlier rules', async (_, __, bug) => {
    const saved = readFileSync(join(folder, `${bug}.schedule`), 'utf8')
    expect(await run(`sim --schedule ${bug}.schedule`)).toMatchObject({ code: 1, out: expect.stringContaining('recovers') })
    writeFileSync(join(folder, 'earlier.schedule'), saved.replace('livenessRules 4', 'livenessRules 3'))
    expect((await run('sim --schedule earlier.schedule')).code).toBe(0)
  })

  test.each(BUGS)('is found and shrunk for %s', { tags: 'deep' }, async (_, mode, bug) => {
    const { code, invalid } = await report(`sim --mode ${mode} --bug ${bug} --seeds 1..40 --jobs 1`)
    expect(code).toBe(1)
    await run(`sim --mode ${mode} --bug ${bug} --seeds ${invalid[0]} --minimise --save found-${bug}.schedule`)
    expect(readFileSync(join(folder, `found-${bug}.schedule`), 'utf8')).toMatch(/recovers/)
    expect((await run(`sim --schedule found-${bug}.schedule`)).code).toBe(1)
  })

  test.each(['./refusals.js', ...deepOnly('./busy.ts')])('is an answer in %s without its bug', async (mode) => {
    expect(await report(`sim --mode ${mode} --seeds 1..30 --jobs 1`)).toMatchObject({ code: 0, valid: 30 })
  })
})

describe('the summary of sim', LONG, () => {
  test('names the operations that nothing judged, also after join', async () => {
    const { code, out } = await run('sim --mode ./no-rule.ts --bug forgets --seeds 1..5 --jobs 1 --json part.json')
    expect([code, out]).toEqual([4, expect.stringContaining('not checked')])
    expect(JSON.parse(readFileSync(join(folder, 'part.json'), 'utf8')).notChecked).toEqual(['balance', 'deposit'])
    expect((await run('join part.json')).out).toContain('not checked')
  })

  test('names none if a check judges them', async () => {
    expect(await report('sim --mode ./abd.ts --seeds 1..2 --jobs 1')).not.toHaveProperty('notChecked')
  })

  test('gives the reason of an undecided seed', { tags: 'deep' }, async () => {
    const { code, unknown, whyUnknown, text } = await report('sim --mode ./many-orders.js --seeds 1')
    expect([code, unknown]).toEqual([4, [1]])
    expect(whyUnknown).toEqual([{ seed: 1, why: expect.stringMatching(/\w/), isRefusal: false }])
    expect(text).toContain(whyUnknown[0].why)
  })
})

describe('explore', LONG, () => {
  test.each([...deepOnly(['', 1, 'states']), [' --depth 50 --time 1s', 4, 'time']])(
    'with the flags "%s" ends with %i, and begins by saying that it is incomplete',
    async (flags, code, limit) => {
      const result = await report(`explore --mode ./abd.ts --bug no-write-back${flags}`)
      expect(result).toMatchObject({ code, complete: false, incomplete: { limit, why: expect.any(String) } })
      expect(result.text.split('\n').find((line: string) => !/^[\d,]+ states/.test(line))).toBe(result.incomplete.why)
    },
  )

  test.each([
    ['--depth 4', { code: 0, status: 'passed' }],
    ['--bug numbers-begin-again', { code: 1, status: 'failed', rule: 'no number is given twice' }],
  ])('with %s is complete', async (flags, expected) => {
    const result = await report(`explore --mode ./rule-after-restart.ts ${flags}`)
    expect(result).toMatchObject({ ...expected, complete: true })
    expect(result.text).not.toContain('chaos')
  })
})
