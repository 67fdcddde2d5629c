/** Tests that a submission cannot run a program of its choice on the machine that marks it. */
import { expect, test } from 'vitest'
import { labContext } from '../../src/lab/context/lab-file-context.ts'
import { commandKeysOf, policyViolation } from '../../src/language/forbidden-commands.ts'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { jobs } from '../../src/modes/jobs/mode.ts'
import { raft } from '../../src/modes/raft/mode.ts'

function violationOf(line: string): string | null {
  const parsed = parseLine(line, { ...labContext, mode: raft })
  if (!parsed.ok || parsed.command === null) throw new Error(`${line} does not parse`)
  return policyViolation(parsed.command, { allowedCommands: new Set(['reset', 'run', 'run given.md']), reservedVariables: new Set() })
}

test.each(['reset mode=./mine.ts', 'reset mode=maelstrom', 'reset mode=maelstrom bin=./mine', 'run mine.md'])('%s is refused', (line) => {
  expect(violationOf(line)).toContain('may not choose the program')
})

test.each(['reset mode=dynamo', 'reset nodes=3', 'run given.md'])('%s is allowed where the answer key does the same', (line) => {
  expect(violationOf(line)).toBeNull()
})

test.each([
  ['job given.js files=texts out=a.txt combine=on', true],
  ['job photo', true],
  ['job mine.js files=texts out=a.txt', false],
  ['at 1s job mine.js files=texts out=a.txt', false],
  ['job given.js files=texts out=../marks.csv', false],
])('beside the job of an answer key, %s is allowed: %s', (line, isAllowed) => {
  const commandOf = (text: string) => {
    const parsed = parseLine(text, { ...labContext, mode: jobs })
    if (!parsed.ok) throw new Error(`${text} does not parse`)
    return parsed.command
  }
  const steps = [{ line: 2, command: commandOf('job given.js files=texts out=a.txt'), expected: [] }]
  const allowedCommands = new Set(commandKeysOf({ kind: 'lab', line: 1, heading: '', role: { kind: 'todo', name: 'a' }, steps }))
  expect(policyViolation(commandOf(line), { allowedCommands, reservedVariables: new Set() }) === null).toBe(isAllowed)
})
