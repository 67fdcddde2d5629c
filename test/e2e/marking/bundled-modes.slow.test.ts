/** `mark` takes every key that `page` packs, and loads no mode but the key's. */

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { makeHandout } from '../../../src/marking/handout.ts'
import { lessonNames } from '../../../src/runner/lesson-index.ts'
import { deepOnly } from '../../depth.ts'
import { fence, papers } from '../../marking/submission-fixtures.ts'
import { refusal, runBuilt } from '../built-cli-runner.ts'

vi.setConfig({ testTimeout: 180_000 })

const textOf = (name) => readFileSync(`labs/${name}.md`, 'utf8')
const exercise = (...lines) =>
  `---\nmode: memcache\nseed: 1\n---\n${fence('lab todo one', ...lines)}${fence('lab check one', '> get price', '20')}`
const TRAP = `import { writeFileSync } from 'node:fs'\nwriteFileSync('loaded', '')\n`

async function mark(files, key, ...flags) {
  const dir = papers(files)
  const { code, out, err } = await runBuilt(['mark', 'class', '--key', key, '--csv', '-', '--separator', 'tab', ...flags], '', dir)
  const rows = out.trim().split('\r\n').slice(1).sort()
  return { code, err, points: rows.map((row) => row.split('\t')[2]), hasLoaded: existsSync(join(dir, 'loaded')) }
}

for (const name of lessonNames().filter((name) => name.startsWith('challenges/')))
  it(`blanks and marks ${name}`, { tags: 'deep' }, async () => {
    expect(await runBuilt(['mark', '--blank', name])).toMatchObject({ code: 0, out: makeHandout(textOf(name)) })
    expect(await mark({ 'class/ada.md': textOf(name) }, name, '--lesson', name)).toMatchObject({ code: 0, points: ['1', '1'] })
  })

it.each([[['--simulated']], ...deepOnly([['--jobs', '2']])])('marks an exercise in a bundled mode with %j', async (flags) => {
  const files = {
    'key.md': exercise('> put price 20'),
    'trap.mjs': TRAP,
    'class/ada.md': exercise('> put price 20').replace('memcache', '../trap.mjs'),
    'class/bob.md': exercise('> reset mode=./trap.mjs', '> put price 20'),
  }
  expect(await mark(files, 'key.md', ...flags)).toMatchObject({ code: 0, points: ['1', '0'], hasLoaded: false })
})

it('loads no file that an attack names', async () => {
  const level = textOf('challenges/stale-price')
  const files = {
    'trap.mjs': TRAP,
    'class/ada.md': level.replace('mode: memcache', 'mode: ../trap.mjs'),
    'class/bob.md': level.replace(/> reset .*/, '> reset mode=./trap.mjs'),
  }
  expect(await mark(files, 'challenges/stale-price')).toMatchObject({ code: 0, points: ['1', '1', '1', '0'], hasLoaded: false })
})

it('refuses a key with a protocol file, and does not load it', async () => {
  const key = exercise('> put price 20').replace('memcache', './trap.mjs')
  expect(await mark({ 'key.md': key, 'trap.mjs': TRAP, 'class/ada.md': key }, 'key.md')).toMatchObject({
    ...refusal('a protocol file'),
    hasLoaded: false,
  })
})
