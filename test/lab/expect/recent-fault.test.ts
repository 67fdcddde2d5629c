import { expect, it } from 'vitest'
import { watchFaultWindow } from '../../../src/lab/expect/recent-fault.ts'
import { parseLine } from '../../../src/lab/language/parser/command-parser.ts'
import { postgres } from '../../../src/modes/postgres/mode.ts'

function waitsAfterFault(line) {
  const run = {
    mode: postgres,
    recentFault: { atNs: 0 },
    faults: () => ['hold n1 -> a1'],
    clock: { speed: 1, nowNs: () => 0 },
    health: { detectionMs: 2500 },
  }
  const { command } = parseLine(line, { mode: postgres })
  return watchFaultWindow({ run, session: {} }, command.expectation)()
}

it('waits for a recent fault, unless the subject counts requests whose timeouts are running', () => {
  expect(waitsAfterFault('expect lag(n2) = 0 within 20s')).toBe(true)
  expect(waitsAfterFault('expect waiting-commits(n1) = 0 within 20s')).toBe(false)
})
