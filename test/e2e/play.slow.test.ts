/**
 * Plays a lesson with the built program on a real terminal: predicting, running steps, failing, retrying, and disturbing and restoring the
 * cluster.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { freshFolder, runBuilt } from './built-cli-runner.ts'
import { openSession, processesOf } from './pseudo-terminal.ts'

const folder = freshFolder()
const sessions: { end(): void }[] = []
afterAll(() => {
  for (const session of sessions) session.end()
})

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
  writeFileSync(join(folder, 'lesson.md'), LESSON)
  const session = openSession(folder, ['play', 'lesson.md'], { columns: 120, rows: 36 })
  sessions.push(session)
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
  session.type('r\r')
  // The hint of the first failure may still be on the screen, so wait for the second read in the log.
  await session.sees(/(?:❯ get own timeout=15s +→ none.*){2}/s)
  await session.sees(/r Enter tries again from "It/)
  session.type('put own mine\r')
  await session.sees(/put own mine +→ ok/)
  session.type('\r')
  await session.sees(/Press Enter: the lab/)
  session.type('\r')
  await session.sees(/One question to try again/)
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
  const session = openSession(folder, ['--nodes', '3', '--preset', 'fast'], { columns: 120, rows: 36 })
  sessions.push(session)
  await session.sees(/● healthy/)
  session.type('learn\r')
  await session.sees(/next: play failures\/how-many-failures/)
  session.type('play election/first-leader\r')
  await session.sees(/Five servers keep the same data/)
  session.type('\x04')
  await session.sees(/left 0/)
  expect(session.settings('after')).toBe(session.settings('before'))
  expect(processesOf(folder)).toEqual([])
})
