/** A Dynamo node's counters since its start, for the `metrics` command and for expressions such as `metric(merkle-hashes)`. */
import { asDynamoStatus } from './inspect-reply-types.ts'

/** These counters are always reported, so that one that has not been incremented reads as 0 instead of being unknown. */
const COUNTER_NAMES = [
  'gossip-rounds',
  'map-changes',
  'forwards',
  'indirect-acks',
  'hints-kept',
  'hints-refused',
  'hints-delivered',
  'read-repairs',
  'blocking-repairs',
  'merkle-rounds',
  'merkle-hashes',
  'merkle-keys',
  'sync-sessions',
  'sync-failed',
  'partitions-arrived',
  'partitions-handed-over',
  'healed-hint',
  'healed-read-repair',
  'healed-merkle',
  'healed-transfer',
  'background-deferred',
  'disk-cleanings',
] as const

export function dynamoCounters(status: unknown): Readonly<Record<string, number>> {
  const parsed = asDynamoStatus(status)
  return parsed === null ? {} : { ...Object.fromEntries(COUNTER_NAMES.map((name) => [name, 0])), ...parsed.counters }
}
