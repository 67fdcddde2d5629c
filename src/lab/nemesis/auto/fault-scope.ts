/** What the script of one fault works with. The planner undoes all that a script has injected when the script ends. */

import type { CommandParts } from '../../../language/command-parts.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { FaultKind, VictimChoice } from '../../../protocol/mode-chaos.ts'
import type { Random } from '../../../protocol/random.ts'
import type { Run } from '../../run/run.ts'
import type { SystemLimits } from './system-limits.ts'
import type { Range } from './tuning.ts'

export interface FaultScope {
  readonly run: Run
  readonly limits: SystemLimits
  readonly random: Random
  /** The node or helper that the fault aims at. */
  readonly victim: EndpointId
  /** Whether the fault must take its basic form, which for a partition is a minority against a majority. */
  readonly isPlain: boolean
  /** Whether the fault must strike the victim alone, for the whole of `hold`. */
  readonly isHeld: boolean
  /** Set if the user has chosen the victims. */
  readonly victims: VictimChoice | undefined
  /** The processes that no fault of this episode may stop. */
  readonly spared: Set<EndpointId>
  /**
   * Executes a command, and resolves to whether it succeeded. Once chaos is stopping, it does nothing. A command that only prepares the
   * fault names its own kind in `countsAs`.
   */
  inject(command: string, undo?: CommandParts, countsAs?: FaultKind): Promise<boolean>
  /** Waits for a random time between these multiples of `limits.failoverMs`. */
  wait(failovers: Range): Promise<void>
  /** Waits for as long as the planner wants this fault to last. */
  hold(): Promise<void>
  /** Runs a further fault to its end against the same victim, of one of these kinds that the system allows. */
  addFault(...kinds: readonly FaultKind[]): Promise<void>
  addFaultAt(victim: EndpointId, ...kinds: readonly FaultKind[]): Promise<void>
  /** Executes an operator's command, which may fail, also while chaos is stopping. The summary counts it under `action`. */
  act(action: string, command: string): Promise<void>
}

export type FaultScript = (scope: FaultScope) => Promise<void>
