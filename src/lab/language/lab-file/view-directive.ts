/** The views that a `# view: NAME` comment can select. */
import type { ModeSyntax } from '../language-context.ts'

const SHARED_VIEW_KEYS: ReadonlyMap<string, string> = new Map(
  Object.entries({ cluster: '1', messages: '2', links: '3', events: '5', invariants: '6' }),
)
/** The TUI key of a mode's main view, which `ModeBanner.keeps` names. */
const MODE_VIEW_KEY = '4'

export type ViewName = string

export function viewKeyOf(name: ViewName): string {
  return SHARED_VIEW_KEYS.get(name) ?? MODE_VIEW_KEY
}

/** Parses a `# view: NAME` comment. Returns null for any other, including ordinary prose that starts with `view:`. */
export function parseViewDirective(comment: string, modes: readonly ModeSyntax[]): ViewName | null {
  const written = /^view:\s*(\w+)\s*$/.exec(comment.toLowerCase())?.[1] ?? ''
  // `parts` is the earlier name of the view `shards`.
  const name = written === 'parts' ? 'shards' : written
  return SHARED_VIEW_KEYS.has(name) || modes.some(({ banner }) => banner?.keeps?.word === name) ? name : null
}
