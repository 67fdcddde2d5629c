/**
 * Plants random words in every source of secrets, runs labs that go wrong, and searches each file for sharing. The words are plain letters
 * under harmless names, so no rule that guesses at secrets can find them.
 */
import { cpSync, readdirSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { stringify } from 'yaml'
import { unpacked } from '../../report/packed-data.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const SAID = ['stdout', 'stderr', 'crash', 'body', 'log', 'error'] as const
const GIVEN = [
  'own',
  'passed',
  'spelled',
  'inherited',
  'token',
  'header',
  'query',
  'form',
  'start',
  'setup',
  'argument',
  'expected',
] as const
const NAMES = [...SAID, ...GIVEN]
const [drawn] = await fc.sample(fc.uniqueArray(fc.stringMatching(/^[b-z]{10}$/), { minLength: NAMES.length, maxLength: NAMES.length }), {
  numRuns: 1,
  plugins: [fc.unbiased()],
})
const words = Object.fromEntries(NAMES.map((name, at) => [name, drawn[at]]))
const env = { ...process.env, PASSED: words.passed, SPELLED: words.spelled, INHERITED: words.inherited }

const program = (...args: string[]) => ['node', './program.mjs', ...args]
const SERVICE = {
  nodes: 1,
  ports: { client: 17001 },
  start: program('server', '{real}', '{port.client}'),
  client: program('client'),
  operations: ['get', 'put'],
  actions: {
    good: program('tool'),
    bad: program('tool', 'fail'),
    crash: ['node', '-e', "fetch('http://{real}:{port.client}/crash').catch(Boolean)"],
  },
}
const TOOL = `exec ONE=${words.argument} node program.mjs tool -p${words.argument} "$SPELLED"`

function app(flaw: string, setup = '') {
  return {
    start: `node program.mjs application --licence ${words.start}`,
    setup: `node program.mjs tool ${words.setup} ${setup}`,
    env: { FLAW: flaw, OWN: `${words.own}-x` },
    login: { request: 'POST /login', body: `name=${words.form}`, keep: { token: '$.token' } },
    write: { request: `POST /orders/{id}?shop=${words.query}`, headers: { 'X-Shop': words.header, Authorization: '{token}' } },
    read: { request: 'GET /orders', within: '100ms', pages: 'none' },
  }
}

function lab(front: object, ...steps: string[]): string {
  const head = stringify({ mode: './service.yaml', 'pass-env': 'PASSED', 'recovery-time': '1s', ...front })
  return `---\n${head}---\n# A lab\n\`\`\`lab\n${steps.map((step) => `> ${step}\n`).join('')}\`\`\`\n`
}

const NO_CHECKS = { checks: 'none' }
const LOSES = lab({ app: app('none'), checks: 'nothing-lost' }, 'write', 'restart a1', 'expect nothing-lost')
const LABS = {
  loses: LOSES,
  errors: lab({ app: app('errors'), ...NO_CHECKS }, 'write\n*', 'read\n*', 'why\n*', 'load start', 'expect recovered within 1s'),
  redirects: lab({ app: app('redirect'), ...NO_CHECKS }, 'write'),
  crashes: lab({ app: app('crash'), ...NO_CHECKS }, 'write\n*', 'stderr a1\n*', 'expect failed = 1'),
  'no-start': lab({ app: app('start') }, 'write'),
  'no-setup': lab({ app: app('none', 'fail') }, 'write'),
  'no-login': lab({ app: app('login') }, 'write'),
  'exec-fails': lab(NO_CHECKS, `${TOOL}\n*`, `after 10ms ${TOOL} fail`, 'wait 1s', `${TOOL} fail`, `${TOOL}\n${words.expected}`),
  'exec-differs': lab(NO_CHECKS, `${TOOL}\n${words.expected}`),
  'exec-scheduled': lab(NO_CHECKS, `after 10ms ${TOOL} fail`, 'put a 1'),
  actions: lab(NO_CHECKS, 'act n1 good\n*', 'stderr n1\n*', 'put garbled 1\n*', 'put refused 1\n*', 'why\n*', 'act n1 bad'),
  'server-crashes': lab(NO_CHECKS, 'act n1 crash', 'expect unhealthy'),
  maelstrom: lab(
    {
      ...NO_CHECKS,
      mode: 'maelstrom',
      'recovery-time': undefined,
      workload: 'echo',
      nodes: 1,
      bin: process.execPath,
      args: `FOLDER/program.mjs maelstromNode ${words.argument}`,
    },
    'echo hello',
  ),
}

function project(labs: Readonly<Record<string, string>>): string {
  const dir = realpathSync(freshFolder())
  cpSync(join(ROOT, 'test/fixtures/talkative'), dir, { recursive: true })
  writeFileSync(`${dir}.json`, JSON.stringify(words))
  writeFileSync(join(dir, 'service.yaml'), stringify(SERVICE))
  for (const [name, text] of Object.entries(labs)) writeFileSync(join(dir, `${name}.md`), text.replace('FOLDER', dir))
  return dir
}

function filesIn(path: string): string[] {
  return statSync(path).isDirectory() ? readdirSync(path).flatMap((name) => filesIn(join(path, name))) : [path]
}

/** Returns each planted word that a file has, with the text around it. */
function findings(paths: readonly string[], sought: Readonly<Record<string, string>>): string[] {
  return paths.flatMap(filesIn).flatMap((file) => {
    const text = unpacked(readFileSync(file, 'utf8'))
    const places = Object.entries(sought).map(([name, word]) => [name, text.indexOf(word)] as const)
    return places.flatMap(([name, at]) => (at < 0 ? [] : `${name} in ${file}: ${text.slice(Math.max(0, at - 80), at + 40)}`))
  })
}

const some = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, words[name]]))

