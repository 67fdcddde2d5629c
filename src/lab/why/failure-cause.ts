/** Explains a step, a rule or a final check that has failed: it counts the errors of the requests concerned, and explains one of them. */
import { availableChecker, RESPONSE_DEADLINE_NS } from '../../checkers/availability.ts'
import { isSyntheticAt } from '../../history/earlier-run-writes.ts'
import type { Claim, Fact, ParsedCommand } from '../../language/command-ast.ts'
import { isClientCommand } from '../../language/command-classification.ts'
import type { FailureCause } from '../../report/result.ts'
import { type LatencyName, percentile } from '../../util/percentile.ts'
import { RECOVERS_CHECK } from '../checks/recovery/recovers-check.ts'
import type { BrokenRule } from '../expect/always-monitor.ts'
import { accessOf, isSelected, placeRequest } from '../expect/figures/request-figures.ts'
import { isServedAt, scanOpenOperations } from '../run/history-queries.ts'
import type { Run } from '../run/run.ts'
import { explainRequest } from './explain-request.ts'
import { AFTEREFFECT_NS, type RunRecord } from './explanation.ts'
import { wordExplanation } from './explanation-wording.ts'
import { type ChosenRequest, pendingRequestAt, requestAt, requestsOfUser } from './request-choice.ts'
import { recordOfRun } from './run-record.ts'
import { NOTICEABLE_NS } from './time-spent.ts'

/** Fewer than `why` shows at the prompt, since a failure has other lines too. */
const MAX_LINES = 11
/** A request that is open for longer counts as an error with the code `pending`. */
const OVERDUE_NS = 1e9
/** The rank of the request that stands for a statistic. Slow requests are what raises a mean. */
const LATENCY_RANKS: Readonly<Record<LatencyName, number>> = { mean: 0.9, p50: 0.5, p90: 0.9, p99: 0.99, 'p99.9': 0.999 }

export interface FailedStep {
  readonly command: ParsedCommand
  readonly startNs: number
  /** The time from which `expect` counts. */
  readonly markNs: number
}

/** The requests that a claim is about. */
interface Scope {
  readonly sinceNs: number
  /** For a claim about the present: the earliest end of a request that counts. */
  readonly endedNs?: number | undefined
  readonly client?: string | null
  /** Takes the position of a request's last event in the history. */
  readonly includes?: (at: number, beginNs: number) => boolean
  readonly latency?: LatencyName
  /** If no request has failed, the slowest is explained, provided that it took longer than this. */
  readonly deadlineNs?: number
}

const SCOPE_OF_AVAILABLE: Scope = { sinceNs: 0, deadlineNs: RESPONSE_DEADLINE_NS }

interface Scanned {
  readonly at: number
  readonly beginNs: number
  readonly tookNs: number
  /** Null if it was served. */
  readonly error: string | null
}

/** Resolves to null if the step is not about requests, or if they show nothing amiss. */
export async function explainFailedStep(run: Run, step: FailedStep): Promise<FailureCause | null> {
  if (isClientCommand(step.command)) return explainOwnRequest(run, step)
  return explainScope(run, scopeOfStep(run, step))
}

/** A fault breaks a rule on health before any request has failed, so the requests that begin just after the judgement count too. */
export async function explainBrokenRule(run: Run, { claim, baseline, sinceNs, judgedNs }: BrokenRule): Promise<FailureCause | null> {
  const scope = scopeOfClaim(run, claim, baseline.ns, sinceNs)
  if (scope === null) return null
  const { includes = () => true, endedNs = baseline.endedNs } = scope
  return explainScope(run, { ...scope, endedNs, includes: (at, beginNs) => beginNs <= judgedNs + AFTEREFFECT_NS && includes(at, beginNs) })
}

/** `recoveryNs` is when the final checks began to undo the faults. A check of consistency has its own proof, and gets null. */
export async function explainFailedCheck(run: Run, name: string, recoveryNs: number): Promise<FailureCause | null> {
  if (name === availableChecker.name) return explainScope(run, SCOPE_OF_AVAILABLE)
  if (name === 'termination') return explainScope(run, { sinceNs: recoveryNs })
  const { failedProbe } = run.record.recovery
  // The verdict has the error of the probe already, and only messages can add to that.
  if (name !== RECOVERS_CHECK || failedProbe === null || run.network.pastTrace === undefined) return null
  const record = recordOfRun(run)
  const [request] = requestsOfUser(run.mode, [failedProbe], record.nowNs)
  return request === undefined ? null : { errors: [], requests: 1, choice: 'own', ...(await explain(run, record, request)) }
}

async function explainScope(run: Run, scope: Scope | null): Promise<FailureCause | null> {
  if (scope === null) return null
  const record = recordOfRun(run)
  const requests = scanRequests(run, scope, record.nowNs)
  const byError = [...Map.groupBy(requests, ({ error }) => error)].flatMap(([code, alike]) => (code === null ? [] : [{ code, alike }]))
  byError.sort((a, b) => b.alike.length - a.alike.length)
  const slow = chooseSlowRequest(requests, scope)
  const commonest = byError[0]?.alike ?? []
  // The first and the last errors of an outage are at its edges, where the fault begins or ends.
  const chosen = slow ?? commonest[Math.floor(commonest.length / 2)]
  if (chosen === undefined) return null
  return {
    errors: byError.map(({ code, alike }) => ({ code, count: alike.length })),
    requests: requests.length,
    choice: slow === undefined ? 'typical' : 'slow',
    ...(await explain(run, record, requestOfScanned(run, chosen, record.nowNs))),
  }
}

