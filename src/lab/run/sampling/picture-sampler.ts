/** Samples the picture that a mode draws of its processes. */

import type { SampleEvent } from '../../../events/event-types.ts'
import { checkedPicture } from '../../../events/picture-check.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { isFinalRead } from '../../../history/final-reads.ts'
import type { ClusterInspector } from '../../../protocol/cluster-view.ts'
import { isUserClient } from '../../../protocol/endpoint-ids.ts'
import type { ModePicture, PicturedProcess, PictureSource } from '../../../protocol/mode-picture.ts'
import { ChangeDetector } from './change-detector.ts'

export class PictureSampler {
  /** What the latest picture was drawn from. */
  source: PictureSource | null = null
  readonly #picture: ModePicture
  readonly #changes = new ChangeDetector()
  #request: PictureSource['request']

  constructor(picture: ModePicture) {
    this.#picture = picture
  }

  record(event: HistoryEvent): void {
    const { type, client = '', f, key, value } = event
    if (type !== 'invoke' || !isUserClient(client) || isFinalRead(event)) return
    this.#request = { client, f, key: String(key), value }
    if (this.source !== null) this.source = { ...this.source, request: this.#request }
  }

  /** Resolves to null if the picture has not changed. */
  async sample(cluster: ClusterInspector): Promise<SampleEvent | null> {
    const { settings, signatures, observer } = cluster
    const clients = (cluster.clients?.() ?? []).map((id) => ({ id, state: 'live' as const, status: null }))
    const processes = await Promise.all(
      [...cluster.nodes(), ...(cluster.helpers?.() ?? []), ...clients].map((view) => this.#ask(cluster, view)),
    )
    const source = { processes, settings, observer, request: this.#request, ...(signatures && { signatures }) }
    this.source = source
    return this.#changes.ifChanged({ type: 'picture', picture: checkedPicture(() => this.#picture.draw(source)) })
  }

  async #ask(cluster: ClusterInspector, { id, state, status }: Omit<PicturedProcess, 'report'>): Promise<PicturedProcess> {
    const last = this.source?.processes.find((process) => process.id === id)?.report ?? null
    if (state !== 'live') return { id, state, status, report: last }
    const query = this.#picture.queryFor?.(status) ?? null
    return { id, state, status, report: query === null ? null : ((await cluster.inspect(id, query)) ?? last) }
  }
}

/** Returns an inspector that sends equal queries only once. */
export function withSharedAnswers(cluster: ClusterInspector): ClusterInspector {
  const answers = new Map<string, Promise<unknown>>()
  return {
    ...cluster,
    inspect(id, query) {
      const key = JSON.stringify([id, query])
      return answers.getOrInsertComputed(key, () => cluster.inspect(id, query))
    },
  }
}
