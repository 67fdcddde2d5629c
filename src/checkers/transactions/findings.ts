import type { DependencyCycle } from '../checker.ts'

export const MAX_EXAMPLES = 3

export interface Finding {
  readonly explanation: string
  readonly transactions: readonly number[]
  /** The further transactions that a witness needs, because they show the order of a cycle's versions. */
  readonly orderShownBy?: readonly number[]
  readonly cycle?: DependencyCycle
  /** Set for a cycle with an edge of a predicate read. */
  readonly isPhantom?: true
  /** For a lost update: the two steps that read the same version. */
  readonly conflictingReads?: readonly number[]
}

/** Collects a few examples of each forbidden anomaly. */
export class Findings {
  readonly forbidden: ReadonlySet<string>
  readonly byType = new Map<string, Finding[]>()

  /** Whether to find only what Elle finds. */
  readonly matchesElle: boolean

  constructor(forbidden: ReadonlySet<string>, matchesElle = false) {
    this.matchesElle = matchesElle
    this.forbidden = forbidden
  }

  /** Records an anomaly. `describe` is called only if the example is kept, since a broken history may have millions. */
  add(type: string, describe: () => Finding): void {
    const examples = this.byType.get(type) ?? []
    if (!this.forbidden.has(type) || examples.length >= MAX_EXAMPLES) return
    const finding = describe()
    if (examples.every(({ explanation }) => explanation !== finding.explanation)) this.byType.set(type, [...examples, finding])
  }
}
