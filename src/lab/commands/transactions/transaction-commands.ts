/** Executes `begin`, `commit`, `abort`, `go`, `pay`, `total` and `txn`, each as one client operation, and words their answers. */

import type { TransactionCommand } from '../../../language/command-ast.ts'
import type { ListStep } from '../../../models/transactions.ts'
import type { OperationResult } from '../../../protocol/machine.ts'
import type { CommandScope } from '../../context/command-context.ts'
import { type CommandOutcome, ok, Refusal, value } from '../../run/command-outcome.ts'
import { failureOutcome, invokeOperation } from '../data-commands.ts'
import { adviceWithoutTransaction, clientOfCommand, heldClients, withTransactionNote } from './open-transactions.ts'

/** What a timeout leaves open, by command. */
const AFTER_TIMEOUT: Readonly<Record<TransactionCommand['word'], string>> = {
  begin: '',
  abort: '; its locks may stay for a while',
  total: '; the sum is not known',
  commit: '; it may still commit',
  go: '; it may still commit',
  pay: '; it may still commit',
  txn: '; it may still commit',
}

/** The note of `total` lists the balances only for this many keys, so that it fits a line. */
const MAX_BALANCES_SHOWN = 6

export async function executeTransaction(scope: CommandScope, command: TransactionCommand): Promise<CommandOutcome> {
  const { word: f, data, options } = command
  const held = f === 'go' && options.as === undefined ? heldClients(scope.run) : []
  if (held.length > 1) throw new Refusal(`the commits of ${held.join(' ')} are paused. Choose which one continues, as in go as=${held[0]}`)
  const as = clientOfCommand(scope.run, command)
  const operation = { f, key: '', value: null, ...(data !== undefined && { data }) }
  const { result, timeoutMs } = await invokeOperation(scope, { ...options, as }, operation)
  const { node, facts } = result
  const note = [result.note, noteOf(f, result)].filter((part) => part !== undefined).join('; ')
  const why = result.code === 'no-transaction' ? adviceWithoutTransaction(scope.run, f, options.as) : undefined
  return withTransactionNote(scope.run, as, {
    ...(failureOutcome(scope.run.mode, why === undefined ? result : { ...result, why }, timeoutMs, AFTER_TIMEOUT[f]) ??
      successOutcome(f, result)),
    ...(node !== undefined && { node }),
    ...(facts !== undefined && { facts }),
    ...(note !== '' && { note }),
  })
}

/** Lessons compare these texts, so they hold no timestamps and no names of transactions. */
function successOutcome(f: TransactionCommand['word'], { facts, data, value: sum }: OperationResult): CommandOutcome {
  switch (f) {
    case 'begin':
      return ok(`began at ${facts?.isolation}`)
    case 'commit':
    case 'go':
      return ok(facts?.held === undefined ? 'committed' : `held at ${facts.held}`)
    case 'abort':
      return ok('aborted')
    case 'pay':
      return ok()
    case 'total':
      return value(sum ?? null)
    case 'txn': {
      const steps = (data as readonly ListStep[]).map(formatStep).join(', ')
      return { ...ok(steps), quotes: [steps] }
    }
  }
}

function formatStep([kind, key, operand]: ListStep): string {
  return kind === 'append' ? `append ${key} ${operand}` : `r ${key} [${(operand ?? []).join(' ')}]`
}

function noteOf(f: TransactionCommand['word'], { outcome, data, facts }: OperationResult): string | undefined {
  if (outcome !== 'ok') return undefined
  if (f !== 'total') return facts?.timestamp === undefined ? undefined : `timestamp ${facts.timestamp}`
  const balances = Object.entries((data as { readonly balances: Readonly<Record<string, unknown>> }).balances)
  return balances.length > MAX_BALANCES_SHOWN ? undefined : balances.map(([key, balance]) => `${key} ${balance ?? 'none'}`).join(', ')
}
