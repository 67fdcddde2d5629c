/** Tests the built `splitbrain top` against running labs: on a pseudo-terminal, in tmux, and in a pipe. */

import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterEach, describe, expect, it } from 'vitest'
import { describeWith } from '../../needs.ts'
import { run, type Started, start } from '../../start.ts'
import { eventually } from '../../wait.ts'
import { COMMAND } from '../built-cli-runner.ts'
import { openSession, processesOf, type Session } from '../pseudo-terminal.ts'

const labs: Started[] = []
const sessions: Session[] = []
const folders: string[] = []

afterEach(async () => {
  for (const session of sessions.splice(0)) session.end()
  for (const lab of labs.splice(0)) {
    if (lab.exitCode !== null || lab.signalCode !== null) continue
    lab.stdin?.end()
    await once(lab, 'exit')
  }
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
}, 30_000)

/** Creates a temporary folder with a short name, because it will hold a Unix socket, whose path length is limited. */
function freshFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'sb-'))
  folders.push(folder)
  return folder
}

function openLab(folder: string, ...args: readonly string[]): { readonly child: Started; type(line: string): void } {
  const child = startIn(folder, COMMAND, ...args)
  return { child, type: (line) => child.stdin?.write(`${line}\n`) }
}

function startIn(folder: string, ...args: readonly string[]): Started {
  const env = { ...process.env, XDG_STATE_HOME: folder }
  const child = start(process.execPath, args, { cwd: folder, env, stdio: ['pipe', 'ignore', 'ignore'] })
  labs.push(child)
  return child
}

function top(folder: string, ...args: readonly string[]): { readonly status: number | null; readonly out: string; readonly err: string } {
  const env = { ...process.env, XDG_STATE_HOME: folder }
  const { exitCode = null, stdout, stderr } = run(process.execPath, [COMMAND, 'top', ...args], { env })
  return { status: exitCode, out: stdout, err: stderr }
}

const sockets = (folder: string): readonly string[] => readdirSync(join(folder, 'splitbrain', 'labs'))

describe('splitbrain top on a terminal', () => {
  const open = (folder: string, ...args: readonly string[]): Session => {
    const session = openSession(folder, ['top', ...args])
    sessions.push(session)
    return session
  }

  it('waits for a lab, shows its faults, follows a reset, survives its crash and restores the terminal', async () => {
    const folder = freshFolder()
    const session = open(folder, '--wait')
    await session.sees(/waiting for a lab/)
    const lab = openLab(folder, '--nodes', '3', '--seed', '5')
    await session.sees(/● healthy/)
    expect(session.text()).toContain(`lab ${lab.child.pid}`)
    expect(session.text()).toMatch(/raft · 3 nodes, f = 1 · seed 5/)
    lab.type('load start')
    lab.type('kill leader')
    await session.sees(/▲ faults now: n\d dead/)
    await session.sees(/append +\d/)
    session.resize(160, 50)
    await session.sees(/memory, MB: highest \d+ \(n\d\)/)
    await session.sees(/ops\/s: [1-9]/)
    session.resize(120, 40)
    await session.sees(/┌─+ memory, MB: \d+ \(n\d\), mean [\d.]+ ─+┐/)
    lab.type('reset nodes=5')
    await session.sees(/raft · 5 nodes, f = 2/)
    await session.sees(/no faults so far/)
    lab.child.kill('SIGKILL')
    await session.sees(new RegExp(`lab ${lab.child.pid} is gone; waiting for a new lab`))
    await eventually(() => expect(sockets(folder)).toEqual([]), 50)
    openLab(folder, '--mode', 'dynamo', '--nodes', '3')
    await session.sees(/dynamo · 3 nodes/)
    session.type('q')
    await session.sees(/left 0/)
    expect(session.text()).toMatch(/splitbrain top: lab \d+ \(dynamo, 3 nodes\) is \w+ and still running/)
    expect(session.settings('after')).toBe(session.settings('before'))
    expect(session.bytes().lastIndexOf('\x1b[?1049l')).toBeGreaterThan(session.bytes().lastIndexOf('\x1b[?1049h'))
    expect(session.bytes().lastIndexOf('\x1b[?25h')).toBeGreaterThan(session.bytes().lastIndexOf('\x1b[?25l'))
    const second = labs.at(-1)
    second?.stdin?.end()
    if (second !== undefined) await once(second, 'exit')
    expect(sockets(folder)).toEqual([])
    await eventually(() => expect(processesOf(folder)).toEqual([]), 50)
  }, 120_000)

  it('resumes at once after ctrl-z when no shell could resume it', async () => {
    const session = open(freshFolder(), '--wait')
    await session.sees(/waiting for a lab/)
    session.type('\x1a')
    await eventually(() => expect(session.bytes().split('\x1b[?1049h')).toHaveLength(3), 50)
    await session.sees(/waiting for a lab/)
    session.type('q')
    await session.sees(/left 0/)
  }, 90_000)

  it('shows a one-row notice when the terminal is too small, then recovers', async () => {
    const folder = freshFolder()
    openLab(folder, '--nodes', '3')
    const session = open(folder, '--wait')
    await session.sees(/healthy/)
    session.resize(50, 10)
    await session.sees(/"top" needs 60 columns and 20 rows/)
    session.resize(80, 24)
    await session.sees(/faults and health/)
    session.type('\x1b')
    await session.sees(/left 0/)
  }, 90_000)
})

