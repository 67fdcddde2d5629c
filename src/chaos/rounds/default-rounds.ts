/** How many rounds `splitbrain chaos` plays by default. Two draw every kind of fault, and each takes over 30 s on real processes. */
export const DEFAULT_ROUNDS = { simulated: 10, realAfterSearch: 2, real: 3 }
/** So many short labs take about as long as a round. */
export const SHORT_LABS_PER_ROUND = 24
