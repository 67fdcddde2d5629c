import type { EventSummary } from '../../../src/report/recording/model.ts'

/** A fixture: the event summary of a run in which nothing happened. */
export const emptyStory: EventSummary = {
  started: { mode: 'raft', nodes: 3, seed: 7, bug: 'none', settings: {} },
  tolerates: 1,
  lanes: [],
  leaders: [],
  termWord: 'term',
  observed: [],
  predicted: [],
  changesLeft: 0,
  marks: [],
  marksLeft: 0,
  faults: 0,
  told: [],
  toldLeft: 0,
  commands: [],
  commandsLeft: 0,
  blocks: [],
  blocksLeft: 0,
  checks: [],
  checksLeft: 0,
  live: { verdicts: [], invariants: [] },
  drawn: false,
  lastNs: 0,
}
