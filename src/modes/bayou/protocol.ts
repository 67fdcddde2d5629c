/** Bayou (Terry, Theimer, Petersen, Demers, Spreitzer and Hauser, SOSP 1995), with the paper's room calendar. See docs/modes/bayou.md. */
import { calendar, sometimes } from './guarantees.ts'
import { p } from './messages.ts'
import { operations, workload } from './operations.ts'
import { picture } from './picture.ts'
import { replica } from './replica.ts'
import { scenarios } from './scenarios.ts'
import { describe, queries, subjects, summary, view } from './view.ts'

/** Every answer to a write has a version vector, and the view has a line for each replica. The limit keeps both small. */
const MAX_REPLICAS = 16

export default p.define({
  name: 'bayou',
  nodes: 4,
  roles: { n: replica },
  operations,
  workload,
  probe: { f: 'calendar' },
  settings: {
    gossip: { default: 'on', choices: ['on', 'off'], help: 'on: replicas exchange writes automatically; off: only when you type "meet"' },
    period: { default: 300, kind: 'duration', min: 50, max: 2000, help: 'how often a replica asks a random peer for new writes' },
    batch: { default: 64, kind: 'count', min: 1, max: 256, help: 'maximum number of writes per message' },
    keep: { default: 500, kind: 'count', min: 1, max: 1000, help: 'how many committed writes a log keeps when it discards older ones' },
  },
  validate: (nodes) => (nodes > MAX_REPLICAS ? `Bayou mode runs at most ${MAX_REPLICAS} replicas, not ${nodes}. Use fewer nodes` : null),
  configure: (random) => ({
    nodes: random.between(2, 5),
    settings: { period: random.pick([100, 300]), batch: random.pick([8, 64]), keep: random.pick([5, 500, 500]) },
  }),
  guarantees: { calendar },
  sometimes,
  recovers: { mustAnswer: true },
  // A meeting needs both of its replicas.
  progress: { quorum: 1, except: ['meet'] },
  scenarios,
  bugs: {
    'no-rollback': { breaks: 'a replica executes writes in log order, not in order of arrival', caughtBy: 'calendar' },
    'merge-reads-name': { breaks: 'a merge procedure has the same result on every replica', caughtBy: 'calendar' },
    'check-once': { breaks: 'the dependency check runs at every execution of a write', caughtBy: 'calendar' },
    'wall-stamps': { breaks: "a write's timestamp is greater than all timestamps that its server has seen", caughtBy: 'calendar' },
    'accept-gap': { breaks: 'a replica accepts a batch of writes only if it has all earlier writes', caughtBy: 'calendar' },
    'meet-one-way': { breaks: 'after a meeting each of the two replicas has the writes of the other', caughtBy: 'calendar' },
    'csn-in-memory': { breaks: 'the commit order survives a restart of the primary', caughtBy: 'calendar' },
  },
  view,
  picture,
  queries,
  subjects,
  summary,
  describe,
  about: {
    routineMessages: ['have'],
    claim: 'share a room calendar, and each works offline',
    alone: 'keeps a room calendar',
    tries: ['book staff 10 11 via=n2', 'kill n1', 'calendar via=n3'],
    glossary: {
      tentative: 'A write whose place in the log is not final. Its outcome can change when an earlier write arrives.',
      committed: 'A write that the primary has numbered. Its place in the log and its outcome never change.',
      primary: 'The replica n1. It commits writes in the order in which they reach it. The others work without it.',
      'anti-entropy': 'Two replicas compare their version vectors, and send each other the writes and commits that are missing.',
      rollback: 'A replica undoes tentative writes to put another write before them, and then executes them again.',
      'dependency-check': 'The part of a write that detects a conflict. Here it asks whether the wanted hour is free.',
      'merge-procedure': 'The part of a write that resolves a conflict. Here it tries the other hours, and then writes to the error log.',
    },
  },
})
