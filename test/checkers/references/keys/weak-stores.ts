/** Stores that are not linearizable but lose nothing. Each wraps a store of one key. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Store } from '../generated-histories.ts'
import { READS, WRITES } from './values.ts'

export type Weakening = (store: Store, random: Random) => Store

const isOk = ({ type = 'ok' }: Answer): boolean => type === 'ok'

/** Applies some writes twice before their answer. */
export const repeating: Weakening = (store, random) => ({
  ...store,
  apply(invoke, nowMs) {
    const answer = store.apply(invoke, nowMs)
    if (WRITES.includes(invoke.f) && isOk(answer) && random.chance(0.3)) store.apply(invoke, nowMs)
    return answer
  },
})

/** Acknowledges some adds as sent with `rpc=at-least-once`, and applies their copies at later moments. */
export const resending: Weakening = (store, random) => {
  const resent = new Set<HistoryEvent>()
  return {
    ...store,
    apply(invoke, nowMs) {
      if (resent.size > 0 && random.chance(0.4)) store.apply(random.pick([...resent]), nowMs)
      const answer = store.apply(invoke, nowMs)
      if (invoke.f !== 'add' || !isOk(answer) || random.chance(0.6)) return answer
      return {
        ...answer,
        // Only a write whose history shows the fact may have copies. The harness reads this field if it records the answer.
        get facts() {
          resent.add(invoke)
          return { copies: 3 }
        },
      }
    },
  }
}

/** Lets `answerRead` replace the answer of each read, given the values that the key has had. */
function withPast(store: Store, answerRead: (now: Answer, past: readonly unknown[], invoke: HistoryEvent) => Answer): Store {
  const past: unknown[] = []
  return {
    ...store,
    apply(invoke, nowMs) {
      past.push(store.apply({ ...invoke, f: 'get', value: null }, nowMs).value)
      const answer = store.apply(invoke, nowMs)
      return READS.includes(invoke.f) ? answerRead(answer, past, invoke) : answer
    },
  }
}

/** Serves any earlier value, except to the final read. */
export const lagging: Weakening = (store, random) => withPast(store, (now, past, { final }) => (final ? now : { value: random.pick(past) }))

/** Returns an overwritten value beside the current one in some reads. */
export const keepingSiblings: Weakening = (store, random) =>
  withPast(store, (now, past) => {
    const siblings = new Set([now.value, random.pick(past)])
    return siblings.size === 2 && !siblings.has(null) ? { value: [...siblings].sort() } : now
  })
