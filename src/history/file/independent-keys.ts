import { BadHistory } from '../bad-history.ts'
import type { Draft, Drafts } from './in-order.ts'
import { keyId, showKeyId } from './keys.ts'

/** What is asked without a value of its own. */
const ASKS: ReadonlySet<string> = new Set(['read', 'get', 'dequeue', 'drain', 'acquire', 'release'])

type Pair = readonly [key: unknown, value: unknown]

/**
 * Jepsen tests many keys at once by values that are `[key, value]`. A question that has no value, and yet asks with `[key, null]`, shows it; where every
 * question is such a pair, the key is taken out of it, and out of the answers.
 */
export function keysFromValues(drafts: Drafts, file: string): void {
  const { events, lines } = drafts
  const bare = events.findIndex((event) => isBareQuestion(event))
  if (bare === -1) return
  const other = events.findIndex(({ type, key, value }) => type === 'invoke' && (key !== null || !isPair(value)))
  if (other !== -1) {
    if (!answersArePairs(events)) return
    throw new BadHistory(lines[other] ?? 0, `the value must be [key, value], as on line ${lines[bare]}`, file)
  }
  const pending = new Map<number, Draft>()
  for (const [at, event] of events.entries()) {
    if (event.type === 'invoke') {
      pending.set(event.process, event)
      if (isPair(event.value)) take(event, event.value)
      continue
    }
    const question = pending.get(event.process)
    // An answer without a question is refused where operations are paired.
    if (question === undefined) continue
    pending.delete(event.process)
    if (isPair(event.value) && keyId(event.value[0]) === question.key) take(event, event.value)
    else if (event.type === 'ok' && ASKS.has(event.f))
      throw new BadHistory(lines[at] ?? 0, `the value must be [key, value] with the key ${showKeyId(question.key)}, as it was asked`, file)
    else Object.assign(event, { key: question.key, value: question.value })
  }
}

/** An answer need not repeat the key of its question: what is judged key by key would miss it there. */
export function keysFromQuestions({ events }: Drafts): void {
  if (events.every(({ key }) => key === null)) return
  const asked = new Map<number, string | null>()
  for (const event of events) {
    if (event.type === 'invoke') asked.set(event.process, event.key)
    else event.key ??= asked.get(event.process) ?? null
  }
}

function isPair(value: unknown): value is Pair {
  return Array.isArray(value) && value.length === 2 && value[0] !== null
}

function isBareQuestion({ type, f, key, value }: Draft): boolean {
  return type === 'invoke' && key === null && ASKS.has(f) && isPair(value) && value[1] === null
}

/** The answer to `[key, null]` has the key as well. */
function answersArePairs(events: readonly Draft[]): boolean {
  const asked = new Map<number, string | null>()
  for (const event of events) {
    if (isBareQuestion(event)) asked.set(event.process, keyId((event.value as Pair)[0]))
    else if (event.type === 'ok' && isPair(event.value) && asked.get(event.process) === keyId(event.value[0])) return true
    else asked.delete(event.process)
  }
  return false
}

function take(event: Draft, [key, value]: Pair): void {
  event.key = keyId(key)
  event.value = value
}
