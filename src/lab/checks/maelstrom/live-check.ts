/** The check `workload` of a live lab: runs the workload's final phase on every node, then its checker in the checker thread. */
import type { Verdict } from '../../../checkers/checker.ts'
import { routerOf } from '../../../drivers/maelstrom/driver.ts'
import { completionOf, requestOf } from '../../../drivers/maelstrom/operation-sources.ts'
import type { EventColumns } from '../../../history/event-columns.ts'
import { finalReadClients } from '../../../history/final-read-clients.ts'
import { parseMaelstromOptions, workloadOf, workloadOptionsOf } from '../../../modes/maelstrom/settings.ts'
import type { Generator, WorkloadOperation } from '../../../modes/maelstrom/workloads/types.ts'
import { WORKLOAD_CHECK } from '../../../protocol/mode-checks.ts'
import { seededRandom } from '../../../protocol/random.ts'
import type { Json } from '../../../util/exact-json.ts'
import { UsageError } from '../../../util/usage-error.ts'
import { abortableDelay } from '../../context/command-context.ts'
import { CHECK_LIMITS, checkInThread } from '../../run/checking/checker-thread.ts'
import type { TimedVerdict } from '../../run/checking/unchecked-operations.ts'
import { emitSample } from '../../run/recording/event-emitters.ts'
import type { Run } from '../../run/run.ts'
import { evidenceEvent, findEvidence } from './violation-evidence.ts'

/** Maelstrom's timeout for a client's request. */
const FINAL_TIMEOUT_MS = 5_000
/** The pause before the final phase is first repeated. Each further pause is twice as long. */
const FIRST_PAUSE_MS = 200

/** Runs the check that the user named. Throws UsageError for a checker of the lab's own stores, which cannot read this history. */
export async function checkWorkload(run: Run, name: string): Promise<TimedVerdict> {
  const checked = await judgeWorkload(run, name)
  if (checked.verdict.witness.length > 0)
    emitSample(run.events, evidenceEvent(name, findEvidence(checked.verdict, routerOf(run.driver).journal)))
  return checked
}

async function judgeWorkload(run: Run, name: string): Promise<TimedVerdict> {
  const workload = workloadOf(run.settings)
  if (name !== WORKLOAD_CHECK && !(name === 'linearizable' && workload.name === 'lin-kv'))
    throw new UsageError(`${name} cannot judge the ${workload.name} workload; its check is called ${WORKLOAD_CHECK}`)
  const undecided = (why: string): TimedVerdict => ({
    atNs: run.clock.nowNs(),
    verdict: { verdict: 'unknown', why, witness: [], operations: 0, open: 0 },
  })
  if (run.history.settle().count('ok') === 0) return undecided('no operation was acknowledged, so there is nothing to check')
  if (newGenerator(run).finalPhase === undefined) return judge(run, 0)
  if (run.load.running)
    return undecided(
      `the final reads of the ${workload.name} workload cannot run while a load is running. Type "load stop", then check again`,
    )
  return (await checkUntilSettled(run)) ?? undecided('the run ended before the final reads were complete')
}

/**
 * Maelstrom heals the network and waits 10 s before its final phase. To answer sooner, this runs the final phase at once, and repeats it
 * until the result is clean or `final-wait` has passed since the last operation or fault. Returns null if the run ends first, since
 * the nodes may only have needed more time.
 */
async function checkUntilSettled(run: Run): Promise<TimedVerdict | null> {
  const waitMs = parseMaelstromOptions(run.settings).finalWaitMs * run.options.patience
  const lastChangeNs = Math.max(lastOperationNs(run.history.settle()), run.history.recorder.faults().at(-1)?.time ?? 0)
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs *= 2) {
    const startNs = run.clock.nowNs()
    await runFinalPhase(run)
    if (run.ending.aborted) return null
    const checked = await judge(run, startNs)
    const { verdict, notes = [] } = checked.verdict
    if (verdict === 'valid' && notes.length === 0) return withUnreadNodes(run, checked)
    if (run.faults().length > 0 || run.injected.chaos !== null) return { ...checked, verdict: unknownUnderFaults(checked.verdict) }
    const deadlineNs = lastChangeNs + waitMs * 1e6
    if (startNs >= deadlineNs) return checked
    await abortableDelay(Math.min(pauseMs, Math.max(1, (deadlineNs - run.clock.nowNs()) / 1e6)), run.ending)
    if (run.ending.aborted) return null
  }
}

