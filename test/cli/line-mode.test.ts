import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { runLineMode } from '../../src/cli/line-mode.ts'
import type { LabWarning } from '../../src/report/warning.ts'
import { FakeLab, ok } from '../tui/fake-lab.ts'
import { testContext } from './fake-context.ts'

function start(lines: readonly string[], lab: FakeLab, deaf = new AbortController().signal, attended = false) {
  async function* input() {
    yield* lines
  }
  const test = testContext({}, { attended })
  const ended = runLineMode({ lab, lines: input(), context: test.context, locals: new Map(), stdoutClosed: deaf })
  return { test, lab, ended }
}

const store = { 'put city Oslo': ok(), 'get city': ok({ value: 'Oslo' }), 'get none': ok({ value: null }) }
const failed = { status: 'fail', text: 'degraded, not healthy', ms: 2000 } as const

describe('results in a pipe', () => {
  it('are printed unindented and in order, and end of input exits with 0', async () => {
    const { test, lab, ended } = start(['put city Oslo', '', '# a comment', 'get city', 'get none'], new FakeLab(store))
    expect(await ended).toBe(0)
    expect(test.stdout).toBe('ok\nOslo\nnone\n')
    expect(test.stderr).toBe('')
    expect(lab.closed).toBe(1)
  })

  it('events are prefixed with #, and command echoes are omitted', async () => {
    const lab = new FakeLab()
    const { test, ended } = start(['kill leader'], lab)
    await nextTurn()
    expect(lab.waiting).toHaveLength(1)
    lab.say({ time: 0, type: 'command', text: 'kill leader' })
    lab.say({ time: 1_204_000_000, type: 'note', text: 'n3 became leader, term 5' })
    lab.answer('kill leader', ok({ text: 'killed n4 (leader, term 4); undo: restart n4' }))
    expect(await ended).toBe(0)
    expect(test.stdout).toBe('# +1.204s n3 became leader, term 5\nok killed n4 (leader, term 4); undo: restart n4\n')
  })

  it('a command blocks the next one, unless it ends in &', async () => {
    const lab = new FakeLab(store)
    const { test, ended } = start(['put a 1 &', 'get city', 'put b 2', 'get none'], lab)
    await nextTurn()
    expect(lab.asked).toEqual(['put a 1 &', 'get city', 'put b 2'])
    lab.answer('put a 1 &', ok())
    lab.answer('put b 2', ok())
    expect(await ended).toBe(0)
    expect(test.stdout).toBe('Oslo\nok\nok\nnone\n')
  })

  it('end of input waits for background commands started with &', async () => {
    const lab = new FakeLab()
    const { test, ended } = start(['put a 1 &'], lab)
    await nextTurn()
    expect(lab.waiting).toHaveLength(1)
    expect(lab.closed).toBe(0)
    lab.answer('put a 1 &', ok())
    expect(await ended).toBe(0)
    expect(test.stdout).toBe('ok\n')
  })
})

describe('line mode on a plain terminal', () => {
  it('prints a summary on stderr, keeping it out of stdout', async () => {
    const { test, ended } = start(['put city Oslo', 'gte city'], new FakeLab(store), undefined, true)
    expect(await ended).toBe(2)
    expect(test.stdout).toBe('ok\n')
    expect(test.stderr).toMatch(
      /^line 2: .*\n2 commands \(1 ok, 1 refused\) in 0 s, 0 faults; ended healthy, leader n4, term 1\nnot checked\n$/,
    )
  })

  it('prints the ctrl-c notice on its own line', async () => {
    const lab = new FakeLab()
    const { test, ended } = start(['put a 1'], lab, undefined, true)
    await nextTurn()
    expect(lab.waiting).toHaveLength(1)
    test.interrupt()
    expect(test.stderr).toBe('\nstopped; ctrl-c again quits\n')
    test.interrupt()
    expect(await ended).toBe(130)
  })
})

