/** Finds every process that a lab started, directly or not, by a marker that they inherit in their environment. Needs /proc. */

import assert from 'node:assert'
import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import { BASE_VARIABLES } from '../../src/protocol/program-environment.ts'
import { isAlive } from '../cluster/is-alive.ts'
import { skipUnlessLinux } from '../platform.ts'

/** The marker must be on the list of variables that programs inherit. No program of the tests reads this one. */
const NAME = 'DOTNET_ROOT'
assert(BASE_VARIABLES.includes(NAME), 'every program inherits the marker')

export interface Mark {
  readonly env: NodeJS.ProcessEnv
  /** Returns the running processes that carry the marker, as a map from pid to command line. */
  living(): Map<number, string>
}

/** Creates a unique marker. Any process that still carries it when the test ends is killed. */
export function mark(): Mark {
  skipUnlessLinux('/proc shows the environment of processes')
  const word = `${NAME}=${randomUUID()}`
  const living = (): Map<number, string> => {
    const found = new Map<number, string>()
    for (const name of readdirSync('/proc')) {
      if (!/^\d+$/.test(name) || !read(`/proc/${name}/environ`).includes(word)) continue
      const line = read(`/proc/${name}/cmdline`).split('\0').join(' ').trim()
      // A process with an empty command line has released its memory and is exiting, like npm after its child was killed.
      if (line !== '' && isAlive(Number(name))) found.set(Number(name), line)
    }
    return found
  }
  onTestFinished(() => {
    for (const pid of living().keys()) process.kill(pid, 'SIGKILL')
  })
  const [, value] = word.split('=')
  return { env: { ...process.env, [NAME]: value }, living }
}

/** The number of consecutive scans that must find no process. */
const CLEAR_LOOKS = 6

/**
 * Returns the processes that remain after `limitMs`, or an empty list as soon as several consecutive scans find none. One scan is not
 * enough: between fork and the end of exec, a process shows neither environment nor command line (measured: 130 of 150 were alive but
 * unmarked in some scan). If its lab dies at that moment, the process lives on until it notices.
 */
export async function leftAfter(look: () => readonly string[], limitMs: number): Promise<readonly string[]> {
  const endMs = performance.now() + limitMs
  let clear = 0
  for (;;) {
    const left = look()
    clear = left.length === 0 ? clear + 1 : 0
    if (clear === CLEAR_LOOKS || performance.now() > endMs) return left
    await pause(10)
  }
}

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
