/** Derives from the earlier runs of an action what may be demanded of it, and whether new failures could be chance. */
import type { ActionTraits } from '../../protocol/mode-capabilities.ts'
import type { ActionRun } from '../run/action-log.ts'

/** An action is reliable if this share of its runs without a fault succeeded, and at least so many. */
const RELIABLE = { share: 0.9, successes: 2 }
/** Failures that are more likely than this are no violation. */
const MAX_CHANCE = 0.001
/** Tries that follow each other closely fail for the same reason, so further ones prove nothing more. */
const MAX_COUNTED_TRIES = 100

export interface ActionRecord {
  /** The runs that tell how the action behaves in a working cluster. */
  readonly runs: readonly ActionRun[]
  /** Whether it needs only its node, and nearly always succeeded there until it stopped doing so. */
  readonly isReliable: boolean
}

/** `runs` are those of one action. */
export function recordOf(runs: readonly ActionRun[], { takesOther, takesKey }: ActionTraits): ActionRecord {
  const lastSuccesses = new Map(runs.flatMap(({ node, status }, at) => (status === 'ok' ? [[node, at] as const] : [])))
  // The failures after a node's last success are those that the check is about, so they must not excuse themselves.
  const whileWorking = runs.filter((run, at) => at <= (lastSuccesses.get(run.node) ?? -1) && (run.isCalm || run.status === 'ok'))
  const successes = successesOf(runs).length
  // A second node or a key makes the success depend on where the data are, which the action itself changes.
  const isReliable = !takesOther && !takesKey && successes >= RELIABLE.successes && successes >= RELIABLE.share * whileWorking.length
  return { runs: isReliable ? whileWorking : runs, isReliable }
}

export function successesOf(runs: readonly ActionRun[]): ActionRun[] {
  return runs.filter(({ status }) => status === 'ok')
}

/** Returns the longest time from a failure without a fault to the next success. A server may refuse while earlier work goes on. */
export function longestRefusalMs({ runs }: ActionRecord): number {
  let longestMs = 0
  let sinceMs: number | null = null
  for (const { status, isCalm, beginMs } of runs) {
    if (status === 'ok') {
      longestMs = Math.max(longestMs, beginMs - (sinceMs ?? beginMs))
      sinceMs = null
    } else if (isCalm) sinceMs ??= beginMs
  }
  return longestMs
}

/** Whether an action with this record could fail in all these tries although nothing has changed. */
export function mayBeChance({ runs }: ActionRecord, failures: readonly ActionRun[], { withinMs }: ActionTraits): boolean {
  const successes = successesOf(runs)
  // An action that hangs allows only a few tries. They suffice if it used to end in half of its time limit.
  const lastSuccess = runs.findLastIndex(({ status }) => status === 'ok')
  const wasQuick = runs.slice(0, lastSuccess + 1).every(({ isCalm, beginMs, endMs }) => !isCalm || endMs - beginMs <= withinMs / 2)
  if (wasQuick && failures.every(({ status }) => status === 'timeout')) return false
  // Laplace's rule of succession gives the chance of each further failure.
  let chance = 1
  for (let failed = 0; failed < Math.min(failures.length, MAX_COUNTED_TRIES); failed++)
    chance *= (runs.length - successes.length + failed + 1) / (runs.length + failed + 2)
  return chance > MAX_CHANCE
}
