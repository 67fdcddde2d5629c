/** What the lab tells the screen's node view about one process. */
import type { EndpointId } from '../protocol/machine.ts'

export interface DataSection {
  readonly name: 'keys' | 'state' | 'log' | 'status' | 'stderr'
  /** The command that shows this data at the prompt, or null if there is none. */
  readonly command: string | null
  /** A table's row of column names; null if the lines are no table. */
  readonly heading: string | null
  readonly lines: readonly string[]
}

export interface NodeDetails {
  readonly id: EndpointId
  /** As in `NodeView`. */
  readonly lie: string | null
  /** Only the sections that have lines. */
  readonly sections: readonly DataSection[]
}
