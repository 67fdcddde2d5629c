/** Formats nodes, messages and logs for transcripts. Rows have no timestamps, so they change only when the protocol does. */
import type { EndpointId } from '../../../src/protocol/machine.ts'
import type { InvariantChecker, NodeStep } from '../../../src/sim/invariants/invariant-checker.ts'

/**
 * Formats a message as in `n1 > n2 append term=1 prevIndex=0 prevTerm=0 commit=0 entries=1`. Lists and byte arrays show only their length.
 */
export function formatMessageRow(from: EndpointId, to: EndpointId, message: unknown): string {
  const { type, ...fields } = message as Readonly<Record<string, unknown>>
  const shown = Object.entries(fields).map(([name, value]) => `${name}=${formatField(value)}`)
  return `${from} > ${to}  ${String(type)} ${shown.join(' ')}`.trimEnd()
}

function formatField(value: unknown): string {
  if (Array.isArray(value) || value instanceof Uint8Array) return String(value.length)
  if (typeof value !== 'object' || value === null) return String(value)
  // Show only the numeric fields of a nested object; hashes and name lists would not help a reader.
  const numbers = Object.entries(value).filter(([, field]) => typeof field === 'number')
  return `(${numbers.map(([name, field]) => `${name}=${field}`).join(' ')})`
}

interface LogEntry {
  readonly index: number
  readonly term: number
  readonly kind: string
  readonly key: string | null
  readonly value: string | null
  readonly committed: boolean
}

/**
 * Formats a log as in `n1 1.1 noop | 2.1 put x=1`, where `2.1` means index 2, term 1. Entries after the bar are not known to be committed.
 */
export function formatLogRow(node: EndpointId, answer: unknown): string {
  const { entries } = answer as { readonly entries: readonly LogEntry[] }
  const formatEntries = (subset: readonly LogEntry[]): string =>
    subset
      .map(
        ({ index, term, kind, key, value }) =>
          `${index}.${term} ${kind}${key === null ? '' : ` ${key}${value === null ? '' : `=${value}`}`}`,
      )
      .join(' · ')
  const uncommitted = entries.filter(({ committed }) => !committed)
  return `${node}  ${formatEntries(entries.filter(({ committed }) => committed))}${uncommitted.length === 0 ? '' : ` | ${formatEntries(uncommitted)}`}`
}

/** Wraps a mode's invariant checker, and suppresses the status rows that it would write after each step. */
export class QuietChecker implements InvariantChecker {
  readonly needsStatus: InvariantChecker['needsStatus']
  readonly #inner: InvariantChecker

  constructor(inner: InvariantChecker) {
    this.#inner = inner
    this.needsStatus = inner.needsStatus
  }

  attach(...access: Parameters<NonNullable<InvariantChecker['attach']>>): void {
    this.#inner.attach?.(...access)
  }

  onStep(step: NodeStep): void {
    this.#inner.onStep(step)
  }

  onSend(from: EndpointId, to: EndpointId, message: unknown): void {
    this.#inner.onSend?.(from, to, message)
  }

  onDurable(...all: Parameters<Required<InvariantChecker>['onDurable']>): void {
    this.#inner.onDurable?.(...all)
  }

  onCrash(node: EndpointId): void {
    this.#inner.onCrash?.(node)
  }

  onWipe(node: EndpointId): void {
    this.#inner.onWipe?.(node)
  }

  /** Returns an empty string, so that status changes add no lines. A transcript that wants the status asks for it through `statusRow`. */
  formatStatus(): string {
    return ''
  }

  statusRow(node: EndpointId, status: unknown): string {
    return this.#inner.formatStatus(node, status).replace(/ +/g, ' ').trim()
  }

  unsettledReason(nodes: Parameters<InvariantChecker['unsettledReason']>[0]): string | null {
    return this.#inner.unsettledReason(nodes)
  }

  get counters(): InvariantChecker['counters'] {
    return this.#inner.counters
  }
}
