/** References for linearizability (Herlihy and Wing, 1990) of registers and of keys. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Ask, Store } from '../generated-histories.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { byKey, keyspace, type Operations } from './keyspace.ts'
import { REGISTER_FAULTS, type RegisterOptions, registerStore } from './register-store.ts'
import { expectedBy, isNumber, READS, textOf, UPDATES, type Value, valueAfter, WRITES } from './values.ts'

interface Rules extends RegisterOptions {
  readonly name?: string
  /** Whether the entries name no client. A history that does is taken for a lab's. */
  readonly isAnonymous?: boolean
  /** What a failed cas proves: the value that it reports, or only that the value was not the expected one. Default: nothing. */
  readonly refusal?: 'value' | 'mismatch'
  /** When the answers of `add`, `mul` and `append` prove nothing. Default: never. */
  readonly ignoresAnswers?: 'always' | 'if all echo'
}

const echoes = (update: HistoryOperation): boolean => textOf(resultOf(update)) === textOf(update.invoke.value)

/** The operations whose answer is the value of their key. */
function showingValue(operations: Operations, { ignoresAnswers }: Rules): Operations {
  const reads = succeeded(operations, ...READS)
  const updates = succeeded(operations, ...UPDATES)
  const areIgnored = ignoresAnswers === 'always' || (ignoresAnswers === 'if all echo' && updates.every(echoes))
  return areIgnored ? reads : [...reads, ...updates]
}

/** The failed operations that tell something about the value. */
function refusals(operations: Operations, { refusal }: Rules): Operations {
  const failed = operations.filter(({ f, outcome }) => f === 'cas' && outcome === 'fail')
  return failed.filter(({ completion }) => refusal === 'mismatch' || (refusal === 'value' && completion?.was !== undefined))
}

function hasExecution(operations: Operations, rules: Rules): boolean {
  const showing = showingValue(operations, rules)
  const effect = (held: Value, operation: HistoryOperation): Value[] => {
    const { f, outcome, invoke, completion } = operation
    const differs = f === 'cas' && expectedBy(invoke.value) !== held
    if (outcome === 'fail') return differs && (rules.refusal === 'mismatch' || completion?.was === held) ? [held] : []
    const after = valueAfter(held, f, invoke.value)
    if (differs || after === undefined) return []
    if (!showing.includes(operation)) return [after]
    const shown = textOf(resultOf(operation))
    // An `add` or `mul` specifies a number and not its spelling. Later reads must return the spelling that it answered.
    const isSameNumber = (f === 'add' || f === 'mul') && shown !== null && isNumber(shown) && String(BigInt(shown)) === after
    return shown === after || isSameNumber ? [shown] : []
  }
  const judged = new Set([...attempted(operations, ...WRITES), ...showing, ...refusals(operations, rules)])
  return byKey([...judged]).every((ofKey) => possible(ofKey, rules.initial ?? null, effect))
}

/** Writes alone fit any order, and a history without an answer shows nothing. A refused cas is an answer. */
function lacksEvidence(operations: Operations, rules: Rules): boolean {
  if (!operations.some(({ f, outcome }) => outcome === 'ok' || (outcome === 'fail' && f === 'cas'))) return true
  // An answer that is both the argument and the new value is taken for the new value.
  const { ignoresAnswers, ...answering } = rules
  if (ignoresAnswers === 'if all echo' && hasExecution(operations, answering)) return lacksEvidence(operations, answering)
  const observations = [...showingValue(operations, rules), ...succeeded(operations, 'cas'), ...refusals(operations, rules)]
  const everyWriteFailed = attempted(operations, ...WRITES).length === 0 && operations.some(({ f }) => WRITES.includes(f))
  return observations.length === 0 && !everyWriteFailed
}

/**
 * The manual makes `kv` unknown if the updates echo their arguments, and no read shows a value that only an update can have made. A store
 * that echoes and a store that drops its updates then write the same history.
 */
function mayHaveDroppedUpdates(operations: Operations, rules: Rules): boolean {
  const { ignoresAnswers, ...answering } = rules
  if (ignoresAnswers !== 'if all echo' || !hasExecution(operations, rules) || hasExecution(operations, answering)) return false
  return byKey(operations).every((ofKey) => {
    const named = [null, ...ofKey.flatMap(({ invoke }) => invoke.value).map(textOf)]
    return succeeded(ofKey, ...READS).every((read) => named.includes(textOf(resultOf(read))))
  })
}

function withoutClients(store: Store): Store {
  const unnamed = (ask: Ask): Ask => ({ ...ask, ...({ client: undefined } as object) })
  return { ...store, last: (store.last ?? []).map(unnamed), ask: (client) => unnamed(store.ask(client)) }
}

export function linearizable(rules: Rules): Reference {
  return {
    name: rules.name ?? [...new Set(rules.kinds)].join(' '),
    faults: REGISTER_FAULTS,
    store(random, fault) {
      const store = keyspace({ read: rules.kinds[0] }, random, () => registerStore(rules, random, fault))
      return rules.isAnonymous ? withoutClients(store) : store
    },
    hasExecution: (operations) => hasExecution(operations, rules),
    lacksEvidence: (operations) => lacksEvidence(operations, rules),
    mayBeUnknown: (operations) => mayHaveDroppedUpdates(operations, rules),
  }
}
