/** Samples the verdicts on the history: that of the live check, and the latest of each check that a command has run. */

import { checkCatalog } from '../../../checkers/catalog.ts'
import type { Verdict } from '../../../checkers/checker.ts'
import { formatVerdict } from '../../../checkers/explain/verdict-format.ts'
import type { SampleEvent } from '../../../events/event-types.ts'
import { LIVE_CHECK, type VerdictRow } from '../../../events/history-verdicts.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { READ_RECOVERS } from '../../../models/id-workload.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { finalChecksOf, INVARIANTS_CHECK, liveChecksOf, WORKLOAD_CHECK } from '../../../protocol/mode-checks.ts'
import { isOwnOperation } from '../../../protocol/mode-commands.ts'
import { builtInCheckOf } from '../checking/built-in-check.ts'
import { checkInThread } from '../checking/checker-thread.ts'
import type { TimedVerdict } from '../checking/unchecked-operations.ts'
import type { RunPort } from '../run-interface.ts'
import { ChangeDetector } from './change-detector.ts'
import { type CheckFunction, type HistoryPrefix, IncrementalChecker } from './incremental-checker.ts'
import { LatestOperations } from './latest-operations.ts'

const MAX_PROOF_LINES = 60
/** Every later sample repeats the witness, so a longer one is left out. */
const MAX_WITNESS_EVENTS = 200

type SampledRun = Pick<RunPort, 'mode' | 'options' | 'record' | 'history'>

type Proof = Pick<VerdictRow, 'proof' | 'proofTableLines'>

export class VerdictSampler {
  readonly #run: SampledRun
  /** The live check; null in a mode whose clients do not read keys. */
  readonly #live: IncrementalChecker | null
  readonly #operations = new LatestOperations()
  readonly #changes = new ChangeDetector()
  readonly #proofs = new WeakMap<Verdict, Proof>()
  #claimsWholeHistory = false

  constructor(run: SampledRun, check: CheckFunction = checkInThread, nowMs?: () => number) {
    this.#run = run
    const explained: CheckFunction = async (request, onStart) => this.#explain(await check(request, onStart))
    this.#live = hasLiveCheck(run.mode) ? new IncrementalChecker(LIVE_CHECK, explained, nowMs) : null
  }

  /** The live checks that the mode promises to pass, which count as its invariants. */
  get promisedLiveChecks(): readonly IncrementalChecker[] {
    return this.#live !== null && this.#run.mode.checks.includes(LIVE_CHECK) ? [this.#live] : []
  }

  /** Notes an event of the history. Returns true if a new sample is due at once, since the last one may now claim too much. */
  record(event: HistoryEvent): boolean {
    if (!this.#operations.record(event) || !this.#claimsWholeHistory) return false
    this.#claimsWholeHistory = false
    return true
  }

  /** Starts the live check if it is due, and resolves when it has ended. */
  async poll(): Promise<void> {
    await this.#live?.poll(this.#writtenPrefix())
  }

  /** Runs the live check on what has been written so far, even if it is not due. Returns its latest verdict. */
  async checkNow(): Promise<Verdict | undefined> {
    await this.#live?.checkNow(this.#writtenPrefix())
    return this.#live?.latest?.verdict
  }

