/** What servers and the monitor say to each other, beside what clients ask (../led/messages.ts). Any datagram may be lost, late, doubled or out of order. */
import type { EndpointId } from '../../machine/contract.ts'
import { CLIENT_SHAPES, type ClientMessage } from '../led/messages.ts'
import { bytes, flag, type Holds, isCount, listOf, messageParser, node, optional, type Shape } from '../led/shapes.ts'
import { type About, isAbout } from './record.ts'
import { isRoleMap, type RoleMap } from './role-map.ts'

export type Life = readonly [id: EndpointId, life: number]

/** How a server is, told to the monitor. */
export interface Ping {
  readonly type: 'ping'
  readonly epoch: number
  /** Where its log ends, on its disk. */
  readonly last: number
  readonly lastEpoch: number
  readonly lost: boolean
  /** The last entry that clients may have been told of while this incarnation was last the primary. */
  readonly promised: number
  readonly life: number
  /** On the server's own clock; comes back with the answer. */
  readonly sentUs: number
  /** Of the primary: who has everything that it had when this epoch began; and who is close enough to count. */
  readonly whole: readonly EndpointId[]
  readonly near: readonly EndpointId[]
  /** Of the primary: in which life it heard each of the others last. */
  readonly lives: readonly Life[]
  /** Of the primary: those that do not answer it, though the monitor may hear them. */
  readonly silent: readonly EndpointId[]
}

export type PeerMessage =
  | Ping
  /**
   * The monitor's answer. `leaseUs`: the primary may serve for so long, counted from when it sent the ping; 0: it gets no lease.
   * `confirms`: the monitor has heard the primary, and no longer assumes that it has answered nobody.
   */
  | {
      readonly type: 'map'
      readonly map: RoleMap
      readonly confirms: boolean
      readonly leaseUs: number
      readonly sentUs: number
      readonly life: number
    }
  /** The primary's log. `round` is its own number; without entries it only says that it is there. */
  | {
      readonly type: 'ship'
      readonly epoch: number
      readonly round: number
      readonly prevIndex: number
      readonly prevEpoch: number
      readonly entries: readonly Uint8Array[]
      /** With each round: who is what, and whether the primary answers clients. */
      readonly map?: RoleMap
      readonly serves?: boolean
    }
  /** Where the log of the one that answers ends, on its disk. */
  | {
      readonly type: 'shipped'
      readonly epoch: number
      readonly round: number
      readonly last: number
      readonly lastEpoch: number
      readonly life: number
    }
  /** There is a newer primary, or will be. */
  | { readonly type: 'deposed'; readonly map: RoleMap }
  /** One chunk of the store as a whole, for a server whose log ends there and does not go on in the primary's. */
  | {
      readonly type: 'state'
      readonly epoch: number
      readonly last: number
      readonly lastEpoch: number
      /** `epochs`: of the primary's whole log, which ends at `upTo`. */
      readonly about: About
      readonly upTo: number
      readonly number: number
      readonly bytes: Uint8Array
    }
  | {
      readonly type: 'state-wanted'
      readonly epoch: number
      readonly hash: string
      readonly next: number
      readonly missing: boolean
    }

/** One message leaves in one burst, which has to fit the buffer of a socket. */
export const MOST_SHIPPED_BYTES = 48 * 1_024
const MOST_ENTRIES = 20_000
const MOST_SERVERS = 1_000

const isLife: Holds = (value) => Array.isArray(value) && value.length === 2 && node(value[0]) && isCount(value[1])

const SHAPES: Readonly<Record<PeerMessage['type'], Shape>> = {
  ping: {
    epoch: isCount,
    last: isCount,
    lastEpoch: isCount,
    lost: flag,
    promised: isCount,
    life: isCount,
    sentUs: isCount,
    whole: listOf(node, MOST_SERVERS),
    near: listOf(node, MOST_SERVERS),
    lives: listOf(isLife, MOST_SERVERS),
    silent: listOf(node, MOST_SERVERS),
  },
  map: { map: isRoleMap, confirms: flag, leaseUs: isCount, sentUs: isCount, life: isCount },
  ship: {
    epoch: isCount,
    round: isCount,
    prevIndex: isCount,
    prevEpoch: isCount,
    entries: listOf(bytes, MOST_ENTRIES),
    map: optional(isRoleMap),
    serves: optional(flag),
  },
  shipped: { epoch: isCount, round: isCount, last: isCount, lastEpoch: isCount, life: isCount },
  deposed: { map: isRoleMap },
  state: { epoch: isCount, last: isCount, lastEpoch: isCount, about: isAbout, upTo: isCount, number: isCount, bytes },
  'state-wanted': { epoch: isCount, hash: (value) => typeof value === 'string' && value.length === 16, next: isCount, missing: flag },
}

const { open, write, read, change } = CLIENT_SHAPES

/** Null for anything that is not exactly one of them. */
export const parseMessage = messageParser<PeerMessage | ClientMessage>({ ...SHAPES, open, write, read, change })
