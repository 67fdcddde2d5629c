/** Tests the debugger's commands on a fresh Raft cluster, and its screen on an emulated terminal. */
import { setTimeout as pause } from 'node:timers/promises'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { completeCommand, runCommand } from '../../src/debugger/commands.ts'
import { type OpenedSession, openSession } from '../../src/debugger/opening.ts'
import type { DebugSession } from '../../src/debugger/session.ts'
import { loadSimulatedMode } from '../../src/modes/load-simulation.ts'
import { DebugScreen } from '../../src/tui/debugger/debug-screen.ts'
import { UsageError } from '../../src/util/usage-error.ts'
import { quickOr } from '../quick-tier.ts'
import { ScreenTerminal } from '../tui/emulated-terminal.ts'

const mode = await loadSimulatedMode('raft')
const { signal } = new AbortController()
const ELECT = "until nodes.some(n => n.role == 'leader')"
const ANSWERED = 'until !c1.busy'

async function run(session: DebugSession, ...lines: string[]): Promise<string> {
  let answer: readonly string[] = []
  for (const line of lines) answer = (await runCommand({ session, signal, width: 200 }, line)).lines ?? []
  return answer.join('\n')
}

async function open(lines: readonly string[], bug = 'none'): Promise<OpenedSession> {
  const opened = await openSession({ kind: 'fresh', mode, bug, overrides: {} }, signal)
  await run(opened.session, ...lines)
  return opened
}

const textOf = ({ moment }: DebugSession): string | undefined => moment.steps[0]?.text

describe('moving', () => {
  it('goes back to the step that changed a value, and to the one that sent a message', async () => {
    const { session } = await open(['fire n2', ELECT, 'put city Oslo', ANSWERED])
    expect(await run(session, 'print n2.store')).toBe('{city: "Oslo"}')
    await run(session, 'changed n2.role')
    expect(textOf(session)).toMatch(/^n2 receives vote-reply .* from n1$/)
    await run(session, 'sender')
    expect(textOf(session)).toMatch(/^n1 receives vote .* from n2$/)
    expect(await run(session, 'print [n2.role, n2.store]')).toBe('["candidate", {}]')
    expect(await run(session, 'state n1.vote')).toBe('n1\n *vote="n2"')
  })

  it('lists at every step the messages that the simulator has pending', async () => {
    const { session } = await open(['fire n1', 'duplicate 1', 'drop 2', 'next 20'])
    for (let position = session.branch.length; position >= 0; position -= 3) {
      session.goTo(position)
      const { messages } = (await session.branch.fork(position).simulator(signal)).run
      const expected = messages.all.flatMap(({ copies }, at) => (copies > 0 ? [[at + 1, copies]] : []))
      expect(session.moment.pending.map(({ number, copies }) => [number, copies])).toEqual(expected)
    }
  })

  it('cannot change a state through an expression', async () => {
    const { session } = await open(['fire n1'])
    await expect(run(session, 'print n1.term = 7')).rejects.toThrow('to compare, write ==')
    expect(await run(session, 'print n1.term')).toBe('0')
  })
})

describe('choosing', () => {
  it('opens a branch only for a different choice, and keeps the old one', async () => {
    const { session } = await open(['fire n1', 'deliver 1', 'deliver 2', 'goto 1', 'deliver 1'])
    expect([session.branches.length, session.position]).toEqual([1, 2])
    await run(session, 'drop 2')
    expect([session.branchNumber, textOf(session)]).toEqual([2, 'the network drops pre-vote from n1 to n3'])
    await run(session, 'branch 1', 'run')
    expect(textOf(session)).toMatch(/^n3 receives pre-vote/)
  })

  it('replays the later steps without a dropped message', async () => {
    const { session } = await open(['fire n2', ELECT, 'goto 1', 'drop 1', 'drop 2', 'replay'])
    expect(await run(session, 'print n2.role')).not.toBe('"leader"')
    expect(await run(session, 'branch 1', 'run', 'print n2.role')).toBe('"leader"')
  })

  it('loses a held write in a crash, and keeps a synced one', async () => {
    const voteAfter = async (...lines: string[]): Promise<string> => {
      const { session } = await open(['fire n1', "until n1.role == 'candidate'"])
      const vote = session.moment.pending.find(({ type, to }) => type === 'vote' && to === 'n2')
      return run(session, `hold deliver ${vote?.number}`, ...lines, 'crash n2', 'restart n2', 'print n2.vote')
    }
    expect([await voteAfter(), await voteAfter('sync n2')]).toEqual(['null', '"n1"'])
  })

  it('ends the run at a violation', async () => {
    const { session } = await open(['fire n1', 'fire n2', 'next 100'], 'double-vote')
    expect(session.moment.violation?.invariant).toBe('one vote a term')
    await expect(run(session, 'fire n3')).rejects.toThrow('go back a step')
    expect(await run(session, 'back', 'rules')).toMatch(/^holds +one vote a term/m)
  })
})

