/** The messages between the command and a thread that runs one simulated lab at a time. */
import type { ReplayRequest } from '../marking/attacks/attack-replay.ts'
import type { SubmissionRunRequest } from '../marking/runs/run-in-one-mode.ts'
import type { RunEvent } from '../report/result.ts'
import type { PortableLabTask } from '../runner/lab-task.ts'

export type Job = { readonly timing: number; readonly patience: number } & (
  | { readonly lab: PortableLabTask }
  | { readonly submission: SubmissionRunRequest }
  | { readonly attacks: ReplayRequest }
)

export type ToThread = Job | 'abort'

export type JobEnd =
  /** `isReusable` is false if the job may have left something in the thread that would change the next one. */
  | { readonly type: 'done'; readonly value: unknown; readonly isReusable: boolean }
  /** The computer had to stop, or its thread has ended. */
  | { readonly type: 'stopped'; readonly why: string; readonly isCrash: boolean; readonly folders: readonly string[] }

export type FromThread = JobEnd | { readonly type: 'event'; readonly event: RunEvent }
