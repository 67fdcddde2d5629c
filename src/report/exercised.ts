/** What a lab exercised: the scope of its verdict. Counts leave out the health probe and the final reads of the checkers. */

export interface StruckFault {
  /** The command with its nodes resolved, such as `kill n2`. The `restart` of a running process is a fault too. */
  readonly command: string
  /** How often this command struck. */
  readonly count: number
  /** Set if only chaos gave this command, in a lab with `faults=auto`. */
  readonly byChaos?: true
}

/** What `chaos start faults=auto` tried, by kind of fault. A kind that is in neither record was allowed, but did not strike. */
export interface ChaosCoverage {
  readonly struck: Readonly<Record<string, number>>
  /** The reason for each kind that the system or its driver rules out. */
  readonly excluded: Readonly<Record<string, string>>
}

export interface Exercised {
  readonly chaos?: ChaosCoverage
  readonly faults: readonly StruckFault[]
  /** The operations that succeeded before their cluster's first fault, while one was in force, and later while none was. */
  readonly succeeded: { readonly before: number; readonly during: number; readonly after: number }
}