describe('a wrong command', () => {
  it.each([
    ['nxet', 'Did you mean next?'],
    ['n1.term', 'type print n1.term'],
    ['deliver 9', 'no message 9 has been sent so far'],
    ['crash n7', 'expected one of the processes n1 n2 n3 c1, not n7'],
    ['wipe n1', 'First type "crash n1"'],
    ['partition n1', 'works only in the live lab'],
    ['put k v via=leader', 'the name of one process'],
    ['until n1.term >', 'is not a JavaScript expression'],
    ['until n9.term', 'n9 is not defined'],
    ['show nothing', 'is neither a process nor a part of a state'],
    ['minimise', 'violates no rule'],
  ])('%s says: %s', async (line, message) => {
    const { session } = await open(['fire n1'])
    await expect(run(session, line)).rejects.toThrow(message)
    expect([session.position, session.branch.length, session.branches.length]).toEqual([1, 1, 1])
  })

  it('is a usage error, whatever its words', async () => {
    const { session } = await open(['next 5'])
    const names = completeCommand(session, '', 0).candidates.filter((name) => !['save', 'until', 'recover'].includes(name))
    const word = fc.constantFrom('n1', 'c1', '0', '3', '#2', '-1', 'all', 'change', 'n1.log', '"', '__proto__', 'deliver', '\x1b', '')
    const line = fc.tuple(fc.constantFrom(...names), word, word).map((words) => words.join(' '))
    for (const text of await fc.sample(line, { numRuns: quickOr(30, 150) }))
      await run(session, text).catch((error) => expect(error, text).toBeInstanceOf(UsageError))
  })
})

describe('the screen', () => {
  it('steps with the arrow keys, escapes control characters, and fits every size', async () => {
    const opened = await open(['fire n2', ELECT, 'watch "\x1b[5m".length', 'put k v'])
    const terminal = new ScreenTerminal({ columns: 80, rows: 24 })
    const errors: unknown[] = []
    const screen = new DebugScreen(terminal, {
      opened,
      style: { colour: false, ascii: false },
      failed: (error) => errors.push(error),
      now: () => performance.now(),
    })
    const text = () => terminal.cells.rows().join('\n')
    const sees = async (pattern: RegExp) => {
      // Each pause lets the screen do all work that is due, so a slow machine needs no more of them.
      for (let pauses = 0; pauses < 1_000 && !pattern.test(text()); pauses++) await pause(5)
      expect(text()).toMatch(pattern)
    }
    const left = screen.run()
    await sees(/▸ +\d+\. c1 begins put/)
    terminal.type('\x1b[D')
    await sees(/role: "candidate" → "leader"[\s\S]*n2 \*role="leader"/)
    expect(terminal.cells.rows()).toHaveLength(24)
    terminal.type('help\r')
    await sees(/Esc closes this/)
    terminal.type('\r')
    for (const size of [
      { columns: 20, rows: 3 },
      { columns: 40, rows: 10 },
      { columns: 200, rows: 60 },
    ]) {
      terminal.resize(size)
      terminal.type(`\x15x${size.rows}`)
      await sees(new RegExp(`❯ x${size.rows}\\n`))
    }
    terminal.type('\x03\x03\x03')
    expect([await left, errors, terminal.started]).toEqual([130, [], false])
    expect(terminal.written).not.toContain('\x1b[5m')
  })
})
