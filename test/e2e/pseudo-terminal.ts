/** Runs the built lab on a real pseudo-terminal, under a shell that outlives it and reports the terminal's final state. */

import { mkdtempSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type pty from '@lydell/node-pty'
import { expect } from 'vitest'
import { needs } from '../needs.ts'
import { Cells } from '../tui/emulated-terminal.ts'
import { eventually } from '../wait.ts'
import { COMMAND } from './built-cli-runner.ts'

/** node-pty's `spawn`. It is loaded only here, since it needs a prebuilt binary that some systems lack. */
export const spawnOnTerminal: typeof pty.spawn = (...args) => {
  needs('node-pty')
  return createRequire(import.meta.url)('@lydell/node-pty').spawn(...args)
}

/** `stty -ixany` makes ctrl-s pause output until ctrl-q, whatever else is typed, as in an interactive shell. */
const SCRIPT =
  'stty -ixany; stty -a > "$STATE/before"; "$NODE" "$COMMAND" "$@"; code=$?; stty -a > "$STATE/after"; echo "left $code"; exec cat > /dev/null'

export interface Session {
  readonly cells: Cells
  /** Everything written to the terminal so far. */
  bytes(): string
  type(keys: string): void
  /** The rows currently visible. */
  screen(): readonly string[]
  /** Scrollback and screen as one text. */
  text(): string
  /** Waits until the screen or the scrollback matches `what`. */
  sees(what: RegExp): Promise<void>
  resize(columns: number, rows: number): void
  /** `stall` stops reading the program's output, as ctrl-s or a hung connection would. `goOn` resumes. */
  stall(): void
  goOn(): void
  /** The output of `stty -a` before or after the program ran, without the window size. */
  settings(when: 'before' | 'after'): string
  /** Kills the session if it is still running. */
  end(): void
}

export function openSession(
  folder: string,
  args: readonly string[],
  size = { columns: 80, rows: 24 },
  env: Readonly<Record<string, string>> = {},
): Session {
  const state = mkdtempSync(join(tmpdir(), 'splitbrain-tty-'))
  const child = spawnOnTerminal('/bin/sh', ['-c', SCRIPT, 'sh', ...args], {
    cols: size.columns,
    rows: size.rows,
    cwd: folder,
    env: {
      PATH: process.env.PATH ?? '',
      NODE_OPTIONS: process.env.NODE_OPTIONS ?? '',
      HOME: folder,
      TERM: 'xterm-256color',
      XDG_STATE_HOME: folder,
      STATE: state,
      NODE: process.execPath,
      COMMAND,
      ...env,
    },
  })
  const cells = new Cells(size)
  let bytes = ''
  child.onData((data) => {
    bytes += data
    cells.emulator.write(data)
  })
  const text = (): string => cells.all().join('\n')
  return {
    cells,
    bytes: () => bytes,
    type: (keys) => child.write(keys),
    screen: () => cells.rows(),
    text,
    sees: (what) => eventually(() => expect(text()).toMatch(what), 25),
    resize: (columns, rows) => {
      cells.emulator.resize(columns, rows)
      child.resize(columns, rows)
    },
    stall: () => child.pause(),
    goOn: () => child.resume(),
    settings: (when) => readFileSync(join(state, when), 'utf8').replace(/rows \d+; columns \d+/, ''),
    end: () => {
      try {
        child.kill('SIGKILL')
      } catch {
        // The process has already exited.
      }
    },
  }
}

export { processesOf } from '../platform.ts'
