/** What a mode is told about a violation, so that it can name the setting that explains it (`ModeObservers.findResponsible`). */
import type { Settings } from './cluster-view.ts'
import type { EndpointId, VersionLineage } from './machine.ts'

export interface Responsible {
  /** The setting as a lab's front matter has it, such as `versions: lww`. */
  readonly name: string
  /** One sentence on what the setting did in this run. */
  readonly effect: string
}

/** Returns the `Responsible.name` of a deliberate bug. */
export function causeOfBug(bug: string): string {
  return `--bug ${bug}`
}

/** An acknowledged operation of a violation's witness. Times are nanoseconds since the run began. */
export interface WitnessOperation {
  /** Such as `c1's put of 5`. */
  readonly text: string
  readonly beginNs: number
  readonly endNs: number
  /** The node that answered it. */
  readonly node: EndpointId | null
  /** Whether that node was the cluster's leader then, had been replaced as leader by another, or neither. */
  readonly role: 'leader' | 'replaced' | 'other'
  /** The settings when it began, overridden by its own options. */
  readonly settings: Settings
  readonly lineage: VersionLineage
}

/** A read that does not show a write which was acknowledged before the read began. */
export interface MissedWrite {
  readonly write: WitnessOperation
  readonly read: WitnessOperation
  /** The witness's other writes. */
  readonly otherWrites: readonly WitnessOperation[]
  /** Whether the check is about the final reads, so that the write was still missing at the end. */
  readonly isLost: boolean
  /** Whether a node other than the write's led the cluster at some time between the write and the read. */
  readonly hasLeaderChanged: boolean
  /** Whether any fault was active during the write, during the read, and when the check ran. */
  readonly hadFault: { readonly atWrite: boolean; readonly atRead: boolean; readonly atCheck: boolean }
  /** The commands of all faults before the read's end, such as `kill`, oldest first. */
  readonly faults: readonly { readonly kind: string; readonly nodes: readonly EndpointId[]; readonly time: number }[]
}

/** Returns the first fault of one of these kinds between the write and the read. */
export function faultAfterWrite({ faults, write }: MissedWrite, ...kinds: readonly string[]): MissedWrite['faults'][number] | undefined {
  return faults.find(({ kind, time }) => kinds.includes(kind) && time >= write.beginNs)
}

/** Blames a setting by its value at an operation. */
export function blame({ settings }: WitnessOperation, name: string, effect: string): Responsible {
  return { name: `${name}: ${settings[name]}`, effect }
}
