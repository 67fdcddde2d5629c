/** At-most-once delivery of the default client's writes. A session is on disk with the effects of its request, in the same record. */
import { PROBE } from '../../protocol/endpoint-ids.ts'
import type { Id, Op } from '../../protocol/public/types.ts'
import type { RuntimeMessage } from './default-client.ts'
import { copyPlain } from './plain-data.ts'
import type { Session } from './process-state.ts'
import type { Program } from './program.ts'

type Sessions = Record<Id, Session>

/** Returns whether the handler gets the request, or the stored answer for a repeat. */
export function admit(program: Program, sessions: Sessions, { id, client, seq, f }: Op, attempt: number): boolean | RuntimeMessage {
  if (!program.filtersRepeats || client === PROBE || program.operations[f]?.readOnly === true) return true
  const known = sessions[client]
  if (known !== undefined && seq <= known.seq) {
    if (seq < known.seq) return false
    // Only a redirect leaves the operation undone here, so only then may a later attempt begin afresh.
    const isAfresh = attempt > known.attempt && known.answer?.type === '$redirect'
    if (!isAfresh) return attempt >= known.attempt && known.answer !== null && copyPlain(known.answer, 'the answer')
  }
  sessions[client] = { id, seq, attempt, answer: null }
  return true
}

/** Stores an answer for repeats. Returns false for a redirect of a write that has ended here, which the client would repeat elsewhere. */
export function recordAnswer(sessions: Sessions, client: Id, answer: Exclude<RuntimeMessage, { type: '$request' }>): boolean {
  const session = sessions[client]
  if (session?.id !== answer.id) return true
  if (session.answer?.type === '$reply') return answer.type === '$reply'
  session.answer = answer
  return true
}
