/**
 * The areas of mutation testing: the code whose failure loses data or gives a wrong verdict, and the checks that must notice a change.
 * `sources` and `tests` are files or folders. `except` removes views, settings, texts and code that only affects speed.
 */

const under = (folder, ...names) => names.map((name) => `${folder}/${name}`)

export const AREAS = {
  raft: {
    sources: [
      ...under('src/modes/raft', 'election', 'membership', 'reads', 'replication', 'snapshot', 'storage'),
      ...under('src/modes/raft', 'node.ts', 'node-state.ts', 'message-dispatch.ts', 'messages.ts', 'client.ts'),
      ...under('src/modes/shared', 'replication', 'client'),
    ],
    except: /no-agreement-bug|write-outcome-events|shown-log|latency-estimator/,
    tests: ['test/modes/raft', 'test/modes/shared', 'test/models'],
    simulation: { mode: 'raft', seeds: 25 },
  },
  dynamo: {
    sources: [
      ...under('src/modes/dynamo', 'anti-entropy', 'client', 'coordinator', 'core', 'handoff', 'membership', 'ring', 'rpc'),
      ...under('src/modes/dynamo', 'storage', 'transfer', 'versions', 'node.ts'),
    ],
    except: /strategy-comparison|load-efficiency|partition-name-lookup|peer-up-down-events|repair-log|load-balancer|admission-control/,
    tests: ['test/modes/dynamo'],
    simulation: { mode: 'dynamo', seeds: 16 },
  },
  primary: {
    sources: [
      ...under('src/modes/primary', 'failover', 'replication', 'serving', 'storage'),
      ...under('src/modes/primary', 'node.ts', 'server-state.ts', 'role-map.ts', 'role-transitions.ts', 'messages.ts', 'client.ts'),
      'src/modes/shared/controller',
    ],
    except: /operator-advice|monitor-status|council-display|situations/,
    tests: ['test/modes/primary', 'test/modes/shared/controller'],
    simulation: { mode: 'primary', seeds: 25 },
  },
  sharded: {
    sources: [
      ...under('src/modes/sharded', 'controller', 'group', 'shard-map', 'tables', 'client.ts', 'messages.ts'),
      ...under('src/modes/sharded/transactions', 'client', 'server', 'state', 'messages.ts', 'true-time.ts'),
    ],
    except: /tables\/(commands|settings)|describe-table/,
    tests: ['test/modes/sharded'],
    simulation: { mode: 'sharded', seeds: 16 },
  },
  wal: {
    sources: [
      ...under('src/runtime/node', 'wal', 'durability-barrier.ts'),
      ...under('src/runtime/process/disk', 'node-disk.ts', 'segment-files.ts', 'wal-stream-files.ts', 'zero-fill.ts'),
    ],
    tests: [
      'test/runtime/node',
      'test/sim/world',
      ...under('test/runtime/process', 'node-disk.mocked.test.ts', 'cheap-log-sync.mocked.test.ts', 'stream-file-calls.mocked.test.ts'),
    ],
    simulation: { mode: 'raft', seeds: 8 },
  },
  relay: {
    sources: [
      ...under('src/network', 'fault-plan.ts', 'link-blocking-faults.ts', 'link-impairments.ts', 'partition-topologies.ts'),
      ...under('src/network', 'link-model.ts', 'link-scheduler.ts', 'delay-sampler.ts', 'udp/egress.ts', 'udp/relay.ts'),
    ],
    tests: ['test/network', 'test/e2e/network'],
    // These tests reach the code through a worker thread, where coverage is not recorded.
    thread: { entry: 'src/network/udp/relay-worker.ts', output: 'dist/relay.cjs', tests: /relay-thread/ },
  },
  checkers: {
    sources: ['src/checkers'],
    except: /explain\/|explanation|transaction-text|history-excerpt|catalog|worker|subprocess|staleness\/(?!pbs-checker)/,
    tests: ['test/checkers', 'test/modes/maelstrom'],
  },
}
