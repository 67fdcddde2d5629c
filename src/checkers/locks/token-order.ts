/** The quick rules for fencing tokens. The lock's model implies them, but they give the shortest proofs. */
import { describeClient } from '../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, judgeEach } from '../judgement.ts'
import type { LockStep } from './lock-steps.ts'

/** No token may be older than one that was returned before its operation was invoked. `steps` are in the order of their invocations. */
export function judgeTokenOrder(steps: readonly LockStep[]): Judgement {
  const byEnd = steps.filter(({ kind }) => kind !== 'write').sort((a, b) => a.end - b.end)
  let ended = 0
  let newest: LockStep | null = null
  for (const step of steps) {
    for (let next = byEnd[ended]; next !== undefined && next.end < step.begin; next = byEnd[++ended])
      if (next.token > (newest?.token ?? -1)) newest = next
    if (newest === null || step.token > newest.token || (step.token === newest.token && step.kind !== 'lock')) continue
    return invalid(`${describeToken(step)}, after ${describeToken(newest)}`, [newest.operation, step.operation])
  }
  return EXPLAINED
}

export function judgeUniqueTokens(steps: readonly LockStep[]): Judgement {
  const grants = steps.filter(({ kind }) => kind === 'lock')
  return judgeEach(Map.groupBy(grants, ({ token }) => token).values(), ([first, second]) => {
    if (first === undefined || second === undefined) return EXPLAINED
    const clients = `${describeClient(first.operation.invoke)} and ${describeClient(second.operation.invoke)}`
    return invalid(`the lock ${first.lock} gave the same token ${first.token} to both ${clients}`, [first.operation, second.operation])
  })
}

export function describeToken({ lock, token, kind, operation }: LockStep): string {
  const name = describeClient(operation.invoke)
  if (kind === 'write') return `${name}'s ${operation.f} of key ${operation.key} was accepted with token ${token} of the lock ${lock}`
  if (token === 0) return `the lock ${lock} told ${name} that it had never given out a token`
  return kind === 'lock'
    ? `the lock ${lock} gave token ${token} to ${name}`
    : `the lock ${lock} told ${name} that its latest token was ${token}`
}
