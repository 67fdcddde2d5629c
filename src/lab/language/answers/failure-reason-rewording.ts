/**
 * Rewords the reasons of failed operations for display, such as "part" to "shard". The protocols must keep the old wording: it is hashed
 * into the simulator's traces, so changing it would make every recorded seed run differently.
 */

const PART_AS_SHARD =
  /(?<=^there is no |; shards shows all |each key is a |^the (?=part of this key)|not have the |^\d+ (?=parts still)|^other (?=parts are)|opened all )part(?=s?\b)/g

export function displayedReason(why: string): string {
  return why.replace(PART_AS_SHARD, 'shard')
}
