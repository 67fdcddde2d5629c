/** Shows, in slow motion, how many replies each read or write has of the R or W that it needs. */
import type { NodeScene } from '../../../events/scene/scene.ts'
import type { QuorumProgress } from '../../../protocol/node-progress.ts'
import { printable } from '../../../util/text-width.ts'
import { glyphFor } from '../../style/glyphs.ts'
import { type Span, type Style, type StyledRow, span } from '../../style/styled-text.ts'

/** Returns a row for each request, those that still wait first. */
export function quorumRows(nodes: readonly NodeScene[], style: Style): StyledRow[] {
  return nodes
    .flatMap(({ id, quorums = [] }) => quorums.map((progress) => ({ id, progress })))
    .sort((a, b) => Number(a.progress.isDecided) - Number(b.progress.isDecided))
    .map(({ id, progress }) => {
      const { request, quorum, needed, replies } = progress
      const boxes = glyphFor('solid', style).repeat(replies.length).padEnd(needed, glyphFor('hollow', style))
      const count = `${replies.length} ${replies.length === 1 ? 'reply' : 'replies'}`
      const names = replies.map((name) => (name === id ? 'its own' : printable(name)))
      return [
        span(` ${printable(request)}`, 'bold'),
        span(` at ${id}: ${quorum}=${needed} ${boxes} `),
        outcomeOf(progress),
        span(names.length === 0 ? `, ${count}` : `, ${count} (${names.join(', ')})`),
      ]
    })
}

function outcomeOf({ needed, replies, isDecided }: QuorumProgress): Span {
  if (replies.length >= needed) return span('quorum reached', 'good')
  return isDecided ? span('no quorum', 'bad') : span('waiting', 'warn')
}
