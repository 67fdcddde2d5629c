/** Reads keys from their groups in parallel, and follows shards that move. */
import { INITIAL_VERSION } from '../../../../models/transactions.ts'
import { groupOf } from '../../shard-map/shard-map.ts'
import type { ReadRequest, RowVersion } from '../messages.ts'
import type { ClientContext } from './client-context.ts'
import { MIGRATION_RETRY_US } from './client-timing.ts'
import type { PendingRequest } from './request-sender.ts'
import { type Steps, TransactionError } from './steps.ts'

export interface CommittedRead {
  readonly value: string | null
  readonly version: string
  readonly rowVersions?: readonly RowVersion[] | undefined
  /** The group that answered; null if the directory has no entry for the key. */
  readonly group: string | null
}

export interface ReadPlan {
  /** Whether a key without a directory entry needs one, because a lock or a timestamp floor must protect its absence. */
  readonly needsEntry: boolean
  /** Returns the fields of a request that is about to go to this group. */
  fieldsFor(group: string): Omit<ReadRequest, 'type' | 'request' | 'key'>
}

interface PendingRead {
  request: PendingRequest | null
  /** When the request was sent, or, while there is none, when the last one was refused. */
  sinceUs: number
  refusedBy: string | null
}

export function* readKeys(context: ClientContext, keys: readonly string[], plan: ReadPlan): Steps<ReadonlyMap<string, CommittedRead>> {
  const { locator, requests, timing, via } = context
  // As outside a transaction, an operation that names a key and `via` asks that server, whichever group has the key.
  const pinned = via !== undefined && keys.length === 1 && keys[0] === context.key ? groupOf(via, context.sharding.replicas) : null
  const results = new Map<string, CommittedRead>()
  const pending = new Map<string, PendingRead>()
  for (const key of keys) {
    const group = pinned ?? (yield* locator.locate(key, plan.needsEntry ? 'put' : 'get'))
    if (group === null) results.set(key, { value: null, version: INITIAL_VERSION, group })
    else pending.set(key, { request: null, sinceUs: 0, refusedBy: null })
  }

  const advance = (key: string, read: PendingRead): void => {
    const { nowUs } = context
    const reply = read.request?.reply
    if (reply?.type === 'txn-value') {
      results.set(key, { value: reply.value, version: reply.version, rowVersions: reply.rowVersions, group: read.request?.target ?? null })
      pending.delete(key)
      return
    }
    if (reply?.type === 'txn-refused') {
      if (reply.code !== 'moved' || pinned !== null) throw new TransactionError(reply.code, reply.why)
      Object.assign(read, { request: null, sinceUs: nowUs, refusedBy: read.request?.target })
      requests.waitsFor = `the shard of ${key} is on its way to another group`
      locator.refresh(key, timing.repeatUs)
    }
    const group = pinned ?? locator.groupOf(key)
    if (read.request !== null && nowUs - read.sinceUs >= timing.mapSuspectUs) locator.refresh(key, timing.mapSuspectUs)
    if (group === null || group === read.request?.target) return
    if (group === read.refusedBy && nowUs - read.sinceUs < MIGRATION_RETRY_US) return
    requests.cancel(read.request)
    read.request = requests.send(group, { type: 'txn-read', request: context.nextRequestId(), key, ...plan.fieldsFor(group) }, { via })
    read.sinceUs = nowUs
  }

  try {
    for (;;) {
      for (const [key, read] of pending) advance(key, read)
      if (pending.size === 0) return results
      if (context.isOutOfTime) recordUnread(context, [...pending.values()])
      yield* context.wait([...pending.values()].some(({ request }) => request === null) ? MIGRATION_RETRY_US : timing.mapSuspectUs)
    }
  } finally {
    for (const { request } of pending.values()) requests.cancel(request)
  }
}

function recordUnread(context: ClientContext, reads: readonly PendingRead[]): void {
  const groups = new Set(reads.flatMap(({ request }) => request?.target ?? []))
  if (groups.size === 0) context.recordTimeout({ code: 'shard-moved', waitsFor: 'the new owner of a shard' })
  else context.recordTimeout({ code: 'unread', waitsFor: `a value from ${[...groups].join(' ')}` })
}
