import type { Catalog } from '../reference.ts'
import { echo } from './echo.ts'
import { gossipCounter } from './gossip-counters.ts'
import { gossipSet } from './gossip-sets.ts'
import { kafka } from './kafka.ts'
import { registerSessions } from './register-sessions.ts'
import { siblingSessions } from './sibling-sessions.ts'
import { freshReads, noVersionLost, versions } from './siblings.ts'
import { BY_COLUMNS, BY_ROWS } from './table-rows.ts'
import { tables } from './tables.ts'
import { uniqueIds } from './unique-ids.ts'
import { watches } from './watches.ts'

const LAB_AND_FILE = {
  versions: [versions],
  'nothing-lost': [noVersionLost],
  sessions: [siblingSessions, registerSessions],
  watches: [watches],
  tables: [tables(BY_ROWS), tables(BY_COLUMNS)],
}

export const LOGS: Catalog = {
  lab: { ...LAB_AND_FILE, 'fresh-reads': [freshReads] },
  file: LAB_AND_FILE,
  maelstrom: {
    echo: [echo],
    'unique-ids': [uniqueIds],
    broadcast: [gossipSet('broadcast')],
    'g-set': [gossipSet('add')],
    'g-counter': [gossipCounter([0, 1, 2, 4])],
    'pn-counter': [gossipCounter([-4, -1, 0, 1, 2, 4])],
    kafka: [kafka],
  },
}