function withUnreadNodes(run: Run, checked: TimedVerdict): TimedVerdict {
  const down = run.views().flatMap(({ id, state }) => (state === 'live' ? [] : [id]))
  if (down.length === 0) return checked
  const notes = [`the final reads left out the nodes that are down: ${down.join(' ')}`]
  return { ...checked, verdict: { ...checked.verdict, notes } }
}

/** A node that is cut off may rightly lack a value, so no fault is certain until the network has healed. */
function unknownUnderFaults({ verdict, why, notes = [], operations, open }: Verdict): Verdict {
  const found = verdict === 'valid' ? notes.join('; ') : why
  const reason = `the nodes are allowed to disagree while a fault is active. Type "recover", then check again. Found so far: ${found}`
  return { verdict: 'unknown', why: reason, witness: [], operations, open }
}

function lastOperationNs(history: EventColumns): number {
  for (let at = history.length - 1; at >= 0; at--) if (!finalReadClients.includes(history.clientAt(at) ?? '')) return history.timeAt(at)
  return 0
}

async function judge(run: Run, finalFromNs: number): Promise<TimedVerdict> {
  const { workload: checker, consistencyModels, isStrict, latencyMs } = parseMaelstromOptions(run.settings)
  const atNs = run.clock.nowNs()
  run.history.settle()
  const { path, bytes } = run.history
  // The prompt's faults overlap in many ways, so all the time from the first to the last counts as one fault.
  const faults = run.history.recorder.faults()
  const toNs = run.faults().length > 0 ? atNs : (faults.at(-1)?.time ?? 0)
  const faultPeriods = [{ fromNs: faults[0]?.time ?? 0, toNs }]
  // A lab need not send a request to each node of a larger cluster. A single node is named, since it may return no stale value.
  const { ids } = run.cluster
  const workload = { consistencyModels, isStrict, finalFromNs, latencyMs, faultPeriods, ...(ids.length === 1 && { nodes: ids }) }
  return { atNs, verdict: await checkInThread({ path, bytes, checker, limits: CHECK_LIMITS, workload }) }
}

function newGenerator({ settings, cluster, options }: Run): Generator {
  const workloadOptions = { ...workloadOptionsOf(settings, cluster.ids), concurrency: cluster.ids.length }
  return workloadOf(settings).createGenerator(workloadOptions, seededRandom(`${options.seed}/final`), 0)
}

/** Runs one worker's final phase against each running node. The clients that are reserved for final reads share the nodes. */
async function runFinalPhase(run: Run): Promise<void> {
  const generator = newGenerator(run)
  replayCompletions(run.history.settle(), generator)
  const waiting = [...run.views().entries()].filter(([, { state }]) => state === 'live')
  const timeoutMs = FINAL_TIMEOUT_MS * run.options.patience
  const serve = async (client: string): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const [worker, { id }] = next
      for (const step of generator.finalPhase?.(worker) ?? []) {
        if (run.ending.aborted) return
        if (typeof step === 'number') {
          await abortableDelay(step, run.ending)
          continue
        }
        const result = await run.operate(client, { ...requestOf(step, id), timeoutMs })
        generator.onCompletion?.(worker, step, completionOf(result))
      }
    }
  }
  await Promise.all(finalReadClients.slice(0, waiting.length).map(serve))
}

/** Tells a new generator what the history holds. Kafka's final phase needs it, to poll up to the highest offset of each key. */
function replayCompletions(history: EventColumns, generator: Generator): void {
  if (generator.onCompletion === undefined) return
  const invoked = new Map<number, WorkloadOperation>()
  for (let at = 0; at < history.length; at++) {
    const { type, process, f, key, value, facts } = history.eventAt(at)
    const operation = invoked.get(process)
    if (type === 'invoke') invoked.set(process, { f, ...(key !== null && { key }), value: value as Json })
    else if (operation !== undefined) generator.onCompletion(0, operation, { type, value: value as Json, ...(facts && { facts }) })
  }
}
