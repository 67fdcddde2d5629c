/** Tries the operations that a protocol declares and its workload never sends, such as an operator's. Call it in a run without faults. */

import type { Id } from '../protocol/public/types.ts'
import { FRESH_CLIENT } from '../sim/sim-test.ts'
import { toModeRequest } from '../user-protocol/mode.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { drawRequestOf } from '../user-protocol/rules-and-workload.ts'
import type { FinalPhase, FinalRequests } from './final-requests.ts'

/** A workload may reserve an operation for one client. */
const SAMPLED_CLIENTS = ['c1', 'c2', 'c3', 'c4', 'c5', FRESH_CLIENT]
const DRAWS_PER_CLIENT = 300

/** Yields each such operation that is answered. A refusal is an answer too, since the arguments are only drawn at random. */
export function* answeredUnsentOperations(
  program: Program,
  nodes: readonly Id[],
  requests: FinalRequests,
  phase: FinalPhase,
): Generator<string> {
  const sent = new Set(SAMPLED_CLIENTS.flatMap((client) => Array.from({ length: DRAWS_PER_CLIENT }, () => requests.draw(client).f)))
  let serial = 0
  for (const f of Object.keys(program.operations).filter((name) => !sent.has(name))) {
    const next = () => {
      const context = { client: FRESH_CLIENT, unique: `unsent-${++serial}`, random: requests.random, nodes }
      return toModeRequest(drawRequestOf(program, f, context), program)
    }
    if (requests.retry(phase, next, { isForRemark: true, acceptsCode: (code) => code !== 'unsupported' }) === null) yield f
  }
}
