/**
 * Runs the examples of the manual, each page in a folder of its own. A block with `file=NAME` is written to that file. In a `console` block,
 * a line with `$` is run by the shell, the lines with `>` below it are its input, and the others must be in its output, in their order.
 */
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { skipUnlessLinux } from '../platform.ts'
import { COMMAND, freshFolder, ROOT } from './built-cli-runner.ts'

const TEST_MS = 300_000
const FENCE = /^(`{3,})(.*)\n([\s\S]*?)^\1$/gm
const textOf = (page: string): string => readFileSync(join(ROOT, 'docs', page), 'utf8')

const PAGES = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).filter(
  (page) => page.endsWith('.md') && /^```console$/m.test(textOf(page)),
)

/** Durations and numbers of several digits differ from run to run, and the widths of columns with them. */
function normalised(line: string): string {
  const withoutNumbers = line.replace(/\d+(?:\.\d+)? ?(?:µs|ms|s)\b/g, 'TIME').replace(/\d[\d,.]*\d/g, 'NUMBER')
  return withoutNumbers.replace(/\s+/g, ' ').trim()
}

/** `…` stands for any text. */
function patternOf(line: string): RegExp {
  const literals = normalised(line).split(/ ?… ?/)
  return new RegExp(`^${literals.map((text) => text.replace(/[^\w\s]/g, '\\$&')).join('.*')}$`)
}

function missingLines(shown: readonly string[], output: string): string[] {
  const lines = output.split('\n').map(normalised)
  let next = 0
  return shown.filter((line) => {
    const at = lines.findIndex((other, index) => index >= next && patternOf(line).test(other))
    if (at >= 0) next = at + 1
    return at < 0
  })
}

async function mistakesIn(markdown: string) {
  const cwd = freshFolder()
  mkdirSync(join(cwd, 'node_modules'))
  symlinkSync(ROOT, join(cwd, 'node_modules/splitbrain'))
  const env = { NO_COLOR: '1', XDG_STATE_HOME: join(cwd, 'state'), NODE: process.execPath, COMMAND }
  const mistakes = []
  for (const [, , info, body] of markdown.matchAll(FENCE)) {
    const [, file] = /\bfile=(\S+)/.exec(info) ?? []
    if (file !== undefined) {
      mkdirSync(dirname(join(cwd, file)), { recursive: true })
      writeFileSync(join(cwd, file), body)
    }
    for (const example of info === 'console' ? body.split(/^\$ /m).slice(1) : []) {
      const [command, ...rest] = example.split('\n')
      const input = rest.flatMap((line) => (line.startsWith('> ') ? `${line.slice(2)}\n` : [])).join('')
      const shown = rest.filter((line) => !line.startsWith('> ') && !['', '…'].includes(line.trim()))
      const script = `exec 2>&1; splitbrain() { "$NODE" "$COMMAND" "$@"; }; ${command}`
      const { stdout, exitCode } = await execa('sh', ['-c', script], { cwd, env, input, reject: false })
      const missing = missingLines(shown, stdout)
      // A command that shows no output must at least succeed.
      if (missing.length > 0 || (shown.length === 0 && exitCode !== 0)) mistakes.push({ command, missing, stdout })
    }
  }
  return mistakes
}

/** The examples of these pages search for bugs, or run long labs. */
const LONG_PAGES = [
  ...['browser', 'chaos', 'ci', 'debugger', 'faults', 'protocol', 'protocol-rules', 'protocol-screen', 'simulator', 'zones'].map(
    (name) => `guides/${name}.md`,
  ),
  'modes/dynamo.md',
  'teaching/authoring.md',
  'teaching/marking.md',
]

for (const page of PAGES)
  test(`the examples of ${page} give the output that it shows`, {
    timeout: TEST_MS,
    tags: LONG_PAGES.includes(page) ? ['deep'] : [],
  }, async () => {
    if (/^```yaml file=/m.test(textOf(page))) skipUnlessLinux('a service has a loopback address for each node')
    expect(await mistakesIn(textOf(page))).toEqual([])
  })

test('finds a line that is wrong or out of order, and a command that fails', async () => {
  const session = '$ splitbrain --simulated\n> put a 1\n> get a\n'
  const block = [`${session}ok…\n1`, `${session}2`, '$ cat a.txt\nsecond\nfirst', '$ splitbrain run gone.md'].join('\n')
  const mistakes = await mistakesIn(`\`\`\`text file=a.txt\nfirst\nsecond\n\`\`\`\n\`\`\`console\n${block}\n\`\`\`\n`)
  expect(mistakes.map(({ missing }) => missing)).toEqual([['2'], ['first'], []])
})
