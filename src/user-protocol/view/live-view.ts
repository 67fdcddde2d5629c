/** Runs a protocol's `view` function against real processes, on states that it collects from them. */

import { VIEW_STYLES, type ViewLine, type ViewSpan } from '../../protocol/display-types.ts'
import type { ClusterInspector } from '../../protocol/mode.ts'
import type { Id } from '../../protocol/public/types.ts'
import { messageOf } from '../../util/error-message.ts'
import { runUserCallback } from '../../util/user-callbacks.ts'
import type { Program } from '../resolved-definition.ts'
import type { Status } from './inspected-machine.ts'
import { toCell } from './row.ts'
import { sampleWorld } from './sampled-world.ts'

/** Validates and bounds the lines that a protocol's `view` returns. */
const MAX_LINE_CHARS = 200

/** Converts a `Line`, which may come from untyped JavaScript. A part with an unknown style becomes plain text. */
function toViewLine(line: unknown): ViewLine {
  if (!Array.isArray(line)) return String(toCell(line) ?? '')
  const parts: (string | ViewSpan)[] = []
  let room = MAX_LINE_CHARS
  for (const part of line) {
    if (room <= 0) break
    const text = String(toCell(part?.text ?? part, room) ?? '')
    room -= text.length
    if (text !== '') parts.push(VIEW_STYLES.includes(part?.style) ? { text, style: part.style } : text)
  }
  return parts
}

const MAX_VIEW_LINES = 200

function processesOf(program: Program, cluster: ClusterInspector): readonly Id[] {
  return [...cluster.nodes().map(({ id }) => id), ...program.helpers]
}

/** Returns a function that renders the protocol's view. */
export function createView(program: Program): (cluster: ClusterInspector) => Promise<readonly ViewLine[]> {
  const { view } = program.definition
  if (view === undefined) return async (cluster) => rowLines(program, cluster)
  return async (cluster) => {
    try {
      const { world, tooLarge } = await sampleWorld(program, cluster)
      if (tooLarge !== null) return [`no view: ${tooLarge}`]
      const lines = runUserCallback(() => view(world))
      if (!Array.isArray(lines)) return ['view must return an array of lines']
      return lines.slice(0, MAX_VIEW_LINES).map(toViewLine)
    } catch (error) {
      return [`view failed: ${toCell(messageOf(error))}`]
    }
  }
}

/** The default view: one line per process with its full status row, which the node table may have to shorten. */
async function rowLines(program: Program, cluster: ClusterInspector): Promise<readonly string[]> {
  return Promise.all(
    processesOf(program, cluster).map(async (id) => {
      const node = cluster.nodes().find((view) => view.id === id)
      const status = (node === undefined ? await cluster.inspect(id, { what: 'status' }) : node.state === 'live' && node.status) as Status
      const cells = Object.entries(status?.row ?? {}).map(([name, value]) => `${name}=${value ?? 'none'}`)
      return `${id}  ${status ? cells.join('  ') : 'does not answer'}`
    }),
  )
}
