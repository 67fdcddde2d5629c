/**
 * Rewords the reasons of failed operations for display. The reasons of sharded mode say "part" for a shard. They are hashed into the
 * simulator's traces, so a change at their source would change the run of every recorded seed.
 */

const PART_AS_SHARD =
  /(?<=^there is no |; shards shows all |each key is a |^the (?=part of this key)|not have the |^\d+ (?=parts still)|^other (?=parts are)|opened all )part(?=s?\b)/g

export function displayedReason(why: string): string {
  return why.replace(PART_AS_SHARD, 'shard')
}
