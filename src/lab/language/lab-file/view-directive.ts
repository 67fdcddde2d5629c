/** The views that a `# view: NAME` comment can select, each with its TUI key. View 4 depends on the mode and has several names. */
export const VIEW_KEYS = {
  cluster: '1',
  messages: '2',
  links: '3',
  log: '4',
  ring: '4',
  parts: '4',
  tasks: '4',
  events: '5',
  invariants: '6',
} as const

export type ViewName = keyof typeof VIEW_KEYS

/** Returns null for any other comment, including ordinary prose that starts with `view:`. */
export function parseViewDirective(comment: string): ViewName | null {
  const name = /^view:\s*(\w+)\s*$/.exec(comment.toLowerCase())?.[1] ?? ''
  return Object.hasOwn(VIEW_KEYS, name) ? (name as ViewName) : null
}
