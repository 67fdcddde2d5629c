/** Runs one client operation (a read, a write, or a read followed by a write) and turns the replies into its result. */

import { assert } from '../../../protocol/assert.ts'
import { abbreviateIds, compareIds } from '../../../protocol/endpoint-ids.ts'
import type { Operation, OperationResult, VersionLineage } from '../../../protocol/machine.ts'
import { formatMembershipHistory } from '../ring/membership-history.ts'
import type { DynamoReply, DynamoRequest, QuorumTally, ReadVersion } from '../rpc/client-messages.ts'
import type { ContextCache } from './context-cache.ts'
import { type ClientContext, encodeContext } from './context-token.ts'
import { isValueTooLong, mergeAsSets, type OperationPlan, TOO_LARGE } from './operation-parser.ts'
import type { RequestOutcome } from './retrying-request.ts'

type Done = Extract<DynamoReply, { type: 'done' }>

export interface OperationHost {
  readonly session: ContextCache
  nextOp(): string
  mapDigest(): string | null
  sendWithRetry(request: DynamoRequest, outcome: (outcome: RequestOutcome) => void): void
  finish(result: OperationResult): void
}

export class OperationRunner {
  readonly #operation: Operation
  readonly #plan: OperationPlan
  readonly #host: OperationHost
  #attempts = 0

  constructor(operation: Operation, plan: OperationPlan, host: OperationHost) {
    this.#operation = operation
    this.#plan = plan
    this.#host = host
  }

  begin(): void {
    const plan = this.#plan
    const { key } = this.#operation
    switch (plan.kind) {
      case 'get':
      case 'append':
      case 'resolve':
        this.#read()
        return
      case 'put':
        this.#beginPut(plan)
        return
      case 'join':
        this.#changeMembership({ type: 'join', seed: plan.seed, known: plan.known })
        return
      case 'leave':
      case 'remove':
        this.#changeMembership({ type: plan.kind, node: key, known: plan.known })
        return
    }
  }

