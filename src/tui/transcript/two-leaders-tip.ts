/** A student who cuts off a Raft leader expects two leaders, and sees it step down. This tip names the setting that shows them. */
import type { LabEvent } from '../../events/event-types.ts'
import { QUORUM_LOST } from '../../protocol/leader-labels.ts'
import { isObject } from '../../util/schema.ts'

const TIP = 'to see two leaders, type "reset preset=paper" and cut the leader off again'

export class TwoLeadersTip {
  #isGiven = false
  #isTyped = false

  /** Returns the tip once in a session. A lesson or a lab file that cuts a leader off has chosen its settings, and gets none. */
  after(event: LabEvent, mode: string): string | null {
    if (event.type === 'command') this.#isTyped = event.author === 'person' && event.scripted !== true
    if (this.#isGiven || !this.#isTyped || mode !== 'raft' || !isQuorumLoss(event)) return null
    this.#isGiven = true
    return TIP
  }
}

function isQuorumLoss({ type, event }: LabEvent): boolean {
  return type === 'node' && isObject(event) && event.type === 'stepped-down' && event.why === QUORUM_LOST
}
