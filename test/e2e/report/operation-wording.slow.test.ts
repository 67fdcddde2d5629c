/** An operation and its answer must read as they do at the prompt, wherever a run is shown. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { shownOperationReader } from '../../../src/report/recording/operation-pairing.ts'
import type { SuiteResult } from '../../../src/report/result.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'
import { type ModeName, PROFILES, profileOf } from '../generated/mode-profiles.ts'

const MODES = Object.keys(PROFILES) as ModeName[]
const UPDATES = ['add sum 5', 'mul sum 2', 'append text a']
const INTERNAL_FORMS = /\\"|\bok null\b|\$(?:request|reply|redirect|call|replyTo)\b|\bfragment\b|\\u0001|\p{Cc}probe/u

/** Returns the lines that show escaped JSON, a null result or an internal name. */
function internalForms(text: string): string[] {
  return text.split('\n').filter((line) => INTERNAL_FORMS.test(line))
}

/** Returns a page's texts and tooltips, one a line. */
function visibleText(path: string): string {
  const page = readFileSync(path, 'utf8').replace(/<(script|style)\b.*?<\/\1>/gs, '')
  const tooltips = [...page.matchAll(/ (?:title|aria-label)="([^"]*)"/g)].map(([, text]) => text)
  return [page.replace(/<[^>]*>/g, '\n'), ...tooltips].join('\n').replaceAll('&quot;', '"').replaceAll('&lt;', '<').replaceAll('&gt;', '>')
}

