/** Counts the mistakes of nodes, and reports the first few of each kind, so that a node that repeats one cannot flood the screen. */

import type { EndpointId } from '../../protocol/machine.ts'
import { escapeControls } from '../../util/control-characters.ts'
import { quotation } from '../../util/quotation.ts'
import type { NodeFailure } from './node-failure.ts'

export type ProblemKind =
  | 'bad-line'
  | 'unknown-name'
  | 'long-line'
  | 'unfinished-line'
  | 'unanswered'
  | 'unmatched-reply'
  | 'malformed-reply'
  | 'ignored-request'
  | 'overflow'
  | 'log-full'
  | 'exit'

export interface NodeProblem {
  readonly kind: ProblemKind
  readonly node: EndpointId
  /** Sentences for the user that name the node. For `exit` there are several lines, which end with the node's last output. */
  readonly text: string
  /** The lines of the node's standard error that go with the text. */
  readonly stderr?: readonly string[]
  /** Set for a problem that ends a `maelstrom test`. */
  readonly failure?: NodeFailure
}

export type ProblemDescription = Pick<NodeProblem, 'text' | 'stderr' | 'failure'>

const MAX_REPORTS_PER_NODE = 3
const MAX_REPORTS_PER_KIND = 10
/** The kinds whose reports would all say the same about one node. */
const REPORTED_ONCE: readonly ProblemKind[] = ['unfinished-line', 'unanswered', 'unmatched-reply', 'overflow', 'log-full']
const MAX_QUOTED_LENGTH = 200

export class ProblemLog {
  readonly #reported: NodeProblem[] = []
  readonly #counts = new Map<ProblemKind, Map<EndpointId, number>>()
  readonly #listeners: ((problem: NodeProblem) => void)[] = []

  /** The problems that were reported so far, oldest first. */
  get reported(): readonly NodeProblem[] {
    return this.#reported
  }

  /** Returns how often each kind of problem occurred at each node, including the times that were not reported. */
  counts(): { readonly kind: ProblemKind; readonly node: EndpointId; readonly count: number }[] {
    return [...this.#counts].flatMap(([kind, byNode]) => [...byNode].map(([node, count]) => ({ kind, node, count })))
  }

  onProblem(listener: (problem: NodeProblem) => void): void {
    this.#listeners.push(listener)
  }

  /** Counts a problem. `describe` is called only if the problem is reported. */
  add(kind: ProblemKind, node: EndpointId, describe: () => string | ProblemDescription): void {
    const byNode = this.#counts.get(kind) ?? new Map<EndpointId, number>()
    const count = (byNode.get(node) ?? 0) + 1
    this.#counts.set(kind, byNode.set(node, count))
    if (count > (REPORTED_ONCE.includes(kind) ? 1 : MAX_REPORTS_PER_NODE)) return
    if (this.#reported.filter((problem) => problem.kind === kind).length >= MAX_REPORTS_PER_KIND) return
    const description = describe()
    const problem = { kind, node, ...(typeof description === 'string' ? { text: description } : description) }
    this.#reported.push(problem)
    for (const listener of this.#listeners) listener(problem)
  }
}

/** Shortens a line of a node's output, and escapes its control characters. */
export function quoteLine(line: string, maxLength = MAX_QUOTED_LENGTH): string {
  return quotation(escapeControls(line.length > maxLength ? `${line.slice(0, maxLength)}…` : line))
}
