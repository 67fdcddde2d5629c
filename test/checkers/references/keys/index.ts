/** The references of the checks of keys, sets, counters and banks, and of `available`. */
import type { Catalog, Reference } from '../reference.ts'
import { available } from './available.ts'
import { fileBank, labBank } from './bank.ts'
import { type CounterOptions, counter } from './counter.ts'
import { linKv } from './lin-kv.ts'
import { linearizable } from './linearizable.ts'
import { mutex } from './mutex.ts'
import { nothingLost } from './nothing-lost.ts'
import type { RegisterOptions } from './register-store.ts'
import { nativeSet, textSet } from './set-stores.ts'
import { finalSet, fullSet } from './sets.ts'
import { keepingSiblings, lagging, repeating, resending } from './weak-stores.ts'

const ANY_ANSWER = ['result', 'argument', 'null'] as const

const OVERWRITES: RegisterOptions = { kinds: ['get', 'put', 'put', 'del', 'cas'] }

const APPENDS: RegisterOptions = {
  kinds: ['get', 'put', 'del', 'cas', 'append', 'append', 'append'],
  operands: { append: ['1,', '11,', '1', 'a', 'ab', 'b'] },
}

const POSITIVE_ADDS: RegisterOptions = {
  kinds: ['get', 'put', 'del', 'cas', 'add', 'add', 'add', 'add'],
  operands: { put: ['0', '7', '20'], add: ['1', '2', '5', '10'] },
}

const SIGNED_ADDS: RegisterOptions = { ...POSITIVE_ADDS, operands: { put: ['0', '7', '20'], add: ['2', '5', '-2', '-5', '-3'] } }

const EVERYTHING: RegisterOptions = {
  kinds: ['get', 'put', 'del', 'cas', 'add', 'add', 'mul', 'append'],
  operands: { add: ['1', '5', '-5'], mul: ['2', '3', '-1', '0'], append: ['1', '2', 'a'] },
}

const NOTHING_LOST = [
  nothingLost('overwrites', OVERWRITES),
  nothingLost('overwrites with siblings', OVERWRITES, keepingSiblings),
  nothingLost('appends', { ...APPENDS, answers: ANY_ANSWER }),
  nothingLost('positive adds', { ...POSITIVE_ADDS, answers: ANY_ANSWER }),
  nothingLost('adds of both signs', { ...SIGNED_ADDS, answers: ANY_ANSWER, hasNumbers: true }),
  nothingLost('everything', { ...EVERYTHING, answers: ANY_ANSWER }),
  nothingLost('appends applied twice', APPENDS, repeating),
  nothingLost('adds applied twice', SIGNED_ADDS, repeating),
  nothingLost('everything applied twice', EVERYTHING, repeating),
  nothingLost('everything with stale reads', EVERYTHING, lagging),
  nothingLost('resent writes', POSITIVE_ADDS, resending),
]

const TEXT_SETS = [
  textSet(['get', 'append', 'append']),
  textSet(['get', 'cas', 'cas']),
  textSet(['get', 'get', 'put', 'put']),
  textSet(['get', 'get', 'append', 'append', 'cas', 'put', 'del']),
]

const AMOUNTS = { add: ['1', '2', '5', '10'] }

const NATIVE_COUNTER: CounterOptions = {
  kinds: ['read', 'add', 'add'],
  operands: AMOUNTS,
  initial: '0',
  answers: ['argument'],
  hasNumbers: true,
}

const COUNTERS_ON_KEYS = [
  counter('add get', { kinds: ['get', 'add', 'add'], operands: AMOUNTS }),
  counter('resent adds', { kinds: ['get', 'add', 'add'], operands: { add: ['1'] } }, resending),
]

/** The lab's clients read a key with `get`, so only a file has several sets or counters with `read`. */
function commonChecks(isKeyless: boolean): Record<string, Reference[]> {
  const sets = [{ ...nativeSet, isKeyless }, ...TEXT_SETS]
  return {
    'nothing-lost': NOTHING_LOST,
    set: sets.map(finalSet),
    'set-full': sets.map(fullSet),
    counter: [counter('add read', { ...NATIVE_COUNTER, isKeyless }), ...COUNTERS_ON_KEYS],
    available: [available],
  }
}

const KEY_MIXES = [{ kinds: ['get', 'put', 'del'] } as const, OVERWRITES, EVERYTHING]

const KV_FILE = { refusal: 'value', ignoresAnswers: 'if all echo', isAnonymous: true } as const

const CAS_REGISTER: RegisterOptions = { kinds: ['read', 'write', 'cas'], hasNumbers: true, refuse: () => ({}) }

export const KEYS: Catalog = {
  lab: {
    ...commonChecks(true),
    linearizable: KEY_MIXES.map((mix) => linearizable({ ...mix, refusal: 'value' })),
    bank: [labBank],
  },
  file: {
    ...commonChecks(false),
    kv: [
      ...KEY_MIXES.map((mix) => linearizable({ ...mix, ...KV_FILE })),
      linearizable({ ...EVERYTHING, name: 'echoed arguments', answers: ['argument'], ...KV_FILE }),
    ],
    'kv-strings': [
      linearizable({ ...APPENDS, kinds: ['get', 'put', 'append'], initial: '', answers: ANY_ANSWER, ignoresAnswers: 'always' }),
    ],
    register: [linearizable({ kinds: ['read', 'write'], hasNumbers: true })],
    'cas-register': [linearizable(CAS_REGISTER)],
    'cas-register-strict': [linearizable({ ...CAS_REGISTER, refusal: 'mismatch' })],
    mutex: [mutex],
    bank: [fileBank],
  },
  maelstrom: {
    'lin-kv': [linKv],
  },
}
