/** Chooses, among the reasons that the processes recorded, the few that an explanation quotes. */
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { describeReason, type RecordedReason, type TimedReason } from '../../protocol/recorded-reason.ts'
import { listIds } from './wording.ts'

const MAX_QUOTES = 3
/** The decisions that say most about an outcome come first. */
const PRECEDENCE: readonly RecordedReason['decision'][] = ['gives-up', 'goes-on', 'waits', 'refuses']
/** With these codes, a server only refers the client to the one that is in charge. */
const REFERRAL_CODES: readonly string[] = ['not-leader', 'not-primary']
/** With these codes, a client only says that no server has served it, which the rows show. */
const UNSERVED_CODES: readonly string[] = ['unanswered', 'refused']

export interface QuotedReason {
  /** The processes that gave this same reason. */
  readonly nodes: readonly EndpointId[]
  readonly reason: RecordedReason
}

/** What the messages of a request show about the processes that gave reasons. */
export interface RequestPath {
  /** The servers that an attempt of the client reached. */
  readonly reached: readonly EndpointId[]
  /** The processes that had a fault. Of two reasons of one kind, theirs comes first. */
  readonly faulty?: readonly EndpointId[]
  /** The server whose refusal ended the request. */
  readonly refusedBy?: EndpointId | undefined
}

/**
 * Takes each process's last reason for each kind of decision, and puts the deciding ones first. A process that gave up has said what it
 * waited for.
 */
export function chooseQuotes(reasons: readonly TimedReason[], path: RequestPath = { reached: [] }): QuotedReason[] {
  const { reached, refusedBy, faulty = [] } = path
  const latest = reasons.filter((each) => each === reasons.findLast((other) => replaces(other, each)))
  const isReferral = ({ node, reason }: TimedReason): boolean => REFERRAL_CODES.includes(reason.code) && node !== refusedBy
  const referrers = latest.filter(isReferral).map(({ node }) => node)
  const ofServers = latest.filter((each) => !isClient(each.node) && !isReferral(each))
  // A referral is a cause only if the request got nowhere else.
  const gotFurther = ofServers.length > 0 || reached.some((node) => !referrers.includes(node))
  const isNeedless = (each: TimedReason): boolean => {
    if (isReferral(each)) return gotFurther
    return isClient(each.node) && UNSERVED_CODES.includes(each.reason.code) && ofServers.length > 0
  }
  const rank = ({ node, reason }: TimedReason): number => {
    if (node === refusedBy) return -1
    // A client knows less than the servers about why it got no answer.
    if (isClient(node)) return PRECEDENCE.length + 1
    const namesLack = reason.waitsFor !== undefined || reason.from !== undefined
    return reason.decision === 'refuses' && !namesLack ? PRECEDENCE.length : PRECEDENCE.indexOf(reason.decision)
  }
  const isFaulty = ({ node }: TimedReason): number => Number(faulty.includes(node))
  const ranked = latest.filter((each) => !isNeedless(each)).sort((a, b) => rank(a) - rank(b) || isFaulty(b) - isFaulty(a))
  const quotes = [...Map.groupBy(ranked, keyOfAlike).values()].flatMap((alike) =>
    alike.slice(0, 1).map(({ reason }) => ({ nodes: alike.map(({ node }) => node), reason })),
  )
  return quotes.slice(0, MAX_QUOTES)
}

function replaces(later: TimedReason, { node, reason: { decision } }: TimedReason): boolean {
  if (later.node !== node) return false
  return later.reason.decision === decision || (decision === 'waits' && later.reason.decision === 'gives-up')
}

function keyOfAlike({ node, reason }: TimedReason): string {
  const waitsForItself = reason.from?.includes(node) === true
  return describeReason(waitsForItself ? node : '', reason)
}

export function describeQuote({ nodes, reason }: QuotedReason): string {
  return describeReason(nodes.length > 1 ? `${listIds(nodes)} each` : listIds(nodes), reason)
}
