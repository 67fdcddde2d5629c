/** Decides when the predicted health belongs in the transcript: only if it is certain, and the observed health has long been another. */
import type { Scene } from '../../events/scene/scene.ts'
import type { LabEvent } from '../../language/answer-types.ts'

/** After each fault the observation lags behind the prediction for up to a few seconds, which tells the user nothing. */
export const LONG_DISAGREEMENT_NS = 5e9

interface Disagreement {
  /** The predicted and the observed state. */
  readonly states: string
  readonly sinceNs: number
  isReported: boolean
}

export function isPrediction({ type, which }: LabEvent): boolean {
  return type === 'health' && which === 'predicted'
}

export class PredictionWatch {
  #current: Disagreement | null = null

  /** Returns an event for the transcript, once for each disagreement. */
  poll({ predicted, observed, nowNs }: Pick<Scene, 'predicted' | 'observed' | 'nowNs'>): LabEvent | null {
    if (predicted === null || observed === null || predicted.uncertain || predicted.state === observed.state) {
      this.#current = null
      return null
    }
    const states = `${predicted.state} ${observed.state}`
    // Time goes back after a `reset`.
    if (this.#current?.states !== states || nowNs < this.#current.sinceNs) this.#current = { states, sinceNs: nowNs, isReported: false }
    if (this.#current.isReported || nowNs - this.#current.sinceNs < LONG_DISAGREEMENT_NS) return null
    this.#current.isReported = true
    const { state, why } = predicted
    const text = `still ${observed.state}, although the lab predicts ${state}: ${why}`
    return { time: nowNs, type: 'health', which: 'predicted', state, why, text }
  }
}
