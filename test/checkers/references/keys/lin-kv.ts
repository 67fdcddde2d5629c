/** The reference for a strict run of Maelstrom's lin-kv, in which errors 20 and 22 and a read of null must fit the key's value. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Store } from '../generated-histories.ts'
import { possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { byKey, keyspace } from './keyspace.ts'
import { REGISTER_FAULTS, registerStore } from './register-store.ts'
import { expectedBy, textOf, type Value, valueAfter } from './values.ts'

const ABSENT = 'key-does-not-exist'
const DIFFERS = 'precondition-failed'

function linKvStore(random: Random, fault: string | null): Store {
  const refuse = (held: Value): Answer => ({ error: held === null ? ABSENT : DIFFERS })
  const register = registerStore({ kinds: ['read', 'write', 'cas'], hasNumbers: true, refuse }, random, fault)
  const answersNull = random.chance(0.5)
  return {
    ...register,
    ask(client) {
      const ask = register.ask(client)
      // The workload's cas always expects a value.
      return Array.isArray(ask.value) ? { ...ask, value: [ask.value[0] ?? 1, ask.value[1]] } : ask
    },
    apply(invoke, nowMs) {
      const answer = register.apply(invoke, nowMs)
      return invoke.f === 'read' && answer.value === null && !answersNull ? { type: 'fail', error: ABSENT } : answer
    },
  }
}

function effect(held: Value, operation: HistoryOperation): Value[] {
  const { f, outcome, invoke, completion } = operation
  const differs = f === 'cas' && expectedBy(invoke.value) !== held
  if (outcome === 'fail') {
    if (completion?.error === ABSENT) return held === null ? [held] : []
    return completion?.error !== DIFFERS || differs ? [held] : []
  }
  if (f === 'read') return outcome === 'ok' && textOf(resultOf(operation)) === held ? [held] : []
  return differs ? [] : [valueAfter(held, f, invoke.value) ?? null]
}

const isAnsweredRead = ({ f, outcome, completion }: HistoryOperation): boolean =>
  f === 'read' && (outcome === 'ok' || completion?.error === ABSENT)

export const linKv: Reference = {
  name: 'read write cas',
  faults: REGISTER_FAULTS,
  store: (random, fault) => keyspace({ read: 'read' }, random, () => linKvStore(random, fault)),
  hasExecution: (operations) => byKey(operations).every((ofKey) => possible(ofKey, null, effect)),
  lacksEvidence: (operations) => {
    const hasOnlyCas = succeeded(operations, 'cas').length > 0 && operations.every(({ f }) => f !== 'read')
    return !(hasOnlyCas || operations.some(isAnsweredRead)) || !operations.some(({ outcome }) => outcome === 'ok')
  },
}
