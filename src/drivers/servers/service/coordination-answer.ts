/** Reads the answers of a user's client program to the operations of locks, queues and transactions. */
import type { ListStep } from '../../../models/transactions.ts'
import type { Json } from '../../../util/exact-json.ts'
import type { Outcome } from '../types.ts'

type Answer = Readonly<Record<string, unknown>>

/** The errors by which a healthy service refuses an operation, with their explanations. */
export const REFUSALS: ReadonlyMap<unknown, string> = new Map([
  ['held', 'another client holds the lock'],
  ['not-held', 'this client does not hold the lock'],
  ['old-token', 'that is not the newest token of the lock'],
  ['old-receipt', 'the job is already done, or was delivered again'],
])

/** Reads an `ok` answer. Returns a phrase that says how it breaks the protocol, or null if `f` is none of these operations. */
export function parseCoordinationAnswer(
  f: string,
  answer: Answer,
  asked: Json | undefined,
  mayOmitReceipt = false,
): Outcome | string | null {
  const { token, value, receipt } = answer
  switch (f) {
    case 'lock':
    case 'renew':
    case 'unlock':
      if (!isCount(token) || token === 0) return `answered "${f}" without the "token" of the lease, a whole number from 1`
      return { outcome: 'ok', ...(f !== 'unlock' && { value: `token ${token}` }), facts: { token } }
    case 'holder':
      if (!isCount(token) || (value !== null && typeof value !== 'string'))
        return 'answered "holder" without a "value" (the client, or null) and the newest "token" (0 if there was none)'
      if (value === null) return { outcome: 'ok', value: 'none', facts: { token } }
      return { outcome: 'ok', value: `${value}, token ${token}`, facts: { token, holder: value } }
    case 'take':
      if (value === null) return { outcome: 'ok', value: 'none' }
      if (typeof value === 'string' && mayOmitReceipt) return { outcome: 'ok', facts: { text: value } }
      if (typeof value !== 'string' || (typeof receipt !== 'string' && !isCount(receipt)))
        return 'answered "take" without a "value" (the text of the job, or null) and its "receipt" (a string)'
      return { outcome: 'ok', facts: { text: value, receipt: String(receipt) } }
    case 'queue':
      if (!isCount(value)) return 'answered "queue" without a "value" that is the number of jobs that are not done'
      return { outcome: 'ok', value: `${value} ${value === 1 ? 'job' : 'jobs'}`, facts: { jobs: value } }
    case 'txn':
      if (!repeatsSteps(value, asked as readonly ListStep[]))
        return 'answered "txn" without a "value" that repeats its steps, with a list of whole numbers in each read'
      return { outcome: 'ok', data: value.map(([kind, key, result]) => [kind, key, result ?? []]) as Json }
    default:
      return null
  }
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0
}

/** A read may answer null for a list that does not exist yet. */
function repeatsSteps(answered: unknown, asked: readonly ListStep[]): answered is readonly ListStep[] {
  if (!Array.isArray(answered) || answered.length !== asked.length) return false
  return asked.every(([kind, key, element], at) => {
    const step: unknown = answered[at]
    if (!Array.isArray(step) || step[0] !== kind || step[1] !== key) return false
    return kind === 'append' ? step[2] === element : step[2] === null || (Array.isArray(step[2]) && step[2].every(Number.isSafeInteger))
  })
}
