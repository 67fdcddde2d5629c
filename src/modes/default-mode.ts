/** The mode that runs if none is named. It stands apart from the registry, so that the command line can name it without loading any mode. */
export const DEFAULT_MODE = 'raft'
