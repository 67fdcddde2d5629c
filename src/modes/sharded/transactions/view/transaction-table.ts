/** Merges the reports of all groups into one table of transactions, for `txns` and for the view of the shards. */
import type { ViewLine, ViewSpan } from '../../../../protocol/display-types.ts'
import { MS } from '../../../../protocol/time.ts'
import { alignColumns } from '../../../../util/aligned-columns.ts'
import { ellipsize, printable, textWidth } from '../../../../util/text-width.ts'
import { UNKNOWN } from '../../../shared/node-status-readers.ts'
import { type CommitPlan, MAX_TIMESTAMP } from '../messages.ts'
import { SINGLE_COORDINATOR } from '../settings.ts'
import { clientOf } from '../state/ended-attempts.ts'
import { type CommitProgress, type LockWaiter, MAX_REPORTED } from '../status.ts'
import type { ClusterReports } from './report-collector.ts'
import { formatWait } from './wording.ts'

const MAX_LISTED_KEYS = 3
const MAX_KEY_CELLS = 16
/** A timestamp floor that is less far ahead of the clock than this is ordinary skew, and gets no note. */
const MIN_NOTED_FLOOR_LEAD_US = 100 * MS

/** What all groups together know about one transaction, or about one plain operation that waits. */
interface Transaction {
  readonly id: string
  /** When the first attempt began, by the client's wall clock. Null if the transaction holds no lock. */
  beganUs: number | null
  /** One text for each group in which it holds locks. */
  readonly locks: string[]
  readonly preparedIn: string[]
  plan: CommitPlan | null
  commit: (CommitProgress & { readonly coordinator: string }) | null
  readonly waits: LockWaiter[]
}

/** Returns a row for each transaction, oldest first, with a line below it for each thing that it waits for. Empty if there is none. */
export function transactionTable(cluster: ClusterReports, wallMs: number | undefined): readonly ViewLine[] {
  const transactions = mergeReports(cluster)
  if (transactions.length === 0) return []
  const cells = transactions.map((each) => [
    clientOf(each.id),
    stateOf(each, cluster),
    formatAge(each, wallMs),
    each.locks.join('; ') || 'none',
  ])
  const [heading = '', ...rows] = alignColumns([['client', 'state', 'age', 'locks'], ...cells], (column) => column === 2, textWidth)
  return [
    styled(heading, 'dim'),
    ...transactions.flatMap((each, at) => [rows[at] ?? '', ...reasonsToWait(each, cluster).map((why) => styled(`  ${why}`, 'warn'))]),
  ]
}

/** Returns remarks on what the table lacks, and on timestamps that will delay later commits. */
export function tableNotes({ reports, silent }: ClusterReports): readonly ViewLine[] {
  const notes = silent.filter((site) => site !== SINGLE_COORDINATOR).map((group) => `${group} does not answer, so its locks are not listed`)
  for (const { site, counts, floorAheadUs } of reports) {
    if (Math.max(counts.open, counts.waiting, counts.decisions) > MAX_REPORTED)
      notes.push(`${site} lists only its first ${MAX_REPORTED} entries`)
    if (floorAheadUs >= MIN_NOTED_FLOOR_LEAD_US)
      notes.push(`${site}: timestamps are ${formatWait(floorAheadUs)} ahead of its clock; a strict commit waits until the clock catches up`)
  }
  return notes.map((note) => styled(note, 'dim'))
}

function mergeReports({ reports }: ClusterReports): readonly Transaction[] {
  const byId = new Map<string, Transaction>()
  const transaction = (id: string): Transaction =>
    byId.getOrInsertComputed(id, () => ({ id, beganUs: null, locks: [], preparedIn: [], plan: null, commit: null, waits: [] }))
  for (const { site, holders, waiters, commits } of reports) {
    for (const { id, age, shared, exclusive, prepared } of holders) {
      const holder = transaction(id)
      holder.beganUs = age
      const onlyRead = shared.filter((key) => !exclusive.includes(key))
      const locks = [...listKeys('write', exclusive), ...listKeys('read', onlyRead)]
      if (locks.length > 0) holder.locks.push(`${site}: ${locks.join(', ')}`)
      if (prepared === null) continue
      holder.preparedIn.push(site)
      holder.plan = prepared.plan
    }
    for (const waiter of waiters) transaction(waiter.id).waits.push(waiter)
    for (const commit of commits) transaction(commit.id).commit = { ...commit, coordinator: site }
  }
  return [...byId.values()].sort((a, b) => (a.beganUs ?? MAX_TIMESTAMP) - (b.beganUs ?? MAX_TIMESTAMP))
}

function stateOf({ commit, plan, preparedIn, waits }: Transaction, { silent }: ClusterReports): string {
  if (commit !== null && commit.outcome !== null) return typeof commit.outcome === 'number' ? 'committed' : 'aborted'
  // The vote of a group that does not answer is unknown, so the state is that in the groups that answer.
  if (plan !== null)
    return plan.participants.every((group) => preparedIn.includes(group) || silent.includes(group)) ? 'prepared' : 'preparing'
  if (commit !== null) return 'preparing'
  return waits.length > 0 ? 'waiting' : 'open'
}

function reasonsToWait(transaction: Transaction, cluster: ClusterReports): readonly string[] {
  const forLocks = transaction.waits.map(({ key, access, holders }) => {
    const clients = [...new Set(holders.map(clientOf))].join(' ')
    return clients === '' ? `waits for ${formatKey(key)}` : `waits for ${clients}, to ${access} ${formatKey(key)}`
  })
  const forCommit = whyCommitWaits(transaction, cluster)
  return forCommit === null ? forLocks : [...forLocks, forCommit]
}

function whyCommitWaits({ id, commit, plan }: Transaction, { unavailable, silent }: ClusterReports): string | null {
  const coordinator = commit?.coordinator ?? plan?.coordinator
  if (coordinator === undefined) return null
  if (unavailable.includes(coordinator))
    return `blocked: its coordinator ${coordinator} ${coordinator === SINGLE_COORDINATOR ? 'is down' : 'has no leader'}`
  if (silent.includes(coordinator)) return `blocked: its coordinator ${coordinator} does not answer`
  if (commit === null) return `waits for a decision from its coordinator ${coordinator}`
  if (commit.held !== null) return `paused by ${coordinator} at ${commit.held}; to resume it, type: go as=${clientOf(id)}`
  if (commit.commitWaitUs > 0)
    return `commit wait: ${coordinator} waits ${formatWait(commit.commitWaitUs)} more, until the timestamp has passed`
  if (commit.missing.length === 0) return `its coordinator ${coordinator} is logging the decision`
  const missing = commit.missing.join(' ')
  return `its coordinator ${coordinator} waits for ${missing} to ${commit.outcome === null ? 'vote' : 'confirm'}`
}

function formatAge({ beganUs }: Transaction, wallMs: number | undefined): string {
  if (beganUs === null || wallMs === undefined) return UNKNOWN
  return `${Math.max(0, Math.floor((wallMs - beganUs / MS) / 1_000))} s`
}

function listKeys(kind: string, keys: readonly string[]): readonly string[] {
  if (keys.length === 0) return []
  const more = keys.length > MAX_LISTED_KEYS ? ` +${keys.length - MAX_LISTED_KEYS}` : ''
  return [`${kind} ${keys.slice(0, MAX_LISTED_KEYS).map(formatKey).join(' ')}${more}`]
}

function formatKey(key: string): string {
  return ellipsize(printable(key), MAX_KEY_CELLS)
}

function styled(text: string, style: ViewSpan['style']): ViewLine {
  return [{ text, style }]
}
