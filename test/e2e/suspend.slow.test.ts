/** Tests ctrl-z and `fg` on every full-screen view, in a real shell with job control. */

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { IPty } from '@lydell/node-pty'
import { afterEach, expect, it } from 'vitest'
import { Cells } from '../tui/emulated-terminal.ts'
import { eventually } from '../wait.ts'
import { COMMAND } from './built-cli-runner.ts'
import { spawnOnTerminal } from './pseudo-terminal.ts'

const size = { columns: 80, rows: 24 }
const shells: IPty[] = []

afterEach(() => {
  for (const shell of shells.splice(0)) shell.kill('SIGKILL')
})

function openShell(folder: string) {
  const env = { PATH: process.env.PATH ?? '', HOME: folder, TERM: 'xterm-256color', XDG_STATE_HOME: folder, PS1: '$ ', ENV: '' }
  const shell = spawnOnTerminal('/bin/sh', ['-i'], { cols: size.columns, rows: size.rows, cwd: folder, env })
  shells.push(shell)
  const cells = new Cells(size)
  shell.onData((data) => cells.emulator.write(data))
  const sees = (what: RegExp): Promise<void> => eventually(() => expect(cells.rows().join('\n')).toMatch(what), 25)
  return { cells, sees, type: (text: string) => shell.write(text) }
}

it("ctrl-z restores the shell's screen, and fg redraws the UI", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-suspend-'))
  const { cells, sees, type } = openShell(folder)
  const screens = [
    ['--nodes 1', / ● healthy/, '\x04'],
    ['replay', /paused/, 'q'],
    ['top --wait', /waiting for a lab/, 'q'],
  ] as const
  // Wait for the prompt before typing. Earlier input is echoed above the prompt, and its output then lands on the prompt's row.
  const prompt = () => sees(/(^|\n)\$ ?$/)
  for (const [args, picture, leave] of screens) {
    await prompt()
    type(`clear; ${process.execPath} ${COMMAND} ${args}\r`)
    await sees(picture)
    expect(cells.emulator.buffer.active.type).toBe('alternate')
    type('\x1a')
    await eventually(() => expect(cells.emulator.buffer.active.type).toBe('normal'))
    await prompt()
    type('echo "the shell"" answers"\r')
    await sees(/^the shell answers$/m)
    type('fg\r')
    await sees(picture)
    expect(cells.emulator.buffer.active.type).toBe('alternate')
    type(leave)
    await eventually(() => expect(cells.emulator.buffer.active.type).toBe('normal'))
  }
})
