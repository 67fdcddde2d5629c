/** A test with real processes has hung if a state does not come within this time. A ninth of a slow core needs a fraction of it. */
export const HANG_MS = 4 * 60_000
