/** Decides whether a failover can account for the loss of a write, which is all that `app-rpo` excuses. */

import { appSpecOf } from '../../application/app-spec.ts'
import { idOf } from '../../checkers/application/listed-writes.ts'
import type { ApplicationTraffic, Failover } from '../../drivers/driver.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import type { Run } from '../run/run.ts'
import { acknowledgedWrites, confirmationsBeforeAnswer, endOf } from './database-use.ts'

/** `replication`: the old primary had the write. `unclear`: the lab cannot tell whether it had. */
export type LossCause = 'replication' | 'unclear' | 'other'

/** The end of a failover is sampled, and a reply needs time to pass the relay and the application. */
const MARGIN_NS = 250e6
/** What a write usually needs is a low percentile, since a worker or a retry can add requests. */
const USUAL_PERCENTILE = 0.1

export interface FailoverRecord {
  readonly failovers: readonly Failover[]
  readonly traffic: Pick<ApplicationTraffic, 'sendsOf'> | undefined
  readonly acknowledged: readonly HistoryOperation[]
  /** Whether a commit waits for a standby, unless the application switches that off. */
  readonly isSynchronous?: boolean
}

/** What the writes before the first failover looked like. */
interface UsualWrite {
  /** How often the primary had confirmed the id when the application answered. */
  readonly confirmations: number
  /** Whether the id can be recognised in the traffic, if only after the answer. */
  readonly isVisible: boolean
  readonly durationNs: number
}

/** Returns a function that names the cause if the write is lost. Only failovers within `withinMs` after it count; by default, `app-rpo`. */
export function lossCausesOf(run: Run, withinMs = appSpecOf(run.settings)?.rpoMs ?? null): (write: HistoryOperation) => LossCause {
  const { primaryRecord, applicationRecord } = run.driver
  if (withinMs === null || primaryRecord === undefined) return () => 'other'
  const isSynchronous = Number(run.settings['sync-standbys']) > 0
  return lossCauses(
    { failovers: primaryRecord.failovers, traffic: applicationRecord?.traffic, acknowledged: acknowledgedWrites(run), isSynchronous },
    withinMs,
  )
}

export function lossCauses(record: FailoverRecord, withinMs: number): (write: HistoryOperation) => LossCause {
  const usual = usualWriteOf(record, withinMs)
  return (write) => {
    const causes = record.failovers
      .filter(({ fromNs, toNs }) => write.invoke.time <= toNs && endOf(write) >= fromNs - withinMs * 1e6)
      .map((failover) => causeAt(failover, write, usual, record))
    return (['replication', 'unclear'] as const).find((cause) => causes.includes(cause)) ?? 'other'
  }
}

function causeAt(
  { oldPrimary, fromNs, toNs }: Failover,
  write: HistoryOperation,
  usual: UsualWrite,
  { traffic, isSynchronous }: FailoverRecord,
): LossCause {
  const sends = traffic?.sendsOf(idOf(write)) ?? []
  const confirmed = sends.filter(
    ({ server, confirmedNs }) => server === oldPrimary && confirmedNs !== null && confirmedNs <= toNs + MARGIN_NS,
  )
  // A late answer may follow the timeout of a further request that has no id, and which the application ignored.
  if (confirmed.length >= Math.max(1, usual.confirmations))
    return endOf(write) <= toNs + MARGIN_NS + usual.durationNs ? 'replication' : 'unclear'
  if (usual.confirmations > 0 || sends.length > 0) return 'other'
  // The id may still have reached the primary in another encoding, as in a job whose worker stores it as text.
  if (usual.isVisible || isSynchronous === true) return 'unclear'
  return endOf(write) <= Math.max(fromNs, toNs - MARGIN_NS) ? 'replication' : 'unclear'
}

function usualWriteOf({ failovers, traffic, acknowledged }: FailoverRecord, withinMs: number): UsualWrite {
  const firstNs = failovers[0]?.fromNs ?? 0
  const endedBy = (ns: number): readonly HistoryOperation[] => acknowledged.filter((write) => endOf(write) <= ns)
  // The writes in question should not set their own standard, but a long `app-rpo` covers all.
  const older = endedBy(firstNs - withinMs * 1e6)
  const writes = older.length > 0 ? older : endedBy(firstNs)
  const percentile = (fraction: number, measure: (write: HistoryOperation) => number): number =>
    writes.map(measure).sort((a, b) => a - b)[Math.floor(writes.length * fraction)] ?? 0
  return {
    confirmations: percentile(USUAL_PERCENTILE, (write) => confirmationsBeforeAnswer(write, traffic)),
    isVisible: percentile(0.5, (write) => traffic?.sendsOf(idOf(write)).length ?? 0) > 0,
    durationNs: percentile(1 - USUAL_PERCENTILE, (write) => endOf(write) - write.invoke.time),
  }
}
