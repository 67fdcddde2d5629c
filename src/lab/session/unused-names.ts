/**
 * Follows the keys that assertions name, and warns about those that no operation has used. They are often typos.
 * A counter waits in the same way for a sign that it can grow.
 */
import type { EventColumns } from '../../history/event-columns.ts'
import type { LabWarning } from '../../report/warning.ts'

type Use = { readonly key: string } | { readonly claim: string; canCount(): boolean }

export class UnusedNames {
  /** By the text of the use, since a rule that is polled names its key many times. */
  readonly #awaited = new Map<string, { readonly use: Use; readonly warning: LabWarning }>()

  /** Keeps `warning` until an operation has the key, or the claim's counter can count. */
  await(use: Use, warning: LabWarning): void {
    this.#awaited.set(JSON.stringify([use, warning.line]), { use, warning })
  }

  clear(): void {
    this.#awaited.clear()
  }

  /** Returns the warnings whose use is not in the history, and forgets all. */
  takeWarnings(history: EventColumns): readonly LabWarning[] {
    const awaited = [...this.#awaited.values()]
    this.clear()
    if (awaited.length === 0) return []
    const keys = new Set<string | null>()
    for (let at = 0; at < history.length; at++) {
      // A transaction's keys are not in this column, so after one any key may have been used.
      if (!history.isAdministrationAt(at)) keys.add(history.keyAt(at) || null)
    }
    const isUsed = (use: Use): boolean => ('key' in use ? keys.has(use.key) || keys.has(null) : use.canCount())
    return awaited.filter(({ use }) => !isUsed(use)).map(({ warning }) => warning)
  }
}
