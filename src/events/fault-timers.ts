/** The countdown of a fault that `for=` will end, for `status` and the screen. */

export interface FaultTimer {
  /** The fault as a command with its nodes resolved, such as `kill n3`. */
  readonly fault: string
  readonly endNs: number
}

/** Rounds up, so that a fault which is still active never has 0 s left. */
export function formatTimeLeft({ endNs }: FaultTimer, nowNs: number): string {
  const seconds = Math.max(1, Math.ceil((endNs - nowNs) / 1e9))
  return seconds <= 120 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`
}

export function describeTimer(timer: FaultTimer, nowNs: number): string {
  return `${timer.fault} ends in ${formatTimeLeft(timer, nowNs)}`
}
