/** Draws the locks, the votes and the decisions of the oldest open transactions, or else of those that ended last. */
import type { Picture, PictureArrow, PictureItem, PictureRow } from '../../../../protocol/public/types.ts'
import { plural } from '../../../../util/plural.ts'
import { truncate } from '../../../shared/value-truncation.ts'
import type { CommitPlan, Outcome } from '../messages.ts'
import { clientOf } from '../state/ended-attempts.ts'
import type { TransactionActivity } from './activity.ts'

const MAX_TRANSACTIONS = 2
const MAX_KEY_LENGTH = 12

/** A group, or t0. */
export interface PicturedSite extends TransactionActivity {
  readonly name: string
  readonly isUp: boolean
}

interface Transaction {
  readonly id: string
  readonly plan: CommitPlan | undefined
  readonly outcome: Outcome | null
  /** The groups that have voted yes. */
  readonly voters: readonly string[]
  /** The groups in which it holds locks. */
  readonly locked: readonly string[]
  readonly participants: readonly string[]
  readonly isCoordinatorDown: boolean
}

/** Returns null before the first transaction. The ends of the arrows are sites. */
export function transactionPicture(sites: readonly PicturedSite[]): Pick<Picture, 'caption' | 'arrows' | 'panels'> | null {
  const transactions = shownIds(sites).map((id) => transactionOf(id, sites))
  const main = transactions.find(({ plan }) => plan !== undefined) ?? transactions[0]
  if (main === undefined) return null
  const isInvolved = (name: string): boolean => transactions.some(({ participants }) => participants.includes(name))
  const groups = sites.filter(({ name, waiters }) => isInvolved(name) || waiters.length > 0)
  const rows = transactions.map((one) => ({
    label: clientOf(one.id),
    items: [...groups.map((group) => voteOf(one, group)), decisionOf(one)],
  }))
  return {
    caption: captionOf(main, sites),
    arrows: arrowsOf(main),
    panels: [
      { title: 'Votes', columns: [...groups.map(({ name }) => name), 'decision'], rows },
      { title: 'Locks', rows: groups.map(lockRow) },
    ],
  }
}

/** Returns at most one attempt of each client. */
function shownIds(sites: readonly PicturedSite[]): readonly string[] {
  const open = sites.flatMap(({ holders }) => holders).sort((a, b) => a.age - b.age)
  const ended = sites.flatMap(({ finished }) => finished.toReversed()).sort((a, b) => b.age - a.age)
  const ids = (open.length > 0 ? open : ended).map(({ id }) => id)
  return ids.filter((id, at) => ids.findIndex((other) => clientOf(other) === clientOf(id)) === at).slice(0, MAX_TRANSACTIONS)
}

function transactionOf(id: string, sites: readonly PicturedSite[]): Transaction {
  const isOwn = (other: { readonly id: string }): boolean => other.id === id
  const parts = sites.flatMap(({ name, holders, finished }) =>
    [...holders, ...finished].filter(isOwn).map(({ prepared }) => ({ name, prepared })),
  )
  const prepared = parts.filter((part) => part.prepared !== null)
  const plan = prepared[0]?.prepared?.plan
  const known = sites.flatMap(({ commits, finished }) => [...commits, ...finished]).filter(isOwn)
  const outcome = known.find((one) => one.outcome !== null)?.outcome ?? null
  const participants = plan?.participants ?? parts.map(({ name }) => name)
  return {
    id,
    plan,
    outcome,
    participants,
    // A commit needs all votes, also those of groups that no longer report the transaction.
    voters: typeof outcome === 'number' ? participants : prepared.map(({ name }) => name),
    locked: sites.filter(({ holders }) => holders.some(isOwn)).map(({ name }) => name),
    isCoordinatorDown: sites.some(({ name, isUp }) => name === plan?.coordinator && !isUp),
  }
}

function voteOf({ voters, participants, outcome }: Transaction, { name, isUp }: PicturedSite): PictureItem | null {
  if (voters.includes(name)) return { text: 'yes', style: 'good' }
  return participants.includes(name) && outcome === null ? { text: isUp ? 'not yet' : 'unknown', tentative: true } : null
}

function decisionOf({ outcome, isCoordinatorDown }: Transaction): PictureItem {
  if (outcome === null)
    return isCoordinatorDown ? { text: 'unknown', style: 'warn', tentative: true } : { text: 'not yet', tentative: true }
  if (typeof outcome === 'number') return { text: 'commit', style: 'good' }
  return { text: outcome === 'aborted' ? 'abort' : `abort: ${outcome}`, style: 'bad' }
}

function lockRow({ name, isUp, holders, waiters }: PicturedSite): PictureRow {
  const phrase = (id: string, verb: string, key: string): string => `${clientOf(id)} ${verb} ${truncate(key, MAX_KEY_LENGTH)}`
  const items: PictureItem[] = [
    ...holders.flatMap(({ id, shared, exclusive }) => [
      ...exclusive.map((key): PictureItem => ({ text: phrase(id, 'writes', key), style: 'strong' })),
      ...shared.map((key) => phrase(id, 'reads', key)),
    ]),
    ...waiters.map(({ id, key }): PictureItem => ({ text: phrase(id, 'waits for', key), style: 'warn', tentative: true })),
  ]
  return { label: name, items, note: !isUp ? 'no leader' : items.length === 0 ? 'none' : undefined }
}

function arrowsOf({ plan, outcome, voters, locked }: Transaction): readonly PictureArrow[] {
  if (plan === undefined) return []
  if (outcome === null) return voters.map((from) => ({ from, to: plan.coordinator, label: 'yes' }))
  const label = typeof outcome === 'number' ? 'commit' : 'abort'
  return voters.map((to) => ({ from: plan.coordinator, to, label, style: locked.includes(to) ? 'strong' : 'dim' }))
}

function captionOf({ id, plan, outcome, voters, locked, isCoordinatorDown }: Transaction, sites: readonly PicturedSite[]): string {
  const client = clientOf(id)
  if (outcome !== null) {
    const ending = typeof outcome === 'number' ? 'committed' : 'aborted'
    return `The transaction of ${client} is ${ending}${locked.length > 0 ? ', but still holds locks' : ''}.`
  }
  if (isCoordinatorDown) return `The coordinator ${plan?.coordinator} is down, and the transaction of ${client} is not finished.`
  const waits = sites.flatMap(({ waiters }) =>
    waiters.flatMap((one) => one.holders.map((holder) => `${clientOf(one.id)} waits for a lock of ${clientOf(holder)}.`)),
  )
  if (waits.length > 0) return [...new Set(waits)].slice(0, MAX_TRANSACTIONS).join(' ')
  if (plan === undefined) return `The transaction of ${client} holds locks. No group has voted yet.`
  return `${voters.length} of ${plural(plan.participants.length, 'group')} voted yes for ${client}. The coordinator ${plan.coordinator} has not decided yet.`
}
