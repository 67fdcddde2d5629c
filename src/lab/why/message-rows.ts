/** Folds messages into a few rows: one for all messages of a kind that met the same fate. */
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { FaultPeriod } from '../run/fault-periods.ts'
import { type Fate, fateOf, keyOfFate } from './message-fate.ts'
import type { RecordedMessage } from './recorded-messages.ts'

/** Messages that a process sends within this time count as sent together. */
const TOGETHER_NS = 20e6

export interface MessageRow extends Fate {
  /** When the first was sent. */
  readonly atNs: number
  /** Each sender sent to each receiver, so one of the two lists has a single id. */
  readonly from: readonly EndpointId[]
  readonly to: readonly EndpointId[]
  readonly label: string
  readonly count: number
  /** The relay's word for what it did with the first. */
  readonly fate: string
  /** The mean time that they took on their links. */
  readonly transitNs: number
  readonly isCertain: boolean
}

export function foldMessages(
  messages: readonly (RecordedMessage & { readonly isCertain: boolean })[],
  periods: readonly FaultPeriod[],
  endNs: number,
): MessageRow[] {
  const single = messages
    .toSorted((a, b) => a.time - b.time)
    .map((message): MessageRow => {
      const { time, left, from, to, label, fate, isCertain } = message
      return {
        ...fateOf(message, periods, endNs),
        atNs: time,
        from: [from],
        to: [to],
        label,
        count: 1,
        fate,
        transitNs: left - time,
        isCertain,
      }
    })
  const byLink = merge(single, ({ from, to }) => `${from} ${to}`)
  const firstOfSender = (row: MessageRow): MessageRow =>
    byLink.find(({ from, label }) => from[0] === row.from[0] && label === row.label) ?? row
  const sentWith = (row: MessageRow): MessageRow =>
    byLink.find((first) => first.from[0] === row.from[0] && first.label === row.label && isTogether(first, row, byLink)) ?? row
  const hasRetried = (row: MessageRow): boolean =>
    byLink.some(({ from, label, count }) => from[0] === row.from[0] && label === row.label && count > 1)
  // Later attempts at other nodes get a row of their own, so that the first row shows whom a process asked first.
  const roundOf = (row: MessageRow): string => {
    const first = sentWith(row)
    const isRepeated = row.count > row.to.length || (row.from.some(isClient) && hasRetried(row))
    return `from ${row.from} ${isRepeated && first !== firstOfSender(row) ? 'again' : first.atNs}`
  }
  const bySender = merge(byLink, roundOf)
  // The replies of several nodes to one also share a row, unless one of them came later or was asked for later.
  const firstReplyNs = (row: MessageRow): number => {
    const isAskedSince = (first: MessageRow): boolean =>
      byLink.some(
        ({ from, to, atNs }) => from[0] === row.to[0] && to[0] === row.from[0] && first.atNs + first.transitNs <= atNs && atNs <= row.atNs,
      )
    const isAlike = (first: MessageRow): boolean => `${first.to}` === `${row.to}` && first.label === row.label
    // A client that tries the nodes in turn gets the same answer from each, again and again.
    const isRound = row.to.some(isClient) && bySender.some((other) => isAlike(other) && other.count > 1)
    if (isRound) return (bySender.find(isAlike) ?? row).atNs
    return (bySender.find((first) => isAlike(first) && row.atNs - first.atNs <= TOGETHER_NS && !isAskedSince(first)) ?? row).atNs
  }
  return merge(bySender, (row) => (row.to.length === 1 ? `to ${row.to} ${firstReplyNs(row)}` : `row ${bySender.indexOf(row)}`))
}

/** Whether a process sent a message along with an earlier one, and not in reaction to that one's answer. */
function isTogether(first: MessageRow, later: MessageRow, all: readonly MessageRow[]): boolean {
  if (later.atNs - first.atNs > TOGETHER_NS) return false
  return !all.some(({ from, to, atNs }) => from[0] === first.to[0] && to[0] === first.from[0] && first.atNs < atNs && atNs < later.atNs)
}

/** Keeps the order of the rows, which is that of their time. */
function merge(rows: readonly MessageRow[], sideOf: (row: MessageRow) => string): MessageRow[] {
  const groups = Map.groupBy(rows, (row) => [sideOf(row), row.label, row.fate, row.isCertain, keyOfFate(row)].join('\n'))
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((first) => ({
      ...first,
      from: [...new Set(group.flatMap(({ from }) => from))],
      to: [...new Set(group.flatMap(({ to }) => to))],
      count: countOf(group),
      transitNs: group.reduce((sum, { transitNs, count }) => sum + transitNs * count, 0) / countOf(group),
    })),
  )
}

export function countOf(rows: readonly MessageRow[]): number {
  return rows.reduce((sum, { count }) => sum + count, 0)
}
