/** Generates the reference of the deliberate bugs from each mode's `bugs.ts`. */
import type { Mode } from '../../src/protocol/mode.ts'
import { capitalised, code, paragraphs, text } from './markdown.ts'

type Bug = Mode['bugs'][number]

export function bugsReference(modes: readonly Mode[]): string {
  const isCommon = (bug: Bug) => modes.every(({ bugs }) => bugs.some(({ name }) => name === bug.name))
  const sections = modes.flatMap(({ name, bugs }) => [`## In ${capitalised(name)} mode`, table(bugs.filter((bug) => !isCommon(bug)))])
  const common = modes[0]?.bugs.filter(isCommon) ?? []
  return paragraphs([...sections, '## In the [logical clocks](../guides/faults.md#logical-clocks) of all these modes', table(common)])
}

function table(bugs: readonly Bug[]): string {
  const rows = bugs.map(({ name, breaks }) => `| ${code(name)} | ${text(breaks)} |`)
  return ['| `bug=` | what the code then does wrong |', '|---|---|', ...rows].join('\n')
}
