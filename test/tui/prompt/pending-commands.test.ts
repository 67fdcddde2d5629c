import { setImmediate as settle } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import type { Answer } from '../../../src/language/answer-types.ts'
import { PendingCommands } from '../../../src/tui/prompt/pending-commands.ts'
import { newSessionCounts } from '../../../src/tui/session/exit-summary.ts'
import type { LabPort } from '../../../src/tui/session/lab-interface.ts'

/** A prompt on a lab in which `put` and `wait` last until `answer` is called. */
function prompt(speed: number) {
  const begun: string[] = []
  const slow: (() => void)[] = []
  const run = async (line: string): Promise<Answer> => {
    begun.push(line)
    if (/^(put|wait) /.test(line)) await new Promise<void>((resolve) => slow.push(resolve))
    return { status: 'ok', ms: 0 }
  }
  const lab = { do: run, scene: { slowMotion: { speed } } } as unknown as LabPort
  const hooks = { remember: vi.fn(), started: vi.fn(), begun: vi.fn(), ended: vi.fn(), note: vi.fn(), quit: vi.fn(), play: vi.fn() }
  const pending = new PendingCommands({ lab, locals: new Map(), counts: newSessionCounts(0), now: () => 0, ...hooks })
  const enter = (...lines: string[]) => settle(pending.submit(lines))
  return { begun, enter, note: hooks.note, answer: () => settle(slow.shift()?.()) }
}

test('typed lines wait behind pasted ones; speed passes them, and says so', async () => {
  const { begun, enter, answer, note } = prompt(0.05)
  await enter('put a 1', 'kill leader')
  await enter('restart last')
  await enter('speed 1')
  await enter('save a.md')
  expect(begun).toEqual(['put a 1', 'speed 1'])
  expect(note.mock.calls).toEqual([[expect.stringContaining('2 waiting commands')]])
  await answer()
  expect(begun.slice(2)).toEqual(['kill leader', 'restart last', 'save a.md'])
})

test('a typed line does not wait for a command that has begun', async () => {
  const { begun, enter } = prompt(1)
  await enter('put a 1')
  await enter('heal')
  expect(begun).toEqual(['put a 1', 'heal'])
})

test('in stopped time a pasted request does not hold up its steps, and typed lines pass a wait', async () => {
  const { begun, enter } = prompt(0)
  await enter('put a 1', 'step', 'wait 1s', 'heal')
  await enter('kill n1')
  expect(begun).toEqual(['put a 1', 'step', 'wait 1s', 'kill n1'])
})
