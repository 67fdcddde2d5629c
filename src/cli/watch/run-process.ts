/** Starts one run of a watched command. A process of its own has no stale modules, and can be ended even if the user's code hangs. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { attempt } from '../../util/attempt.ts'
import { exit } from '../../util/exit-code-table.ts'
import { WATCHER_PID } from '../flags/watch-flag.ts'
import { MESSAGE_FD, REQUEST_FD, type RunMessage, type RunRequest } from './messages.ts'

/** How long a run may take to close its cluster before it is killed. Its watchdog then ends the nodes. */
const STOP_LIMIT_MS = 5_000

export interface RunProcess {
  /** The exit code, after the last message. */
  readonly ended: Promise<number>
  stop(): Promise<void>
}

export function startRun(argv: readonly string[], request: RunRequest, onMessage: (message: RunMessage) => void): RunProcess {
  // The script's path stays as it was typed, because the commands that a run suggests depend on it.
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1, 2), ...argv], {
    env: { ...process.env, [WATCHER_PID]: String(process.pid) },
    stdio: ['inherit', 'inherit', 'inherit', 'pipe', 'pipe'],
  })
  // A run that is stopped early may not read its request, or may leave half a message.
  const requestPipe = child.stdio[REQUEST_FD] as Writable
  requestPipe.on('error', () => {}).end(JSON.stringify(request))
  createInterface({ input: child.stdio[MESSAGE_FD] as Readable }).on('line', (line) => {
    const message: RunMessage | undefined = attempt(() => JSON.parse(line))
    if (message !== undefined) onMessage(message)
  })
  const ended = once(child, 'close').then(() => child.exitCode ?? exit.environment)
  return {
    ended,
    async stop() {
      child.kill('SIGINT')
      const timer = setTimeout(() => child.kill('SIGKILL'), STOP_LIMIT_MS)
      await ended.finally(() => clearTimeout(timer))
    },
  }
}
