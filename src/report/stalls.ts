/** Says which stalls of the machine matter, for labs, marking and reporters alike. Only the lab time that passed in a stall counts. */
import type { Stall } from './result.ts'

/** The shortest stall that can explain a failure. Shorter ones are below every election and operation timeout. */
export const SIGNIFICANT_STALL_MS = 250

/** In real time, and in the results of earlier versions, a stall took as much lab time as host time. */
export function labMsOf({ ms, labMs = ms }: Pick<Stall, 'ms' | 'labMs'>): number {
  return labMs
}

export function significantStalls(stalls: readonly Stall[]): readonly Stall[] {
  return stalls.filter((stall) => labMsOf(stall) >= SIGNIFICANT_STALL_MS)
}

/** Returns the longest stall, if it outlasted a timeout of this length. */
export function stallLongerThan(stalls: readonly Stall[], timeoutMs: number): Stall | undefined {
  return stalls.filter((stall) => labMsOf(stall) >= timeoutMs).toSorted((a, b) => labMsOf(b) - labMsOf(a))[0]
}

/** Returns how much of a period was taken by stalls. Several processes may report the same stall, which counts once. */
export function stalledMs(stalls: readonly Stall[], fromNs: number, toNs: number): number {
  const spans = stalls.map((stall) => ({ startNs: stall.time - labMsOf(stall) * 1e6, endNs: Math.min(stall.time, toNs) }))
  let [sumNs, coveredNs] = [0, fromNs]
  for (const { startNs, endNs } of spans.toSorted((a, b) => a.startNs - b.startNs)) {
    sumNs += Math.max(0, endNs - Math.max(startNs, coveredNs))
    coveredNs = Math.max(coveredNs, endNs)
  }
  return sumNs / 1e6
}