describe('the exit code of a script', () => {
  it('2 if a line does not parse; its number goes to stderr and the remaining lines still run', async () => {
    const { test, ended } = start(['put city Oslo', 'gte city', 'get city'], new FakeLab(store))
    expect(await ended).toBe(2)
    expect(test.stdout).toBe('ok\nOslo\n')
    expect(test.stderr).toBe('line 2: unknown command "gte", did you mean get?\n')
  })

  it.each(['expect healthy', 'always linearizable', 'check', 'at 3s expect healthy', 'run my-lab.md'])(
    '1 if the command failed: %s',
    async (line) => {
      const { ended } = start([line], new FakeLab({ [line]: failed }))
      expect(await ended).toBe(1)
    },
  )

  it('0 if a put failed, because a failed operation is not a failed check', async () => {
    const { ended } = start(['put a 1'], new FakeLab({ 'put a 1': { status: 'fail', code: 'no-leader', ms: 3 } }))
    expect(await ended).toBe(0)
  })

  it('1 if an active `always` invariant is violated later', async () => {
    const lab = new FakeLab()
    const { ended } = start(['wait 1s'], lab)
    await nextTurn()
    expect(lab.waiting).toHaveLength(1)
    lab.say({ time: 1, type: 'check', text: 'always healthy: broken', failed: true })
    lab.answer('wait 1s', ok())
    expect(await ended).toBe(1)
  })

  it('4 if an active `always` invariant is undecided', async () => {
    const lab = new FakeLab()
    const { ended } = start(['wait 1s'], lab)
    await nextTurn()
    expect(lab.waiting).toHaveLength(1)
    lab.say({ time: 1, type: 'always', text: 'UNKNOWN always linearizable', failed: true, undecided: true })
    lab.answer('wait 1s', ok())
    expect(await ended).toBe(4)
  })

  it('4 if a check is inconclusive', async () => {
    const { ended } = start(['check'], new FakeLab({ check: { status: 'unknown', code: 'timeout', ms: 9 } }))
    expect(await ended).toBe(4)
  })

  it('3 with a one-line error if the lab crashes', async () => {
    const lab = new FakeLab()
    const { test, ended } = start(['put a 1'], lab)
    await nextTurn()
    expect(lab.waiting).toHaveLength(1)
    lab.waiting[0]?.reject(new Error('the relay stopped'))
    expect(await ended).toBe(3)
    expect(test.stderr).toBe('splitbrain: the relay stopped\n')
    expect(lab.closed).toBe(1)
  })

  it('3 if the lab crashes during a background command', async () => {
    const lab = new FakeLab()
    const { test, ended } = start(['put a 1 &', 'wait 9s'], lab)
    await nextTurn()
    expect(lab.waiting).toHaveLength(2)
    lab.waiting[0]?.reject(new Error('the relay stopped'))
    expect(await ended).toBe(3)
    expect(test.stderr).toBe('splitbrain: the relay stopped\n')
  })

  it('3 if the lab fails on its own: reported once, and no further line runs', async () => {
    const lab = new FakeLab(store)
    lab.close = () => Promise.reject(new Error('history.jsonl cannot be written'))
    const { test, ended } = start(['put a 1', 'get city', 'get none'], lab)
    await nextTurn()
    expect(lab.waiting).toHaveLength(1)
    lab.say({ time: 1, type: 'failure', text: 'the lab stopped on an error: history.jsonl cannot be written', failed: true })
    expect(await ended).toBe(3)
    expect(test.stderr).toBe('splitbrain: the lab stopped on an error: history.jsonl cannot be written\n')
    expect(lab.asked).toEqual(['put a 1'])
  })

  it.each(['at 20s quit', 'at 3s', 'quit now'])('%s is passed to the lab and does not end the script', async (line) => {
    const { lab, ended } = start([line, 'get city'], new FakeLab({ ...store, [line]: ok() }))
    expect(await ended).toBe(0)
    expect(lab.asked).toEqual([line, 'get city'])
  })

  it.each(['quit', 'exit', 'quit &', 'quit # enough'])('%s ends the script at that line', async (line) => {
    const { lab, ended } = start(['get city', line, 'get none'], new FakeLab(store))
    expect(await ended).toBe(0)
    expect(lab.asked).toEqual(['get city'])
  })
})

