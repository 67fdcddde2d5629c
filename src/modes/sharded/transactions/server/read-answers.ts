/** Builds the answer to a transaction's read from a group's versions. */
import { INITIAL_VERSION } from '../../../../models/transactions.ts'
import { formatFragmentScan } from '../../tables/fragment-scanner.ts'
import { isFragmentScanKey } from '../../tables/rows/row-keys.ts'
import { ABORT_EXPLANATIONS, type AbortReason, type ReadRequest, type RowVersion, type TransactionReply } from '../messages.ts'
import type { Version, VersionStore } from '../state/version-store.ts'

export function answerRead(versions: VersionStore, read: ReadRequest): TransactionReply {
  const { request, key, at } = read
  const versionOf = (name: string): Version | null => (at === undefined ? versions.newest(name) : versions.at(name, at))
  const tooOld = {
    type: 'txn-refused',
    request,
    code: 'too-old',
    why: `the version of ${key} at that timestamp cannot be read, because it is no longer stored. Use a newer timestamp`,
  } as const
  // For a scan key this tests the horizon, before which a row may have been deleted without a trace.
  const version = versionOf(key)
  if (version === null) return tooOld
  if (!isFragmentScanKey(key)) return { type: 'txn-value', request, value: version.value, version: version.writer }
  const rows: [string, string][] = []
  const rowVersions: RowVersion[] = []
  for (const name of versions.keysWithPrefix(key)) {
    const row = versionOf(name)
    if (row === null) return tooOld
    if (row.value === null) continue
    rows.push([name, row.value])
    rowVersions.push([name.slice(key.length), row.writer])
  }
  const { value, why } = formatFragmentScan(key, rows)
  if (why !== undefined) return { type: 'txn-refused', request, code: 'too-many-rows', why }
  return { type: 'txn-value', request, value, version: INITIAL_VERSION, rowVersions }
}

export function refuseAsMoved({ request, key }: ReadRequest): TransactionReply {
  return { type: 'txn-refused', request, code: 'moved', why: `this group does not have the shard of ${key}` }
}

export function refuseAsFuture({ request }: ReadRequest): TransactionReply {
  return { type: 'txn-refused', request, code: 'future', why: 'that timestamp is in the future; use one that a commit has printed' }
}

/** The code `moved` would tell the client that its attempt is intact, so an abort by a move is reported as a conflict. */
export function refuseAsAborted({ request }: ReadRequest, reason: AbortReason): TransactionReply {
  return { type: 'txn-refused', request, code: reason === 'moved' ? 'conflict' : reason, why: ABORT_EXPLANATIONS[reason] }
}
