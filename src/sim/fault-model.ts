/** What a protocol may assume of a run. A schedule that is derived from another must keep to it, or its violation proves nothing. */
import { checkers } from '../checkers/registry.ts'
import type { EndpointId } from '../protocol/machine.ts'
import { SECOND } from '../protocol/time.ts'
import type { ClientRequest } from './nemesis/scripted-fault.ts'
import type { FaultName } from './runner/scenario.ts'

/** Upper bounds on time, in microseconds. */
export interface TimingBounds {
  /** How late a timer may fire. */
  readonly timerLateUs: number
  /** How long a disk write or an unhandled input may wait. */
  readonly stallUs: number
  /** How long a message that arrives may take. */
  readonly delayUs: number
  /** How long a message to a process that stays up may be pending. It is finite if the network loses nothing. */
  readonly pendingUs: number
  /** How long a server may be down, and for how long a link may lose all that is sent on it. */
  readonly outageUs: number
}

export interface FaultModel extends TimingBounds {
  readonly duplicates: boolean
  /** The faults that any seed may draw. Default: those that this seed has drawn. */
  readonly faults?: readonly FaultName[]
  /** The nodes that may lie in this run, and how. */
  liars?(): { readonly nodes: readonly EndpointId[]; readonly lies: readonly string[] }
  /** Whether a schedule must keep to `WipeGuard`. A built-in mode's checker refuses or excuses a wipe by itself. */
  readonly limitsWipes?: boolean
  /** Whether any valid size and settings are tested. Otherwise only the defaults are, and the combinations that seeds draw. */
  readonly takesAnyConfiguration: boolean
  /** The rules that are written for the history of a whole run, and so may fail on a prefix of a correct one. */
  readonly wholeRunRules: readonly string[]
  /** Whether the request could also come from another client, or go to another node. */
  mayRedirect(request: ClientRequest): boolean
}

/** The model of the built-in modes: processes pause, and the network loses and duplicates messages. */
export const ASYNCHRONOUS: FaultModel = {
  timerLateUs: Number.POSITIVE_INFINITY,
  stallUs: Number.POSITIVE_INFINITY,
  delayUs: 3 * SECOND,
  pendingUs: Number.POSITIVE_INFINITY,
  outageUs: Number.POSITIVE_INFINITY,
  duplicates: true,
  takesAnyConfiguration: true,
  // A checker that wants every key read takes a key's last read for the final one, which only the recovery phase makes.
  wholeRunRules: [...checkers.values()].flatMap(({ name, wantsReads }) => (wantsReads?.startsWith('every-') ? [name] : [])),
  mayRedirect: () => true,
}
