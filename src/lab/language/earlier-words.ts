/** Labs hold answers as they read when somebody wrote the lab, or had `run --update` write them. Those words match for ever. */

/** The newest change first: what a line became by one may be what an older one had changed. */
const EARLIER: readonly (readonly [now: RegExp, before: string])[] = [
  [/\bno answer yet through/, 'no answer through'],
  [/( takes one node, )not \d+: (.*)$/, '$1and $2 is $2'],
  [/; to start it with an empty disk: wipe \w+/g, ''],
  [/\bpartitions unreachable only via/, 'partitions unreachable via'],
  [/it stays, unless the request still reaches it; ask again later, or:/, 'it stays, and leaves if it still hears; or:'],
  [/( as up again: )they answered/, '$1it answered'],
  [/( as up again: others hear )them/, '$1it'],
  [/; they changed (\d+ times within a minute)/, '; it changed $1'],
  [/; it looks the same, but its accents are stored in another way/, ''],
  // Whoever named one server heard of all of them, and of a leader that nobody had asked.
  [/^(fail no-(?:leader|primary): )\w+ cannot answer yet; (\w+ leads|\w+ is the primary)/, '$1$2, but does not answer'],
  [/^(fail no-(?:leader|primary): )\w+ knows no (leader|primary)/, '$1none of the servers that this client reaches knows a $2'],
  [/^(fail refused: there is no group .*); for servers that make one group more, type: .*$/, '$1'],
  [/; (faults are in force: .*|a load is running|chaos is running); type [a-z ]+, then check again/, '; it need not be so while $1'],
  [/(?<=never read after the last acknowledged write); it need not be so while .*$/, ''],
  [/^(n\d+) does not answer, so its jobs cannot be counted/, '$1 does not say what it has to do'],
  [/^(b\d+) does not answer, so its jobs cannot be counted/, '$1 does not say what it counts'],
  [/^(unknown timeout: no answer in \w+); the value is not known$/, '$1'],
  [/^(unknown stopped: )you stopped waiting;/, '$1no longer waited for;'],
  [/^(unknown timeout: .*); the write may still happen$/, '$1; it may still happen'],
  [/^(fail file: cannot write .*: E[A-Z0-9]+) \([^()]*\)$/, '$1'],
  [/^fail no-leader: (?!\w+ does not lead; ).*$/, 'fail no-leader: no answer in time'],
  // `add g3`, which said no more than that.
  [/^ok g\d+ has its share$/, 'ok'],
  [/\b1 operation on 1 key fits one order/, '1 operations on 1 key fit one order'],
  [/\b1 read lies within/, '1 reads lie within'],
  [/\bwhat 1 add allows/, 'what 1 adds allow'],
  [/\b1 version behind/, '1 versions behind'],
  // The load balancer stood before all others.
  [/(?<!\d )\b([cln]\d+(?: [cln]\d+)*) (b\d+)\b/g, '$2 $1'],
]

/** The answer line in all the words that it had before, the newest first; none where it always read so. */
export function inEarlierWords(line: string): readonly string[] {
  const readings: string[] = []
  let text = line
  for (const [now, before] of EARLIER) {
    const older = text.replace(now, before)
    if (older !== text) readings.push(older)
    text = older
  }
  return readings
}
