import Big from 'big.js'
import { parseDecimal } from '../../util/decimal.ts'
import { plural } from '../../util/plural.ts'
import { describeOperation, describeResult, operationTimeFormatter, timeOf, titledViolation } from '../explain/violation-phrases.ts'
import { isMutation, type KeyViolation, type KvOperation } from '../linearizability/register-model.ts'

type Steps = readonly KvOperation[]

/** Finds an acknowledged append that the final read lacks. Null if another write may have replaced the value. */
export function findLostAppend(key: string, writes: Steps, steps: Steps, last: KvOperation): KeyViolation | null {
  if (last.step.kind !== 'see') return null
  const finalValue = last.step.value ?? ''
  const replacedUntil = steps.reduce((latest, { step, end, begin }) => {
    const replaces = step.kind === 'write' || step.kind === 'swap' || (step.kind === 'change' && step.by !== 'append')
    return replaces && begin < last.end ? Math.max(latest, end) : latest
  }, -1)
  for (const lost of writes) {
    if (lost.step.kind !== 'change' || lost.step.by !== 'append') continue
    if (lost.begin < replacedUntil || lost.end > last.begin || finalValue.includes(lost.step.operand)) continue
    const at = operationTimeFormatter([lost.operation, last.operation])
    const why =
      `${describeOperation(lost.operation)} was confirmed at ${at(lost.operation)} and nothing replaced the value since, but ${describeResult(last)} at ` +
      `${at(last.operation)}, without it`
    return { ...titledViolation('lost', key, why), witness: [lost, last] }
  }
  return null
}

/**
 * Detects lost adds. If all adds to a key have the same sign, the final read must reach the value of the last put, plus the adds that were
 * acknowledged between the two.
 */
export function findLostAdds(key: string, writes: Steps, steps: Steps, last: KvOperation): KeyViolation | null {
  if (last.step.kind !== 'see') return null
  const finalValue = parseDecimal(last.step.value ?? '0')
  const base = baseOfAdds(steps, last)
  if (finalValue === null || base === null) return null
  let signs = 0
  for (const amount of steps.filter(isAdd).map(amountOf)) {
    if (amount === null) return null
    signs |= amount.gt(0) ? 1 : amount.lt(0) ? 2 : 0
  }
  if (signs !== 1 && signs !== 2) return null
  const counted = writes.filter(({ begin, end }) => begin > (base.write?.end ?? -1) && end < last.begin)
  const sum = counted.reduce((total, add) => total.plus(amountOf(add) ?? 0), base.value)
  if (signs === 1 ? finalValue.gte(sum) : finalValue.lte(sum)) return null
  const since = base.write === undefined ? '' : `after ${describeOperation(base.write.operation)}, `
  const why =
    `${since}${plural(counted.length, 'confirmed add makes', 'confirmed adds make')} ${sum.toFixed()}, ` +
    `but ${describeResult(last)} at ${timeOf(last.operation)}, after all these adds`
  const witness = [base.write, counted.at(-1), last].filter((operation) => operation !== undefined)
  return { ...titledViolation('lost', key, why), witness }
}

/** Returns the number to which the last adds were added, and the write that set it. Null if the history does not determine it. */
function baseOfAdds(steps: Steps, last: KvOperation): { readonly value: Big; readonly write?: KvOperation } | null {
  const others = steps.filter((operation) => isMutation(operation) && !isAdd(operation))
  if (others.length === 0) return { value: new Big(0) }
  const write = others.reduce((latest, other) => (other.begin > latest.begin ? other : latest))
  const isLast = write.end < last.begin && others.every((other) => other === write || other.end < write.begin)
  const { step } = write
  const value = step.kind === 'write' ? parseDecimal(step.value ?? '0') : step.kind === 'swap' ? parseDecimal(step.to ?? '0') : null
  return isLast && value !== null ? { value, write } : null
}

function isAdd({ step }: KvOperation): boolean {
  return step.kind === 'change' && step.by === 'add'
}

function amountOf({ step }: KvOperation): Big | null {
  return step.kind === 'change' ? parseDecimal(step.operand) : null
}
