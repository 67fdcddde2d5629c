/** Judges whether the writes of one key give its last read. */
import { REPLAY_MISMATCH } from '../execution/replay.ts'
import { type Judgement, judgeEach } from '../judgement.ts'
import { isMutation, type KvOperation, type RegisterValue } from '../linearizability/register-model.ts'
import { textsOf, witnessOf } from '../operation-helpers.ts'
import { caseOf } from './last-read-cases.ts'
import { explainCase } from './last-read-explanation.ts'
import { asOptional, type KeyHistory, lastWritesOf } from './last-writes.ts'

export function judgeLastRead(history: KeyHistory): Judgement {
  const { steps, read } = history
  const writes = steps.filter(isMutation)
  return read.step.kind === 'see' ? judgeValue(history, writes, read.step.value) : judgeSiblings(history, writes)
}

function judgeValue(history: KeyHistory, writes: readonly KvOperation[], value: RegisterValue): Judgement {
  const last = lastWritesOf(writes, history.read, value)
  return explainCase(caseOf(writes, last, history.limits), history, writes, last)
}

/** Each sibling must have been written, and one must be the result of all writes. */
function judgeSiblings(history: KeyHistory, writes: readonly KvOperation[]): Judgement {
  const siblings = textsOf(history.read.operation.completion?.value)
  const optional = writes.map(asOptional)
  const asWritten = siblings.map((value) => judgeValue(history, optional, value))
  const asResult = siblings.map((value) => judgeValue(history, writes, value))
  const mismatch = [...asWritten, ...asResult].find(({ kind }) => kind === REPLAY_MISMATCH)
  if (mismatch !== undefined) return mismatch
  const worst = judgeEach([...asWritten, bestOf(asResult)], (judgement) => judgement)
  if (worst.verdict !== 'invalid') return worst
  // A proof for one sibling may leave out a write that another one needs.
  return { ...worst, witness: witnessOf([...writes, history.read].map(({ operation }) => operation)) }
}

function bestOf(judgements: readonly Judgement[]): Judgement {
  const firstThatIs = (wanted: Judgement['verdict']): Judgement | undefined => judgements.find(({ verdict }) => verdict === wanted)
  return firstThatIs('valid') ?? firstThatIs('unknown') ?? (judgements[0] as Judgement)
}
