/** Decides whether an acknowledged write that a final read has missed is lost, or only not there yet. */

export interface MissedWrite {
  /** The nodes whose copies the mode's final reads judge; null if any one answer does. */
  readonly scope: 'leader' | 'several' | null
  /** The miss is a client's read at a node that does not lead, and not a final read. */
  readonly isClientsRead: boolean
  /** A final read got no answer, or a load still reads. */
  readonly mayLackFinalRead: boolean
  /** A fault or a load is in force. */
  readonly isDisturbed: boolean
  /** The servers had not settled when the reads began. */
  readonly isUnsettled: boolean
  readonly isMissingAtLeader: boolean
  /** Some nodes gave different answers. */
  readonly nodesDiffer: boolean
  readonly hasReadAllNodes: boolean
}

/**
 * With `elsewhere`, a copy that was not read may have the write, and with `under-way` it may still arrive. `needs-agreement` asks the lab to
 * wait until the nodes agree, and to read again.
 */
export type MissRuling = 'lost' | 'elsewhere' | 'under-way' | 'needs-agreement'

export function judgeMissedWrite(miss: MissedWrite): MissRuling {
  if (miss.scope === null) return 'lost'
  // The client's node may only be behind.
  if (miss.isClientsRead && miss.mayLackFinalRead) return 'elsewhere'
  if (miss.scope === 'leader') return 'lost'
  if (miss.isUnsettled) return 'under-way'
  if (!miss.isDisturbed) return miss.nodesDiffer ? 'needs-agreement' : 'lost'
  // The other nodes will follow the leader, so what it lacks does not come back.
  if (miss.isMissingAtLeader) return 'lost'
  if (miss.nodesDiffer) return 'under-way'
  return miss.hasReadAllNodes ? 'lost' : 'elsewhere'
}
