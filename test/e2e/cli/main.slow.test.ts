import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, describe, expect, it, vi } from 'vitest'
import type { CliModules } from '../../../src/cli/lazy-modules.ts'
import { main } from '../../../src/cli/main.ts'
import { buildProgram } from '../../../src/cli/program.ts'
import { MODE_NAMES } from '../../../src/modes/mode-table.ts'
import type { RunResult } from '../../../src/report/result.ts'
import type { LabRequest } from '../../../src/runner/open-lab.ts'
import type { RunLabsRequest } from '../../../src/runner/run-labs.ts'
import { testContext } from '../../cli/fake-context.ts'
import { failedBlock, run, suite } from '../../report/result-fixtures.ts'
import { parseXml } from '../../report/xml-validator.ts'
import { FakeLab, ok } from '../../tui/fake-lab.ts'
import { eventually } from '../../wait.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-cli-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

async function cli(argv: readonly string[], rooms: Partial<CliModules> = {}, more: Parameters<typeof testContext>[1] = {}) {
  const test = testContext(rooms, more)
  const code = await main(argv, test.context)
  return { code, stdout: test.stdout, stderr: test.stderr }
}

function runner(result: RunResult) {
  const requests: RunLabsRequest[] = []
  const runLabs: CliModules['runLabs'] = async (request, report) => {
    requests.push(request)
    for (const one of result.suites) report({ type: 'suite-end', result: one })
    return result
  }
  return { requests, runLabs }
}

describe('flags consumed by npm start', () => {
  it.each([
    [['dynamo'], { mode: 'true' }, '--mode', '--mode dynamo'],
    [[], { mode: 'dynamo' }, '--mode', '--mode dynamo'],
    [['dynamo', '3'], { mode: 'true', nodes: 'true' }, '--mode --nodes', '--mode … --nodes …'],
    [['3'], { mode: 'dynamo', nodes: 'true' }, '--mode --nodes', '--mode dynamo --nodes …'],
  ])('%j with %j', async (argv, given, kept, meant) => {
    const env = Object.fromEntries(Object.entries(given).map(([name, value]) => [`npm_config_${name}`, value]))
    const { code, stderr } = await cli(argv, {}, { env: { ...env, npm_lifecycle_event: 'start' } })
    expect(stderr).toBe(`splitbrain: npm did not pass ${kept} on to Splitbrain; put -- in front of your flags: npm start -- ${meant}\n`)
    expect(code).toBe(2)
    // An unrelated npm script may set the same variable for its own purposes.
    expect((await cli(['rnu'], {}, { env: { ...env, npm_lifecycle_event: 'test' } })).stderr).toContain('unknown command "rnu"')
  })
})