  #beginPut({ value, context }: Extract<OperationPlan, { kind: 'put' }>): void {
    const held = this.#host.session.get(this.#operation.key)
    switch (context.from) {
      case 'text':
        this.#write(value, context.held, [])
        return
      case 'nothing':
        this.#write(value, null, [])
        return
      case 'session':
        this.#write(value, held, [])
        return
      case 'fresh':
        if (held === null) this.#read()
        else this.#write(value, held, [])
        return
    }
  }

  #read(): void {
    const { key } = this.#operation
    const { r, quorum } = this.#quorumOverrides
    const map = this.#host.mapDigest()
    this.#host.sendWithRetry(
      { type: 'get', key, map, ...(r === undefined ? {} : { r }), ...(quorum === undefined ? {} : { quorum }) },
      (outcome) => {
        this.#attempts += outcome.attempts
        if (outcome.answer?.type === 'done' && outcome.answer.versions !== null) this.#onRead(outcome.answer, outcome.answer.versions)
        else this.#fail(outcome, this.#plan.kind === 'get' ? 'read' : 'read-before-write')
      },
    )
  }

  #onRead(reply: Done, versions: readonly ReadVersion[]): void {
    const { key } = this.#operation
    const plan = this.#plan
    const seen = versions.map(({ op }) => op)
    const held = this.#host.session.recordRead(key, { causality: reply.context, ops: seen })
    const values = valuesOf(versions)
    switch (plan.kind) {
      case 'put':
        this.#write(plan.value, held, seen)
        return
      case 'append':
        this.#write(mergeAsSets(values) + plan.text, held, seen)
        return
      case 'resolve':
        if (plan.text === null && versions.length < 2) this.#finishRead(reply, versions, held)
        else this.#write(plan.text ?? (values.length === 0 ? null : mergeAsSets(values)), held, seen)
        return
      case 'get':
        this.#finishRead(reply, versions, held)
        return
      case 'join':
      case 'leave':
      case 'remove':
        assert(false, 'membership reads nothing')
    }
  }

  #finishRead(reply: Done, versions: readonly ReadVersion[], held: ClientContext): void {
    const values = valuesOf(versions)
    const deleted = versions.length > 1 && versions.some(({ value }) => value === null) ? ['and a delete'] : []
    this.#finish({
      outcome: 'ok',
      value: values.length === 0 ? null : values.join(' | '),
      ...(values.length < 2 ? {} : { siblings: values }),
      ...this.#resultFields(reply, held, [...deleted, ...siblingAdvice(this.#operation.key, values.length)]),
      lineage: { seen: versions.map(({ op }) => op) },
    })
  }

  #write(value: string | null, held: ClientContext | null, seen: readonly string[]): void {
    if (value !== null && isValueTooLong(value)) {
      this.#finish({ outcome: 'fail', code: TOO_LARGE.code, why: TOO_LARGE.why })
      return
    }
    const { key } = this.#operation
    const { w, quorum } = this.#quorumOverrides
    const op = this.#host.nextOp()
    const { causality: context, ops: over } = held ?? { causality: null, ops: [] }
    const lineage: VersionLineage = { made: op, over, ...(seen.length === 0 ? {} : { seen }) }
    const overrides = { ...(w === undefined ? {} : { w }), ...(quorum === undefined ? {} : { quorum }) }
    this.#host.sendWithRetry({ type: 'put', key, value, op, context, map: this.#host.mapDigest(), ...overrides }, (outcome) => {
      this.#attempts += outcome.attempts
      if (outcome.answer?.type !== 'done') this.#fail(outcome, 'write', lineage)
      else this.#onWritten(outcome.answer, { op, value, held, lineage })
    })
  }

  #onWritten(
    reply: Done,
    { op, value, held, lineage }: { op: string; value: string | null; held: ClientContext | null; lineage: VersionLineage },
  ): void {
    const now = this.#host.session.recordWrite(this.#operation.key, held, { causality: reply.context, ops: [op] })
    const returnsValue = this.#plan.kind === 'append' || this.#plan.kind === 'resolve'
    this.#finish({ outcome: 'ok', ...(returnsValue ? { value } : {}), ...this.#resultFields(reply, now), lineage })
  }

  #changeMembership(request: Extract<DynamoRequest, { type: 'join' | 'leave' | 'remove' }>): void {
    this.#host.sendWithRetry(request, (outcome) => {
      this.#attempts += outcome.attempts
      const { answer, nothingStored } = outcome
      // An earlier attempt timed out, and the retry finds that the node is no longer a member. Then the earlier attempt made it leave, so
      // report success.
      const hasLeft = answer?.type === 'refused' && answer.code === 'no-member' && !nothingStored
      const historyField =
        answer !== null && 'history' in answer && answer.history !== undefined ? { context: formatMembershipHistory(answer.history) } : {}
      if (answer?.type === 'changed') this.#finish({ outcome: 'ok', node: answer.node, ...historyField })
      else if (hasLeft) this.#finish({ outcome: 'ok', ...historyField })
      else this.#fail(outcome, 'write')
    })
  }

  #resultFields(reply: Done, held: ClientContext, extraNotes: readonly string[] = []): Pick<OperationResult, 'context' | 'note' | 'node'> {
    const note = [formatTally(reply), ...extraNotes].join(', ')
    return { context: encodeContext(this.#operation.key, held), note, node: reply.node }
  }

  /**
   * Ends an unsuccessful operation. The outcome is `fail` if it certainly had no effect (say, no write was sent yet), and otherwise `info`
   * (unknown).
   */
  #fail(outcome: RequestOutcome, phase: 'read' | 'read-before-write' | 'write', lineage?: VersionLineage): void {
    const [code, why] = failureReasonOf(outcome)
    const isDefiniteFailure = outcome.nothingStored || phase === 'read-before-write' || (phase === 'read' && outcome.answer !== null)
    if (isDefiniteFailure) this.#finish({ outcome: 'fail', code, why })
    else
      this.#finish({ outcome: 'info', code, why: phase === 'write' ? `${why}; it may still happen` : why, ...(lineage ? { lineage } : {}) })
  }

  get #quorumOverrides(): Extract<OperationPlan, { wanted: unknown }>['wanted'] {
    return 'wanted' in this.#plan ? this.#plan.wanted : {}
  }

  #finish(result: Omit<OperationResult, 'id' | 'attempts'>): void {
    this.#host.finish({ ...result, id: this.#operation.id, attempts: this.#attempts })
  }
}

function failureReasonOf({ answer, refusal, attempts }: RequestOutcome): readonly [code: string, why: string] {
  if (answer?.type === 'unmet') {
    // The coordinator cannot tell a late reply from a lost one.
    const missing = answer.missing.length === 0 ? '' : `, missing ${abbreviateIds(answer.missing.toSorted(compareIds))}`
    return ['no-quorum', `${answer.got} of ${answer.needed}${formatZone(answer)} answered in time${missing}`]
  }
  if (answer !== null && answer.type !== 'refused') return ['malformed', `unexpected reply of type ${answer.type}`]
  if (refusal !== null) return [refusal.code, refusal.why]
  return ['timeout', attempts === 0 ? 'this client cannot reach any node' : 'no answer in time']
}

/** Returns the distinct values, sorted, without tombstones. */
function valuesOf(versions: readonly ReadVersion[]): readonly string[] {
  const values = versions.map(({ value }) => value).filter((value) => value !== null)
  return values.length < 2 ? values : [...new Set(values)].sort()
}

/** Returns lines that tell the user how to resolve siblings. A long or unusual key is replaced by the placeholder `KEY`. */
function siblingAdvice(key: string, values: number): readonly string[] {
  if (values < 2) return []
  const label = /^[\w.:-]{1,20}$/.test(key) ? key : 'KEY'
  return [`${values} concurrent values (siblings): put ${label} VALUE replaces them all`]
}

function formatZone({ zone }: QuorumTally): string {
  return zone === undefined ? '' : ` in ${zone}`
}

function formatTally(tally: QuorumTally): string {
  const { got, of, standIns } = tally
  return [`${got} of ${of}${formatZone(tally)}`, ...standIns.map(([fallback, replica]) => `${fallback} for ${replica}`)].join(', ')
}
