/**
 * Tests that a handler's result depends only on its process's state and event, as the search assumes when it caches steps and merges
 * states. The loader proves that for most files. For the others, such as a file that imports a package, only a test is possible.
 */

import type { Id } from '../../protocol/public/types.ts'
import { seededRandom } from '../../protocol/random.ts'
import { KEEP_STATE_INSIDE, ProtocolMistake } from '../../user-protocol/protocol-errors.ts'
import { ownInstance, type Program } from '../../user-protocol/resolved-definition.ts'
import type { Transition } from './transition-types.ts'

/** The number of calls that each new instance runs. Short runs test the state after a start, and long ones find counters. */
const RUN_LENGTHS: readonly number[] = [...Array(12).fill(4), ...Array(6).fill(32), 256, 1_024]
const MAX_REVERSED_CALLS = 20_000

export interface HandlerCall {
  readonly id: Id
  /** The results that the search used. */
  readonly transitions: readonly Transition[]
  run(instance: Program): readonly Transition[]
}

export function summarize(transitions: readonly Transition[]): string {
  return JSON.stringify(
    transitions.map(({ to, sends, events, ended, violation }) => [to.id, sends.map(({ id }) => id), events, ended, violation]),
  )
}

export function hiddenStateMistake({ file }: Program, id: Id): ProtocolMistake {
  const suspect = file?.unproven ? `. Look at ${file.unproven}` : ', and use me.now and me.random'
  return new ProtocolMistake(`a handler of ${id} gave different results for the same state and event. ${KEEP_STATE_INSIDE}${suspect}`)
}

/** Repeats each process's calls on new instances of the protocol: in random orders, and then backwards. Returns null if all agree. */
export function findHiddenState(program: Program, calls: readonly HandlerCall[]): ProtocolMistake | null {
  const random = seededRandom('hidden state')
  for (const [id, own] of Map.groupBy(calls, (call) => call.id)) {
    const orders = RUN_LENGTHS.map((length) => Array.from({ length }, () => random.pick(own)))
    for (const order of [...orders, own.slice(0, MAX_REVERSED_CALLS).reverse()]) {
      const instance = ownInstance(program, id)
      if (order.some(({ run, transitions }) => summarize(run(instance)) !== summarize(transitions))) return hiddenStateMistake(program, id)
    }
  }
  return null
}
