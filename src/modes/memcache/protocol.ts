/** Memcache as Facebook runs it (Nishtala et al., NSDI 2013): look-aside caches with leases, before one database. See docs/modes/memcache.md. */
import { cache, empty } from './cache.ts'
import { client } from './client.ts'
import { database } from './database.ts'
import { guarantees, staleEntries } from './guarantees.ts'
import { DATABASE, GUTTER, p } from './messages.ts'
import { picture } from './picture.ts'
import { scenarios } from './scenarios.ts'
import { subjects, summary, view } from './view.ts'

export default p.define({
  name: 'memcache',
  roles: { n: cache, [DATABASE]: database, [GUTTER]: cache },
  nodes: 3,
  client,
  operations: ['get', 'put', 'del'],
  actions: { empty },
  settings: {
    leases: {
      default: 'on',
      choices: ['on', 'fills', 'off'],
      help: 'what a lease does. fills: keeps stale values out of the cache; on: also makes other readers wait',
    },
    leaseTime: { default: 1000, kind: 'duration', min: 1, help: 'how long a lease token is valid' },
    gutter: { default: 'on', choices: ['on', 'off'], help: 'whether reads go to the spare cache g0 when their cache does not answer' },
    gutterTtl: { default: 1000, kind: 'duration', min: 1, help: 'how long the spare cache g0 (the gutter) keeps an entry' },
    invalidate: {
      default: 'log',
      choices: ['log', 'client'],
      help: 'who invalidates a cached key: the writer and the database (log), or only the writer (client)',
    },
    cacheTimeout: { default: 500, kind: 'duration', min: 1, help: 'how long a client waits for a cache' },
    routing: {
      default: 'adaptive',
      choices: ['adaptive', 'basic'],
      fixed: true,
      help: 'how long a client avoids a silent cache. adaptive: until it answers a ping; basic: for a second',
    },
    readTime: { default: 50, kind: 'duration', min: 0, max: 10_000, help: 'how long the database takes for a read' },
  },
  configure: (random) => ({
    settings: { leases: random.pick(['on', 'on', 'fills']), gutter: random.pick(['on', 'on', 'off']), readTime: random.pick([5, 50]) },
  }),
  // A cache may serve a stale value, so the history need not be linearizable.
  checks: [],
  guarantees,
  recovers: { mustAnswer: true },
  progress: { quorum: 1 },
  scenarios,
  bugs: {
    'delete-keeps-token': { breaks: "deleting a key must invalidate the key's lease token", caughtBy: 'fresh' },
    'token-from-one': { breaks: 'a restarted cache must reject the lease tokens that it issued earlier', caughtBy: 'fresh' },
    'delete-first': { breaks: 'a writer must change the database before it deletes the cached entry', caughtBy: 'fresh' },
    'set-on-write': { breaks: 'a writer must delete the cached entry, not overwrite it', caughtBy: 'fresh' },
    'delete-once': { breaks: 'the database must resend an invalidation until the cache confirms it', caughtBy: 'cache-settles' },
    'gutter-never-expires': { breaks: 'the entries of the gutter (the spare cache) must expire', caughtBy: 'cache-settles' },
    'token-never-expires': { breaks: 'a lease that is never used must expire', caughtBy: 'cache-settles' },
  },
  sometimes: {
    'a cache refuses a set': (world) => world.events('refused').length > 0,
    'a reader waits for a lease holder': (world) => world.all(client).some(({ memory }) => memory.progress?.hasWaited === true),
    'the gutter has a hit': (world) => world.all(cache).some(({ id, memory }) => id === GUTTER && memory.hits > 0),
    'the gutter has a stale entry': (world) => staleEntries(world)?.some(({ id }) => id === GUTTER) ?? false,
  },
  view,
  picture,
  subjects,
  summary,
  describe: ({ from, client, key }) => `${from} refuses to store key ${key} for ${client}, whose lease is no longer valid`,
  about: {
    routineMessages: ['ping', 'pong'],
    claim: 'cache the rows of one database',
    alone: 'caches the rows of one database',
    tries: ['put city Oslo', 'kill cache(city)', 'get city'],
    helpers: { d: 'database', g: 'gutter' },
    glossary: {
      'look-aside': 'The client asks the cache first. After a miss, the client reads the database and stores the value in the cache.',
      'stale set': 'A reader stores a value in the cache after a writer has replaced it in the database.',
      'lease token': 'A token that a cache returns on a miss. A client needs it to store the value. Deleting the key invalidates it.',
      'thundering herd': 'Many clients miss the same key at once, and all of them read the database.',
      gutter: 'A spare cache for the keys of a cache that does not answer. Writes do not invalidate its entries, so they must expire soon.',
    },
  },
})
