/** A table of a run as data. `run-tables.ts` builds the tables, and each reporter has one renderer for them. */

export interface Table {
  /** `result` says only how each lab ended. `verdict` compares the modes of a lab, and `comparison` its configurations. */
  readonly kind: 'result' | 'verdict' | 'comparison' | 'failover'
  /** Names the lab. Null if the table covers several. */
  readonly title: string | null
  readonly head: readonly string[]
  readonly rows: readonly (readonly string[])[]
  /** Sentences that say what the figures cover. */
  readonly notes: readonly string[]
  /** The column whose cells are lists with commas. The columns after it hold figures. */
  readonly listColumn?: number
  /** Set if text that is too wide may show the figures as a second table, which repeats the first column. */
  readonly maySplit?: boolean
}

/** `text` is narrow, and names a lab by its file. `document` may be wide, and names a lab by its title. */
export type TableLayout = 'text' | 'document'
