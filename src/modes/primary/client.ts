/** The client of primary mode. Like a Raft client it talks to the primary, but the `reads` setting may allow replica reads. */
import { type EndpointId, OPEN_SESSION, type OperationResult, type Output, type StepInput } from '../../protocol/machine.ts'
import type { ClientMachineOptions } from '../../protocol/mode.ts'
import { LeaderClient } from '../shared/client/leader-client.ts'
import { type NodeReply, parseNodeReply, type SeenPosition } from '../shared/client/messages.ts'
import type { ClientProfile } from '../shared/client/mode-parameters.ts'
import type { PendingOperation } from '../shared/client/pending-operation.ts'
import { LiveOptions } from '../shared/settings-reader.ts'
import { monitorIds } from './failover/monitor-ids.ts'
import { type PrimaryOptions, parsePrimaryOptions, settings } from './settings.ts'

export const PRIMARY_ADMIN_OPERATIONS = ['promote'] as const

const LABELS: ClientProfile['phrases'] = {
  code: 'no-primary',
  knowsOne: 'knows a primary',
  knowsNone: 'knows no primary',
  leads: (node) => `${node} is the primary`,
  otherLeads: (node, lead) => `${node} is not the primary; ${lead} is`,
}

export class PrimaryClient extends LeaderClient {
  readonly #options: LiveOptions<PrimaryOptions>
  readonly #monitors: readonly EndpointId[]
  #lastWriteUs = Number.NEGATIVE_INFINITY
  #seenPosition: SeenPosition = { term: 0, index: 0 }
  #stickyServer: EndpointId | null = null
  readonly #unansweredPromotes = new Set<number>()
  #promoteId: number | null = null

  constructor(options: ClientMachineOptions) {
    const liveOptions = new LiveOptions(settings, parsePrimaryOptions, options.settings)
    // Retry after half the failure timeout, well before a failover would end. Waiting a whole lease after every lost message would stall
    // the client for seconds.
    const retryIntervalUs = liveOptions.now.silenceUs / 2
    super(options, {
      mode: 'primary',
      failoverUs: [retryIntervalUs, retryIntervalUs],
      membershipOperations: PRIMARY_ADMIN_OPERATIONS,
      phrases: LABELS,
    })
    this.#options = liveOptions
    this.#monitors = monitorIds(options.settings)
  }

  /** Runs a step of the shared client, and renames its `no-leader` error to `no-primary`. */
  override step(input: StepInput): Output {
    const output = super.step(input)
    return { ...output, results: output.results.map((result) => this.#reword(result)) }
  }

  #reword(result: OperationResult): OperationResult {
    if (this.#unansweredPromotes.delete(result.id)) {
      const who = this.#monitors.length === 1 ? 'the monitor does not answer' : 'too few monitors answer to form a majority'
      return { ...result, why: `${who}: try recover` }
    }
    return result.code === 'no-leader' ? { ...result, code: LABELS.code } : result
  }

  protected override receive(from: EndpointId, raw: unknown): void {
    if (this.#promoteId !== null && this.#unansweredPromotes.size > 0 && parseNodeReply(raw)?.type === 'change-reply')
      this.#unansweredPromotes.delete(this.#promoteId)
    super.receive(from, raw)
  }

  protected override onSettingChanged(name: string, value: string): void {
    this.#options.set(name, value)
  }

  protected override targetOf(job: PendingOperation): EndpointId | null {
    const { f, via } = job.operation
    if (job.isChange && job.target === null) {
      this.#promoteId = job.operation.id
      this.#unansweredPromotes.add(job.operation.id)
    }
    // Send role changes such as `promote` to the monitors in turn, since only the leading monitor accepts them.
    if (job.isChange) return this.#monitors[(job.refusals + job.timeouts) % this.#monitors.length] ?? null
    if (f !== 'get' && f !== OPEN_SESSION) this.#lastWriteUs = this.nowUs
    // Only a read's first try may go to a replica. If the replica is behind and refuses, the retry goes to the primary.
    const readsReplica = f === 'get' && via === undefined && job.refusals === 0 && this.#canReadFromReplicas()
    return readsReplica ? this.#pickReadServer(job) : super.targetOf(job)
  }

  #canReadFromReplicas(): boolean {
    const { reads, ownWritesUs } = this.#options.now
    if (reads === 'own-writes') return this.nowUs - this.#lastWriteUs >= ownWritesUs
    return reads !== 'primary'
  }

  #pickReadServer(job: PendingOperation): EndpointId | null {
    if (this.#options.now.reads !== 'sticky') return this.router.randomMember()
    const isSilent = job.timeouts > 0 || (this.#stickyServer !== null && !this.router.canReach(this.#stickyServer))
    if (this.#stickyServer === null || isSilent) this.#stickyServer = this.router.randomMember()
    return this.#stickyServer
  }

  protected override readExtras(): { readonly seen?: SeenPosition } {
    return this.#options.now.reads === 'position' ? { seen: this.#seenPosition } : {}
  }

  /**
   * Remembers the latest log position seen in any reply. A later epoch counts as later even with a lower index, because the entries that it
   * lacks are lost for good.
   */
  protected override onReply({ at }: Extract<NodeReply, { type: 'reply' }>): void {
    if (at === undefined) return
    const { term, index } = this.#seenPosition
    if (at.term > term || (at.term === term && at.index > index)) this.#seenPosition = at
  }
}
