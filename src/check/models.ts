import { ownStores } from '../modes/own-stores.ts'
import { availability, available } from './availability.ts'
import { bank } from './bank.ts'
import { counter } from './counter.ts'
import { eachKey } from './each-key.ts'
import { FREE, type KvSemantics } from './kv-steps.ts'
import { checkLinearizable } from './linearizable.ts'
import { locks } from './locks.ts'
import { nothingLost } from './nothing-lost.ts'
import { checkerOf } from './own-store.ts'
import { askedStore, ofKeys } from './part.ts'
import { queue } from './queue.ts'
import { sessions } from './sessions.ts'
import { set } from './set.ts'
import { setFull } from './set-full.ts'
import { staleness } from './staleness.ts'
import { checkStore } from './stores-of-others.ts'
import type { Checker } from './types.ts'
import { versions } from './versions.ts'

/** What a history file may be checked against: `splitbrain check HISTORY.jsonl --model NAME`. */
export const models: ReadonlyMap<string, Checker> = new Map(
  [
    ofKeys({
      name: 'kv',
      help: "linearizable, as the lab's own store: get put del cas add mul append; absent at first",
      values: 'register',
      check: checkStore,
    }),
    model('kv-strings', 'linearizable get put append on text; "" at first, appends answer nothing', {
      initial: '',
      answers: false,
      refusedCas: 'none',
    }),
    model('register', 'linearizable read write, one value; null at first', { initial: null, answers: false, refusedCas: 'none' }),
    model('cas-register', 'as register with cas; a failed cas says nothing', { initial: null, answers: false, refusedCas: 'none' }),
    model('cas-register-strict', 'as cas-register, but a failed cas met another value', {
      initial: null,
      answers: false,
      refusedCas: 'mismatch',
    }),
    model('mutex', 'linearizable acquire release; free at first', { initial: FREE, answers: false, refusedCas: 'none' }),
    ...[nothingLost, versions, sessions, staleness].map((one) => ofKeys({ ...one, values: 'siblings' })),
    ...[set, setFull].map((one) => ofKeys(eachKey({ ...one, values: 'set' }))),
    ofKeys(eachKey(counter)),
    queuesOfFile(),
    eachKey(bank),
    availability,
    available,
    locks,
    ...ownStores.map(checkerOf),
  ].map((checker) => [checker.name, checker]),
)

/** The lab's own queues are judged as in the lab, where the checker parts them by their keys itself. */
function queuesOfFile(): Checker {
  const ofOthers = eachKey(queue)
  return {
    ...queue,
    values: 'queue',
    check: (history, ...more) => (history.some(({ f }) => askedStore(f) === 'queues') ? queue : ofOthers).check(history, ...more),
  }
}

function model(name: string, help: string, semantics: KvSemantics): Checker {
  return { name, help, values: 'register', check: (history, limits) => checkLinearizable(history, limits, semantics) }
}
