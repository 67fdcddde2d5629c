/**
 * Plays a lesson with the built program on a real terminal: predicting, running steps, failing, retrying, and disturbing and restoring the
 * cluster.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { freshFolder, runBuilt } from './built-cli-runner.ts'
import { openSession, processesOf } from './pseudo-terminal.ts'

/** Each test has its own folder, so that the processes of a failed test cannot fail the next one. */
function open(folder, args) {
  const session = openSession(folder, args, { columns: 120, rows: 36 })
  onTestFinished(() => session.end())
  return session
}

const LESSON = `---
title: A small lesson
mode: raft
nodes: 3
preset: fast
seed: 4
---
# A small lesson
Three servers.
\`\`\`predict
Is it there?
- [x] yes
- [ ] no
because: a majority has it.
\`\`\`
## It is kept
\`\`\`lab
> put city Oslo timeout=15s
> get city timeout=15s
Oslo
> kill n2
\`\`\`
## It fails
\`\`\`lab
> expect failed = 1
> get own timeout=15s
mine
\`\`\`
`

test('a lesson is played to its verdict', async () => {
  const folder = freshFolder()
  writeFileSync(join(folder, 'lesson.md'), LESSON)
  const session = open(folder, ['play', 'lesson.md'])
  await session.sees(/Press 1 or 2/)
  // The choices are shuffled each time, so read the digit from the screen. This first answer is deliberately wrong.
  session.type(/(\d) no\b/.exec(session.text())?.[1] ?? '')
  await session.sees(/Enter runs this step/)
  session.type('\r')
  await session.sees(/✓ get city timeout=15s → Oslo/)
  await session.sees(/You said: no/)
  await session.sees(/Enter runs this step/)
  session.type('restart n2\r')
  await session.sees(/restart n2 +→ ok/)
  session.type('\r')
  await session.sees(/You restarted n2\./)
  session.type('\r')
  await session.sees(/> kill n2/)
  await session.sees(/✗ get own timeout=15s/)
  await session.sees(/r Enter tries again from "It/)
  session.type('e\r')
  await session.sees(/expected {2}mine/)
  await session.sees(/e Enter hides +\? help/)
  session.type('r\r')
  // The second failure is not explained yet, which tells its hint from that of the first.
  await session.sees(/e Enter explains +\? help/)
  session.type('put own mine timeout=15s\r')
  await session.sees(/put own mine timeout=15s +→ ok/)
  session.type('\r')
  await session.sees(/Press Enter: the lab/)
  session.type('\r')
  // A frame can arrive in pieces, so wait for the row below the choices.
  await session.sees(/One question to try again.*Enter skips it\./s)
  session.type(/(\d) yes\b(?![\s\S]*\d yes\b)/.exec(session.text())?.[1] ?? '')
  await session.sees(/✓ linearizable: valid/)
  await session.sees(/1 of 2 steps passed, 0 of 1 predictions right at/)
  session.type('\x04')
  await session.sees(/left 0/)
  expect(session.text()).toMatch(/1 of 2 steps passed/)
  expect(session.settings('after')).toBe(session.settings('before'))
  expect(processesOf(folder)).toEqual([])
}, 60_000)

test('without a terminal, play prints one line with the command to use instead', async () => {
  const ran = await runBuilt(['play', 'smoke'])
  expect(ran.code).toBe(2)
  expect(ran.err).toMatch(/^splitbrain: play needs an interactive terminal.*: node \S+splitbrain\.js run smoke\n$/)
})

test('a lesson starts from the lab prompt, and the terminal is restored after both exit', async () => {
  const folder = freshFolder()
  const session = open(folder, ['--nodes', '3', '--preset', 'fast'])
  await session.sees(/● healthy/)
  session.type('learn\r')
  await session.sees(/▸ +\d+ min {2}election\/first-leader/)
  session.type('\r')
  await session.sees(/One server can crash/)
  session.type('\x04')
  await session.sees(/left 0/)
  expect(session.settings('after')).toBe(session.settings('before'))
  expect(processesOf(folder)).toEqual([])
})
