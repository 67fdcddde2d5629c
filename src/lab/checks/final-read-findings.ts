/** Interprets the answers to the final reads: what was not read, and where the nodes disagree. */
import { formatHistoryValue } from '../../checkers/explain/value-format.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Copy, ReadResult } from '../run/checking/final-read-rounds.ts'

const MAX_NAMED_KEYS = 3

type NodeGroup = readonly [EndpointId, ...EndpointId[]]

export interface Disagreement {
  /** The keys for which the nodes gave different answers. */
  readonly keys: readonly string[]
  /** The nodes, grouped by equal answers. The leader's group is the first. */
  readonly groups: readonly NodeGroup[]
  readonly text: string
  /** Returns those of `keys` that the node has answered. */
  keysAt(node: EndpointId): readonly string[]
}

export function findDisagreement({ copies }: ReadResult): Disagreement | null {
  if (copies.length < 2) return null
  const answered = new Set(copies.flatMap(({ answers }) => [...answers.keys()]))
  const keys = [...answered].filter((key) => new Set(copies.flatMap((copy) => answerOf(copy, key) ?? [])).size > 1)
  if (keys.length === 0) return null
  const byAnswers = new Map<string, NodeGroup>()
  for (const copy of copies) {
    const answers = keys.map((key) => answerOf(copy, key))
    if (copy.target === undefined || answers.every((answer) => answer === null)) continue
    const text = JSON.stringify(answers)
    const group = byAnswers.get(text)
    byAnswers.set(text, group === undefined ? [copy.target] : [...group, copy.target])
  }
  const groups = [...byAnswers.values()]
  return {
    keys,
    groups,
    text: `the nodes differ on ${nameKeys(keys)}: ${groups.map((nodes) => nodes.join(' ')).join(' | ')}`,
    keysAt: (node) => keys.filter((key) => copies.some(({ target, answers }) => target === node && answers.has(key))),
  }
}

function answerOf({ answers }: Copy, key: string): string | null {
  const result = answers.get(key)
  return result === undefined ? null : JSON.stringify(result.data ?? result.siblings ?? result.value ?? null)
}

export interface Gaps {
  /** The clauses for `withLeftOut`. */
  readonly leftOut: string[]
  /** Remarks on nodes that refuse reads. Such a node shows clients nothing wrong, so it does not weaken the verdict. */
  readonly notes: string[]
}

export function describeGaps(results: readonly ReadResult[], { excusesSilence }: { readonly excusesSilence: boolean }): Gaps {
  const gaps: Gaps = { leftOut: [], notes: [] }
  for (const { copies, unanswered } of results) {
    const failed = copies.filter(({ pending }) => pending.size > 0)
    if (unanswered.length > 0) {
      const why = copies.length === 0 ? 'none of its replicas could be read' : reasonOf(failed)
      gaps.leftOut.push(`the last read of ${nameKeys(unanswered)} got no answer (${why})`)
      continue
    }
    const silent = failed.filter(({ failure }) => failure?.kind === 'silent')
    if (silent.length > 0 && !excusesSilence) gaps.leftOut.push(`${nameNodes(silent)} did not answer the last reads (${reasonOf(silent)})`)
    const refusing = failed.filter(({ failure }) => failure?.kind === 'refused')
    if (refusing.length > 0)
      gaps.notes.push(`${nameNodes(refusing)} refused the last reads, which other nodes answered (${reasonOf(refusing)})`)
  }
  return gaps
}

function reasonOf([first]: readonly Copy[]): string {
  const why = first?.failure?.why ?? 'the run ended'
  return first?.target === undefined || why.includes(first.target) ? why : `${first.target}: ${why}`
}

function nameNodes(copies: readonly Copy[]): string {
  return copies.map(({ target }) => target).join(' ')
}

function nameKeys(keys: readonly string[]): string {
  const named = keys.slice(0, MAX_NAMED_KEYS).map(formatHistoryValue).join(', ')
  return keys.length > MAX_NAMED_KEYS ? `${named} and ${keys.length - MAX_NAMED_KEYS} more` : named
}
