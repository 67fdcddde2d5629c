/** Remembers how each run of an operator's action ended, so that `actions-recover` knows what used to work. */
import type { ActionRequest } from '../../drivers/operator.ts'

export interface ActionRun extends ActionRequest {
  /** Null if the command has no `{key}`. */
  readonly key: string | null
  readonly status: 'ok' | 'fail' | 'timeout'
  /** Why it did not succeed, with the end of its output. */
  readonly answer: string
  readonly beginMs: number
  readonly endMs: number
  /** Whether no fault was in force from its beginning to its end. */
  readonly isCalm: boolean
  /** Whether its node led when it began. */
  readonly isAtLeader: boolean
}

export class ActionLog {
  /** In the order of their ends. */
  readonly runs: ActionRun[] = []
  /** The longest failover time that a `chaos start` with actions has stated, which may exceed that of the service file. */
  failoverMs = 0
}
