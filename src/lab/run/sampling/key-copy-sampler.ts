/** Samples each node's copy of the most recently used key. Nodes include it in their status, so sampling sends no queries. */
import type { Cluster } from '../../../cluster/cluster.ts'
import type { ReplicaValues, SampleEvent } from '../../../events/event-types.ts'
import type { StoredVersion } from '../../../protocol/display-types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Mode, NodeView, Settings } from '../../../protocol/mode.ts'
import { ChangeDetector } from './change-detector.ts'

export interface KeyCopySource {
  readonly mode: Pick<Mode, 'data'>
  readonly settings: Settings
  readonly cluster: Pick<Cluster, 'watchKey' | 'copyOf'>
  views(): readonly NodeView[]
}

export class KeyCopySampler {
  #key: string | null = null
  readonly #changes = new ChangeDetector()

  get isWatching(): boolean {
    return this.#key !== null
  }

  watchKey(run: KeyCopySource, key: string): void {
    if (run.mode.data?.readSource === undefined || key === this.#key) return
    this.#key = key
    run.cluster.watchKey(key)
  }

  /** Samples the nodes' copies of the key. Returns null if nothing changed since the last sample. */
  sample(run: KeyCopySource): Extract<SampleEvent, { type: 'copies' }> | null {
    const { mode, settings, cluster } = run
    const key = this.#key
    if (key === null || mode.data?.readSource === undefined) return null
    const live = run.views().flatMap(({ id, state }) => (state === 'live' ? [id] : []))
    const reported = live.flatMap((id) => copyOf(cluster, id, key))
    // Just after the tracked key has changed, no node has reported the new key yet. Keep showing the previous sample until one does.
    if (reported.length === 0 && live.length > 0) return null
    const held = reported.flatMap(({ id, value, elsewhere }) => (elsewhere ? [] : [[id, value] as const]))
    const versions = reported.flatMap(({ id, versions: own }) => (own === undefined ? [] : [[id, own] as const]))
    const copies: ReplicaValues = {
      key,
      readsFrom: mode.data?.readSource(settings),
      held,
      ...(versions.length > 0 && { versions: Object.fromEntries(versions) }),
    }
    return this.#changes.ifChanged({ type: 'copies', copies })
  }
}

interface ReportedCopy {
  readonly id: EndpointId
  readonly value: string | null
  readonly elsewhere: boolean
  readonly versions: readonly StoredVersion[] | undefined
}

/** Returns the node's reported copy of the key as a one-item list, or an empty list if it has not reported this key yet. */
function copyOf(cluster: KeyCopySource['cluster'], id: EndpointId, key: string): readonly ReportedCopy[] {
  const copy = cluster.copyOf(id)
  return copy?.key === key ? [{ id, value: copy.value ?? copy.hinted, elsewhere: copy.elsewhere, versions: copy.versions }] : []
}
