import { expect, test } from 'vitest'
import { labContext } from '../../src/lab/context/lab-file-context.ts'
import { optionsFromSettings } from '../../src/lab/run/options-from-settings.ts'
import { parseLab } from '../../src/language/lab-file/lab-file-parser.ts'
import { requireMode } from '../../src/language/setting-parser.ts'
import { requestOverridesOf } from '../../src/runner/configuration-changes.ts'
import { mistakesOf } from '../../src/runner/lab-mistakes.ts'

const modeOf = (name: string) => requireMode(labContext.modes, name, 1)

function labRunOf(configuration: string, command = 'put a 1') {
  const parsed = parseLab(`---\nmode: dynamo\nw: 2\nmatrix: ${configuration}\n---\n\`\`\`lab\n> ${command}\n\`\`\`\n`, 'a.md', labContext)
  if (!parsed.ok || parsed.lab.runs[0] === undefined) throw new Error(JSON.stringify(parsed))
  return parsed.lab.runs[0]
}

test("a configuration's preset outranks the lab's settings, but not its own", () => {
  expect(['preset=available', 'preset=available w=3', 'r=1'].map((row) => labRunOf(row).settings.w)).toEqual(['1', '3', '2'])
})

test.each([
  ['r=3', 'set r=1', [], [7]],
  ['r=3', 'after 1s set r=1', [], [7]],
  ['r=3', 'set r=3', [], []],
  ['r=3', 'set w=1', [], []],
  ['preset=available', 'set w=3', [], [7]],
  ['dynamo', 'reset mode=raft', [], [7]],
  ['dynamo', 'reset mode=dynamo', [], []],
  ['r=3', 'get a r=1', ['r=1'], []],
  ['r=3', 'put a 1 w=3', [], []],
])('the configuration %s and "%s"', (configuration, command, overrides, refusedLines) => {
  const labRun = labRunOf(configuration, command)
  expect(requestOverridesOf(labRun, optionsFromSettings(modeOf('dynamo'), labRun.given))).toEqual(overrides)
  expect(mistakesOf(labRun, modeOf('dynamo')).map(({ line }) => line)).toEqual(refusedLines)
})
