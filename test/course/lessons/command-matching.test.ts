/** Tests which commands typed by a student are accepted as the command that the lesson expects. */
import { expect, test } from 'vitest'
import { matchCommand } from '../../../src/course/lessons/player/command-matching.ts'
import type { ParsedCommand } from '../../../src/language/command-ast.ts'
import type { SetContext } from '../../../src/language/node-set-resolver.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { modes } from '../../../src/modes/core-modes.ts'
import { seededRandom } from '../../../src/protocol/random.ts'

const context: SetContext = {
  members: ['n1', 'n2', 'n3', 'n4', 'n5'],
  leader: 'n2',
  state: (id) => (id === 'n5' ? 'dead' : 'live'),
  last: [],
  clients: ['c1', 'c2'],
  random: seededRandom('1'),
  variable: (name) => (name === 'old' ? ['n2'] : undefined),
}

function command(text: string): ParsedCommand {
  const raft = modes.get('raft')
  const parsed = raft === undefined ? undefined : parseLine(text, { mode: raft })
  if (parsed?.ok !== true) throw new Error(`${text}: ${JSON.stringify(parsed)}`)
  return parsed.command
}

test.each([
  ['kill $old', 'kill leader', 'written'],
  ['kill $old', 'kill n2', 'written'],
  ['kill $old', 'kill n3', null],
  ['kill $old', 'sleep n2', null],
  ['kill follower', 'kill n3', 'typed'],
  ['kill follower', 'kill n2', null],
  ['kill follower', 'kill n5', null],
  ['kill follower', 'kill n3 n4', null],
  ['kill $old followers(2)', 'kill leader followers(2)', 'written'],
  ['kill $old followers(2)', 'kill n1 n2 n4', 'typed'],
  ['kill $old followers(2)', 'kill n1 n3 n4', null],
  ['kill $old followers(2)', 'kill follower leader follower', 'written'],
  ['kill $old followers(2)', 'kill leader follower', null],
  ['kill $old followers(2)', 'kill leader followers', null],
  ['kill random(2)', 'kill random random', 'written'],
  ['kill n1', 'kill follower', null],
  ['partition $old n1 | rest', 'partition n3 n4 n5 | n1 n2', 'written'],
  ['partition $old n1 | rest', 'partition n1 n4 | rest', null],
  ['cut n1 | n3', 'cut n3 | n1', 'written'],
  ['cut n1 -> n3', 'cut n3 -> n1', null],
  ['cut rest -> $old', 'cut n1 n3 n4 n5 -> n2', 'written'],
  ['put city Oslo timeout=10s', 'put city Oslo', 'written'],
  ['put city Oslo as=c2', 'put city Oslo', null],
  ['put city Oslo', 'put city Bergen', null],
  ['set pre-vote=off check-quorum=off', 'set check-quorum=off pre-vote=off', 'written'],
  ['sleep n1 for=9s', 'sleep n1', null],
] as const)('%s: %s is %s', (wanted, typed, found) => {
  expect(matchCommand(command(wanted), command(typed), context)).toBe(found)
})
