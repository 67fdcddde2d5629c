/** What a session records for `save`: its commands, their answers, and what the user saw of the cluster. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { PrintedAnswer } from '../../answers/answer-matching.ts'
import type { ParsedCommand, SettingChange } from '../../command-ast.ts'

/** The cluster at one moment, as the screen showed it. Times are on the clock of the transcript. */
export interface SeenCluster {
  /** Null during an election, and in a mode without a leader. */
  readonly leader: EndpointId | null
  readonly electedMs: number
  readonly live: readonly EndpointId[]
  readonly dead: readonly EndpointId[]
  /** The number of nodes that are not live. */
  readonly down: number
  /** The nodes that are down, or that cannot exchange messages with the leader. */
  readonly unreachable: readonly EndpointId[]
  /** The nodes of the last fault command. */
  readonly lastTargets: readonly EndpointId[]
  readonly isHealthy: boolean
  readonly healthSinceMs: number
  readonly hasFaults: boolean
  /** Whether `after`, `every` or `chaos` has scheduled a change that is still to come. */
  readonly hasScheduledChange: boolean
  readonly hasLoad: boolean
  /** Of the newest load: `pending` until a request ends, `served` once one succeeds. Null if a claim has said that it fails. */
  readonly loadOutcome: 'pending' | 'failed' | 'served' | null
}

export interface TranscriptEntry {
  readonly text: string
  /** When the command started, on the same clock as the time of its answer. */
  readonly startMs: number
  readonly endMs: number
  /** The speed of lab time when the command started, and so during the pause before it. Default 1. */
  readonly speed?: number
  /** Null if the command was still pending. */
  readonly printed: PrintedAnswer | null
  /** The cluster when the command started. A line of a lab file has none, and is saved as its author wrote it. */
  readonly seen?: SeenCluster | undefined
}

/** The moment at which the session is saved. */
export interface SessionEnd {
  readonly atMs: number
  readonly speed: number
  readonly seen: SeenCluster
  /** The checks that were seen to be violated. */
  readonly violations: readonly string[]
  /** The mode's final checks that had nothing to judge. */
  readonly idleChecks: readonly string[]
  /** The mode's checks that read the nodes' state. */
  readonly stateChecks: readonly string[]
}

export interface SessionToSave {
  readonly title: string
  readonly mode: string
  readonly nodes: number
  /** The seed in use, even if it was drawn at random. */
  readonly seed: string
  /** The settings that differ from the defaults. */
  readonly settings: readonly SettingChange[]
  readonly transcript: readonly TranscriptEntry[]
  /** Numeric variables that `let` defined before the transcript starts. */
  readonly measured?: ReadonlyMap<string, number>
  readonly end?: SessionEnd
}

export interface SavedStep {
  readonly entry: TranscriptEntry
  readonly command: ParsedCommand
}
