/** The mode-specific parameters of the leader-based client. */
import type { EndpointId } from '../../../protocol/machine.ts'

export interface ClientProfile {
  readonly mode: string
  /** Minimum and maximum time without a leader after the leader fails, in microseconds. */
  readonly failoverUs: readonly [number, number]
  /** Names of the operations that change the cluster's membership rather than its data. */
  readonly membershipOperations: readonly string[]
  readonly phrases: LeaderPhrases
}

/** The mode's phrases about its leader, for error messages. */
export interface LeaderPhrases {
  /** The failure code when there is no leader, such as `no-leader`. */
  readonly code: string
  /** Text such as `knows a leader`, which completes the error message "none of the servers that this client reaches …". */
  readonly knowsOne: string
  /** Text such as `knows no leader`, which follows a server's name in the error message if only that server was asked. */
  readonly knowsNone: string
  /** Returns a phrase such as `n1 leads`. */
  leads(node: EndpointId): string
  /** Returns a phrase such as `n2 does not lead; n1 does`. */
  otherLeads(node: EndpointId, leader: EndpointId): string
}

export const MAX_QUEUED = 1_024
