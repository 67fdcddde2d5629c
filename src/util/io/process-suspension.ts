/** Suspends this process on ctrl-Z, and stops the clocks of its runs meanwhile, so that no timeout expires in the lab or in a node. */

import { perComputer } from '../per-computer.ts'
import type { RunClock } from './run-clock.ts'

/** How long to wait for the SIGTSTP that this process sends itself. It arrives before the next event-loop turn, so this is ample. */
const STOP_DELAY_MS = 20

const running = perComputer(() => ({ clocks: new Set<RunClock>() }))

/** Returns a function that ends the arrangement. */
export function pauseWhileSuspended(clock: RunClock): () => void {
  running.clocks.add(clock)
  updateListener()
  return () => {
    running.clocks.delete(clock)
    updateListener()
  }
}

/** Sends SIGTSTP to `pid`, which is this process or its group (0). */
export function suspendProcess(pid: number, resumed?: () => void): void {
  const paused = [...running.clocks]
  const noticeMs = Math.max(0, ...paused.map((clock) => clock.pause()))
  // The relay's thread must deliver messages until the clocks have stopped. This thread blocks, so that no command begins meanwhile.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, noticeMs)
  process.off('SIGTSTP', onSignal)
  process.kill(pid, 'SIGTSTP')
  // The timer fires once the process continues. It also fires if the process never stopped, as the OS ignores SIGTSTP in an orphaned
  // process group.
  setTimeout(() => {
    updateListener()
    for (const clock of paused) clock.resume()
    resumed?.()
  }, STOP_DELAY_MS)
}

function onSignal(): void {
  // A program that opens a lab and has its own listener decides for itself what ctrl-Z does.
  if (process.listenerCount('SIGTSTP') === 1) suspendProcess(process.pid)
}

function updateListener(): void {
  process.off('SIGTSTP', onSignal)
  if (running.clocks.size > 0) process.on('SIGTSTP', onSignal)
}
