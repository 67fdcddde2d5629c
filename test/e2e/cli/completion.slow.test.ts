import { renameSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { main } from '../../../src/cli/main.ts'
import { buildProgram } from '../../../src/cli/program.ts'
import { sampled } from '../../depth.ts'
import { papers } from '../../marking/submission-fixtures.ts'
import { needs } from '../../needs.ts'
import { Cells } from '../../tui/emulated-terminal.ts'
import { eventually } from '../../wait.ts'
import { COMMAND, freshFolder } from '../built-cli-runner.ts'
import { spawnOnTerminal } from '../pseudo-terminal.ts'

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
  ['run --matrix "raft; dyn\t', 'run --matrix "raft; dynamo'],
]

/** How the shell finds `splitbrain`. Without an answer, the tab key must still complete files. */
const SETUPS = [
  ...Object.keys(SHELLS).map((shell) => ({ shell, as: 'a program', alias: null, lines: LINES })),
  ...Object.keys(SHELLS).map((shell) => ({ shell, as: 'an alias', alias: '$HOME/splitbrain.js', lines: LINES.slice(0, 1) })),
  { shell: 'bash', as: 'an alias with arguments', alias: 'node $HOME/splitbrain.js', lines: LINES.slice(0, 1) },
  { shell: 'bash', as: 'an alias that fails', alias: 'false', lines: [['run zon\tp\t', 'run zone/p.ts']] },
]

test.for(sampled(4, SETUPS))('the tab key completes in $shell, for $as', async ({ shell, alias, lines }) => {
  needs(shell)
  const home = freshFolder()
  symlinkSync(COMMAND, join(home, 'splitbrain'))
  const child = spawnOnTerminal(shell, SHELLS[shell].args, {
    cols: 200,
    rows: 24,
    cwd: papers({ 'zone/my lab.md': '', 'zone/p.ts': '' }),
    env: { PATH: `${home}:${process.env.PATH}`, HOME: home, TERM: 'xterm-256color' },
  })
  onTestFinished(() => child.kill('SIGKILL'))
  const cells = new Cells({ columns: 200, rows: 24 })
  child.onData((data) => cells.emulator.write(data))
  cells.emulator.onData((data) => child.write(data))
  const sees = (text) => eventually(() => expect(cells.all().join('\n')).toContain(text))
  child.write(`${SHELLS[shell].setup}; echo is''ready\n`)
  await sees('isready')
  if (alias !== null) {
    renameSync(join(home, 'splitbrain'), join(home, 'splitbrain.js'))
    child.write(`alias splitbrain="${alias}"; echo is''aliased\n`)
    await sees('isaliased')
  }
  for (const [keys, line] of lines) {
    child.write(`\x15splitbrain ${keys}`)
    await sees(`splitbrain ${line}`)
  }
})

async function complete(line) {
  let text = ''
  const stdout = { write: (more) => (text += more) }
  expect(await main(['__complete', ...(Array.isArray(line) ? line : line.split(' '))], { env: {}, stdout, stderr: stdout }), text).toBe(0)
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
  ['learn elec', expect.arrayContaining(['election'])],
  ['learn split-b', ['words', 'split-brain']],
  ['run -t smo', ['words', 'smoke']],
  ['run smoke --tag=', ['words', '--tag=smoke']],
  ['run --matrix dyn', ['words', 'dynamo']],
  ['run --matrix raft,dyn', ['words', 'raft,dynamo']],
  [
    ['run', '--matrix', 'raft; dynamo w=1,2 preset=avail'],
    ['words', 'raft; dynamo w=1,2 preset=available'],
  ],
  [['run', '--matrix', 'dynamo; raft anti-e'], ['words']],
  ['run --set anti-entropy=of', ['words', 'anti-entropy=off']],
  ['run --set sync=n', ['words', 'sync=never']],
  ['run smoke --set anti-e', ['words']],
  ['run smoke --mode raft,dynamo --set anti-entropy=of', ['words', 'anti-entropy=off']],
  ['run postgres --set sync-st', ['words', 'sync-standbys=']],
])('completes "%s"', async (line, expected) => expect(await complete(line)).toEqual(expected))

test("offers the tags of a user's labs, and runs none of their protocols", async () => {
  const folder = papers({
    'a.md': '---\nmode: ./p.mjs\ntags: nightly, 2024\n---\n',
    'more/b.md': '---\nmode: raft\ntags:\n  - slow\n  - nightly\n---\n',
    'broken.md': '---\ntags: [\n---\n',
    'notes.md': '# Notes',
    'p.mjs': 'throw new Error("ran")',
  })
  expect(await complete(['run', folder, '-t', ''])).toEqual(['words', 'nightly', '2024', 'slow'])
  expect(await complete(['run', folder, '--set', 'pre-v'])).toEqual(['words', 'pre-vote='])
})
