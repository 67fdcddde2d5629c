/** What the watcher and the process of one run tell each other. All paths are absolute. */
import type { SeededTest } from '../../runner/failed-tests.ts'

/** The watcher writes a `RunRequest` as JSON to this descriptor of the run, and closes it. */
export const REQUEST_FD = 3
/** The run writes a line of JSON for each `RunMessage`. Unlike Node's IPC, a blocking write arrives even if the run then hangs or exits. */
export const MESSAGE_FD = 4

/** All tests, or those that depend on one of these files. */
export type Scope = 'all' | readonly string[]

export interface RunRequest {
  readonly scope: Scope
  /** These tests keep the seeds that failed until they pass. */
  readonly failures: readonly SeededTest[]
}

/** Each list of tests is a part of the one before it. */
interface RunResults {
  readonly type: 'results'
  readonly selected: readonly string[]
  readonly planned: readonly string[]
  readonly ran: readonly string[]
  readonly failed: readonly string[]
}

export type RunMessage =
  | { readonly type: 'read' | 'rewrote'; readonly path: string; readonly stamp: string }
  | RunResults
  | { readonly type: 'failures'; readonly planned: readonly string[]; readonly failures: readonly SeededTest[] }
  | { readonly type: 'bad-flags' | 'output-closed' }
