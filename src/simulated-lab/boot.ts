/** Starts a simulated computer in this thread of Node, with the lab's code in it. */

import { EventEmitter } from 'node:events'
import * as fs from 'node:fs'
import { CHECK_LIMITS } from '../lab/run/checking/checker-thread.ts'
import { realComputer } from '../lab/run/host/lab-computer.ts'
import { whyNotSimulated } from '../protocol/machine-mode.ts'
import { Computer } from '../simulated-host/computer.ts'
import type { Pace } from '../simulated-host/loop-runner.ts'
import type { Platform } from '../simulated-host/platform.ts'
import { claimedRejections } from '../util/io/claimed-rejections.ts'
import { residentBytes } from '../util/io/procfs.ts'
import { ChunkInstances } from './chunk-instances.ts'
import { moduleOn } from './node-modules.ts'

export type Guest = typeof import('./guest.ts')

export interface SimulatedLab {
  readonly computer: Computer
  /** The lab's functions, on that computer. Call them within `computer.run`. */
  readonly guest: Guest
  /** The run folders that were made so far. */
  readonly folders: readonly string[]
  stop(): void
  /** After `stop`: whether `restart` would give the same runs as `boot`. */
  canRestart(): boolean
  /** Starts the stopped computer anew. It keeps its loaded code, and so all that V8 has optimised. */
  restart(options: Omit<BootOptions, 'pace'>): Promise<void>
}

export interface BootOptions {
  /** The seed of all durations. */
  readonly timing: number
  readonly pace: Pace
  readonly patience?: number | undefined
}

/** The last word of the command that starts the orphan watchdog. */
const WATCHDOG = 'splitbrain-watchdog'

const platform: Platform = {
  Emitter: EventEmitter as unknown as Platform['Emitter'],
  buffer: (content) => (typeof content === 'number' ? Buffer.alloc(content) : Buffer.from(content)),
  fs,
  nextTask: setImmediate,
  sleep: (ms, run) => setTimeout(run, ms),
  realNowMs: () => performance.now(),
  residentBytes,
  process: {
    env: process.env,
    arch: process.arch,
    version: process.version,
    versions: process.versions,
    execPath: process.execPath,
    execArgv: [],
    features: { inspector: false },
    cwd: () => process.cwd(),
    geteuid: process.geteuid,
    // The loader of users' protocols takes the real modules, and makes them deterministic by its own means.
    getBuiltinModule: process.getBuiltinModule,
    emitWarning: process.emitWarning,
    resourceUsage: process.resourceUsage,
  },
  writeOutput: (text) => process.stderr.write(text),
}

const running = new Set<Computer>()

function onUnhandledRejection(reason: unknown, promise: Promise<unknown>): void {
  if ([...running].some((computer) => computer.claimRejection(reason))) claimedRejections.add(promise)
  else if (process.listenerCount('unhandledRejection') === 1) throw reason
}

/** A missing function would throw a TypeError, which a node would report as a fault of its protocol. */
function refuseOtherFunctions(guestProcess: object, computer: Computer): void {
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(process)))
    if (typeof value === 'function' && !(name in guestProcess)) Reflect.set(guestProcess, name, () => computer.refuse(`process.${name}`))
}

function computeLimitMs(patience = 1): number {
  return CHECK_LIMITS.timeMs * patience
}

export function boot(options: BootOptions): SimulatedLab {
  const { pace, patience } = options
  let { timing } = options
  const findProgram = (command: readonly string[]): (() => void) => {
    // No simulated process can outlive the lab, so the watchdog only has to wait until it is dismissed.
    if (command.at(-1) === WATCHDOG) return () => void guestProcess.on('end-of-input', () => guestProcess.exit(0))
    const [program = '', ...args] = command
    const file = program === process.execPath ? (args.find((arg) => !arg.startsWith('--')) ?? '') : ''
    return chunks.programOf(file) ?? computer.refuse(`the program ${file || program}`)
  }
  const computer: Computer = new Computer({ seed: timing, pace, platform, findProgram, computeLimitMs: computeLimitMs(patience) })
  const guestProcess = computer.globals.process as NodeJS.Process
  refuseOtherFunctions(guestProcess, computer)
  const chunks: ChunkInstances = new ChunkInstances(computer, (path) => moduleOn(computer, path))
  if (!process.listeners('unhandledRejection').includes(onUnhandledRejection))
    process.prependListener('unhandledRejection', onUnhandledRejection)
  running.add(computer)
  const folders: string[] = []
  const guest = chunks.run('chunk-guest.cjs') as Guest
  guest.setLabComputer({
    simulation: () => ({ timing, hash: computer.hash }),
    whyNot: whyNotSimulated,
    fixTiming: () => computer.fixTiming(),
    // A dashboard is a real process, which cannot reach a simulated socket.
    openDashboard: async () => null,
    // The folder's name, its owner and the pruning of older ones need the real date and the real process.
    makeRunFolder: (base, seed) => {
      const folder = realComputer.makeRunFolder(base, seed)
      folders.push(folder.path)
      return folder
    },
    writePage: (folder, file) => computer.waitOutside(realComputer.writePage(folder, file)),
  })
  const stop = (): void => {
    computer.stop()
    // The rejections of the last event are still to come.
    setImmediate(() => running.delete(computer))
  }
  const restart: SimulatedLab['restart'] = async (next) => {
    // This immediate follows that of `stop`.
    await new Promise((resolve) => setImmediate(resolve))
    timing = next.timing
    folders.length = 0
    guest.resetModules()
    computer.restart({ seed: timing, computeLimitMs: computeLimitMs(next.patience) })
    running.add(computer)
  }
  return { computer, guest, folders, stop, restart, canRestart: () => !computer.hasFailed && guest.canResetModules() }
}
