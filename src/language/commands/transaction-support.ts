/** Tells which parts of the transaction language a mode has, and words the refusal of the others. */

import { WHOLE_TRANSACTIONS } from '../../models/transactions.ts'
import { modesSharing } from '../../modes/mode-table.ts'
import type { Mode } from '../../protocol/mode.ts'
import { type LanguageContext, otherModeHint } from '../parse-context.ts'

/** The options that only some modes with transactions have, by command. */
const OPTIONAL_OPTIONS: ReadonlyMap<string, 'stop' | 'at'> = new Map([
  ['commit', 'stop'],
  ['get', 'at'],
])

export function hasTransactionFeature({ data: { transactions } = {} }: Mode, feature: 'strict' | 'stop' | 'at'): boolean {
  return transactions !== undefined && transactions.refused?.[feature] === undefined
}

/** Returns the error for `commit stop=`, `get at=` or `load isolation=` in a mode that lacks the option; undefined for any other option. */
export function transactionOptionRefusal(context: LanguageContext, command: string, option: string): string | undefined {
  if (command === 'load' && option === 'isolation') return transactionModesHint(context, 'isolation=')
  const feature = OPTIONAL_OPTIONS.get(command)
  if (feature !== option) return undefined
  const why = context.mode.data?.transactions?.refused?.[feature]
  if (why !== undefined) return `${option}= does not work here: ${why}`
  return otherModeHint(context, `${option}=`, (mode) => hasTransactionFeature(mode, feature))
}

/** Returns the error for a load of `pay`, `total` or `txn` in a mode without transactions; undefined for any other operation. */
export function transactionMixRefusal(context: LanguageContext, operation: string): string | undefined {
  return WHOLE_TRANSACTIONS.some((name) => name === operation) ? transactionModesHint(context, `mix=${operation}`) : undefined
}

function transactionModesHint(context: LanguageContext, word: string): string | undefined {
  return otherModeHint(context, word, ({ data: { transactions } = {} }) => transactions !== undefined, undefined, modesSharing('begin'))
}
