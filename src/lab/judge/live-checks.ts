/** Checks of a mode that ask the cluster itself: looked at again and again, since a store that is eventually right needs its time. */
import type { Verdict } from '../../check/types.ts'
import type { LiveCheckSpec } from '../../modes/mode.ts'
import { portOf } from '../run/cluster-port.ts'
import type { Run } from '../run/run.ts'
import { pause } from '../scope.ts'

/** A look asks every node, so not as often as one may ask for a status. */
export const LIVE_POLL_MS = 200

export function liveCheck({ mode }: Run, name: string): LiveCheckSpec | undefined {
  return mode.liveChecks?.find((spec) => spec.name === name)
}

/** How long it may take until it is so, once every fault is gone. Milliseconds. */
export function allowedMs({ settings, cluster, options }: Run, spec: LiveCheckSpec): number {
  return spec.withinMs(settings, cluster.ids.length) * options.patience
}

/**
 * `valid` as soon as it is so, `invalid` if it does not come in its time. While faults are in force or a load writes it need not be so:
 * then one look decides, and `unknown` is all that it can say against it.
 */
export async function judgeLive(run: Run, spec: LiveCheckSpec): Promise<Verdict> {
  const ms = allowedMs(run, spec)
  const endNs = run.clock.nowNs() + ms * 1e6
  for (;;) {
    const { holds, why } = await spec.look(portOf(run))
    if (holds) return verdict('valid', why)
    const advice = whenToCheck(run)
    if (advice !== null) return verdict('unknown', `${why}; ${advice}`)
    if (run.clock.nowNs() >= endNs || run.ending.aborted) return verdict('invalid', `${why}; still so after ${(ms / 1000).toFixed(1)} s`)
    await pause(LIVE_POLL_MS, run.ending)
  }
}

/** Whether copies that may differ are equal, or come to it in their time. Null of a mode that keeps none. */
export async function copiesMeet(run: Run): Promise<Verdict | null> {
  const spec = liveCheck(run, 'converged')
  if (spec === undefined) return null
  // A write that none of the equal copies has is lost, however young the last repair is.
  const look: LiveCheckSpec['look'] = async (port) => {
    const { holds, why, equalNow = false } = await spec.look(port)
    return { holds: holds || equalNow, why }
  }
  return judgeLive(run, { ...spec, look })
}

/** What keeps a check from saying more, and what to type so that it can: `faults are in force: n2 dead; type recover, then check again`. Null: nothing. */
export function whenToCheck(run: Run): string | null {
  if (run.load.running) return 'a load is running; type load stop, then check again'
  if (run.chaos !== null) return 'chaos is running; type recover, then check again'
  const faults = run.faults()
  return faults.length === 0 ? null : `faults are in force: ${faults.join(', ')}; type recover, then check again`
}

function verdict(word: Verdict['verdict'], why: string): Verdict {
  return { verdict: word, why, witness: [], operations: 0, open: 0 }
}