function jsonLines(path: string) {
  return readFileSync(path, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
}

function requestsIn(mode: ModeName): string[] {
  const { opening, write, read } = profileOf(mode)
  return [...opening, write(0), read(0)]
}

it('finds each internal form', () => {
  const bad = [
    'lookup city "{\\"key\\":\\"city\\"}"',
    'get x ends: ok null',
    'n1 receives $request from c0',
    'n1 receives fragment from n2',
    'n2 receives read {key: "\\u0001probe27"} from n1',
    'sends apply {$call: "1.1"} to n2',
    'sends apply-reply {$replyTo: "1.1"} to n1',
  ]
  expect(internalForms([...bad, 'lookup city → n5 owns 4518'].join('\n'))).toEqual(bad)
})

describe('a lab', () => {
  const dir = freshFolder()
  let suites: SuiteResult[]

  beforeAll(async () => {
    for (const mode of MODES) {
      const { sizes, fixed } = profileOf(mode)
      const settings = Object.entries({ mode, nodes: sizes[0], ...fixed }).map(([name, value]) => `${name}: ${value}`)
      // A value of this size does not fit one datagram.
      const long = mode === 'raft' ? [`put long ${'x'.repeat(8_000)}`] : []
      const updates = mode === 'raft' ? UPDATES : []
      const lines = [...long, ...updates, ...requestsIn(mode), mode === 'borg' ? 'lab-why' : 'why'].map((line) => `> ${line}`)
      writeFileSync(join(dir, `${mode}.md`), ['---', ...settings, '---', '```lab', ...lines, '```', ''].join('\n'))
    }
    const { out, err } = await runBuilt(['run', '.', '--simulated', '--jobs', '1', '--json', '-', '--report', 'out'], '', dir)
    expect(out, err).not.toBe('')
    suites = JSON.parse(out).suites
  }, 120_000)

  it.each(MODES)('of %s shows its operations as the prompt does', (mode) => {
    const suite = suites.find((each) => each.mode === mode)
    const folder = join(dir, suite.folder)
    const events = jsonLines(join(folder, 'events.jsonl'))
    const read = shownOperationReader()
    const shown = [...read(jsonLines(join(folder, 'history.jsonl'))), ...read(null)]
    const [write, last] = requestsIn(mode).slice(-2)
    for (const command of [write, last]) {
      const { answer } = events.findLast((event) => event.type === 'answer' && event.command === command)
      const asked = command.replace(/ timeout=\w+/, '')
      expect(shown).toContainEqual(expect.objectContaining({ client: 'c0', asked, answered: answer.value ?? 'ok' }))
    }
    if (mode === 'raft')
      expect(shown.filter(({ asked }) => UPDATES.includes(asked)).map(({ answered }) => answered)).toEqual(['ok 5', 'ok 10', 'ok a'])
    const why = suite.cases[0].commands.at(-1).actual
    expect(why).toContain(`${last} by c0`)
    const names = events.flatMap(({ type, sent, records }) => {
      if (type === 'tempo') return Object.keys(sent)
      return type === 'messages' ? records.map((record) => record[3]) : []
    })
    const pages = readdirSync(join(dir, 'out')).filter((name) => name.includes(mode))
    expect(pages).not.toEqual([])
    expect(internalForms([why, ...names, ...pages.map((name) => visibleText(join(dir, 'out', name)))].join('\n'))).toEqual([])
    if (mode === 'raft') expect(names).toContainEqual(expect.stringMatching(/^append \(2 of \d+\)$/))
  })
})

async function reportOfLab(front: string[], commands: string[]): Promise<string> {
  const dir = freshFolder()
  writeFileSync(join(dir, 'lab.md'), ['---', ...front, '---', '```lab', ...commands.map((line) => `> ${line}`), '```', ''].join('\n'))
  await runBuilt(['run', 'lab.md', '--simulated', '--seed', '1', '--report', 'out'], '', dir)
  const page = readdirSync(join(dir, 'out')).find((name) => name.startsWith('lab'))
  return visibleText(join(dir, 'out', page))
}

describe('a diagram', () => {
  it('shows the calls of object roles, and tells an empty read from a write', { tags: 'deep' }, async () => {
    const mode = join(ROOT, 'test/fixtures/releases/67645a7a/register.js')
    const text = await reportOfLab([`mode: ${mode}`], ['get x', 'put x 1'])
    expect(internalForms(text)).toEqual([])
    expect(text).toMatch(/apply-reply .* \(call \S+\)/)
    expect(text).toMatch(/reply <\S+ none>/)
    expect(text).toMatch(/reply <\S+ ok>/)
  })

  it("of a failed count shows the requests that were not served, and none of the health probe's", async () => {
    const commands = ['load start rate=30/s', 'sleep n3 for=1s', 'wait 2s', 'load stop', 'expect unserved-ops = 0']
    const text = await reportOfLab(['mode: dynamo', 'nodes: 3', 'w: 3'], commands)
    const [first] = text.split('Run this lab again')
    expect(first).toMatch(/l\d+ asks: .*→ fail no-quorum/s)
    expect(text).not.toContain('(health probe)')
    expect(internalForms(text)).toEqual([])
  })

  it("names the parts of PBFT's view change by their message", { tags: 'deep' }, async () => {
    const commands = ['load start rate=30/s', 'wait 1s', 'load stop', 'kill n1', 'put a 2 timeout=10s', 'why']
    const text = await reportOfLab(['mode: pbft', 'nodes: 4'], commands)
    expect(text).toMatch(/receives (?:view-change|new-view) \(2 of \d+\)/)
    expect(text).not.toContain('long message')
    expect(internalForms(text)).toEqual([])
  })
})

describe('a search', () => {
  async function shownText(...args: string[]): Promise<string> {
    const { out, dir } = await runBuilt([...args, '--out', 'found'])
    await runBuilt(['report', 'found', '--out', 'page.html'], '', dir)
    return [out, visibleText(join(dir, 'page.html')), readFileSync(join(dir, 'found', 'run.schedule'), 'utf8')].join('\n')
  }

  it('tells the answer of a write from that of an empty read', { tags: 'deep' }, async () => {
    const { dir } = await runBuilt(['new', '--protocol', 'mine.ts'])
    const protocol = ['--mode', join(dir, 'mine.ts'), '--bug', 'answer-early']
    const savedByRelease = join(ROOT, 'test/fixtures/releases/67645a7a/stored/forgets.schedule')
    for (const text of [await shownText('sim', '--schedule', savedByRelease), await shownText('explore', ...protocol)]) {
      expect(internalForms(text)).toEqual([])
      expect(text).toMatch(/put \w+ \S+ ends: ok$/m)
      expect(text).toMatch(/get \w+ ends: none$/m)
      expect(text).toMatch(/reply <\S+ none>/)
    }
  })
})
