/** Tests the selectors, hints and answers that the bundled protocols give at the prompt, without starting processes. */
import type { Definition } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import { PacedTask } from '../../../src/lab/run/sampling/paced-task.ts'
import { formatAnswer } from '../../../src/language/answers/answer-format.ts'
import { commandsOf } from '../../../src/language/commands/command-table.ts'
import { resolveSet, type SetContext } from '../../../src/language/node-set-resolver.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import bayou from '../../../src/modes/bayou/protocol.ts'
import bitcoin from '../../../src/modes/bitcoin/protocol.ts'
import borg from '../../../src/modes/borg/protocol.ts'
import gfs from '../../../src/modes/gfs/protocol.ts'
import nfs from '../../../src/modes/nfs/protocol.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { formatRecordedAnswer } from '../../../src/report/recording/command-answer-format.ts'
import { toMode } from '../../../src/user-protocol/mode.ts'
import { toProgram } from '../../../src/user-protocol/resolved-definition.ts'

const modeOf = (definition: Definition) => toMode(toProgram(definition, 'mine'))
const problemOf = (line: string, definition: Definition) => {
  const parsed = parseLine(line, { mode: modeOf(definition) })
  return parsed.ok ? undefined : parsed.error
}

test('a word of the role column selects the processes that have the role', () => {
  const context: SetContext = {
    members: ['n1', 'n2', 'n3'],
    leader: null,
    insteadOfLeader: ['primary'],
    last: [],
    random: seededRandom(1),
    state: () => 'live',
    variable: () => undefined,
    roleOf: (id) => (id === 'n1' ? 'primary' : 'replica'),
  }
  const select = (word: string): unknown => {
    const parsed = parseLine(`kill ${word}`, { mode: modeOf(bayou) })
    return parsed.ok && parsed.command.name === 'kill' && resolveSet(parsed.command.nodes, context)
  }
  expect(select('primary')).toMatchObject({ ids: ['n1'] })
  expect(select('replicas')).toMatchObject({ ids: ['n2', 'n3'] })
  expect(select('leader')).toMatchObject({ why: 'no node has the role leader; try primary or n1' })
})

test('a surplus word gets a spelling hint, and no advice that the protocol would refuse', () => {
  expect(problemOf('read log RAW', gfs)).toMatchObject({ nearest: 'read log raw', message: expect.stringContaining('read FILE') })
  expect(problemOf('write a 1 two words', nfs)?.message).toBe('"words" is one word too many. Usage: write FILE BLOCK WORD')
})

test('a protocol with one server refuses more nodes', () => {
  expect(modeOf(nfs).validateSettings?.({}, 3)).toBe('nfs has one server, not 3. Use --nodes 1')
})

test("the help of a key-value operation shows the protocol's timeout", () => {
  const put = commandsOf(modeOf({ roles: bayou.roles, operations: { put: { timeoutMs: 9000 } } })).find(({ name }) => name === 'put')
  expect(put?.options.find(({ name }) => name === 'timeout')?.help).toContain('9s by default')
})

test("the answer of a protocol's own append is printed as it is", () => {
  const answer = { status: 'ok', value: 'ok chunk 0 slot 0', verbatim: true, ms: 0 } as const
  expect(formatAnswer(answer, 'append')).toEqual([answer.value])
  expect(formatRecordedAnswer('append log a', answer)).toBe(answer.value)
})

test('a subject reports a name that does not exist', () => {
  const master = { up: true, disk: { jobs: [], withdrawn: ['web'] }, memory: { running: [] } }
  const world = { nodes: ['n1'], all: () => [master] } as never
  expect(bitcoin.subjects?.coins?.read(world, 'zed', 'n1')).toHaveProperty('error')
  expect(borg.subjects?.running?.read(world, 'nope')).toHaveProperty('error')
  expect(borg.subjects?.running?.read(world, 'web')).toBe(0)
})

test("the suggested commands are explained by the protocol's own help", () => {
  expect(modeOf(gfs).display?.banner?.triesHelp).toEqual([expect.stringMatching(/^appends a record/), 'reads the records of FILE'])
  expect(modeOf(borg).display?.banner?.triesHelp?.[1]).toBe(borg.queries?.cell?.help.split('. ')[0])
})

test('a paced task that is requested during an execution runs once more right after it', async () => {
  let executions = 0
  const task = new PacedTask(async () => executions++)
  await Promise.all([task.runIfDue(), task.runSoon(), task.runSoon()])
  expect(executions).toBe(2)
  await task.runSoon()
  expect(executions).toBe(3)
})
