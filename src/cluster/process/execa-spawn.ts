/**
 * Spawns child processes with the execa library, which is loaded lazily. Output is not buffered, and killing leftover children is left to
 * the orphan watchdog. IPC uses Node's own `ipc` stdio entry, because execa's `ipc: true` would process each message a second time.
 */
import type { Options, ResultPromise } from 'execa'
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
export interface SpawnOptions extends Pick<Options, 'cwd' | 'detached' | 'gid' | 'killSignal' | 'serialization' | 'timeout' | 'uid'> {
  readonly env: Readonly<Record<string, string | undefined>>
  /** The child's standard streams. A number is an open file descriptor. */
  readonly stdio: 'ignore' | readonly ('ignore' | 'inherit' | 'ipc' | 'pipe' | number)[]
}

/**
 * A child process that is also a promise of its result, and never rejects. If the spawn failed, `pid` is undefined and the result's `cause`
 * says why.
 */
export type StartedProcess = ResultPromise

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
    const merged: Options = { ...EXECA_DEFAULTS, ...options, stdio: stdio as Options['stdio'] }
    const started = execa(program, args, merged)
    // A failed send or kill emits `error`, which would crash this process without a listener.
    started.on('error', () => {})
    return started
  }
}