describe('a mistyped argument: one-line error with a suggestion, exit 2', () => {
  it.each([
    [['rnu', 'labs'], 'splitbrain: unknown command "rnu", did you mean run?; splitbrain help --all lists them\n'],
    [['--nodse', '3'], "splitbrain: unknown option '--nodse' (Did you mean --nodes?)\n"],
    [['--pre-vot', 'off'], "splitbrain: unknown option '--pre-vot' (Did you mean --pre-vote?)\n"],
    [['--mode', 'rfat'], `splitbrain: unknown mode "rfat", did you mean raft? (${MODE_NAMES.join(', ')})\n`],
    [['--nodes', '0'], "splitbrain: option '--nodes <count>' argument '0' is invalid. expected a whole number from 1 to 128.\n"],
    [['--nodes', 'five'], "splitbrain: option '--nodes <count>' argument 'five' is invalid. expected a whole number from 1 to 128.\n"],
    [['--nodes'], "splitbrain: option '--nodes <count>' argument missing\n"],
    [['run'], "splitbrain: missing required argument 'paths'\n"],
    [['run', 'labs', '--jbos', '2'], "splitbrain: unknown option '--jbos' (Did you mean --jobs?)\n"],
    [
      ['run', 'labs', '--patience', '0.5'],
      "splitbrain: option '--patience <factor>' argument '0.5' is invalid. expected a number from 1 to 100.\n",
    ],
    [['run', 'labs', '--folder', ''], "splitbrain: option '--folder <path>' argument '' is invalid. expected a folder.\n"],
    [['run', 'labs', '--check', '--update'], 'splitbrain: --check and --update cannot be combined\n'],
    [
      ['sim', '--seeds', '9..3'],
      "splitbrain: option '--seeds <A..B>' argument '9..3' is invalid. expected a range of seeds with the smaller number first, such as 1..100.\n",
    ],
    [['check', 'h.jsonl'], "splitbrain: required option '--model <name>' not specified\n"],
    [['new'], "splitbrain: missing required argument 'file'\n"],
    // Misplaced flags are rejected, because ignoring them would run something other than what the user asked for.
    [['--mode', 'raft', 'sim', '--seeds', '1'], 'splitbrain: --mode must come after sim\n'],
    [['--sync', 'never', 'run', 'a.md'], 'splitbrain: --sync is an option of the interactive lab; run does not take it\n'],
    [['play'], 'splitbrain: which lesson? splitbrain learn lists them, and says which comes next\n'],
    [
      ['play', 'labs/smoke.md'],
      'splitbrain: play needs an interactive terminal; to run the lab without one: splitbrain run labs/smoke.md\n',
    ],
    [['play', 'zzzzzzzz'], 'splitbrain: there is no lesson zzzzzzzz; splitbrain learn all lists them\n'],
    [['play', 'split-vote'], 'splitbrain: there is no split-vote. Did you mean election/split-vote?\n'],
    [
      ['replay', 'r7', '--at', 'broke'],
      'splitbrain: replay needs a terminal; without one: splitbrain replay r7 --once --at broke prints one frame\n',
    ],
  ])('%j', async (argv, stderr) => {
    expect(await cli(argv)).toEqual({ code: 2, stdout: '', stderr })
  })
})

