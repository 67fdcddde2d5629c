/**
 * Tells a refusal that a fault left behind, such as `busy` from a lock that nobody releases, from one that a working system gives, such as
 * for an overdraft. The second kind also lasts in runs without any fault, so these control runs try to provoke it.
 */
import type { Id } from '../protocol/public/types.ts'
import { seededRandom } from '../protocol/random.ts'
import { SECOND } from '../protocol/time.ts'
import { FRESH_CLIENT } from '../sim/sim-test.ts'
import { FIRST_TIMEOUT_US, type FinalPhase, type FinalRequests, kindOfRefusal, type NextRequest } from './final-requests.ts'

/** Each of these runs begins with an empty cluster, and reaches other states than the others. */
const SEQUENTIAL_RUNS = 3
const MIN_REQUESTS = 64
const MIN_LENGTH_US = 64 * SECOND
const MAX_REMEMBERED = 1_000

export interface Refusal {
  readonly f: string
  readonly key: string
  /** See `kindOfRefusal`. */
  readonly kind: string
}

export interface ControlRun {
  /** Whether the seed's clients first run their concurrent load. */
  readonly hasLoad: boolean
  script(requests: FinalRequests, phase: FinalPhase): void
}

/** The run in which the refusal occurred. A quota or a deadline may need as many requests, or as much time, to take effect. */
export interface FaultyRun {
  readonly seed: number
  readonly clients: readonly Id[]
  /** Everything else that the control runs depend on, as plain data. */
  readonly setup: unknown
  readonly requests: number
  readonly lengthUs: number
  /** Runs the same cluster without faults. Returns false if that run ended early. */
  runControl(control: ControlRun): boolean
}

/** The shrinker and the search for the critical step ask the same question in hundreds of runs. So the answers are kept for each mode. */
const remembered = new WeakMap<object, Map<string, boolean>>()

/** Whether the operation can be refused for good in this way without a fault. */
export function lastsWithoutFaults(mode: object, refusal: Refusal, given: FaultyRun): boolean {
  const run = { ...given, requests: roundUp(given.requests, MIN_REQUESTS), lengthUs: roundUp(given.lengthUs, MIN_LENGTH_US) }
  const answers = remembered.getOrInsertComputed(mode, () => new Map())
  if (answers.size >= MAX_REMEMBERED) answers.clear()
  const question = JSON.stringify([refusal, run])
  return answers.getOrInsertComputed(question, () => runControls(refusal, run))
}

/** Doubles `least` until it reaches the value, so that similar runs ask the same question. */
function roundUp(value: number, least: number): number {
  return least * 2 ** Math.max(0, Math.ceil(Math.log2(value / least)))
}

/** A control run that ends early proves nothing, and so excuses the refusal. */
function runControls(refusal: Refusal, run: FaultyRun): boolean {
  let lasts = false
  for (let variant = 0; variant <= SEQUENTIAL_RUNS && !lasts; variant++) {
    const script: ControlRun['script'] = (requests, phase) => {
      lasts = provoke(refusal, run, variant, requests, phase)
    }
    if (!run.runControl({ hasLoad: variant === SEQUENTIAL_RUNS, script })) return true
  }
  return lasts
}

/** Sends one request at a time. Returns whether one of them is refused in the same way until its wait is over. */
function provoke({ f, key, kind }: Refusal, run: FaultyRun, variant: number, requests: FinalRequests, phase: FinalPhase): boolean {
  const random = seededRandom(`${run.seed}/control/${variant}`)
  const clients = [FRESH_CLIENT, ...run.clients]
  const isRefused = (client: Id, next: NextRequest): boolean => {
    if (phase.isBusy(client)) return false
    const request = next()
    if (request.f !== f) {
      phase.tryRequest(request, FIRST_TIMEOUT_US, client)
      return false
    }
    if (requests.refusalOf(phase, next, client) !== kind) return false
    return requests.retry(phase, next, { client, isForRemark: true, acceptsCode: (code) => kindOfRefusal(code) !== kind }) !== null
  }
  const isSuspectRefused = (): boolean =>
    clients.some((client) => {
      const next = requests.ofKey(f, key, client)
      return next !== null && isRefused(client, next)
    })
  if (isSuspectRefused()) return true
  for (let sent = 0; sent < run.requests; sent++) {
    // The first run repeats only the suspect request, which uses up a stock. The others mix it with the workload, or leave it for the end.
    const client = random.pick(clients)
    const seed = `${run.seed}/control/${variant}/${sent}`
    if (variant > 0 && isRefused(client, () => requests.draw(client, seededRandom(seed)))) return true
    if (variant <= 1 && sent % clients.length === 0 && isSuspectRefused()) return true
  }
  phase.advance(Math.max(0, run.lengthUs - phase.nowUs))
  return isSuspectRefused()
}
