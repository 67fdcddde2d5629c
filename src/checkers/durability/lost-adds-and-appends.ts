import Big from 'big.js'
import { parseDecimal } from '../../util/decimal.ts'
import { plural } from '../../util/plural.ts'
import { describeOperation, describeResult, operationTimeFormatter, timeOf, titledViolation } from '../explain/violation-phrases.ts'
import type { KeyViolation, KvOperation } from '../linearizability/register-model.ts'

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
 * Detects lost adds. If all writes to a key are adds with the same sign, the final read must reach the sum of the adds acknowledged before
 * it.
 */
export function findLostAdds(key: string, writes: Steps, steps: Steps, last: KvOperation): KeyViolation | null {
  if (last.step.kind !== 'see') return null
  const finalValue = parseDecimal(last.step.value ?? '0')
  if (finalValue === null) return null
  let signs = 0
  for (const { step } of steps) {
    if (step.kind === 'see' || step.kind === 'see-not') continue
    if (step.kind !== 'change' || step.by !== 'add') return null
    const amount = parseDecimal(step.operand)
    if (amount === null) return null
    signs |= amount.gt(0) ? 1 : amount.lt(0) ? 2 : 0
  }
  if (signs !== 1 && signs !== 2) return null
  const counted = writes.filter(({ end }) => end < last.begin)
  const sum = counted.reduce((total, { step }) => total.plus((step.kind === 'change' ? parseDecimal(step.operand) : null) ?? 0), new Big(0))
  if (signs === 1 ? finalValue.gte(sum) : finalValue.lte(sum)) return null
  const latest = counted.at(-1)
  const why = `${plural(counted.length, 'confirmed add makes', 'confirmed adds make')} ${sum.toFixed()}, but ${describeResult(last)} at ${timeOf(last.operation)}, after all these adds`
  return { ...titledViolation('lost', key, why), witness: latest === undefined ? [last] : [latest, last] }
}
