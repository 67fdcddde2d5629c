/** The options that refine a model of `splitbrain check`. */
import { isDecimal } from '../../util/decimal.ts'
import { TRANSACTION_KINDS, UnknownCheckOption, validateCheckOptions } from '../transactions/consistency-models.ts'
import type { TransactionKind } from '../transactions/types.ts'

export const NS_PER_UNIT = { ns: 1, us: 1e3, ms: 1e6, s: 1e9 } as const
export type TimeUnit = keyof typeof NS_PER_UNIT

export interface ModelOptions {
  readonly consistency?: readonly string[]
  readonly assume?: readonly string[]
  /** The sum of a bank's accounts. */
  readonly total?: string | number
  readonly timeUnit?: TimeUnit
}

export function transactionKindOf(model: string): TransactionKind | undefined {
  return TRANSACTION_KINDS.find((kind) => kind === model)
}

/** Throws UnknownCheckOption for an option that is unknown, or that the model does not take. */
export function validateModelOptions(model: string, { consistency, assume, total, timeUnit }: ModelOptions): void {
  if (timeUnit !== undefined && !Object.hasOwn(NS_PER_UNIT, timeUnit))
    throw new UnknownCheckOption(`the unit of time must be ns, us, ms or s, not ${JSON.stringify(timeUnit)}`)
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
