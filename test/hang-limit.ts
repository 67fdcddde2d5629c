/** A test with real processes has hung if a state does not come within this time. It is far above what a starved machine needs. */
export const HANG_MS = 4 * 60_000
