/** Records why a server refuses a client's request, lets it wait, or answers it without a backup. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { aboutRequest, durationSetting, type ReasonDetails } from '../../../protocol/recorded-reason.ts'
import type { RefusalCode, SeenPosition } from '../../shared/client/messages.ts'
import type { ServerState } from '../server-state.ts'
import { canServe } from './lease.ts'
import type { PendingReply, PrimaryState } from './primary-volatile-state.ts'

export function explainRefusal(state: ServerState, code: RefusalCode): ReasonDetails | null {
  const { primaryState, map, id, lost } = state
  const decision = 'refuses'
  if (code === 'overloaded') return { code, decision, rule: 'too many requests are waiting there already' }
  if (code === 'stepped-down') return { code, decision: 'gives-up', rule: `it is no longer the primary in epoch ${map.epoch}` }
  if (code === 'no-lease' && primaryState !== null) return explainNoLease(state, primaryState, decision)
  if (code !== 'no-leader' || primaryState !== null) return null
  if (lost) return { code: 'lost-disk', decision, rule: 'it lost its disk, and is not the primary' }
  if (map.primary === null) return { code: 'no-primary', decision, rule: 'it knows no primary' }
  if (map.primary === id) return { code: 'no-primary', decision, rule: 'it has restarted, and the monitor has not appointed it again' }
  return { code: 'not-primary', decision, rule: `it is not the primary, and takes ${map.primary} for it` }
}

/** The reason of a server that may answer reads, but lacks an entry that the client has seen. */
export function explainLag({ log, map, id, options }: ServerState, seen: SeenPosition): ReasonDetails {
  const rule = `its log ends with entry ${log.last} of epoch ${log.lastEpoch}, and the client has seen entry ${seen.index} of epoch ${seen.term}`
  const from = map.primary === null || map.primary === id ? [] : [map.primary]
  return { code: 'behind-client', decision: 'refuses', waitsFor: 'an entry', from, rule, setting: `reads=${options.reads}` }
}

function explainNoLease({ options, monitors }: ServerState, { isConfirmed }: PrimaryState, decision: 'waits' | 'refuses'): ReasonDetails {
  const code = 'no-lease'
  if (!isConfirmed) return { code, decision, waitsFor: 'a confirmation', from: monitors, rule: 'a new primary serves only after it' }
  const setting = durationSetting('lease', options.leaseUs)
  return { code, decision, waitsFor: 'a new lease', from: monitors, rule: 'a primary serves only while its lease lasts', setting }
}

/** Called at each ping. Records a reason for the replies that have been held since an earlier one. */
export function recordHeldReplies(state: ServerState): void {
  const { primaryState, nowUs, options } = state
  if (primaryState === null) return
  for (const pending of primaryState.pending) {
    if (nowUs - pending.sinceUs < options.pingUs) return
    const details = explainHeldReply(state, primaryState, pending)
    if (details !== null) state.recordReason(aboutRequest(pending.client, pending.reply.request), details)
  }
}

function explainHeldReply(state: ServerState, primaryState: PrimaryState, { index, round }: PendingReply): ReasonDetails | null {
  const { options, map, log, id } = state
  const decision = 'waits'
  if (!canServe(state, 'answer')) return explainNoLease(state, primaryState, decision)
  if (index <= primaryState.commitIndex) {
    const from = map.backups.filter((backup) => (primaryState.followers.get(backup)?.round ?? 0) < round)
    const rule = 'without a lease, it answers a read once all backups confirm that it is still the primary'
    return from.length === 0 ? null : { code: 'awaits-confirmation', decision, from, rule, setting: 'lease=off' }
  }
  if (log.durable < index)
    return { code: 'awaits-disk', decision, waitsFor: 'its own disk', from: [id], rule: 'it answers once its log is synced' }
  const rule = `it answers once ${options.replication === 'sync' ? 'every' : 'one'} backup has its log on disk`
  const from = backupsWithout(state, primaryState, index)
  return { code: 'awaits-backup', decision, waitsFor: 'an acknowledgement', from, rule, setting: `replication=${options.replication}` }
}

/** Called with a new role map, while `followers` still has the earlier backups. A synchronous primary stops waiting for a removed one. */
export function recordRemovedBackups(state: ServerState, { followers, pending, commitIndex }: PrimaryState): void {
  const { map, options } = state
  if (options.replication !== 'sync') return
  const removed = [...followers].filter(([id, { isBackup }]) => isBackup && !map.backups.includes(id))
  for (const { client, reply, index, round } of pending) {
    const lacking = removed.filter(([, backup]) => (index > commitIndex && backup.match < index) || backup.round < round)
    if (lacking.length === 0) continue
    const from = lacking.map(([id]) => id)
    const rule = `the monitor took ${from.join(' ')} out of the backups in epoch ${map.epoch}`
    const details = { code: 'backup-removed', decision: 'goes-on', waitsFor: 'an acknowledgement', from, rule } as const
    state.recordReason(aboutRequest(client, reply.request), details)
  }
}

/** Called for each write that a semi-synchronous primary answers after it has fallen back to asynchronous replication. */
export function recordSemiSyncFallback(state: ServerState, primaryState: PrimaryState, { client, reply, index }: PendingReply): void {
  const from = backupsWithout(state, primaryState, index)
  if (state.options.replication !== 'semi' || from.length === 0 || from.length < state.map.backups.length) return
  state.recordReason(aboutRequest(client, reply.request), {
    code: 'semi-sync-fallback',
    decision: 'goes-on',
    waitsFor: 'an acknowledgement',
    from,
    rule: 'after one wait in vain, it answers alone until a backup has caught up',
    setting: durationSetting('semi-wait', state.options.semiWaitUs),
  })
}

function backupsWithout({ map }: ServerState, { followers }: PrimaryState, index: number): EndpointId[] {
  return map.backups.filter((id) => (followers.get(id)?.match ?? 0) < index)
}
