/** Decides whether a word in a lesson means what the glossary says. In doubt it does not, since a wrong definition is worse than none. */

export interface TermPlace {
  readonly lesson: string
  readonly mode: string
}

/** Names of columns and states, and other entries that prose mostly uses as everyday words. */
const EVERYDAY_WORDS = new Set(
  `applied consistent directory doing done down failed fence fetching file-system home job joining keys lamport last least leaving left
  member moving not-done open outside overloaded part pull queue refused running server speed stand-in task waiting weighted worst`.split(
    /\s+/,
  ),
)

/** Words that `help` answers with a related entry, which does not define them. */
const RELATED_WORDS = new Set(
  'deadlock percentile read-skew write-skew snapshot-isolation spanner truetime global-clock primary-backup master-slave commit-index two-leaders'.split(
    ' ',
  ),
)

/** Words whose definitions hold only in some modes (`raft`), or in the bundled lessons whose names start so (`log/`). */
const SCOPES: readonly (readonly [places: string, words: string])[] = [
  ['raft sharded', 'leader follower candidate term election learner entry entries log log-entry commit'],
  ['raft', 'snapshot session'],
  ['raft primary gfs', 'lease'],
  ['raft dynamo sharded bayou gfs chord pbft', 'replica'],
  ['dynamo sharded', 'coordinator'],
  ['raft sharded bayou pbft', 'committed'],
  ['raft primary', 'partition'],
  ['primary bayou gfs', 'primary'],
  ['primary', 'backup epoch fencing'],
  ['dynamo', 'ring sibling'],
  ['jobs', 'capacity'],
  ['log/', 'agreement validity integrity termination'],
  ['clocks/', 'concurrent happened-before happens-before'],
  ['clients/ coordination/ gfs', 'at-least-once at-most-once exactly-once'],
  ['network/', 'synchronous asynchronous'],
]

/** Phrases in which a word has another sense. Each is tested against the word with its two neighbours. */
const OTHER_SENSES: Readonly<Partial<Record<string, RegExp>>> = {
  cap: /\b[Cc]aps?\b/,
  grace: /Grace/,
  log: /logs? (?:its|in to)\b|log[ (]N\b/,
  'split-brain': /splitbrain/i,
  term: /terms of|in terms|(?:long|short|technical) term/i,
}

/** `name` is the glossary's spelling, and `surroundings` is the lesson's, with one more word on each side. */
export function hasGlossarySense(name: string, surroundings: string, { lesson, mode }: TermPlace): boolean {
  if (EVERYDAY_WORDS.has(name) || RELATED_WORDS.has(name) || OTHER_SENSES[name]?.test(surroundings)) return false
  const places = SCOPES.find(([, words]) => words.split(' ').includes(name))?.[0].split(' ')
  return places?.some((place) => (place.includes('/') ? lesson.startsWith(place) : place === mode)) ?? true
}
