/** Starts child processes for tests through execa, as the product does. By default execa kills them when the test process exits. */
import type { ChildProcess } from 'node:child_process'
import { execa, execaSync, type Options, type Result, type SyncOptions } from 'execa'

/** No output buffering, no rejection on failure and no escalation to SIGKILL: tests read the streams and events themselves. */
const PLAIN = { buffer: false, forceKillAfterDelay: false, reject: false, serialization: 'json' } as const

export type Started = ChildProcess & { readonly result: Promise<Result> }

/** Starts a process. As with Node's `spawn`, a given `env` replaces the environment instead of extending it. */
export function start(program: string, args: readonly string[] = [], options: Options = {}): Started {
  const result = execa(program, args, { extendEnv: options.env === undefined, ...options, ...PLAIN })
  return Object.assign(result.nodeChildProcess, { result })
}

/** Runs a program synchronously and returns its exit code and output. `exitCode` is undefined if the program does not exist. */
export function run(program: string, args: readonly string[] = [], options: Pick<SyncOptions, 'cwd' | 'env'> = {}) {
  const { exitCode, stdout, stderr } = execaSync(program, args, { reject: false, stripFinalNewline: false, ...options })
  return { exitCode, stdout: stdout ?? '', stderr: stderr ?? '' }
}