async function explainOwnRequest(run: Run, { command, startNs }: FailedStep): Promise<FailureCause | null> {
  const record = recordOfRun(run)
  const client = 'options' in command ? command.options.as : undefined
  const ended = requestsOfUser(run.mode, run.record.requests.all, record.nowNs).filter(
    (request) => request.outcome !== 'pending' && request.beginNs >= startNs && (client === undefined || request.client === client),
  )
  // Commands in the background have requests too. The step's own has just ended.
  const request = ended.sort((a, b) => a.endNs - b.endNs).at(-1)
  if (request === undefined) return null
  return { errors: [], requests: 1, choice: 'own', ...(await explain(run, record, request)) }
}

async function explain(run: Run, record: RunRecord, request: ChosenRequest): Promise<Pick<FailureCause, 'reason' | 'explanation'>> {
  // The title shortens long operands, and a part of a secret could not be masked later.
  const explanation = await explainRequest(record, run.credentials.mask(request))
  // The time of a request that failed at once says nothing about the cause.
  const hasFailedAtOnce = !request.isServed && request.endNs - request.beginNs <= NOTICEABLE_NS
  const brief = hasFailedAtOnce ? { ...explanation, time: null } : explanation
  return { reason: explanation.reason.code, explanation: wordExplanation(brief, MAX_LINES) }
}

function scopeOfStep(run: Run, { command, startNs, markNs }: FailedStep): Scope | null {
  if (command.name === 'recover') return { sinceNs: startNs }
  if (command.name === 'load') return { sinceNs: run.record.requests.loadBeginNs }
  if (command.name === 'check') return command.checker === availableChecker.name ? SCOPE_OF_AVAILABLE : null
  return command.name === 'expect' ? scopeOfClaim(run, command.expectation.claim, markNs, startNs) : null
}

/** `presentNs` is the time that a claim on health is about. */
function scopeOfClaim(run: Run, claim: Claim, markNs: number, presentNs: number): Scope | null {
  if (claim.kind === 'comparison') return scopeOfFact(run, claim.fact, markNs)
  const { statement } = claim
  if (statement.kind === 'verdict') return statement.checker === availableChecker.name ? SCOPE_OF_AVAILABLE : null
  return statement.kind === 'health' || statement.kind === 'recovered' ? { sinceNs: 0, endedNs: presentNs - AFTEREFFECT_NS } : null
}

function scopeOfFact(run: Run, fact: Fact, sinceNs: number): Scope | null {
  switch (fact.kind) {
    case 'acked':
    case 'unknown':
      return { sinceNs, client: fact.client }
    case 'count':
      return fact.name.endsWith('-ops') ? { sinceNs } : null
    case 'ribbon':
      return { sinceNs }
    case 'application':
      return fact.name === 'crashes' ? null : { sinceNs }
    case 'latency':
      return { sinceNs, latency: fact.of }
    case 'figure': {
      const { figure } = fact
      if (figure.name === 'stale-reads' || figure.name === 'lost-writes') return null
      const history = run.history.events()
      const isPlaced = (at: number, time: number): boolean =>
        isSelected(fact, placeRequest(run, { client: history.clientAt(at) ?? '', time }))
      if (!('of' in figure)) return { sinceNs: 0, includes: isPlaced }
      const access = figure.name === 'read-latency' ? 'read' : 'write'
      return { sinceNs: 0, latency: figure.of, includes: (at, time) => accessOf(history, at) === access && isPlaced(at, time) }
    }
    default:
      return null
  }
}

function scanRequests(run: Run, { sinceNs, endedNs = 0, client = null, includes = () => true }: Scope, nowNs: number): Scanned[] {
  const history = run.history.events()
  const requests: Scanned[] = []
  const open = scanOpenOperations(history, sinceNs, client, (at, beginNs) => {
    if (isSyntheticAt(history, at) || history.timeAt(at) < endedNs || !includes(at, beginNs)) return
    const error = isServedAt(history, at) ? null : (history.errorAt(at) ?? (history.typeAt(at) === 'info' ? 'unknown' : 'fail'))
    requests.push({ at, beginNs, tookNs: history.timeAt(at) - beginNs, error })
  })
  for (const at of open) {
    const beginNs = history.timeAt(at)
    if (nowNs - beginNs > OVERDUE_NS && includes(at, beginNs)) requests.push({ at, beginNs, tookNs: nowNs - beginNs, error: 'pending' })
  }
  return requests
}

function chooseSlowRequest(requests: readonly Scanned[], { latency, deadlineNs }: Scope): Scanned | undefined {
  if (latency !== undefined) return requestAtRank(requests, LATENCY_RANKS[latency])
  if (deadlineNs === undefined || requests.some(({ error }) => error !== null)) return undefined
  const slowest = requestAtRank(requests, 1)
  return slowest !== undefined && slowest.tookNs > deadlineNs ? slowest : undefined
}

function requestAtRank(requests: readonly Scanned[], rank: number): Scanned | undefined {
  const served = requests.filter(({ error }) => error === null)
  const tookNs = percentile(
    served.map((request) => request.tookNs).sort((a, b) => a - b),
    rank,
  )
  return served.find((request) => request.tookNs === tookNs)
}

/** Prefers the request log, which has the client's own reason. */
function requestOfScanned(run: Run, scanned: Scanned, nowNs: number): ChosenRequest {
  const history = run.history.events()
  const request = history.typeAt(scanned.at) === 'invoke' ? pendingRequestAt(history, scanned.at, nowNs) : requestAt(history, scanned)
  const middleNs = (request.beginNs + request.endNs) / 2
  const logged = requestsOfUser(run.mode, run.record.requests.all, nowNs)
  return logged.find(({ client, beginNs, endNs }) => client === request.client && beginNs <= middleNs && middleNs <= endNs) ?? request
}
