/** Node gives an unhandled rejection to every listener of a thread. These are the ones that a simulated process has dealt with. */
export const claimedRejections = new WeakSet<Promise<unknown>>()
