/** Runs synchronous cleanup when the process exits, or when a signal is about to end it. */
import { constants } from 'node:os'
import { perComputer } from '../per-computer.ts'

const FATAL_SIGNALS = ['SIGINT', 'SIGHUP', 'SIGTERM'] as const

const atEnd = perComputer(() => ({ cleanups: new Set<() => void>() }))

/** Registers `cleanup` for the rest of the process's life. Registering a function again has no effect. */
export function onProcessEnd(cleanup: () => void): void {
  if (atEnd.cleanups.size === 0) {
    process.on('exit', cleanUp)
    for (const signal of FATAL_SIGNALS) process.on(signal, onFatalSignal)
  }
  atEnd.cleanups.add(cleanup)
}

function cleanUp(): void {
  for (const cleanup of atEnd.cleanups) cleanup()
}

/** Cleans up and re-raises the signal, unless another handler exists. Node runs no `exit` listeners when a signal kills it. */
function onFatalSignal(signal: NodeJS.Signals): void {
  if (process.listenerCount(signal) > 1) return
  cleanUp()
  process.off(signal, onFatalSignal)
  process.kill(process.pid, signal)
  // As PID 1 of a container, this process would ignore the re-raised signal, so exit explicitly.
  if (process.pid === 1) process.exit(128 + constants.signals[signal])
}
