/** A checker in a thread of its own, on the history's file: a long history must not hold up whoever asked. */
import { on } from 'node:events'
import { parentPort } from 'node:worker_threads'
import { loadHistory } from '../history/read.ts'
import { assert } from '../machine/assert.ts'
import { checkers } from './registry.ts'
import type { CheckLimits, Scene, Verdict } from './types.ts'

export interface CheckRequest {
  /** history.jsonl */
  readonly path: string
  /** Of a history that grows: so many bytes of it, one at least. All if left out. */
  readonly bytes?: number
  readonly checker: string
  readonly limits: CheckLimits
  readonly scene?: Scene
}

/** For each request: that the thread has begun with it, then the verdict. */
export type CheckWord = 'begun' | Verdict

assert(parentPort !== null, 'the check worker runs in a thread')
const port = parentPort
const say = (word: CheckWord): void => port.postMessage(word)

// One request at a time. What throws ends the thread, and whoever asked hears why.
for await (const [request] of on(port, 'message')) {
  const { path, bytes, checker: name, limits, scene } = request as CheckRequest
  const checker = checkers.get(name)
  assert(checker !== undefined, `a check for an unknown checker ${name}`)
  say('begun')
  const { events, faults } = await loadHistory(path, bytes)
  say(checker.check(events, limits, faults, scene))
}
