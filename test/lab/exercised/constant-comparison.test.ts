import { expect, test } from 'vitest'
import { whyConstant } from '../../../src/lab/expect/warnings/constant-comparison.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'

const raft = await loadMode('raft')
const VARIABLES: Readonly<Record<string, string | number>> = { old: 'n2', both: 'n1 n2', t: 4, leader: 'n1', zero: 0 }

function whyOf(text: string, observed: string | number | null): string | null {
  const parsed = parseLine(`expect ${text}`, { mode: raft })
  if (!parsed.ok || parsed.command.name !== 'expect') throw new Error(`${text} does not parse`)
  const { claim, not } = parsed.command.expectation
  if (claim.kind !== 'comparison') throw new Error(`${text} is no comparison`)
  const { operand } = claim
  const wanted = operand.kind === 'text' ? operand.text : operand.kind === 'variable' ? (VARIABLES[operand.name] ?? null) : null
  const cluster = { nodes: ['n1', 'n2', 'n3'], clients: ['c0', 'c1'] }
  return whyConstant(claim, { mode: raft, not, wanted, variables: Object.keys(VARIABLES), observed: [observed], cluster })
}

test.each([
  ['leader != old', 'n1'],
  ['not leader = old', null],
  ['local(a, n1) != old', 'x'],
  ['leader != follower', 'n1'],
  ['leader != "3"', 'n1'],
  ['leader != n9', 'n1'],
  ['leader != $t', 'n1'],
  ['leader != $both', 'n1'],
  ['term != $old', 2],
  ['role(n1) != banana', 'leader'],
  ['not role(n1) = Leader', 'leader'],
  ['predicted != "helthy"', 'healthy'],
  ['acked >= 0', 3],
  ['acked != none', 3],
  ['not elections < 0', 3],
  ['failed-ops != -1', 0],
  ['commit(n1) > -1', 3],
  ['failed <= 3', 0],
  ['leaders < 4', 1],
  ['not leader > 3', 'n1'],
  ['not term < $old', 2],
  ['ratio($t, $t) = 1', 1],
  ['metric(sincs) != 0', null],
  ['unknown(c7) = 0', 0],
])('%s cannot fail', (text, observed) => {
  expect(whyOf(text, observed)).not.toBeNull()
})

test.each([
  ['leader != $old', 'n1'],
  ['leader != none', 'n1'],
  ['leader != 3', 'n1'],
  ['leader = n1', 'n1'],
  ['role(n1) != leader', 'follower'],
  ['role(n1) != outsider', 'follower'],
  ['local(a, n1) != "old"', 'x'],
  ['local(a, n1) = old', 'old'],
  ['local(a, n1) >= 0', '5'],
  ['not local(a, n1) > 5', null],
  ['acked > 0', 3],
  ['acked >= $zero', 3],
  ['failed-ops <= 0', 0],
  ['failed < 3', 0],
  ['leaders <= 1', 1],
  ['offset(n1, n2) >= 0', 3],
  ['unknown(c1) = 0', 0],
])('%s can fail', (text, observed) => {
  expect(whyOf(text, observed)).toBeNull()
})

test('a forgotten $ and a misspelt role get a suggestion', () => {
  expect(whyOf('leader != old', 'n1')).toContain('$old')
  expect(whyOf('role(n1) != leeder', 'follower')).toContain('leader?')
})
