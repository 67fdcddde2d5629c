/** The messages between the TypeScript API, in the caller's thread, and the thread that runs its labs. */
import type { Answer, Exercised, LabEvent, LabWarning, Simulation, Verdict } from '../api-types.ts'
import type { CheckedOpenOptions } from './open-options.ts'

export interface FailureReport {
  readonly expected: string
  readonly actual: string
  readonly events: readonly LabEvent[]
  readonly folder: string
  readonly simulated: Simulation | undefined
}

/** The lab is simulated if, and only if, it has a `timing`. */
export type ThreadOpenOptions = Omit<CheckedOpenOptions, 'signal' | 'simulated'>

/** What became of a lab's rules, its final checks, and the claims that it was given with `do`. */
export interface LabEnding {
  /** The first violation, or null if there was none. */
  readonly violated: FailureReport | null
  /** A sentence for each rule or claim that could not be judged. */
  readonly undecided: readonly string[]
}

/** What the API can ask of the lab thread. `lab` is a number that the API chooses when it opens the lab. */
export interface LabThreadMethods {
  open(lab: number, options: ThreadOpenOptions): Promise<void>
  /** Resolves to the run folder when commands may start. */
  ready(lab: number): Promise<string>
  /** Runs an operation of a client. */
  do(lab: number, line: string): Promise<Answer>
  /** Runs any line. Its answer counts towards the lab's verdict. */
  command(lab: number, line: string): Promise<Answer>
  /** Resolves to null if the expectation holds. */
  expect(lab: number, expectation: string): Promise<FailureReport | null>
  check(lab: number, name: string, isFinal: boolean): Promise<Verdict>
  exercised(lab: number): Exercised
  simulation(lab: number): Simulation | null
  env(lab: number, client: string): Promise<Readonly<Record<string, string>>>
  /** Runs a `begin` command, and returns a number for the client's open transaction. */
  begin(lab: number, client: string, line: string): Promise<{ answer: Answer; transaction: number }>
  /** Runs a command only if that transaction is still open. Otherwise resolves to null. */
  doInTransaction(lab: number, client: string, transaction: number, line: string): Promise<Answer | null>
  /** Waits in lab time, even if the caller's timers are fake. The lab's seed decides for how long. */
  pause(lab: number, maxMs: number): Promise<void>
  subscribe(lab: number, subscription: number, name: string): void
  unsubscribe(subscription: number): void
  /** Makes the final checks, and closes the lab. */
  close(lab: number): Promise<LabEnding>
  /** Closes the lab at once. */
  abort(lab: number): Promise<void>
  /** Frees a lab to which the caller has no reference any more. */
  forget(lab: number): void
  /** Runs the thread's exit handlers, which kill all nodes, and then sets `exited[0]` to 1. */
  exit(exited: Int32Array): void
}

export interface Call {
  readonly id: number
  readonly method: keyof LabThreadMethods
  readonly args: readonly unknown[]
}

/** `pong` answers the oldest unanswered `ping`. */
export type ToLabThread = Call | 'pong'

export type FromLabThread =
  /** Asks the API to say when it has handled all earlier messages. */
  | { readonly type: 'ping' }
  | { readonly type: 'returned'; readonly id: number; readonly value: unknown }
  /** Structured cloning drops an error's own properties, such as `code`, so they travel in `fields`. */
  | { readonly type: 'threw'; readonly id: number; readonly error: Error; readonly fields: object }
  | { readonly type: 'event'; readonly subscription: number; readonly event: LabEvent }
  | { readonly type: 'warning'; readonly lab: number; readonly warning: LabWarning }
  | { readonly type: 'closed'; readonly lab: number; readonly ending: LabEnding }
