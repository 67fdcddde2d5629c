/** A thread keeps its modules for the next simulated computer, so their state must use `perComputer`, or be listed here as harmless. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { expect, test } from 'vitest'
import { moduleStateIn } from './module-state.ts'

const SOURCE = join(import.meta.dirname, '../../src')

/** These files run anew for each simulated process or thread. */
const PROGRAMS = [
  ...['drivers/machine/load/worker.ts', 'checkers/checker-worker.ts', 'network/udp/relay-worker.ts', 'user-protocol/process-main.ts'],
  ...readdirSync(join(SOURCE, 'modes')).flatMap((mode) => `modes/${mode}/process-main.ts`),
].filter((file) => existsSync(join(SOURCE, file)))

/** The state that cannot change a later run, by the reason for that. */
const HARMLESS = {
  'a buffer or a parser that is filled anew for each use': {
    'modes/dynamo/versions/hash64.ts': ['float', 'words'],
    'modes/dynamo/versions/version-helpers.ts': ['hash'],
    'modes/dynamo/anti-entropy/xor-merkle-tree.ts': ['hashResult'],
    'modes/shared/short-md5.ts': ['block', 'digest', 'digestWords'],
    'protocol/codec.ts': ['packr', 'largeObjectPackr', 'unpackr', 'zeroCopyUnpackr', 'scratch'],
    'models/tables/field-syntax.ts': ['FIELD_PATTERN'],
    'models/tables/definition-parser.ts': ['TOKEN'],
    'util/markdown/block-parser.ts': ['library'],
    'network/stdio/message-journal.ts': ['decoder'],
    'network/stdio/compact-json.ts': ['NUMBER'],
    'network/stdio/envelope.ts': ['STRUCTURE'],
    'sim/invariants/replay-check.ts': ['float', 'floatWords'],
  },
  'it is never changed': {
    'checkers/execution/indeterminate.ts': ['NONE'],
    'modes/dynamo/client/client.ts': ['NO_SUSPICIONS'],
    'modes/dynamo/transfer/incomplete-partitions.ts': ['NONE_MERGED'],
    'runtime/node/logical-clock.ts': ['EMPTY_VECTOR'],
    'runtime/process/disk/zero-fill.ts': ['ZERO_PAGE'],
    'network/tcp/segment-trace.ts': ['NO_BYTES'],
    'loader/realm/event-loop-async-context.ts': ['NO_STORES'],
  },
  'a cache of a pure, synchronous function': {
    'modes/dynamo/ring/ring-builder.ts': ['cachedRings'],
    'modes/dynamo/view/ring-from-statuses.ts': ['ringCache'],
    'modes/sharded/shard-map/placement.ts': ['initialShardCache'],
    'user-protocol/interned/call-handler.ts': ['UNREAD'],
    'util/io/ed25519-signatures.ts': ['signed'],
    'util/io/process-identity.ts': ['cachedNamespaceId'],
  },
  'it is set only during a synchronous call': {
    'user-protocol/protocol-errors.ts': ['collected', 'loadingPackages'],
    'user-protocol/sources.ts': ['running', 'workloadRandom', 'loading'],
    'loader/built-in-tags.ts': ['active'],
    'loader/endless-proof.ts': ['findings'],
    'loader/loop-and-sharing-guard.ts': ['callDepth'],
    'loader/promise-watch.ts': ['created'],
  },
  'it describes the thread, which stays': {
    'util/per-computer.ts': ['resets'],
    'lab/run/host/lab-computer.ts': ['current'],
    'loader/built-in-snapshot.ts': ['latest', 'owners'],
    'loader/built-in-tags.ts': ['globalFunctions'],
    'loader/promise-watch.ts': ['isHooked'],
  },
  'a thread is not used again after a realm, or after a change to process.env': {
    'loader/deterministic-globals.ts': ['ENVIRONMENT'],
    'loader/realm/event-loop-promises.ts': ['listener', 'isHooked', 'watchesReactions'],
    'loader/realm/web-assembly.ts': ['cached'],
  },
  'only the real computer, the simulator or the model checker sets it': {
    'util/io/macos.ts': ['current', 'sampled', 'nextSampleMs'],
    'util/io/input-files.ts': ['listener'],
    'util/user-callbacks.ts': ['timers'],
    'lab/attach/attach-server.ts': ['ownSockets', 'labCount'],
    'lab/run/recording/run-folder.ts': ['folderCount'],
    'protocol/situations.ts': ['observer'],
    'sim/directed/directed-cluster.ts': ['watcher'],
    'sim/invariants/history-checks.ts': ['onVerdict'],
    'sim/schedule/source-index.ts': ['#known'],
  },
}

async function sharedModules() {
  const { metafile } = await build({
    ...{ absWorkingDir: SOURCE, entryPoints: ['simulated-lab/guest.ts', ...PROGRAMS], outdir: 'unwritten', write: false, metafile: true },
    ...{ bundle: true, splitting: true, format: 'esm', platform: 'node', packages: 'external', external: ['*?script'] },
  })
  return Object.keys(metafile.inputs).filter((file) => file.endsWith('.ts') && !PROGRAMS.includes(file))
}

test('all module state that a simulated computer can reach is reset, or known to be harmless', { timeout: 120_000 }, async () => {
  const files = await sharedModules()
  const found = files.flatMap((file) => moduleStateIn(readFileSync(join(SOURCE, file), 'utf8')).map((name) => `${file} ${name}`))
  const listed = Object.values(HARMLESS).flatMap((names) =>
    Object.entries(names).flatMap(([file, all]) => all.map((name) => `${file} ${name}`)),
  )
  expect(
    found.filter((one) => !listed.includes(one)),
    'keep this state in perComputer() of util/per-computer.ts',
  ).toEqual([])
  expect(
    listed.filter((one) => !found.includes(one)),
    'remove these from HARMLESS',
  ).toEqual([])
})

test.each([
  ['let count = 0', ['count']],
  ['const seen = new Set()', ['seen']],
  ['const ids = new Counter()', ['ids']],
  ['const all = []; function add(one) { all.push(one) }', ['all']],
  ['const last = { id: 0 }; const next = () => ++last.id', ['last']],
  ["import { table } from './a.ts'; function put(key) { table[key] ??= 1 }", ['table']],
  ['class Client { static count = 0 }', ['count']],
  ['const startMs = performance.now()', ['performance.now']],
  ['const last = perComputer(() => ({ id: 0 })); const next = () => ++last.id', []],
  ["const NAMES = new Set(['a']); const all = []; function add(all) { all.push(performance.now()) }", []],
])('the state of %s is %j', (text, names) => {
  expect(moduleStateIn(text)).toEqual(names)
})
