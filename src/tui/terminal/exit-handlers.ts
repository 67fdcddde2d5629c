import { SIGNAL_EXIT_CODES } from '../../util/exit-code-table.ts'
import { claimedRejections } from '../../util/io/claimed-rejections.ts'
import type { ScreenHost } from '../render/screen-host.ts'
import type { TtyTerminal } from './terminal.ts'

/** Runs `session` while it handles signals, exit and uncaught errors, so that the shell is never left in raw mode. */
export async function withExitHandlers<T>(
  screen: ScreenHost,
  terminal: TtyTerminal,
  fail: (error: unknown) => void,
  session: () => Promise<T>,
): Promise<T> {
  const handlers = Object.entries({
    SIGINT: () => screen.interrupt(),
    SIGCONT: () => screen.resume(),
    SIGHUP: () => screen.leave(SIGNAL_EXIT_CODES.SIGHUP),
    SIGTERM: () => screen.leave(SIGNAL_EXIT_CODES.SIGTERM),
    exit: () => terminal.stop(),
    uncaughtException: fail,
    unhandledRejection: (reason: unknown, promise: Promise<unknown>) => claimedRejections.has(promise) || fail(reason),
  })
  for (const [event, handler] of handlers) process.on(event, handler)
  try {
    return await session()
  } finally {
    terminal.stop()
    await terminal.drainInput()
    for (const [event, handler] of handlers) process.off(event, handler)
  }
}
