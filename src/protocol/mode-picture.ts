/** How a mode draws its picture. The function is synchronous and gets plain data, so the page can also call it between two events. */
import type { ClusterInspector, NodeView } from './cluster-view.ts'
import type { InspectQuery } from './machine.ts'
import type { Picture } from './public/types.ts'

export interface PicturedProcess extends Pick<NodeView, 'id' | 'state' | 'status'> {
  /** Its answer to `queryFor`. For a process that is down or paused, this is the last one. Null if there is none. */
  readonly report: unknown
}

export interface PictureSource extends Pick<ClusterInspector, 'settings' | 'signatures' | 'observer'> {
  /** The nodes, the helpers, and the clients used at the prompt. A client has no status. */
  readonly processes: readonly PicturedProcess[]
  /** The user's latest request. */
  readonly request?: { readonly client: string; readonly f: string; readonly key: string; readonly value: unknown } | undefined
}

export interface ModePicture {
  /** Returns what to ask a process if its status does not suffice. A query that the mode's view also makes is sent only once. */
  queryFor?(status: unknown): InspectQuery | null
  /** Must read no clock, and change nothing. */
  draw(source: PictureSource): Picture
}
