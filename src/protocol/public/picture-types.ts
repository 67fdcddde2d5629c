/** The vocabulary in which a protocol describes its picture, for the page and the report (docs/guides/protocol-screen.md#a-picture-for-your-protocol). */
import type { Id } from './process-types.ts'
import type { Span } from './prompt-types.ts'

/** A small labelled box, such as an entry of a log, a job in a queue, or a chunk. */
export type PictureItem =
  | string
  | {
      readonly text: string
      /** Each style also has a sign or a shape, so that it can be told without colour. */
      readonly style?: Span['style'] | undefined
      /** Draws a dashed outline, for something that is not final yet. */
      readonly tentative?: boolean | undefined
      /** Items with the same number have the same colour, such as the replicas of one chunk. There are eight colours. */
      readonly colour?: number | undefined
      /** Makes its row a bar, whose items share the panel's width in proportion to their sizes. See also `holds`. */
      readonly size?: number | undefined
    }

export interface PictureGroup {
  readonly name: string
  readonly members: readonly Id[]
}

export interface PictureArrow {
  readonly from: Id
  readonly to: Id
  readonly label?: string | undefined
  /** `dim` is thin and dashed, and `strong` is thick. */
  readonly style?: Span['style'] | undefined
}

export interface PictureNode {
  /** A few words at the process, in place of its role and its row. */
  readonly label?: string | undefined
  /** `strong` draws a crown. `bad` and `warn` draw a warning sign. */
  readonly style?: Span['style'] | undefined
  /**
   * The items that do not fit are counted, so put the important ones first. If all have a `size`, they form a table, whose row ends when
   * its sizes add up to 1. A first row of `strong` items has the headings, and a row of one item is a note. Give `[]` while the process
   * holds nothing, so that its row keeps its height.
   */
  readonly holds?: readonly PictureItem[] | undefined
  /** Lines for the prompt, by their labels in the process's menu. */
  readonly commands?: Readonly<Record<string, string>> | undefined
}

export interface PictureRow {
  /** If this is the id of a process, the row also shows whether that is down or cut off. */
  readonly label: string
  /** Null leaves a gap. */
  readonly items: readonly (PictureItem | null)[]
  readonly note?: string | undefined
}

export interface PictureVertex {
  readonly id: string
  /** A vertex whose parent is not listed before it is a root. The first child continues its parent's line. */
  readonly parent?: string | null | undefined
  readonly item: PictureItem
  /** A few words under the vertex, such as the nodes whose tip it is. */
  readonly note?: string | undefined
}

export interface PicturePanel {
  readonly title: string
  /** With these headings, the rows' items line up as a table. Without them, a long row wraps. */
  readonly columns?: readonly string[] | undefined
  readonly rows?: readonly PictureRow[] | undefined
  /** A tree that grows from left to right. If a vertex has over eight children, and all are one line without a note, it grows downwards. */
  readonly tree?: readonly PictureVertex[] | undefined
}

/** Without `ring` or `tiers`, the processes sit on a circle in the order of their ids. */
export interface Picture {
  /** One short sentence on what is going on. */
  readonly caption?: string | undefined
  /** Positions on a ring, clockwise from 0 to 1. A name that is no process, such as a key, becomes a mark on the ring. */
  readonly ring?: Readonly<Record<string, number>> | undefined
  /** Rows of processes, from the top. Clients that are not listed form a row above them, and other processes one below. */
  readonly tiers?: readonly PictureGroup[] | undefined
  /** Processes that sit together on a shaded area. */
  readonly groups?: readonly PictureGroup[] | undefined
  /** The links that are drawn; by default all. Any other appears while it has a fault, and can be cut in the menu of either end. */
  readonly links?: readonly (readonly [Id, Id])[] | undefined
  readonly arrows?: readonly PictureArrow[] | undefined
  readonly nodes?: Readonly<Record<Id, PictureNode>> | undefined
  readonly panels?: readonly PicturePanel[] | undefined
  /** With `panels`, they get more room, and a phone shows them before the processes. */
  readonly focus?: 'nodes' | 'panels' | undefined
}
