/** Waits for servers in ways that always end, even if a query to a stopped server never returns. */

import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { messageOf } from '../../util/error-message.ts'
import { quotation } from '../../util/quotation.ts'
import type { Address } from './types.ts'

const POLL_INTERVAL_MS = 20

/** Settles like `work`, or rejects with the signal's reason as soon as the signal is aborted. */
export function unlessAborted<T>(work: T | Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal.reason)
    if (signal.aborted) onAbort()
    signal.addEventListener('abort', onAbort, { once: true })
    Promise.resolve(work)
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', onAbort))
  })
}

export class WaitTimeout extends Error {}

/** Settles like `work`, or rejects with WaitTimeout. */
export function withTimeout<T>(work: Promise<T>, timeoutMs: number): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new WaitTimeout(`no answer within ${Math.round(timeoutMs)} ms`)), timeoutMs)
    work.then(resolve, reject).finally(() => clearTimeout(timer))
  })
}

/** Whether a server listens at the address. The connection is closed without a request. */
export function acceptsConnections(address: Address): Promise<boolean> {
  const socket = connect(address)
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy())
}

/** Calls `test` until it returns true; an exception counts as false. Rejects with WaitTimeout, or with the reason of the aborted signal. */
export async function pollUntil(
  what: string,
  test: () => boolean | Promise<boolean>,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<void> {
  const limit = performance.now() + timeoutMs
  let lastError = ''
  do {
    try {
      if (await withTimeout(unlessAborted(test(), signal), Math.max(1, limit - performance.now()))) return
      lastError = ''
    } catch (error) {
      if (!(error instanceof WaitTimeout)) lastError = ` (${quotation(messageOf(error))})`
    }
    signal.throwIfAborted()
    await pause(POLL_INTERVAL_MS)
  } while (performance.now() < limit)
  throw new WaitTimeout(`timed out after ${timeoutMs / 1000} s waiting for ${what}${lastError}`)
}
