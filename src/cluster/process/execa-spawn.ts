/**
 * Spawns child processes with the execa library, which is loaded lazily. Output is not buffered, and killing leftover children is left to
 * the orphan watchdog. Callers get Node's own child process, whose events come in order and whose messages are not deferred.
 */
import type { ChildProcess } from 'node:child_process'
import type { Options, Result, ResultPromise } from 'execa'
import { perComputer } from '../../util/per-computer.ts'

const EXECA_DEFAULTS: Options = {
  buffer: false,
  cleanup: false,
  extendEnv: false,
  forceKillAfterDelay: false,
  reject: false,
  serialization: 'json',
  stripFinalNewline: false,
}

/** Options for spawning a child process. `env` is its complete environment; nothing is inherited. */
export interface SpawnOptions
  extends Pick<Options, 'cwd' | 'detached' | 'gid' | 'ipc' | 'killSignal' | 'serialization' | 'timeout' | 'uid'> {
  readonly env: Readonly<Record<string, string | undefined>>
  /** The child's standard streams. A number is an open file descriptor. */
  readonly stdio: 'ignore' | readonly ('ignore' | 'inherit' | 'pipe' | number)[]
}

export interface StartedProcess extends ChildProcess {
  /** Never rejects. If the spawn failed, `pid` is undefined and the result's `cause` says why. */
  readonly result: Promise<Result>
}

export type StartProcess = (command: readonly [program: string, ...args: string[]], options: SpawnOptions) => StartedProcess

const cached = perComputer<{ starter: Promise<StartProcess> | null }>(() => ({ starter: null }))

export function processStarter(): Promise<StartProcess> {
  cached.starter ??= loadExeca()
  return cached.starter
}

async function loadExeca(): Promise<StartProcess> {
  const { execa } = await import('execa')
  return ([program, ...args], { stdio, ...options }) => {
    // execa's types allow only descriptors 0 to 2, but it passes others through.
    const merged = { ...EXECA_DEFAULTS, ...options, stdio } as Options
    const result = execa(program, args, merged) as ResultPromise
    // A failed send or kill emits `error`, which would crash this process without a listener.
    result.nodeChildProcess.on('error', () => {})
    return Object.assign(result.nodeChildProcess, { result })
  }
}
