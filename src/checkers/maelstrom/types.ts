/** The interface of a checker for one of Maelstrom's workloads. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { EdnValue } from '../../history/formats/syntax/edn-writer.ts'
import type { CheckLimits, Verdict } from '../checker.ts'

export interface WorkloadCheckOptions {
  readonly consistencyModels: readonly string[]
  readonly limits: CheckLimits
  /** The nodes that the verdict is about. By default, those that occur in the history. */
  readonly nodes?: readonly string[]
  /** When faults were in force, in the order of their starts. Nodes need not replicate then. */
  readonly faultPeriods?: readonly { readonly fromNs: number; readonly toNs: number }[]
  /** When nodes were killed or paused, and so could not reply. */
  readonly outages?: readonly { readonly nodes: readonly string[]; readonly fromNs: number; readonly toNs: number }[]
  /** The mean delay of a message between servers. */
  readonly latencyMs?: number
}

/** A fault that Maelstrom's own checker lets pass. It makes a strict run invalid. */
export type Gap = Pick<Verdict, 'why' | 'witness' | 'lostValue' | 'missed'>

export interface WorkloadResult {
  /** The verdict that Maelstrom would give, explained in a sentence with the operations that show it. */
  readonly verdict: Verdict
  readonly gaps: readonly Gap[]
  /** What the verdict does not cover, one clause each. Maelstrom says valid all the same, but a strict run has no verdict. */
  readonly leftOut?: readonly string[]
  /** The entries of the `:workload` map in results.edn, without `:valid?`. */
  readonly results: Readonly<Record<string, EdnValue>>
}

export type WorkloadChecker = (history: readonly HistoryEvent[], options: WorkloadCheckOptions) => WorkloadResult
