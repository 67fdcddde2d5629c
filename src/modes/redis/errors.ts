/** Decides which errors of a Redis command prove that it had no effect. Every error that is not listed here leaves a write unknown. */

import type { OperationResult } from '../../protocol/machine.ts'
import { quotation } from '../../util/quotation.ts'

export type Failure = Required<Pick<OperationResult, 'outcome' | 'code' | 'why'>>

/** The errors that are raised before a command runs, by the start of their message. All but the last come from the server. */
const REFUSALS: readonly { readonly start: string; readonly code: string; readonly why: string }[] = [
  { start: 'READONLY ', code: 'not-primary', why: 'is a replica, and takes no writes (READONLY)' },
  { start: 'NOREPLICAS ', code: 'no-replicas', why: 'has too few replicas, and refuses writes (NOREPLICAS)' },
  { start: 'LOADING ', code: 'loading', why: 'is still loading its data (LOADING)' },
  { start: 'MASTERDOWN ', code: 'no-primary', why: 'has no link to the primary (MASTERDOWN)' },
  { start: "Stream isn't writeable", code: 'not-connected', why: 'was not connected, so nothing was sent' },
]

/** Classifies the error of a command that was sent to `node`. `Connection is closed.` is unknown: ioredis says so for sent commands too. */
export function classifyError(node: string, message: string, isRead: boolean): Failure {
  const refusal = REFUSALS.find(({ start }) => message.startsWith(start))
  if (refusal !== undefined) return { outcome: 'fail', code: refusal.code, why: `${node} ${refusal.why}` }
  const outcome = isRead ? 'fail' : 'info'
  if (message === 'Connection is closed.')
    return { outcome, code: 'disconnected', why: `the connection to ${node} closed before the answer` }
  return { outcome, code: 'error', why: `${node}: ${quotation(message)}` }
}

/** The result of a write after a WAIT that fell short or failed. The primary has applied the write, and a failover may or may not keep it. */
export function unconfirmedWrite(node: string, confirmed: number, needed: number): Failure {
  return {
    outcome: 'info',
    code: 'unconfirmed',
    why: `${node} has the write, but only ${confirmed} of ${needed} required replicas confirmed it (WAIT)`,
  }
}
