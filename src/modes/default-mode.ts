/** The mode that runs if none is named. Kept out of the mode registry, so that the CLI need not load any mode to name it. */
export const DEFAULT_MODE = 'raft'
