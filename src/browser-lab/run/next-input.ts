import type { Press } from './recording.ts'

/** An input of the user that the run has yet to get. */
export type NextInput = { readonly lines: readonly string[] } | { readonly press: Press }