describe.runIf(process.platform === 'linux')('the files for sharing', { timeout: 180_000 }, () => {
  test('have no planted word and no absolute path, and the terminal explains each failure', async () => {
    const dir = project(LABS)
    const [report, summary] = [join(dir, 'report'), join(dir, 'summary.txt')]
    const github = { ...env, GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summary }
    const { code, out, err } = await runBuilt(['run', dir, '--jobs', '2', '--report', report], '', dir, github)
    const { suites } = JSON.parse(readFileSync(join(report, 'result.json'), 'utf8'))
    expect([code, suites.length], err).toEqual([3, Object.keys(LABS).length])
    expect(suites.filter(({ status }) => status === 'passed')).toEqual([])
    expect(findings([report, summary], { ...words, project: dir, package: ROOT }).join('\n')).toBe('')

    expect(SAID.filter((name) => !out.includes(words[name]))).toEqual([])
    expect(['own', 'passed', 'spelled', 'inherited', 'token'].filter((name) => out.includes(words[name]))).toEqual([])

    const suiteOf = (name: string) => suites.find(({ file }) => file === `${name}.md`)
    const failed = suiteOf('exec-fails').cases[0].commands.at(-1)
    expect(failed).toMatchObject({ line: 13, command: expect.stringMatching(/^exec node /), actual: expect.stringContaining('code 1') })
    expect(suiteOf('loses').checks.find(({ name }) => name === 'nothing-lost').witness).toHaveLength(4)
    expect(readFileSync(join(dir, suiteOf('loses').folder, 'nodes/a1.log'), 'utf8')).toContain(words.stdout)
  })

  test('name a checked history by its relative path', async () => {
    const dir = realpathSync(freshFolder())
    cpSync(join(ROOT, 'examples/history.jsonl'), join(dir, 'history.jsonl'))
    await runBuilt(['check', join(dir, 'history.jsonl'), '--model', 'register', '--report', 'page.html'], '', dir)
    expect(findings([join(dir, 'page.html')], { project: dir })).toEqual([])
  })

  test('get the logs with --with-logs, but no variable', { tags: 'deep' }, async () => {
    const dir = project({ loses: LOSES, differs: LABS['exec-differs'] })
    await runBuilt(['run', '.', '--jobs', '2', '--report', 'report', '--with-logs'], '', dir, env)
    for (const file of ['loses-service.html', 'differs-service.html', 'result.json', 'junit.xml'])
      expect(findings([join(dir, 'report', file)], some(['stdout'])), file).toHaveLength(1)
    const ofUser = some(['own', 'passed', 'spelled', 'inherited', 'token', 'header', 'form', 'start'])
    expect(findings([join(dir, 'report')], { ...ofUser, project: dir })).toEqual([])
  })

  test("a shrunk lab refers to the application's file, and its bug report lacks the application's words", { tags: 'deep' }, async () => {
    const dir = project({ loses: LOSES })
    const { out, err } = await runBuilt(['run', 'loses.md', '--minimise', '--minimise-time', '2m'], '', dir, env)
    const run = join(dir, '.splitbrain/latest')
    expect(readdirSync(run), out + err).toContain('minimal.md')
    const written = ['minimal.md', 'bug-report.md', 'bug-report'].map((name) => join(run, name))
    const { log: _ofServer, ...ofApplication } = words
    expect(findings(written, ofApplication), out + err).toEqual([])
    expect(findings([join(run, 'bug-report')], some(['log']))).not.toEqual([])
    expect(statSync(join(run, 'application.yaml')).mode & 0o077).toBe(0)

    cpSync(join(run, 'minimal.md'), join(dir, 'copy.md'))
    const again = await runBuilt(['run', 'copy.md', '--json', '-'], '', dir, env)
    expect(JSON.parse(again.out).suites[0].checks, again.err).toContainEqual(
      expect.objectContaining({ name: 'nothing-lost', verdict: 'invalid' }),
    )
  })
})
