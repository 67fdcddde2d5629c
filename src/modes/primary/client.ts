/** The client role: it asks the primary, as the clients of Raft ask a leader; and it may read at any server, where the settings let it. */
import type { EndpointId, OperationResult, Output, StepInput } from '../../machine/contract.ts'
import { LedClient } from '../led/client.ts'
import type { Job } from '../led/client-job.ts'
import type { Manner } from '../led/manner.ts'
import { type NodeReply, parseReply, type Seen } from '../led/messages.ts'
import type { ClientRoleOptions, Settings } from '../mode.ts'
import { monitorIds } from './monitor-ids.ts'
import { type PrimaryOptions, readOptions } from './settings.ts'

export const CHANGES = ['promote'] as const

const WORDS: Manner['words'] = {
  code: 'no-primary',
  knowsOne: 'knows a primary',
  knowsNone: 'knows no primary',
  leads: (node) => `${node} is the primary`,
  otherLeads: (node, lead) => `${node} is not the primary; ${lead} is`,
}

export class PrimaryClient extends LedClient {
  #given: Settings
  #options: PrimaryOptions
  readonly #monitors: readonly EndpointId[]
  #wroteUs = Number.NEGATIVE_INFINITY
  /** How far the log went that it has seen anything of. */
  #seen: Seen = { term: 0, index: 0 }
  /** reads=sticky: where it reads. */
  #usual: EndpointId | null = null
  /** The ids of the promote operations that no deciding monitor has answered yet. */
  readonly #unanswered = new Set<number>()
  #promoteId: number | null = null

  constructor(options: ClientRoleOptions) {
    const given = readOptions(options.settings)
    // A change of the primary takes as long as the lease. Who waited for that after each lost message would wait for seconds, time and again.
    const patienceUs = given.silenceUs / 2
    super(options, { mode: 'primary', gapUs: [patienceUs, patienceUs], changes: CHANGES, words: WORDS })
    this.#given = options.settings
    this.#options = given
    this.#monitors = monitorIds(options.settings)
  }

  /** What modes share says `no-leader` where a server names the one to ask. */
  override step(input: StepInput): Output {
    const output = super.step(input)
    return { ...output, results: output.results.map((result) => this.#reword(result)) }
  }

  #reword(result: OperationResult): OperationResult {
    if (this.#unanswered.delete(result.id)) {
      const who = this.#monitors.length === 1 ? 'the monitor does not answer' : 'no majority of the monitors answers'
      return { ...result, why: `${who}: try recover` }
    }
    return result.code === 'no-leader' ? { ...result, code: WORDS.code } : result
  }

  protected override receive(from: EndpointId, raw: unknown): void {
    if (this.#promoteId !== null && this.#unanswered.size > 0 && parseReply(raw)?.type === 'change-reply')
      this.#unanswered.delete(this.#promoteId)
    super.receive(from, raw)
  }

  protected override set(name: string, value: string): void {
    this.#given = { ...this.#given, [name]: value }
    this.#options = readOptions(this.#given)
  }

  protected override targetOf(job: Job): EndpointId | null {
    const { f, via } = job.operation
    if (job.isChange && job.target === null) {
      this.#promoteId = job.operation.id
      this.#unanswered.add(job.operation.id)
    }
    // Of several monitors one decides, and the others say no.
    if (job.isChange) return this.#monitors[(job.refusals + job.silences) % this.#monitors.length] ?? null
    if (f !== 'get') this.#wroteUs = this.nowUs
    // A copy that is behind says so, and then the primary is asked.
    const readsCopies = f === 'get' && via === undefined && job.refusals === 0 && this.#mayReadCopies()
    return readsCopies ? this.#copy(job) : super.targetOf(job)
  }

  #mayReadCopies(): boolean {
    const { reads, ownWritesUs } = this.#options
    if (reads === 'own-writes') return this.nowUs - this.#wroteUs >= ownWritesUs
    return reads !== 'primary'
  }

  #copy(job: Job): EndpointId | null {
    if (this.#options.reads !== 'sticky') return this.route.anyone()
    const isSilent = job.silences > 0 || (this.#usual !== null && !this.route.mayAsk(this.#usual))
    if (this.#usual === null || isSilent) this.#usual = this.route.anyone()
    return this.#usual
  }

  protected override readExtras(): { readonly seen?: Seen } {
    return this.#options.reads === 'position' ? { seen: this.#seen } : {}
  }

  /** A later epoch counts more than a later entry: what it does not have is gone. */
  protected override learn({ at }: Extract<NodeReply, { type: 'reply' }>): void {
    if (at === undefined) return
    const { term, index } = this.#seen
    if (at.term > term || (at.term === term && at.index > index)) this.#seen = at
  }
}
