/**
 * Decides whether a PostgreSQL transaction took effect. A wrong `fail` would blame a correct server, so every case that is not listed is
 * `info`. The codes are SQLSTATEs from appendix A of the PostgreSQL manual.
 */

import type { OperationResult } from '../../protocol/machine.ts'
import { quotation } from '../../util/quotation.ts'

export type TransactionOutcome = Pick<OperationResult, 'outcome' | 'code' | 'why' | 'errorText'>

/** An error as `pg` reports it. Only an error that the server sent has a `severity`. */
export interface PostgresError {
  readonly message: string
  readonly code?: string | undefined
  readonly severity?: string | undefined
}

/** The errors with which the server rolls a transaction back, even in answer to COMMIT, and the lab's code for each. */
const ROLLBACK_CODES: readonly (readonly [sqlState: RegExp, code: string])[] = [
  [/^40001$/, 'serialization'],
  [/^40P01$/, 'deadlock'],
  [/^25006$/, 'read-only'],
  [/^23...$/, 'constraint'],
]

const LOCK_NOT_AVAILABLE = '55P03'
const IDLE_IN_TRANSACTION_TIMEOUT = '25P03'

export function classifyError(error: PostgresError, wasCommitSent: boolean): TransactionOutcome {
  return { ...outcomeOf(error, wasCommitSent), errorText: error.message }
}

function outcomeOf({ message, code = '', severity }: PostgresError, wasCommitSent: boolean): TransactionOutcome {
  const rollbackCode = severity === 'ERROR' ? ROLLBACK_CODES.find(([sqlState]) => sqlState.test(code))?.[1] : undefined
  if (rollbackCode !== undefined) return { outcome: 'fail', code: rollbackCode, why: quotation(message) }
  if (code === LOCK_NOT_AVAILABLE && !wasCommitSent)
    return { outcome: 'fail', code: 'locked', why: 'another transaction has locked the row; type "txns" to see which transaction' }
  if (code === IDLE_IN_TRANSACTION_TIMEOUT && !wasCommitSent)
    return { outcome: 'fail', code: 'expired', why: 'the server ended the transaction because the client sent nothing for too long' }
  return { outcome: wasCommitSent ? 'info' : 'fail', code: severity === 'ERROR' ? 'error' : 'disconnected', why: quotation(message) }
}

/** Gives a multi-key transaction that lost against another one the code `conflict`, as in sharded mode. A retry may succeed. */
export function withTransactionCode(outcome: TransactionOutcome): TransactionOutcome {
  return outcome.code === 'serialization' || outcome.code === 'deadlock' ? { ...outcome, code: 'conflict' } : outcome
}

/** Classifies a COMMIT that raised no error, by its command tag and by the warnings that came with it. */
export function classifyCommit(tag: string, warnings: readonly string[]): TransactionOutcome {
  if (tag === 'ROLLBACK') return { outcome: 'fail', code: 'rolled-back', why: 'the server rolled the transaction back' }
  if (warnings.some((warning) => /canceling (the )?wait for synchronous replication/.test(warning)))
    return {
      outcome: 'info',
      code: 'unconfirmed',
      why: 'the wait for a standby was cancelled, so the commit may exist only on the primary',
    }
  return { outcome: 'ok' }
}
