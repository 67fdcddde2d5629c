import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it } from 'vitest'
import { draftFolder, publish } from '../../../src/build/install-build.mjs'
import { start } from '../../start.ts'

const DAY_MS = 24 * 3_600_000

function freshDist(): string {
  const root = mkdtempSync(join(tmpdir(), 'splitbrain-build-'))
  writeFileSync(join(root, 'package.json'), '{"type":"module"}')
  return join(root, 'dist')
}

/** Creates a fake build that prints `word` at startup and, on its first input, imports a second file that prints too. */
function build(dist: string, word: string, nowMs = Date.now()): string {
  const draft = draftFolder(dist)
  writeFileSync(
    join(draft, 'cli.mjs'),
    `process.stdout.write('${word} ')\nprocess.stdin.once('data', () => import('./later.js').then(() => process.exit()))`,
  )
  writeFileSync(join(draft, 'later.js'), `process.stdout.write('${word} later')`)
  writeFileSync(join(draft, 'api.d.ts'), `export const word: '${word}'`)
  return publish({ dist, draft, entries: ['cli.mjs'], copies: ['api.d.ts'], nowMs })
}

interface Running {
  readonly started: Promise<void>
  readonly finish: () => Promise<string>
}

function load(dist: string): Running {
  const child = start(process.execPath, ['--input-type=module', '-e', `await import('${pathToFileURL(join(dist, 'cli.js')).href}')`])
  let text = ''
  const ended = new Promise<string>((resolve) => child.on('close', () => resolve(text)))
  const started = new Promise<void>((resolve) => child.stdout.once('data', () => resolve()))
  child.stderr.on('data', (chunk) => {
    text += chunk
  })
  child.stdout.on('data', (chunk) => {
    text += chunk
  })
  return {
    started,
    finish: () => {
      child.stdin.end('go on\n')
      return ended
    },
  }
}

it('a running program keeps loading its own build during a rebuild; the next run loads the new build', async () => {
  const dist = freshDist()
  build(dist, 'old')
  const first = load(dist)
  await first.started
  build(dist, 'new')
  const second = load(dist)
  await second.started
  expect(await Promise.all([first.finish(), second.finish()])).toEqual(['old old later', 'new new later'])
  expect(readFileSync(join(dist, 'api.d.ts'), 'utf8')).toContain('new')
})

it('building the same sources twice gives one build folder', () => {
  const dist = freshDist()
  const folder = build(dist, 'same')
  expect(build(dist, 'same')).toBe(folder)
  expect(readdirSync(dist).sort()).toEqual(['.npmignore', 'api.d.ts', folder.slice(dist.length + 1), 'cli.js'])
})

it('a replaced build is kept for a day whatever its age, then pruned along with files of earlier versions', () => {
  const dist = freshDist()
  const nowMs = Date.now()
  const old = build(dist, 'old', nowMs - 9 * DAY_MS)
  for (const name of ['chunk-OLD.js', 'usr']) {
    if (name === 'usr') mkdirSync(join(dist, name))
    else writeFileSync(join(dist, name), '')
    utimesSync(join(dist, name), 0, 0)
  }
  build(dist, 'new', nowMs)
  expect(existsSync(old)).toBe(true)
  expect(readdirSync(dist).filter((name) => name === 'chunk-OLD.js' || name === 'usr')).toEqual([])
  build(dist, 'newer', nowMs + DAY_MS - 1000)
  expect(existsSync(old)).toBe(true)
  build(dist, 'newest', nowMs + DAY_MS + 1000)
  expect(existsSync(old)).toBe(false)
})
