/** Finds what the check of any workload leaves out: operations of an unknown kind, and nodes that it has no answer from. */
import type { HistoryEvent } from '../../history/event-types.ts'
import { abbreviateIds, compareIds } from '../../protocol/endpoint-ids.ts'
import { plural } from '../../util/plural.ts'
import type { WorkloadChecker } from './types.ts'

/** `kinds` are the operations that the checker knows. `finalKind` is the one by which the final phase, if there is one, reads a node. */
export function withScope(check: WorkloadChecker, kinds: readonly string[], finalKind?: string): WorkloadChecker {
  return (history, options) => {
    const isKnown = ({ f, about }: HistoryEvent): boolean => about === 'cluster' || kinds.includes(f)
    const unknown = history.filter((event) => event.type === 'invoke' && !isKnown(event))
    const known = unknown.length === 0 ? history : history.filter(isKnown)
    const result = check(known, options)
    const leftOut = [
      ...[...Map.groupBy(unknown, ({ f }) => f)].map(
        ([f, { length }]) => `${plural(length, 'operation')} of the unknown kind "${f}" could not be checked`,
      ),
      ...unobservedNodes(known, options.nodes, finalKind),
      ...(result.leftOut ?? []),
    ]
    return { ...result, leftOut }
  }
}

function unobservedNodes(history: readonly HistoryEvent[], nodes: readonly string[] | undefined, finalKind: string | undefined): string[] {
  const ended = history.filter(({ type }) => type !== 'invoke')
  if (!ended.some(({ type }) => type === 'ok')) return ['no operation was acknowledged']
  const finals = ended.filter(({ f, final }) => final === true && f === finalKind)
  const nodesOf = (events: readonly HistoryEvent[]): Set<string> => new Set(events.flatMap(({ node }) => node ?? []))
  const asked = nodesOf(ended)
  const read = nodesOf(finals.filter(({ type }) => type === 'ok'))
  const clause = (ids: readonly string[], what: string): string[] =>
    ids.length === 0 ? [] : [`${abbreviateIds(ids.toSorted(compareIds))} ${what}`]
  // A history may record no nodes at all.
  const unasked = asked.size === 0 ? [] : (nodes ?? []).filter((node) => !asked.has(node))
  const unread = [...nodesOf(finals)].filter((node) => !read.has(node))
  return [...clause(unasked, 'got no request'), ...clause(unread, `answered no final ${finalKind}`)]
}
