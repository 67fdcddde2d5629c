/** How many rounds `splitbrain chaos` plays unless it is told. With the search, each takes about a minute on two cores. */
export const DEFAULT_ROUNDS = { simulated: 10, realAfterSearch: 2, real: 3 }