describeWith('tmux', 'splitbrain top in tmux', () => {
  it('draws box lines rather than letters, and prints no compiler message', async () => {
    const folder = freshFolder()
    const server = join(folder, 'tmux')
    const tmux = (...args: readonly string[]): string => {
      const env = { ...process.env, XDG_STATE_HOME: folder, LC_ALL: 'C.UTF-8' }
      return run('tmux', ['-S', server, ...args], { env }).stdout
    }
    openLab(folder, '--nodes', '3')
    try {
      tmux('-f', '/dev/null', 'new-session', '-d', '-x', '80', '-y', '24', `'${process.execPath}' '${COMMAND}' top --wait; sleep 100`)
      const screen = (): string => tmux('capture-pane', '-p')
      await eventually(() => expect(screen()).toMatch(/● healthy/), 50)
      expect(screen()).toMatch(/┌─+ ops\/s/)
      expect(screen()).not.toMatch(/lqq|Error on/)
      tmux('send-keys', 'q')
      await eventually(() => expect(screen()).toMatch(/splitbrain top: lab \d+ .* still running/), 50)
    } finally {
      tmux('kill-server')
    }
  }, 90_000)
})

describe('a lab', () => {
  it.each(['SIGTERM', 'SIGHUP'] as const)(
    'ended by %s leaves no socket: it closes first at the prompt, and dies of the signal in a user program',
    async (signal) => {
      const api = pathToFileURL(join(COMMAND, '../../dist/api.js')).href
      const program = `const { openLab } = await import('${api}'); await openLab({ nodes: 1 }); setInterval(() => {}, 1000)`
      for (const [args, ending] of [
        [
          [COMMAND, '--nodes', '3'],
          [130, null],
        ],
        [
          ['--input-type=module', '-e', program],
          [null, signal],
        ],
      ] as const) {
        const folder = freshFolder()
        const child = startIn(folder, ...args)
        await eventually(() => expect(sockets(folder)).toHaveLength(1), 50)
        if (args[0] === COMMAND) await eventually(() => expect(top(folder).out).toMatch(/● healthy/), 50)
        child.kill(signal)
        expect(await once(child, 'exit')).toEqual(ending)
        expect(sockets(folder)).toEqual([])
      }
    },
    60_000,
  )
})

describe('splitbrain top in a pipe', () => {
  it('prints one frame as plain text without colours', async () => {
    const folder = freshFolder()
    const lab = openLab(folder, '--nodes', '3', '--seed', '9')
    await eventually(() => expect(top(folder).out).toMatch(/● healthy/), 50)
    const { status, out } = top(folder, '--lab', String(lab.child.pid), '--ascii')
    expect(status).toBe(0)
    expect(out).toMatch(/^splitbrain top {2}raft \| 3 nodes, f = 1 \| seed 9/)
    expect(out).toMatch(/^[ -~\n]*$/)
  }, 90_000)

  it('exits 3 with one line when no lab is running, and 2 for an unknown --lab', () => {
    const folder = freshFolder()
    expect(top(folder)).toEqual({ status: 3, out: '', err: expect.stringMatching(/^splitbrain: no lab is running; [^\n]*\n$/) })
    expect(top(folder, '--lab', 'mine')).toMatchObject({ status: 2, out: '' })
  })
})
