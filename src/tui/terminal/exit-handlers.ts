import { SIGNAL_EXIT_CODES } from '../../report/exit-codes.ts'
import type { TtyTerminal } from './terminal.ts'

export interface Interruptible {
  interrupt(): void
  resume(): void
  leave(code: number): void
}

/** Handles signals, exit and uncaught errors, so that the shell is never left in raw mode. Returns a function that removes the handlers. */
export function installTerminalExitHandlers(
  screen: Interruptible,
  terminal: Pick<TtyTerminal, 'stop'>,
  fail: (error: unknown) => void,
): () => void {
  const handlers = Object.entries({
    SIGINT: () => screen.interrupt(),
    SIGCONT: () => screen.resume(),
    SIGHUP: () => screen.leave(SIGNAL_EXIT_CODES.SIGHUP),
    SIGTERM: () => screen.leave(SIGNAL_EXIT_CODES.SIGTERM),
    exit: () => terminal.stop(),
    uncaughtException: fail,
    unhandledRejection: fail,
  })
  for (const [event, handler] of handlers) process.on(event, handler)
  return () => {
    for (const [event, handler] of handlers) process.off(event, handler)
  }
}
