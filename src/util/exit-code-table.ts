/** The exit codes of every command. `report/exit-codes.ts` derives them from results and errors. */
export const exit = { passed: 0, failed: 1, usage: 2, environment: 3, unknown: 4, timeLimit: 124, interrupted: 130 } as const
export type ExitCode = (typeof exit)[keyof typeof exit]

/** The exit code after each signal: by shell convention, 128 plus the signal number. */
export const SIGNAL_EXIT_CODES = { SIGINT: exit.interrupted, SIGHUP: 129, SIGTERM: 143 } as const