it('sim takes --seed for --seeds, but not both', async () => {
  const simulate = vi.fn(async () => 0)
  await cli(['sim', '--seed', '4'], { simulate })
  expect(simulate).toHaveBeenCalledWith(expect.objectContaining({ seeds: '4' }))
  expect(await cli(['sim', '--seed', '4', '--seeds', '5'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('cannot be used with'),
  })
})

it('explore searches with the settings of --set, and saves them', async () => {
  const file = join(folder, 'counter.ts')
  const schedule = join(folder, 'counter.schedule')
  writeFileSync(
    file,
    `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const n = p.role({ memory: { count: 0 } }, {
  start: (me) => me.send('n1', { type: 'note' }),
  note: (me) => void (me.memory.count = me.settings.stepSize),
})
export default p.define({
  operations: [],
  roles: { n },
  settings: { stepSize: 1 },
  always: { small: (w) => w.all(n).every(({ memory }) => memory.count < 2) },
})`,
  )
  const explore = (...flags: string[]) => cli(['explore', '--mode', file, '--depth', '2', ...flags])
  expect(await explore()).toMatchObject({ code: 0, stderr: '' })
  expect((await explore('--set', 'step-size=2', '--save', schedule)).code).toBe(1)
  expect(readFileSync(schedule, 'utf8')).toMatch(/step-size\W+2/)
  expect((await explore('--set', 'stepsize=2')).stderr).toContain('did you mean step-size?')
})

describe('help and version', () => {
  it('begin with a usage line, and fit 80 columns', async () => {
    const { commands } = buildProgram({ context: testContext().context, start: null, done: () => {} }).program
    const names = [...commands.map((command) => command.name()), 'maelstrom test']
    const lines = [
      '--help',
      'help --all',
      ...names.map((name) => `${name} --help`),
      ...MODE_NAMES.map((mode) => `--mode ${mode} --help-flags`),
    ]
    for (const line of lines) {
      const { stdout } = await cli(line.split(' '))
      expect(stdout, line).toMatch(/^Usage: /)
      expect
        .soft(
          stdout.split('\n').filter(({ length }) => length > 80),
          line,
        )
        .toEqual([])
    }
  })

  it('list every mode and every command', async () => {
    const { stdout } = await cli(['help', '--all'])
    for (const mode of MODE_NAMES) expect(stdout).toContain(mode === 'raft' ? 'Raft' : `--mode ${mode} `)
    const { commands } = buildProgram({ context: testContext().context, start: null, done: () => {} }).program
    for (const command of commands) expect(stdout).toContain(`  splitbrain ${command.name()} `)
  })

  it('go to standard output and exit with 0', async () => {
    for (const argv of [['--help'], ['-h'], ['help']]) {
      const { code, stdout } = await cli(argv)
      expect(code).toBe(0)
      expect(stdout).toContain('splitbrain help --all')
      expect(stdout.split('\n').length).toBeLessThanOrEqual(24)
    }
    expect((await cli(['run', '--help'])).stdout).toContain('--until-fail')
    expect((await cli(['help', 'run'])).stdout).toContain('--until-fail')
    expect((await cli(['--help-flags'])).stdout).toMatch(/--pre-vote <on\|off>\s+\w[^(]*\(default:\s+on\)/)
    expect((await cli(['--version'])).stdout).toMatch(/^\d+\.\d+\.\d+\n$/)
  })

  it("help explains the lab's commands too, but a subcommand of the same name comes first", async () => {
    for (const argv of [
      ['help', 'kill'],
      ['kill', '--help'],
    ])
      expect(await cli(argv)).toMatchObject({ code: 0, stdout: expect.stringMatching(/^kill S\n/) })
    expect((await cli(['help', 'ring'])).stdout).toContain('--mode dynamo')
    expect((await cli(['help', 'check'])).stdout).toContain('--model')
    expect(await cli(['help', 'kil'])).toMatchObject({ code: 2, stderr: expect.stringContaining('help kill') })
    expect((await cli(['help', 'xyzzy'])).code).toBe(2)
  })
})

describe('the lab with piped input', () => {
  it("receives mode, nodes, seed and settings, prints results, and exits with the script's code", async () => {
    const requests: LabRequest[] = []
    const openLab: CliModules['openLab'] = async (request) => {
      requests.push(request)
      return new FakeLab({ 'get city': ok({ value: 'Oslo' }) })
    }
    const argv = ['--nodes', '3', '--seed', '7', '--pre-vote', 'off', '--bug', 'double-vote', '--sync', 'never']
    expect(await cli(argv, { openLab }, { stdin: 'get city\r\nget city' })).toEqual({ code: 0, stdout: 'Oslo\nOslo\n', stderr: '' })
    expect(requests).toEqual([{ mode: 'raft', nodes: 3, seed: 7, settings: { 'pre-vote': 'off', bug: 'double-vote', sync: 'never' } }])
    expect(await cli([], { openLab }, { stdin: 'gte x\n' })).toMatchObject({ code: 2, stderr: expect.stringContaining('gte') })
  })

  it("uses the last --mode given and accepts that mode's flags", async () => {
    const openLab: CliModules['openLab'] = async () => new FakeLab({})
    const rooms = { openLab }
    expect(await cli(['--mode', 'raft', '--mode', 'dynamo', '--n', '3'], rooms)).toMatchObject({ code: 0, stderr: '' })
  })

  it('a startup failure prints one line and exits with 3; a stack trace only with SPLITBRAIN_DEBUG', async () => {
    const openLab: CliModules['openLab'] = () =>
      Promise.reject(Object.assign(new Error('no UDP port on 127.0.0.1'), { code: 'EADDRINUSE' }))
    expect(await cli([], { openLab })).toEqual({ code: 3, stdout: '', stderr: 'splitbrain: no UDP port on 127.0.0.1\n' })
    expect((await cli([], { openLab }, { env: { SPLITBRAIN_DEBUG: '1' } })).stderr).toContain('    at ')
  })
})

describe('run', () => {
  it("forwards every option, prints the table, and exits with the suites' combined code", async () => {
    const { requests, runLabs } = runner(run(suite(), suite({ cases: [failedBlock] })))
    const argv = 'run labs a.md -t ci -t fast --jobs 2 --repeat 3 --until-fail --bail --patience 2 --seed 9 --update'.split(' ')
    const { code, stdout, stderr } = await cli(argv, { runLabs })
    expect(code).toBe(1)
    expect(stderr).toBe('')
    expect(stdout).toMatch(/1 of 2 passed in 9.3s\n$/)
    expect(requests).toEqual([
      {
        paths: ['labs', 'a.md'],
        note: expect.any(Function),
        onUnmasked: expect.any(Function),
        amend: expect.any(Function),
        stdin: null,
        tags: ['ci', 'fast'],
        jobs: 2,
        repeat: 3,
        untilFail: true,
        bail: true,
        patience: 2,
        seed: '9',
        update: true,
        holdFolders: false,
        appSettings: [],
        appFlags: '',
        recordsFailures: true,
      },
    ])
  })

  it('the rerun command includes --folder, but the JSON results do not', async () => {
    const { requests, runLabs } = runner(run(suite({ cases: [failedBlock] })))
    const { stdout, stderr } = await cli(['run', 'labs', '--json', '-', '--folder', 'my runs'], { runLabs })
    expect(requests[0]?.baseDir).toBe(resolve('my runs'))
    expect(stderr).toContain(`again     splitbrain run labs/raft.md --seed 7 --folder '${resolve('my runs')}'\n`)
    expect(stdout).not.toContain('--folder')
    expect((await cli(['run', 'labs', '--folder', '.'], { runLabs })).stdout).toContain('again     splitbrain run labs/raft.md --seed 7\n')
  })

  it('reads a lab from standard input', async () => {
    const { requests, runLabs } = runner(run(suite()))
    expect((await cli(['run', '-'], { runLabs }, { stdin: '# A lab\n' })).code).toBe(0)
    expect(requests[0]?.stdin).toBe('# A lab\n')
  })

  it('--json - reserves standard output for the JSON', async () => {
    const { runLabs } = runner(run(suite()))
    const { stdout, stderr } = await cli(['run', 'labs', '--json', '-'], { runLabs })
    expect(JSON.parse(stdout)).toMatchObject({ exitCode: 0 })
    expect(stderr).toContain('1 of 1 passed')
  })

  it('writes JSON, JUnit, a report folder and the GitHub step summary', async () => {
    const { runLabs } = runner(run(suite({ cases: [failedBlock] })))
    const path = (name: string): string => join(folder, name)
    const argv = ['run', 'labs', '--json', path('a/out.json'), '--junit', path('out.xml'), '--report', path('report')]
    const env = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: path('summary.md') }
    const pages = { writePage: async () => 0 }
    const { code, stdout } = await cli(argv, { runLabs, ...pages }, { env })
    expect(code).toBe(1)
    expect(stdout).toContain('::error file=labs/raft.md,line=22')
    expect(JSON.parse(readFileSync(path('a/out.json'), 'utf8'))).toMatchObject({ exitCode: 1 })
    expect(parseXml(readFileSync(path('out.xml'), 'utf8')).name).toBe('testsuites')
    expect(readFileSync(path('report/junit.xml'), 'utf8')).toBe(readFileSync(path('out.xml'), 'utf8'))
    expect(readFileSync(path('summary.md'), 'utf8')).toContain('| failed |')
  })

  it('a report write that fails after the run exits with 3, and the result is still printed', async () => {
    const file = join(folder, 'taken.xml')
    const runLabs: CliModules['runLabs'] = async (...all) => {
      rmSync(file)
      mkdirSync(file)
      return runner(run(suite())).runLabs(...all)
    }
    const { code, stdout, stderr } = await cli(['run', 'labs', '--junit', file], { runLabs })
    expect(code).toBe(3)
    expect(stdout).toContain('1 of 1 passed')
    expect(stderr).toMatch(/^splitbrain: .* cannot be written: .*\n$/)
  })

  it.each([
    ['--junit', '.'],
    ['--json', 'file/x.json'],
    ['--report', 'dangling'],
    ['--json', '/proc/x/y.json'],
  ])('an unwritable %s %s is detected before the first lab starts', async (flag, name) => {
    const beside = mkdtempSync(join(folder, 'outputs-'))
    writeFileSync(join(beside, 'file'), '')
    symlinkSync('nowhere/at/all', join(beside, 'dangling'))
    const { requests, runLabs } = runner(run(suite()))
    const path = resolve(beside, name)
    const argv = ['run', 'labs', '--json', join(beside, 'good.json'), flag, path]
    const { code, stderr } = await cli(argv, { runLabs, writePage: async () => 0 })
    expect([code, requests]).toEqual([3, []])
    expect(stderr).toMatch(/^splitbrain: .* cannot be written: .*\n$/)
    expect(stderr).toContain(path)
    expect(readdirSync(beside)).toEqual(['dangling', 'file'])
  })

  it('a run that selects no labs exits with 2', async () => {
    const { runLabs } = runner(run())
    expect(await cli(['run', 'labs', '-t', 'nope'], { runLabs })).toMatchObject({
      code: 2,
      stderr: 'splitbrain: no lab in labs has the tag nope\n',
    })
  })

  it('one ctrl-c aborts the run and still reports', async () => {
    const result = run(suite({ cut: 'interrupted' }))
    const runLabs: CliModules['runLabs'] = (_, __, signal) =>
      new Promise((resolve) => signal.addEventListener('abort', () => resolve(result)))
    const test = testContext({ runLabs })
    const ended = main(['run', 'labs'], test.context)
    await eventually(() => {
      test.interrupt()
      expect(test.stderr).toBe('stopping; press ctrl-c again to quit immediately\n')
    })
    expect(await ended).toBe(130)
    expect(test.exits).toEqual([])
  })

  it('a second ctrl-c exits without waiting for the run', async () => {
    const runLabs = vi.fn<CliModules['runLabs']>(() => new Promise(() => {}))
    const test = testContext({ runLabs })
    void main(['run', 'labs'], test.context)
    await eventually(() => expect(runLabs).toHaveBeenCalled())
    test.interrupt()
    expect(test.exits).toEqual([])
    test.interrupt()
    expect(test.exits).toEqual([130])
  })
})

it('sim --all-bugs runs every deliberate bug', async () => {
  const simulate = vi.fn(async () => 0)
  expect((await cli(['sim', '--all-bugs'], { simulate })).code).toBe(0)
  expect(simulate).toHaveBeenCalledWith(expect.objectContaining({ allBugs: true, seeds: '1..1000' }))
})

describe('ctrl-c', () => {
  it.each([
    ['sim', ['sim', '--seeds', '1..1000'], 'no seed has finished'],
    ['bench', ['bench', 'start'], 'the results above are still valid'],
  ])('ends %s with exit code 130 and a one-line message', async (_, argv, progress) => {
    const never = (): Promise<number> => new Promise(() => {})
    const test = testContext({ simulate: never, bench: never })
    const ended = main(argv, test.context)
    await eventually(() => {
      test.interrupt()
      expect(test.stderr).not.toBe('')
    })
    expect(await ended).toBe(130)
    expect(test.stderr).toBe(`stopped; ${progress}\n`)
    // A second signal must leave through `exit`, whose handlers remove temporary folders.
    expect(test.exits).toEqual([])
    test.interrupt()
    expect(test.exits).toEqual([130])
  })
})

describe('labs, new, check', () => {
  const info = { file: 'labs/a.md', title: 'First leader', modes: ['raft'] }

  it('labs, run --list and run --check list labs without running them', async () => {
    const listLabs: CliModules['listLabs'] = async () => [info]
    expect((await cli(['labs'], { listLabs })).stdout).toMatch(/^a {2}First leader {2}\[raft\]\n/)
    expect((await cli(['run', 'labs', '--list'], { listLabs })).stdout).toBe('labs/a.md  First leader  [raft]\n')
    expect((await cli(['run', 'labs', '--check'], { listLabs })).stdout).toBe('1 lab parsed, no errors\n')
  })

  it('an escape sequence in a title is printed escaped, not sent to the terminal', async () => {
    const listLabs: CliModules['listLabs'] = async () => [{ ...info, title: 'First\x1b[2J leader' }]
    expect((await cli(['run', 'labs', '--list'], { listLabs })).stdout).toBe('labs/a.md  First\\x1b[2J leader  [raft]\n')
  })

  it('an invalid lab exits with 2 and reports its file and line', async () => {
    const bad = Object.assign(new Error('labs/a.md:3: unknown key "nodse", did you mean nodes?'), { code: 'usage' })
    const listLabs: CliModules['listLabs'] = () => Promise.reject(bad)
    expect(await cli(['run', 'labs', '--check'], { listLabs })).toEqual({ code: 2, stdout: '', stderr: `splitbrain: ${bad.message}\n` })
  })

  it('new creates a lab file and never overwrites an existing file', async () => {
    const file = join(folder, 'mine.md')
    expect((await cli(['new', file])).code).toBe(0)
    expect(readFileSync(file, 'utf8')).toContain('> put city Oslo')
    expect(await cli(['new', file])).toMatchObject({ code: 2, stderr: `splitbrain: ${file} already exists\n` })
    expect((await cli(['new', join(folder, 'no', 'such', 'x.md')])).code).toBe(3)
    expect(await cli(['new', join(folder, 'mine')])).toMatchObject({ code: 2, stderr: expect.stringContaining('mine.md') })
  })

  it('check verifies a history; an invalid file or model exits with 2', async () => {
    const file = join(folder, 'history.jsonl')
    const events = [
      { process: 1, type: 'invoke', f: 'put', key: 'x', value: '1', time: 1 },
      { process: 1, type: 'ok', f: 'put', key: 'x', value: '1', time: 2 },
      { process: 2, type: 'invoke', f: 'get', key: 'x', value: null, time: 3 },
      { process: 2, type: 'ok', f: 'get', key: 'x', value: null, time: 4 },
    ]
    const write = (lines: readonly object[]): void => writeFileSync(file, lines.map((one) => `${JSON.stringify(one)}\n`).join(''))
    write(events)
    const stale = await cli(['check', file, '--model', 'kv'])
    expect(stale).toMatchObject({ code: 1, stderr: '' })
    expect(stale.stdout).toMatch(/^kv: invalid: /)
    write(events.slice(0, 2))
    expect(await cli(['check', file, '--model', 'kv'])).toMatchObject({ code: 4, stdout: expect.stringContaining('no read') })
    write([...events.slice(0, 3), { ...events[3], value: '1' }])
    expect((await cli(['check', file, '--model', 'kv'])).code).toBe(0)
    expect(await cli(['check', file, '--model', 'nothing-lots'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('did you mean nothing-lost?'),
    })
    expect((await cli(['check', join(folder, 'none.jsonl'), '--model', 'kv'])).code).toBe(2)
    const told = events.map((one) => `${JSON.stringify(one)}\n`).join('')
    expect((await cli(['check', '-', '--model', 'kv'], {}, { stdin: told })).stdout).toBe(stale.stdout)
    expect(await cli(['check', folder, '--model', 'kv'])).toMatchObject({ code: 0 })
    const nemesis = { process: 'nemesis', type: 'info', f: 'kill' }
    write([...events.slice(0, 3), { ...events[3], value: '1' }, nemesis])
    expect(await cli(['check', file, '--model', 'kv'])).toMatchObject({
      code: 0,
      stderr: 'note: skipped entries that are not client operations: 1 line of nemesis\n',
    })
    writeFileSync(file, 'not json\n')
    expect(await cli(['check', file, '--model', 'kv'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('history.jsonl:1'),
    })
  })
})
