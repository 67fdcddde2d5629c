/** Records where a run met a limit of the simulator, such as the real network. Such a run is neither a pass nor a violation. */
import type { StepRefusal } from '../../user-protocol/protocol-errors.ts'

export interface RunRefusal {
  /** The user's file and line, the node, and the reason. */
  readonly why: string
  /** Whether the code caught the refusal, or threw another error in its place. */
  readonly caught: boolean
}

export class RefusalLog {
  /** The first refusal that leaves the run without a verdict. */
  first: RunRefusal | null = null
  /** The first call whose result the seed cannot repeat. It explains a difference between two runs. */
  unseeded: RunRefusal | null = null
  /** The refusals that packages caught while they loaded, by their reason. Every start of a node repeats them. */
  readonly #notes = new Set<string>()

  readonly add = ({ why, handling }: StepRefusal): void => {
    if (handling === 'feature-detection') this.#notes.add(`a package caught this refusal while it loaded: ${why}`)
    else if (handling === 'unseeded') this.unseeded ??= { why, caught: false }
    else this.first ??= { why, caught: handling === 'caught' }
  }

  get notes(): string[] {
    return [...this.#notes]
  }

  /** Ends the run if it was refused. The thrown error is never shown, since `first` is reported in its place. */
  stopIfRefused(): void {
    if (this.first !== null) throw new Error(this.first.why)
  }
}

/** Returns why a refused run has no verdict. */
export function describeRefusal({ why, caught }: RunRefusal): string {
  const sequel = caught ? '. The code caught this error, so the rest of the run would not show what the code really does' : ''
  return `the simulator cannot run this code: ${why}${sequel}`
}
