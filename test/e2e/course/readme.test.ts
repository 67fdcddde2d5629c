/** Runs the README's story and the commands of its table, as they are written. */
import { readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { describeWith } from '../../needs.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const README = readFileSync(join(ROOT, 'README.md'), 'utf8')
const COMMANDS = [...README.matchAll(/^\| [^|]+ \| `([^`]+)` \|/gm)].map(([, command]) => command)
const withoutTimes = (text) => text.replace(/\d+\.\d+/g, 'N').replace(/ +/g, ' ')

test('the story prints the violation, and then its cure', async () => {
  const story = README.slice(README.indexOf('\n## '))
  const [fault, violation, cure, verdict] = [...story.matchAll(/^```\w*\n([^`]+)```$/gm)].map(([, block]) => block)
  const { out, err } = await runBuilt([], fault + cure)
  const [, afterViolation] = withoutTimes(out).split(withoutTimes(violation))
  expect(afterViolation, out + err).toContain(verdict)
  expect(afterViolation).toMatch(/^fail no-quorum.*^Ada$/ms)
})

test('each row of the table has a command', () => {
  const [table] = /^\| I have .*?\n\n/ms.exec(README)
  expect(COMMANDS).toHaveLength(table.match(/^\| /gm).length - 1)
})

/** The folder has the files of a clone, and keeps the run folders out of the repository. */
async function runAsWritten(command) {
  const cwd = freshFolder()
  for (const name of ['package.json', 'bin', 'examples', 'labs']) symlinkSync(join(ROOT, name), join(cwd, name))
  const { exitCode, all } = await execa(command, { shell: true, cwd, input: '', all: true, reject: false })
  // The example of chaos attacks a deliberate bug.
  expect(exitCode, all).toBe(command.includes(' bug=') ? 1 : 0)
}

for (const command of COMMANDS) {
  const isPossible = process.platform === 'linux' || !command.includes('.yaml')
  const add = () => test.runIf(isPossible)(command, { tags: 'deep' }, () => runAsWritten(command))
  if (command.includes('postgres')) describeWith('postgres', 'with a database', add)
  else add()
}
