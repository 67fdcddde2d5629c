import { describe, expect, it } from 'vitest'
import { BOOKKEEPING_NAMES, CONTROL_NAMES } from '../../src/language/command-classification.ts'
import { hasEffect, isInstant, isPassive } from '../../src/language/command-effect.ts'
import { COMMANDS } from '../../src/language/commands/command-table.ts'
import { mayStillHappenSuffix } from '../../src/language/line-effect.ts'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { findMode } from '../../src/modes/core-modes.ts'

function parse(line, mode = 'raft') {
  const parsed = parseLine(line, { mode: findMode(mode) })
  if (!parsed.ok) throw new Error(parsed.error.message)
  return parsed.command
}

const namesOf = (test) => COMMANDS.filter(test).map(({ name }) => name)

describe('the effect of a command', () => {
  it.each([
    ['clock n1 +5s', 'fault'],
    ['clock n1 ok', 'repair'],
    ['link n1 | n2 loss=5%', 'fault'],
    ['link n1 | n2 loss=0%', 'repair'],
    ['link clear', 'repair'],
    ['disk n1 full', 'fault'],
    ['disk n1 ok', 'repair'],
    ['disk n1 files', 'look'],
    ['disk n1 snapshot', 'action'],
    ['load start', 'load'],
    ['load set rate=5/s', 'setting'],
    ['holder door', 'read'],
    ['lock door', 'write'],
    ['ring', 'look', 'dynamo'],
    ['add g3', 'membership', 'sharded'],
    ['add g3 1', 'write', 'sharded'],
  ])('of "%s" is %s', (line, effect, mode) => {
    expect(parse(line, mode).effect).toBe(effect)
  })

  it.each(['ops', 'events', 'stderr n1', 'keys', 'status', 'report', 'help', 'let a = leader'])('"%s" lets no time pass', (line) => {
    expect(isPassive(parse(line))).toBe(true)
    expect(isInstant(parse(line))).toBe(true)
  })

  it.each(['offset n1 n2', 'kill n1', 'get a', 'wait 1s', 'expect healthy', 'check', 'run smoke'])('"%s" can meet a fault', (line) => {
    expect(isInstant(parse(line))).toBe(false)
  })

  it('tells whether an abandoned line may still happen', () => {
    expect(['get a', 'at 3s get a', 'holder door', 'ops'].map(mayStillHappenSuffix)).toEqual(['', '', '', ''])
    expect(['put a 1', 'kill n1', 'nonsense'].map(mayStillHappenSuffix)).not.toContain('')
  })
})

describe('the names that the page needs', () => {
  it('of bookkeeping are those of the records', () => {
    expect(BOOKKEEPING_NAMES).toEqual(namesOf((command) => hasEffect(command, 'claim', 'bookkeeping')))
  })

  it('of control are those of the records', () => {
    const controls = (command) =>
      command.effect === 'wait' || command.name === 'speed' || (command.effect === 'session' && isPassive(command))
    expect(CONTROL_NAMES).toEqual(namesOf(controls))
  })
})
