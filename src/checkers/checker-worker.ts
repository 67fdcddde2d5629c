/** Worker thread that runs a checker on a history file, so that a long check does not block the lab. */
import { on } from 'node:events'
import { parentPort } from 'node:worker_threads'
import { loadHistory } from '../history/history-loader.ts'
import { assert } from '../protocol/assert.ts'
import type { CheckContext, CheckLimits, Verdict } from './checker.ts'
import type { LiveCheckOptions } from './maelstrom/live-verdict.ts'
import { checkers } from './registry.ts'

export interface CheckRequest {
  readonly path: string
  /** How many bytes of the history file to check (at least 1), for a file that is still growing. Defaults to the whole file. */
  readonly bytes?: number
  readonly checker: string
  readonly limits: CheckLimits
  readonly scene?: CheckContext
  /** Set if `checker` names a Maelstrom workload. */
  readonly workload?: LiveCheckOptions
}

/** The worker replies to each request with `begun`, and then with the verdict. */
export type CheckWorkerMessage = 'begun' | Verdict

assert(parentPort !== null, 'the check worker runs in a thread')
const port = parentPort
const post = (message: CheckWorkerMessage): void => port.postMessage(message)

/** Handles requests one at a time. An exception ends the thread and reaches the parent as an error event. */
async function serve(): Promise<void> {
  for await (const [request] of on(port, 'message')) {
    const { path, bytes, checker: name, limits, scene, workload } = request as CheckRequest
    const checker = workload === undefined ? checkers.get(name) : (await import('./maelstrom/live-verdict.ts')).liveChecker(name, workload)
    assert(checker !== undefined, `a check for an unknown checker ${name}`)
    post('begun')
    const { events, faults } = await loadHistory(path, bytes)
    post(checker.check(events, limits, faults, scene))
  }
}

void serve()