  /** Returns null if nothing has changed. */
  sample(): Extract<SampleEvent, { type: 'verdicts' }> | null {
    const required = this.#requiredChecks()
    const names = new Set([...(this.#live === null ? [] : [LIVE_CHECK]), ...required, ...this.#run.record.checked.keys()])
    const rows = [...names].map((check) => this.#rowOf(check, required.includes(check)))
    this.#claimsWholeHistory = rows.some(({ verdict, coverage }) => verdict === 'valid' && coverage === 'whole')
    return this.#changes.ifChanged({ type: 'verdicts', rows } as const)
  }

  #writtenPrefix(): HistoryPrefix {
    const { history } = this.#run
    const { path, bytes, bytesUpToNs: upToNs } = history
    return { path, bytes, upToNs, events: history.writtenEvents().length }
  }

  /** Returns the checks that judge the operations so far. The live check stands for all checks of keys. */
  #requiredChecks(): readonly string[] {
    const { mode } = this.#run
    const { checked } = this.#run.record
    const ofHistory = finalChecksOf(mode).filter((check) => check !== INVARIANTS_CHECK && check !== READ_RECOVERS)
    const ofStates = liveChecksOf(mode).flatMap(({ name, appliesTo }) => (appliesTo === undefined || checked.has(name) ? name : []))
    const promised = ofHistory.length > 0 ? ofHistory : ofStates
    const checks = this.#live === null ? promised : [LIVE_CHECK, ...ofHistory.filter((check) => checkCatalog.get(check)?.of !== 'keys')]
    return checks.filter((check) => this.#operations.endNsFor(builtInCheckOf(mode, check)) !== null)
  }

  #rowOf(check: string, isRequired: boolean): VerdictRow {
    const live = check === LIVE_CHECK ? this.#live : null
    const latest = decisiveOf(live?.latest ?? null, this.#run.record.checked.get(check) ?? null)
    const upToNs = latest?.atNs ?? 0
    const isWhole = (this.#operations.endNsFor(builtInCheckOf(this.#run.mode, check)) ?? -1) < upToNs
    const notPromised = this.#whyNotPromised(check, latest?.verdict)
    return {
      check,
      verdict: latest?.verdict.verdict ?? 'unknown',
      why: latest?.verdict.why ?? live?.row.why ?? 'type "check" to judge it',
      upToNs,
      coverage: isWhole ? 'whole' : live?.isLagging === true ? 'lagging' : 'behind',
      isRequired,
      ...(notPromised !== null && { notPromised }),
      ...(latest?.verdict.verdict === 'invalid' && this.#proofOf(latest.verdict)),
      ...(latest?.verdict.verdict === 'invalid' && latest === live?.latest && evidenceOf(latest.verdict)),
    }
  }

  /** A setting that explains a violation has given up the promise. A deliberate bug has broken it. */
  #whyNotPromised(check: string, verdict: Verdict | undefined): string | null {
    const { mode } = this.#run
    if (check === LIVE_CHECK && !mode.checks.includes(check)) return `${mode.name} mode does not promise this`
    const setting = verdict?.responsible?.name
    return setting === undefined || setting.startsWith('--bug') ? null : `${mode.name} mode does not promise this with ${setting}`
  }

  #proofOf(verdict: Verdict): Proof {
    const known = this.#proofs.get(verdict)
    if (known !== undefined) return known
    const [, ...evidence] = formatVerdict(verdict)
    const omitted = evidence.length - MAX_PROOF_LINES
    const { responsible } = verdict
    const table = evidence.slice(0, MAX_PROOF_LINES)
    if (omitted > 0) table.push(`  and ${omitted} more; "check" lists them all`)
    const sentences = responsible === undefined ? [] : [`Cause (${responsible.name}): ${responsible.effect}`]
    const proof: Proof = { proof: [...table, ...sentences], proofTableLines: table.length }
    this.#proofs.set(verdict, proof)
    return proof
  }

  async #explain(verdict: Verdict): Promise<Verdict> {
    if (verdict.verdict !== 'invalid') return verdict
    const { options, history } = this.#run
    const { timeline } = this.#run.record
    const { withResponsible } = await import('../checking/responsible-setting.ts')
    return withResponsible(verdict, LIVE_CHECK, { options, timeline, atNs: history.bytesUpToNs, faults: history.recorder.faults() })
  }
}

/** Returns what a report draws of a violation. A check that a command has run records it in its own event. */
function evidenceOf({ witness, responsible }: Verdict): Pick<VerdictRow, 'witness' | 'responsible'> {
  return { ...(witness.length <= MAX_WITNESS_EVENTS && { witness }), ...(responsible !== undefined && { responsible }) }
}

/** A Maelstrom workload and an HTTP application have operations of the same names, but their own checkers. */
function hasLiveCheck(mode: Mode): boolean {
  if (mode.checks.includes(LIVE_CHECK)) return true
  const storesKeys = ['get', 'put'].every((f) => mode.operations.includes(f) && !isOwnOperation(mode, f))
  return storesKeys && !mode.checks.includes(WORKLOAD_CHECK) && (mode.data?.whyUncheckable?.(LIVE_CHECK) ?? null) === null
}

/** Prefers a violation, since no later operation can undo it, and otherwise the verdict that covers more. */
function decisiveOf(live: TimedVerdict | null, typed: TimedVerdict | null): TimedVerdict | null {
  if (live === null || typed === null) return live ?? typed
  return [typed, live].find(({ verdict }) => verdict.verdict === 'invalid') ?? (live.atNs > typed.atNs ? live : typed)
}
