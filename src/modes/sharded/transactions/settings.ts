/** The settings of transactions in sharded mode. */
import { ISOLATION_LEVELS, type IsolationLevel } from '../../../models/transactions.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { SettingSpec, Settings } from '../../../protocol/mode.ts'
import { settingsReader } from '../../shared/settings-reader.ts'

/** The helper process that coordinates all transactions under `coordinator=one`. */
export const SINGLE_COORDINATOR: EndpointId = 't0'

export const transactionSettings: readonly SettingSpec[] = [
  {
    name: 'isolation',
    kind: 'choice',
    choices: ISOLATION_LEVELS,
    defaultValue: 'serializable',
    live: true,
    help: 'the default isolation level of transactions. With strict, writes outside transactions also do the commit wait',
  },
  {
    name: 'coordinator',
    kind: 'choice',
    choices: ['group', 'one'],
    defaultValue: 'group',
    live: false,
    fixedOnResume: true,
    help: 'who decides a commit: one of the groups that take part, or one process, t0',
  },
  {
    name: 'uncertainty',
    kind: 'duration',
    defaultValue: '5ms',
    live: true,
    help: 'how far a clock may be from the true time; a strict commit waits for twice this value',
  },
  {
    name: 'txn-timeout',
    kind: 'duration',
    defaultValue: '10s',
    live: true,
    help: 'how long a silent client keeps the locks of a transaction that is not prepared',
  },
  {
    name: 'keep-versions',
    kind: 'duration',
    defaultValue: '300s',
    live: true,
    help: 'how long a group keeps an overwritten value for reads at a timestamp',
  },
]

export interface TransactionOptions {
  readonly isolation: IsolationLevel
  readonly coordinator: 'group' | 'one'
  readonly uncertaintyUs: number
  readonly timeoutUs: number
  readonly keepVersionsUs: number
}

export function parseTransactionOptions(given: Settings): TransactionOptions {
  const { choice, duration } = settingsReader(transactionSettings, given)
  return {
    isolation: choice('isolation', ISOLATION_LEVELS),
    coordinator: choice('coordinator', ['group', 'one']),
    uncertaintyUs: duration('uncertainty'),
    timeoutUs: duration('txn-timeout'),
    keepVersionsUs: duration('keep-versions'),
  }
}

/** The helper processes that coordinate transactions: t0, or none if the groups do it. */
export function coordinatorIds(given: Settings): readonly EndpointId[] {
  return parseTransactionOptions(given).coordinator === 'one' ? [SINGLE_COORDINATOR] : []
}
