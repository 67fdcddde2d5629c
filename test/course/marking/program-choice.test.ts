/** Tests that a submission cannot run a program of its choice on the machine that marks it. */
import { expect, test } from 'vitest'
import { policyViolation } from '../../../src/lab/language/forbidden-commands.ts'
import { parseLine } from '../../../src/lab/language/parser/command-parser.ts'
import { labContext } from '../../../src/lab/suites/lab-loader.ts'
import { raft } from '../../../src/modes/raft/mode.ts'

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
