/**
 * Records why one request waits or fails at this node. A forwarded request does not name its client, so its reasons name the process that
 * forwarded it, and the id in that message.
 */
import { compareIds, PROBE_KEY } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { aboutRequest, durationSetting, REASON_EVENT, type ReasonDetails } from '../../../protocol/recorded-reason.ts'
import { plural } from '../../../util/plural.ts'
import type { NodeContext } from '../core/node-context.ts'
import type { DynamoReply } from '../rpc/client-messages.ts'
import type { TargetPlan } from './target-selection.ts'

type Unmet = Extract<DynamoReply, { type: 'unmet' }>

export function explainFailedForward(to: EndpointId, outcome: 'declined' | 'silent'): ReasonDetails {
  const rule = `it had forwarded the request, and ${to} ${outcome === 'declined' ? 'declined it' : 'reported no outcome in time'}`
  return { code: 'forward-failed', decision: 'goes-on', waitsFor: 'an outcome', from: [to], rule }
}

/** The forwarder has asked no replica, so it names none as one that it waited for. */
export function explainForwardedUnmet({ node, needed, got, missing }: Unmet): ReasonDetails {
  const count = `needed ${plural(needed, 'reply', 'replies')} and could count on ${got}`
  const uncounted = missing.length === 0 ? '' : `, without ${missing.toSorted(compareIds).join(' ')}`
  return { code: 'relayed-no-quorum', decision: 'gives-up', rule: `it passed on the answer of ${node}, which ${count}${uncounted}` }
}

export class RequestReasons {
  readonly #ctx: NodeContext
  readonly #sender: EndpointId
  readonly #id: string | undefined
  readonly #key: unknown
  /** The nodes that have let a call of this request time out, and have not replied since. */
  #silent: readonly EndpointId[] = []
  /** The nodes that were to coordinate the request, but declined it or stayed silent. */
  #failedCoordinators: readonly EndpointId[] = []

  constructor(ctx: NodeContext, sender: EndpointId, id: unknown, key: unknown) {
    this.#ctx = ctx
    this.#sender = sender
    this.#key = key
    this.#id = typeof id === 'string' ? id : undefined
  }

  onReply(node: EndpointId): void {
    if (this.#silent.length > 0) this.#silent = this.#silent.filter((id) => id !== node)
  }

  /** A call to a replica has timed out before the quorum was met. */
  onTimeout(node: EndpointId, needed: number): void {
    if (!this.#silent.includes(node)) this.#silent = [...this.#silent, node]
    const rule = `it needs ${plural(needed, 'reply', 'replies')}, and did not have them in time by its own clock`
    this.#record({
      code: 'awaits-quorum',
      decision: 'waits',
      waitsFor: 'a reply',
      from: this.#silent,
      rule,
      setting: this.#detectorSetting,
    })
  }

  onForwardFailed(to: EndpointId, outcome: 'declined' | 'silent'): void {
    this.#failedCoordinators = [...this.#failedCoordinators, to]
    this.#record(explainFailedForward(to, outcome))
  }

  /** Another node has coordinated the request, and reports that its quorum was not met. */
  onForwardedUnmet(unmet: Unmet): void {
    this.#record(explainForwardedUnmet(unmet))
  }

  /** `refuses`: too few nodes were left to ask. `gives-up`: too few of those that were asked have replied. */
  onUnmet(unmet: Unmet, { absent }: TargetPlan, decision: 'refuses' | 'gives-up'): void {
    const { needed, got } = unmet
    const missing = unmet.missing.toSorted(compareIds)
    const unasked = missing.filter((id) => absent.includes(id))
    const notTaken = unasked.filter((id) => this.#failedCoordinators.includes(id))
    const down = unasked.filter((id) => !notTaken.includes(id))
    const late = missing.filter((id) => !unasked.includes(id) && this.#silent.includes(id))
    const uncounted = missing.filter((id) => !unasked.includes(id) && !late.includes(id))
    const clauses = [`it needs ${plural(needed, 'reply', 'replies')}, and ${decision === 'refuses' ? 'could get at most' : 'had'} ${got}`]
    if (down.length > 0) clauses.push(`its failure detector had marked ${down.join(' ')} as down`)
    if (notTaken.length > 0) clauses.push(`forwarding to ${notTaken.join(' ')} had failed`)
    if (late.length > 0) clauses.push(`${late.join(' ')} did not reply in time by its own clock`)
    const alive = late.filter((id) => this.#ctx.detector.isUp(id))
    if (alive.length > 0) clauses.push(`its failure detector still hears ${alive.join(' ')}`)
    if (uncounted.length > 0) clauses.push(`the reply of ${uncounted.join(' ')} did not count`)
    const setting = down.length + late.length > 0 ? this.#detectorSetting : undefined
    this.#record({ code: 'no-quorum', decision, waitsFor: 'a reply', from: missing, rule: clauses.join('; '), setting })
  }

  onRefused({ code, why }: Pick<Extract<DynamoReply, { type: 'refused' }>, 'code' | 'why'>): void {
    this.#record({ code, decision: 'refuses', rule: why })
  }

  get #detectorSetting(): string {
    return durationSetting('detector-timeout', this.#ctx.options.detectorUs)
  }

  #record(details: ReasonDetails): void {
    // Only the key shows that a forwarded request is the health probe's, which nobody asks about.
    if (typeof this.#key === 'string' && this.#key.startsWith(PROBE_KEY)) return
    this.#ctx.emit(REASON_EVENT, { reason: { about: aboutRequest(this.#sender, this.#id), ...details } })
  }
}
