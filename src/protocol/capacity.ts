/** The model of a node's capacity: it handles so many operations in a second, one after the other, and the others wait in one queue. */

import { parseDuration, parseOpsRate } from '../util/units.ts'
import type { Mode, SettingSpec, Settings } from './mode.ts'

const CAPACITY = 'capacity'
const QUEUE_LIMIT = 'queue-limit'
const DEFAULT_QUEUE_LIMIT = '200ms'
/** A peer's request may wait for this many limits, since other nodes have already worked for it. */
export const PEER_LIMITS = 2

export const CAPACITY_SETTINGS: readonly SettingSpec[] = [
  {
    name: CAPACITY,
    kind: 'rate',
    keyword: 'unlimited',
    defaultValue: 'unlimited',
    live: true,
    help: 'how many operations a node handles in a second, such as 100/s; the others wait in its queue',
  },
  {
    name: QUEUE_LIMIT,
    kind: 'duration',
    keyword: 'off',
    defaultValue: DEFAULT_QUEUE_LIMIT,
    live: true,
    help: 'a node with a capacity refuses a request that would wait longer than this',
  },
]

export interface Capacity {
  /** 0 for a node that is infinitely fast. */
  readonly operationUs: number
  readonly queueLimitUs: number
}

export function readCapacity(settings: Settings): Capacity {
  const rate = parseOpsRate(settings[CAPACITY] ?? '') ?? 0
  const limitMs = parseDuration(settings[QUEUE_LIMIT] ?? DEFAULT_QUEUE_LIMIT) ?? Number.POSITIVE_INFINITY
  return { operationUs: rate === 0 ? 0 : 1e6 / rate, queueLimitUs: limitMs * 1000 }
}

/** Returns the same object if the setting is about something else. */
export function withSetting(capacity: Capacity, name: string, value: string): Capacity {
  if (name !== CAPACITY && name !== QUEUE_LIMIT) return capacity
  const { operationUs, queueLimitUs } = readCapacity({ [name]: value })
  return name === CAPACITY ? { ...capacity, operationUs } : { ...capacity, queueLimitUs }
}

/** Real servers have a capacity of their own, and a user's protocol may use these names for something else. */
export function hasCapacity({ driver, settings }: Pick<Mode, 'driver' | 'settings'>): boolean {
  return driver === undefined && !settings.some(({ name }) => name === CAPACITY || name === QUEUE_LIMIT)
}

/** Explains the code `busy`. */
export function describeBusy(node: string): string {
  return `${node} is overloaded: the request would wait in its queue for longer than ${QUEUE_LIMIT}`
}

/** Returns the longest that a request can spend in the queues of its coordinator and of a replica. It is 0 if nothing bounds that. */
export function longestQueueingUs({ operationUs, queueLimitUs }: Capacity): number {
  return operationUs === 0 || !Number.isFinite(queueLimitUs) ? 0 : (1 + PEER_LIMITS) * queueLimitUs + 2 * operationUs
}
