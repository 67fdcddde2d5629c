/** The drain of watches: each client that has not yet seen the last acknowledged change of its keys asks its watch again. */
import { dataOperations } from '../../checkers/operation-helpers.ts'
import { nextRevisionOf, recordedWatches, recordedWrites } from '../../checkers/watches/recorded-watches.ts'
import type { EventColumns } from '../../history/event-columns.ts'
import { WATCH } from '../../models/watches.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Run } from '../run/run.ts'

const REQUEST_TIMEOUT_MS = 5_000
/** Shorter than the second within which `available` wants an answer. */
const POLL_WAIT = '500ms'
const CATCH_UP_MS = 10_000
const PAUSE_MS = 100

export interface OpenWatch {
  readonly client: EndpointId
  readonly prefix: string
}

/** Returns the watches that have not ended, and have not reached the newest acknowledged change of their keys. */
export function laggingWatches(history: EventColumns): readonly OpenWatch[] {
  const { operations } = dataOperations([...history])
  const writes = recordedWrites(operations)
  return recordedWatches(operations).flatMap((watch) => {
    const { prefix, compaction, opening } = watch
    const { client } = opening.invoke
    const isBehind = writes.some(({ key, revision = 0 }) => revision >= nextRevisionOf(watch) && key.startsWith(prefix))
    return isBehind && compaction === null && client !== undefined ? [{ client, prefix }] : []
  })
}

/** Returns a clause for each watch that is still behind. A server may delay events without bound, so that is no violation. */
export async function drainWatches(run: Run, watches: readonly OpenWatch[]): Promise<readonly string[]> {
  const { clock, ending, options } = run
  const endNs = clock.nowNs() + CATCH_UP_MS * options.patience * 1e6
  const poll = ({ client, prefix }: OpenWatch): Promise<unknown> =>
    run.operate(client, { f: WATCH, key: prefix, value: POLL_WAIT, timeoutMs: REQUEST_TIMEOUT_MS * options.patience })
  let lagging = watches
  while (lagging.length > 0 && !ending.aborted && clock.nowNs() < endNs) {
    await Promise.all(lagging.map(poll))
    lagging = laggingWatches(run.history.settle())
    if (lagging.length > 0) await clock.delay(PAUSE_MS, ending)
  }
  return lagging.map(({ client, prefix }) => `${client}'s watch of ${prefix} did not deliver the last changes in time`)
}
