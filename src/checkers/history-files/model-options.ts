/** The options that refine a model of `splitbrain check`. Only `bank` and the models for transactions have any. */
import { isDecimal } from '../../util/decimal.ts'
import { TRANSACTION_KINDS, UnknownCheckOption, validateCheckOptions } from '../transactions/consistency-models.ts'
import type { TransactionKind } from '../transactions/types.ts'

export interface ModelOptions {
  readonly consistency?: readonly string[]
  readonly assume?: readonly string[]
  /** The sum of a bank's accounts. */
  readonly total?: string | number
}

export function transactionKindOf(model: string): TransactionKind | undefined {
  return TRANSACTION_KINDS.find((kind) => kind === model)
}

/** Throws UnknownCheckOption for an option that is unknown, or that the model does not take. */
export function validateModelOptions(model: string, { consistency, assume, total }: ModelOptions): void {
  if (total !== undefined && model !== 'bank') throw new UnknownCheckOption(`total is an option of bank, not of ${model}`)
  if (total !== undefined && !(isDecimal(String(total)) && Number(total) >= 0))
    throw new UnknownCheckOption(`the total must be a number from 0 up, such as 100, not ${JSON.stringify(total)}`)
  const kind = transactionKindOf(model)
  if (kind !== undefined) validateCheckOptions(kind, consistency ?? [], assume)
  else if (consistency !== undefined || assume !== undefined)
    throw new UnknownCheckOption(
      `${consistency === undefined ? 'assume' : 'consistency'} is an option of ${TRANSACTION_KINDS.join(' and ')}, not of ${model}`,
    )
}
