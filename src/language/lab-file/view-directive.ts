/** The views that a `# view: NAME` comment can select. */
import type { Mode } from '../../protocol/mode.ts'

const SHARED_VIEW_KEYS: ReadonlyMap<string, string> = new Map(
  Object.entries({ cluster: '1', messages: '2', links: '3', events: '5', invariants: '6' }),
)
/** The number key that opens the mode's own view in the TUI. The view's name comes from `ModeBanner.keeps`. */
export const MODE_VIEW_KEY = '4'

export type ViewName = string

export function viewKeyOf(name: ViewName): string {
  return SHARED_VIEW_KEYS.get(name) ?? MODE_VIEW_KEY
}

/** Returns the view named by a `# view: NAME` comment, or null for any other comment, even prose that starts with `view:`. */
export function parseViewDirective(comment: string, modes: readonly Mode[]): ViewName | null {
  const name = /^view:\s*(\w+)\s*$/.exec(comment.toLowerCase())?.[1] ?? ''
  return SHARED_VIEW_KEYS.has(name) || modes.some(({ display: { banner } = {} }) => banner?.keeps?.word === name) ? name : null
}
