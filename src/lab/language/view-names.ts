/** What `# view: NAME` in a lab block may name, and the key that shows it. The fourth view has a name for each mode. */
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

/** Null for any other comment, also for one that begins with `view:` and goes on in its author's own words. */
export function viewIn(comment: string): ViewName | null {
  const name = /^view:\s*(\w+)\s*$/.exec(comment.toLowerCase())?.[1] ?? ''
  return Object.hasOwn(VIEW_KEYS, name) ? (name as ViewName) : null
}