describe('ctrl-c and a closed pipe', () => {
  it('one ctrl-c aborts the running command and continues; two exit with 130 and close the lab', async () => {
    const lab = new FakeLab(store)
    const { test, ended } = start(['put a 1', 'get city', 'put b 2', 'get none'], lab)
    await nextTurn()
    expect(lab.asked).toHaveLength(1)
    test.interrupt()
    await nextTurn()
    expect(lab.asked).toEqual(['put a 1', 'get city', 'put b 2'])
    expect(lab.waiting.map((one) => one.signal?.aborted)).toEqual([true, false])
    test.interrupt()
    test.interrupt()
    expect(await ended).toBe(130)
    expect(lab.closed).toBe(1)
  })

  it('an `expect` interrupted before its verdict exits with 4', async () => {
    const { test, lab, ended } = start(['expect healthy within 20s', 'get city'], new FakeLab(store))
    await nextTurn()
    expect(lab.asked).toHaveLength(1)
    test.interrupt()
    expect(await ended).toBe(4)
    expect(test.stdout).toBe('unknown stopped: you interrupted the command\nOslo\n')
  })

  it('external termination ends the script and closes the lab', async () => {
    const lab = new FakeLab(store)
    const { test, ended } = start(['put a 1', 'get city'], lab)
    await nextTurn()
    expect(lab.asked).toHaveLength(1)
    test.terminate()
    expect(await ended).toBe(130)
    expect([lab.asked, lab.closed]).toEqual([['put a 1'], 1])
  })

  it('two ctrl-c also exit a script made of short commands', async () => {
    const lab = new FakeLab()
    const { test, ended } = start(['put a 1', 'put b 2', 'put c 3'], lab)
    await nextTurn()
    expect(lab.asked).toHaveLength(1)
    test.interrupt()
    await nextTurn()
    expect(lab.asked).toHaveLength(2)
    test.interrupt()
    expect(await ended).toBe(130)
    expect(lab.asked).toEqual(['put a 1', 'put b 2'])
  })

  it('a line pasted from a lab file runs without its `>` prefix', async () => {
    const { test, lab, ended } = start(['> put city Oslo', '>', '> # a comment', '> quit', 'get city'], new FakeLab(store))
    expect(await ended).toBe(0)
    expect(lab.asked).toEqual(['put city Oslo'])
    expect(test.stdout).toBe('ok\n')
  })

  it('a closed pipe ends the script without a verdict, even while a command runs', async () => {
    const lab = new FakeLab()
    const deaf = new AbortController()
    const { test, ended } = start(['put a 1', 'put b 1'], lab, deaf.signal)
    await nextTurn()
    expect(lab.asked).toHaveLength(1)
    deaf.abort()
    expect(await ended).toBe(4)
    expect(test.stderr).not.toBe('')
    expect(lab.closed).toBe(1)
  })

  it.each([
    [['# a comment', 'expect healthy'], 4],
    [['# a comment', ''], 0],
    [['quit', 'expect healthy'], 0],
  ])('a closed pipe with the lines %j left gives exit code %i', async (lines, code) => {
    const { lab, ended } = start(lines, new FakeLab(), AbortSignal.abort())
    expect(await ended).toBe(code)
    expect(lab.asked).toEqual([])
  })

  it('warnings that arise while the lab closes go to standard error, and keep the exit code', async () => {
    const warnings: LabWarning[] = []
    const close = async (): Promise<void> => void warnings.push({ code: 'fault-never-struck', message: 'never struck' })
    const { test, ended } = start([], Object.assign(new FakeLab(), { session: { warnings }, close }))
    expect(await ended).toBe(0)
    expect(test.stderr).toContain('never struck')
  })
})
