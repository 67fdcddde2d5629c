/** Tests that user text is escaped in every output, so it cannot act as a control character, workflow command or Markdown. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import MarkdownIt from 'markdown-it'
import { afterAll, describe, expect, it } from 'vitest'
import type { CliModules } from '../../../src/cli/lazy-modules.ts'
import { main } from '../../../src/cli/main.ts'
import { matchAnswer } from '../../../src/language/answers/answer-matching.ts'
import { asPattern } from '../../../src/language/answers/expected-line.ts'
import { sanitiseLine } from '../../../src/marking/mark-row.ts'
import { githubStepSummary } from '../../../src/report/formats/github-actions.ts'
import { escapeXml } from '../../../src/report/formats/junit.ts'
import { escapeHtml, jsonInScript } from '../../../src/report/page/html.ts'
import { renderRow, span } from '../../../src/tui/style/styled-text.ts'
import { escapeJsonControls } from '../../../src/util/control-characters.ts'
import { printable } from '../../../src/util/text-width.ts'
import { stored } from '../../language/printed-answers.ts'
import { quickOr } from '../../quick-tier.ts'
import { block, run, suite } from '../../report/result-fixtures.ts'
import { parseXml } from '../../report/xml-validator.ts'
import { testContext } from '../fake-context.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-text-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const ACTING = /(?![\t\n])[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}\p{Surrogate}]/u
const PIECES = [
  ...['::error::x', '::stop-commands::x', '##[error]', '#', ':', '[', ' ', '\u00a0', '\n', '\r', '%0A', 'a'],
  ...['\x1b[2J', '\x85', '\x9b', '\u202e', '\u2067', '\u200f', '\u061c', '\u2028', '\ud800'],
]
const texts = fc.array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 8 }).map((pieces) => pieces.join(''))

const OUTPUTS: Readonly<Record<string, (text: string) => string>> = {
  lines: printable,
  screens: (text) => renderRow([span(text)], { colour: false, ascii: false }),
  HTML: escapeHtml,
  'JSON in HTML': (text) => jsonInScript(text).source,
  XML: escapeXml,
  marks: sanitiseLine,
  'the job summary': (title) => githubStepSummary(run(suite({ title }))),
}

describe.each(Object.entries(OUTPUTS))('in %s', (_, output) => {
  it('no control character remains', async () => {
    await fc.assert(fc.property(texts, (text) => !ACTING.test(output(text))))
  })

  it('legitimate Unicode text is unchanged', () => {
    for (const text of ['שלום\u200f 12', 'مرحبا\u061c بالعالم', 'می\u200cخواهم', '👩\u200d👩\u200d👧 ❤\ufe0f', 'Dvořák 東京'])
      expect(output(text)).toContain(text)
  })
})

it("an escape shows the character's code, and escaped JSON parses to the same value", async () => {
  expect(printable('abc\u202edef\x9b')).toBe('abc\\u202edef\\x9b')
  await fc.assert(fc.property(texts, (text) => JSON.parse(escapeJsonControls(JSON.stringify(text))) === text))
})

it('an expected answer matches in both escaped and raw form', () => {
  expect(asPattern('a\u202eb')).toBe('exactly "a\\u202eb"')
  for (const expected of ['a\\u202eb', 'a\u202eb']) expect(matchAnswer([expected], stored('a\u202eb')).ok).toBe(true)
  expect(matchAnswer(['a\\u202eb'], stored('ab')).ok).toBe(false)
})

it('a title in the job summary is rendered as literal text', async () => {
  const markdown = new MarkdownIt({ html: true })
  const pieces = ['![a](b)', '[a]', '<img>', '*', '_', '`', '~~', '&amp;', '\\', '|', 'https://a.example', 'www.a.example', 'x']
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 6 }), (chosen) => {
      const title = chosen.join('')
      const summary = githubStepSummary(run(suite({ title })))
      expect(markdown.render(summary)).toContain(`<td>${markdown.utils.escapeHtml(title)}</td>`)
      expect(summary).not.toMatch(/https:|www\./)
    }),
  )
})

describe('in GitHub Actions', () => {
  const env = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(folder, 'summary.md') }
  /** Returns the log lines that the GitHub Actions runner would interpret as workflow commands. */
  const commands = (log: string): readonly string[] => log.split(/[\r\n]/).filter((line) => /^\s*::.*::|##\[/s.test(line))

  async function printed(argv: readonly string[], text: string, more: Record<string, string> = env) {
    const command = { line: 5, command: text, passed: false, expected: text, actual: text, lateMs: 0, ms: 1 }
    const cases = [block({ file: text, status: 'failed', heading: text, why: text, commands: [command] })]
    const result = run(suite({ file: text, title: text, reproduce: text, cases }))
    const rooms: Partial<CliModules> = {
      runLabs: async (_, report) => {
        for (const one of result.suites) report({ type: 'suite-end', result: one })
        return result
      },
      simulate: async ({ print }) => {
        print(text)
        throw new Error(`${text}\n${text}`)
      },
    }
    const test = testContext(rooms, { env: more })
    await main(argv, test.context)
    return test
  }

  it('a failed lab emits no workflow command except its annotation, and data on stdout is preserved', async () => {
    await fc.assert(
      fc.property(texts, fc.constantFrom('--json', '--junit', '--seed'), async (text, flag) => {
        const { stdout, stderr } = await printed(['run', 'a.md', '--jobs', '2', flag, flag === '--seed' ? '1' : '-'], text)
        expect(commands(stdout + stderr)).toEqual([expect.stringMatching(/^::error file=/)])
        expect(stdout + stderr).not.toMatch(ACTING)
        expect(stdout + stderr).not.toContain('##[')
        if (flag === '--json') expect(JSON.parse(stdout).suites[0].title).toBe(text)
        if (flag === '--junit') expect(() => parseXml(stdout)).not.toThrow()
      }),
      { numRuns: quickOr(15, 60) },
    )
    expect(readFileSync(env.GITHUB_STEP_SUMMARY, 'utf8')).not.toContain('##[')
  })

  it('other subcommands, errors and bad arguments emit no workflow commands', async () => {
    const text = ' ::error::x\u202e ##[error]y'
    for (const argv of [['sim', '--seeds', '1'], ['sim', '--seeds', text], ['run', `--${text}`], [text]]) {
      const { stdout, stderr } = await printed(argv, text)
      expect(stderr).toContain('error')
      expect(commands(stdout + stderr)).toEqual([])
      expect(stdout + stderr).not.toMatch(ACTING)
    }
  })

  it('an IPv6 address is not escaped, nor are workflow commands outside GitHub Actions', async () => {
    expect((await printed(['sim', '--seeds', '1'], '::1')).stdout).toBe('::1\n')
    expect(commands((await printed(['sim', '--seeds', '1'], '::error::x', {})).stdout)).toEqual(['::error::x'])
  })
})
