/**
 * Wraps a run in the read-only view of the cluster that a mode gets for its commands, its live checks and the values that `expect` tests.
 */

import type { ClusterInspector } from '../../protocol/mode.ts'
import { Ed25519Signatures } from '../../util/io/ed25519-signatures.ts'
import type { RunPort } from './run-interface.ts'

export function clusterPortOf(run: RunPort): ClusterInspector {
  return {
    nodes: () => run.views(),
    refresh: async () => {
      await run.refresh()
      return run.views()
    },
    settings: run.settings,
    wallMs: () => run.clock.wallMs(),
    signatures: new Ed25519Signatures(run.options.seed),
    observer: run.observer,
    helpers: () => run.cluster.helperViews(),
    clients: () => run.clientIds,
    inspectClients: async (query) => (await run.driver.inspectClients?.(query)) ?? [],
    stoppedLog: (id) => run.cluster.stoppedLog(id),
    inspect: async (node, query) => {
      if (run.clientIds.includes(node)) return (await run.client(node).catch(() => null))?.inspect?.(query) ?? null
      // A node may have left the cluster since the command named it; querying it then gives null.
      return run.processViews().some(({ id }) => id === node) ? run.inspect(node, query) : null
    },
  }
}
