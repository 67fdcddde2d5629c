import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { labContext } from '../../src/lab/context/lab-file-context.ts'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { loadMode } from '../../src/modes/load-mode.ts'

const contextOf = async (mode: string) => ({ ...labContext, mode: await loadMode(mode), nodes: ['n1'], variables: [] })
const redis = await contextOf('redis')

describe('exec', () => {
  it.each([
    [`exec psql -Atc 'select "a" # b' | wc -l`, { script: `psql -Atc 'select "a" # b' | wc -l`, client: null, timeoutMs: 30_000 }],
    ['exec as=c2 timeout=1s A=1 env timeout=3', { script: 'A=1 env timeout=3', client: 'c2', timeoutMs: 1_000 }],
    ["exec a && b & # it's late", { script: 'a && b', background: true }],
    ['exec echo \\& "\\"" a#b', { script: 'echo \\& "\\"" a#b', background: false }],
    [`exec echo "$(echo "it's")"`, { script: `echo "$(echo "it's")"` }],
    ["❯ exec echo '“ü” – →'", { script: "echo '“ü” – →'", text: "exec echo '“ü” – →'" }],
    ['at 1s exec echo a"b"', { command: { script: 'echo a"b"' } }],
    ['every 1s exec times=2 echo times=3', { times: 2, command: { script: 'echo times=3' } }],
  ])('passes the rest of %s to the shell', (line, command) => {
    expect(parseLine(line, redis)).toMatchObject({ ok: true, command })
  })

  it.each([
    ['exec', 'a shell line is missing'],
    ['exec timeout=soon true', 'timeout='],
    ["exec echo 'a", 'never closed'],
  ])('rejects %s', (line, message) => {
    expect(parseLine(line, redis)).toMatchObject({ ok: false, error: { message: expect.stringContaining(message) } })
  })

  it('is refused without real servers', async () => {
    expect(parseLine('exec true', await contextOf('raft'))).toMatchObject({ error: { message: expect.stringContaining('real servers') } })
  })

  it('keeps any text in single quotes', async () => {
    const texts = fc.string({ unit: fc.constantFrom(...'a "\\#&|$(“”\u00a0=') })
    const keeps = (text: string): void => {
      expect(parseLine(`exec echo '${text}'`, redis)).toMatchObject({ command: { script: `echo '${text}'`, background: false } })
    }
    await fc.assert(fc.property(texts, keeps), { numRuns: 50 })
  })
})

it.each([
  ['disk n1 slow=1s', 'disk slow does not work in redis mode'],
  ['disk n1 full', 'disk full does not work in redis mode'],
  ['chaos start faults=disk', 'disk slow does not work in redis mode'],
  ['disk n1 flip bytes=1', 'disk flip has no option bytes='],
])('rejects %s with real servers', (line, message) => {
  expect(parseLine(line, redis)).toMatchObject({ ok: false, error: { message: expect.stringContaining(message) } })
})
