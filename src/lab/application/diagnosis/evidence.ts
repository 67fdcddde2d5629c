/** Collects what a lab saw of an application: its requests, its connections to the servers, and its log. */

import { appIds } from '../../../application/app-spec.ts'
import { isLost, listedWrites } from '../../../checkers/application/listed-writes.ts'
import type { ApplicationExit, LogLine, ServerUse } from '../../../drivers/driver.ts'
import { type HistoryOperation, pairOperations } from '../../../history/operation-pairing.ts'
import { WRITE } from '../../../models/id-workload.ts'
import type { HttpRequestTemplate } from '../../../protocol/mode.ts'
import type { ReadOutage } from '../../run/application/read-record.ts'
import type { Run } from '../../run/run.ts'
import { unusedDatabaseOf } from '../database-use.ts'
import { lossCausesOf } from '../failover-losses.ts'

/** Replication is blamed only for writes of this long before a failover. The cure offers the same time as `rpo`. */
const REPLICATION_LAG_MS = 1_000

/** The state when a lab's last command has ended. The final checks then undo the faults, and restart the application. */
export interface LastState {
  readonly endNs: number
  readonly servers: readonly ServerUse[]
  /** The last fault as it was typed; null if there was none. */
  readonly lastFault: string | null
  /** Whether a deployed copy has acknowledged no write since its start. */
  readonly isDeploying: boolean
}

export interface Evidence extends LastState {
  readonly request: Pick<HttpRequestTemplate, 'method' | 'path'>
  /** In the order of their invocations. */
  readonly writes: readonly HistoryOperation[]
  readonly lost: readonly HistoryOperation[]
  /** Those of `lost` that a primary had, shortly before it was replaced. */
  readonly unreplicated: readonly HistoryOperation[]
  readonly doubled: readonly HistoryOperation[]
  /** The first write that was finished only after a restart of the application. */
  readonly stalled: HistoryOperation | undefined
  /** Whether the application answered the first read after `endNs`. */
  readonly servesRead: boolean
  readonly unrecoveredRead: ReadOutage | undefined
  readonly hasWorker: boolean
  /** Whether the database has transactions, whose clients take a connection from a pool for each request. */
  readonly isPooled: boolean
  readonly unusedDatabase: string | undefined
  /** When a process of the application first ended by itself. */
  readonly crashNs: number | undefined
  readonly crash: ApplicationExit | undefined
  readonly log: readonly LogLine[]
}

/** Resolves to null if no writes go through an application. */
export async function lastStateOf(run: Run): Promise<LastState | null> {
  if (run.mode.data?.http?.isApplication !== true || run.driver.applicationRecord === undefined) return null
  const isDeploying = appIds(run.settings).some((id) => run.application.supervisor.isDeploying(id))
  return { endNs: run.clock.nowNs(), lastFault: run.injected.lastFault, isDeploying, servers: await run.driver.applicationRecord.servers() }
}

export function collectEvidence(run: Run, state: LastState | null): Evidence | undefined {
  const { http, transactions } = run.mode.data ?? {}
  if (state === null || http === undefined) return undefined
  const applicationState = run.application.state
  const history = run.history.settle()
  const listed = listedWrites(history)
  const [allowedCause, recentCause] = [lossCausesOf(run), lossCausesOf(run, REPLICATION_LAG_MS)]
  const lost = listed.flatMap((one) => (isLost(one) && allowedCause(one.write) !== 'replication' ? [one.write] : []))
  const writes = pairOperations(history).filter(({ f, invoke }) => f === WRITE && invoke.about === 'own')
  const stalledNs = applicationState.stall?.witness[0]?.time
  const stalled = writes.find(({ invoke }) => invoke.time === stalledNs)
  const atStall = stalled && applicationState.firstStateAfter(stalled.invoke.time)
  const copies = appIds(run.settings)
  return {
    ...state,
    // A check within the lab has restarted the application since.
    ...(atStall !== undefined && atStall.atNs < state.endNs && { servers: atStall.servers }),
    request: http.write,
    writes,
    lost,
    unreplicated: lost.filter((write) => recentCause(write) === 'replication'),
    doubled: listed.filter(({ count }) => count > 1).map(({ write }) => write),
    stalled,
    servesRead: applicationState.firstStateAfter(state.endNs)?.servesRead === true,
    unrecoveredRead: applicationState.reads.unrecovered,
    hasWorker: http.hasWorker === true,
    isPooled: transactions !== undefined,
    unusedDatabase: unusedDatabaseOf(run),
    crashNs: run.history.recorder.faults().find(({ kind, nodes }) => kind === 'exit' && nodes.some((id) => copies.includes(id)))?.time,
    crash: applicationState.firstCrash,
    log: run.driver.applicationRecord?.log() ?? [],
  }
}
