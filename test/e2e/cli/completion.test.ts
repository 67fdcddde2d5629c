import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { main } from '../../../src/cli/main.ts'
import { buildProgram } from '../../../src/cli/program.ts'
import { papers } from '../../course/marking/submission-fixtures.ts'
import { run } from '../../start.ts'
import { Cells } from '../../tui/emulated-terminal.ts'
import { COMMAND, freshFolder } from '../built-cli-runner.ts'
import { loadPty } from '../pseudo-terminal.ts'

const SHELLS = {
  bash: { args: ['--norc'], setup: 'eval "$(splitbrain completion bash)"' },
  zsh: { args: ['-f'], setup: 'bindkey -e; autoload compinit; compinit -uD; eval "$(splitbrain completion zsh)"' },
  fish: { args: ['--no-config'], setup: 'set fish_autosuggestion_enabled 0; splitbrain completion fish | source' },
}

/** The keys, and the line that they give. */
const LINES = [
  ['mael\tan\t--str\t', 'maelstrom analyze --strict'],
  ['--mode=dyn\t--theme li\t', '--mode=dynamo --theme light'],
  ['--set pre-v\tof\t', '--set pre-vote=off'],
  ['run election/first-l\tzon\tmy\t', 'run election/first-leader zone/my\\ lab.md'],
  ['sim --mode=zon\tp\t', 'sim --mode=zone/p.ts'],
]

test.for(Object.keys(SHELLS))('the tab key completes in %s', async (shell, { skip }) => {
  const pty = await loadPty()
  if (pty === null || run(shell, ['-c', 'true']).exitCode !== 0) {
    const message = `${pty === null ? 'node-pty' : shell} is not installed`
    expect(process.env.SPLITBRAIN_REQUIRE_SERVERS, message).not.toBe('1')
    console.warn(`skipped completion in ${shell}: ${message}`)
    return skip(message)
  }
  const home = freshFolder()
  symlinkSync(COMMAND, join(home, 'splitbrain'))
  const child = pty.spawn(shell, SHELLS[shell].args, {
    cols: 200,
    rows: 24,
    cwd: papers({ 'zone/my lab.md': '', 'zone/p.ts': '' }),
    env: { PATH: `${home}:${process.env.PATH}`, HOME: home, TERM: 'xterm-256color' },
  })
  onTestFinished(() => child.kill('SIGKILL'))
  const cells = new Cells({ columns: 200, rows: 24 })
  child.onData((data) => cells.emulator.write(data))
  cells.emulator.onData((data) => child.write(data))
  const sees = (text) => vi.waitFor(() => expect(cells.all().join('\n')).toContain(text), { timeout: 20_000 })
  child.write(`${SHELLS[shell].setup}; echo is''ready\n`)
  await sees('isready')
  for (const [keys, line] of LINES) {
    child.write(`\x15splitbrain ${keys}`)
    await sees(`splitbrain ${line}`)
  }
})

async function complete(line) {
  let text = ''
  const stdout = { write: (more) => (text += more) }
  expect(await main(['__complete', ...line.split(' ')], { env: {}, stdout, stderr: stdout }), text).toBe(0)
  return text.match(/^[^\t\n]+/gm)
}

test('offers every subcommand and each of its flags', async () => {
  for (const command of buildProgram({ context: {}, start: null, done: () => {} }).program.commands) {
    expect(await complete('')).toContain(command.name())
    const flags = command.options.filter(({ hidden }) => !hidden).map(({ long }) => long)
    expect(await complete(`${command.name()} -`)).toEqual(expect.arrayContaining(flags))
  }
})

test.each([
  ['sim --bug double-v', ['words', 'double-vote']],
  ['sim --mode ./never-loaded.ts --bug ', ['words', 'none']],
  ['check latest --model reg', ['words', 'register']],
  ['maelstrom test -w ec', ['words', 'echo']],
  ['completion ', ['words', 'bash', 'zsh', 'fish']],
  ['help comp', ['words', 'completion']],
  ['run --jobs ', ['words']],
  ['run --json ', ['files']],
  ['run -- --j', ['files']],
  ['run failovers/', expect.arrayContaining(['failovers/redis'])],
])('completes "%s"', async (line, expected) => expect(await complete(line)).toEqual(expected))
