/** Says what orders a version among the others: its timestamp, its vector clock, or the write that made it. */
import type { StoredVersion } from '../../../../protocol/display-types.ts'

/** A timestamp is a time of day in UTC. It has a date only if one of `all` the shown versions has another. */
export function stampOf({ wallMs, hasOwnClock, clock, dot }: StoredVersion, all: readonly StoredVersion[]): string {
  if (wallMs === undefined) return hasOwnClock === true ? clock : `write ${dot}`
  const [date, time] = dateAndTime(wallMs)
  const hasOtherDate = all.some((other) => other.wallMs !== undefined && dateAndTime(other.wallMs)[0] !== date)
  return `at ${hasOtherDate ? `${date} ` : ''}${time}`
}

function dateAndTime(wallMs: number): readonly string[] {
  // Unlike `toISOString`, `toJSON` does not throw for a time that is out of range.
  const text: string | null = new Date(wallMs).toJSON()
  return text?.slice(0, -1).split('T') ?? ['', `${wallMs} ms`]
}
