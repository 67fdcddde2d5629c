/** Uses each process's status row to derive the node table, the values that `expect` can test, and the cluster summary. */

import type { NodeStatusRow, RoleClass } from '../../protocol/display-types.ts'
import { nodeIds } from '../../protocol/endpoint-ids.ts'
import type { ClusterSummary, NodeView, Settings, SubjectSpec } from '../../protocol/mode.ts'
import { clusterSubject, hiddenInTable, processSubject } from '../../protocol/mode-subjects.ts'
import type { Process } from '../../protocol/public/types.ts'
import { messageOf } from '../../util/error-message.ts'
import { runUserCallback } from '../../util/user-callbacks.ts'
import { type Program, roleOf } from '../resolved-definition.ts'
import { initialState } from '../run-handler.ts'
import { typedSettings } from '../settings.ts'
import type { Status } from './inspected-machine.ts'
import { type Cell, type Row, rowOf, toCell } from './row.ts'

const MAX_SHOWN_CHARS = 24
const MAX_FACTS = 8
const MAX_REASON_CHARS = 80
const ROLE_CLASSES: Readonly<Record<string, RoleClass>> = { leader: 'lead', candidate: 'seek', follower: 'plain' }
/** The columns that the table of the `nodes` command always has, whatever the protocol reports. */
const TABLE_COLUMNS = ['node', 'state', 'memory']

/**
 * Returns the column names in the roles' initial status rows. `expect` can test only these, because a lab file is parsed before any process
 * runs.
 */
export function columnsOf(program: Program): readonly string[] {
  return [...new Set(initialRows(program).flatMap((row) => Object.keys(row)))]
}

export function roleWordsOf(program: Program): readonly string[] {
  return [...new Set(initialRows(program).flatMap(({ role }) => (typeof role === 'string' && /^[a-z]+$/.test(role) ? [role] : [])))]
}

function initialRows(program: Program): readonly Row[] {
  return [...nodeIds(program.nodeCount), ...program.helpers].flatMap((id) => {
    const role = roleOf(program, id)
    if (role === undefined) return []
    const { durable, memory } = initialState(role)
    return [rowOf(role, { id, disk: durable.disk, memory } as Process)]
  })
}

function liveRow(view: NodeView | undefined): Row {
  return (view?.state === 'live' ? (view.status as Status | null)?.row : undefined) ?? {}
}

function cellOf(row: Row, column: string): Cell {
  return Object.hasOwn(row, column) ? (row[column] ?? null) : null
}

function termOf(view: NodeView): number | null {
  const { term } = liveRow(view)
  return typeof term === 'number' ? term : null
}

function highestTerm(nodes: readonly NodeView[]): number | null {
  const terms = nodes.flatMap((view) => termOf(view) ?? [])
  return terms.length === 0 ? null : Math.max(...terms)
}

/** The nodes that claim to lead, the highest term first. */
function leadersOf(nodes: readonly NodeView[]): readonly NodeView[] {
  return nodes.filter((view) => liveRow(view).role === 'leader').sort((a, b) => (termOf(b) ?? 0) - (termOf(a) ?? 0))
}

export function subjectsOf(columns: readonly string[]): SubjectSpec[] {
  const ofColumns = columns.map((name) => {
    const subject = processSubject(name, `the value that the command "nodes" shows as "${name}" for node S`, (view) =>
      cellOf(liveRow(view), name),
    )
    return TABLE_COLUMNS.includes(name) ? hiddenInTable(subject) : subject
  })
  const ofLeader: SubjectSpec[] = [
    clusterSubject('leader', 'the leader of the highest term', (nodes) => leadersOf(nodes)[0]?.id ?? null),
    clusterSubject('leaders', 'how many nodes believe they are the leader', (nodes) => leadersOf(nodes).length),
  ]
  const term: SubjectSpec = clusterSubject('term', 'the highest term', highestTerm)
  return [...(columns.includes('role') ? ofLeader : []), ...(columns.includes('term') ? [term] : []), ...ofColumns]
}

/** Summarizes the cluster, with the protocol's `summary` if it has one. If that throws, the error is the only fact. */
export function summarize(
  program: Program,
  nodes: readonly NodeView[],
  settings?: Settings,
  helpers: readonly NodeView[] = [],
): ClusterSummary {
  const base = defaultSummary(nodes)
  const { summary } = program.definition
  if (summary === undefined || settings === undefined) return base
  const rows = [...nodes, ...helpers].map((view) => ({
    id: view.id,
    up: view.state === 'live' && view.status !== null,
    row: liveRow(view),
  }))
  try {
    const { facts, degraded } = runUserCallback(() => summary(rows, typedSettings(program, settings)))
    const shown = Object.entries(facts ?? {})
      .slice(0, MAX_FACTS)
      .map(([name, value]) => ({ name, value: String(toCell(value, MAX_SHOWN_CHARS) ?? 'none') }))
    const concern = degraded ? ({ kind: 'degraded', why: String(toCell(degraded, MAX_REASON_CHARS)) } as const) : base.concern
    return { ...base, concern, ...(shown.length > 0 && { facts: shown }) }
  } catch (error) {
    return { ...base, facts: [{ name: 'summary failed:', value: String(toCell(messageOf(error), MAX_REASON_CHARS)), warn: true }] }
  }
}

function defaultSummary(nodes: readonly NodeView[]): ClusterSummary {
  const [leader] = leadersOf(nodes)
  const concern = { kind: 'none' } as const
  // Report a missing leader only if the nodes use election roles; a protocol with roles such as `head` and `tail` has none.
  const elects = nodes.some((view) => Object.hasOwn(ROLE_CLASSES, String(liveRow(view).role)))
  if (elects) return { leader: leader?.id ?? null, term: leader === undefined ? highestTerm(nodes) : termOf(leader), concern }
  const live = nodes.filter(({ state }) => state === 'live').length
  return { leader: null, term: null, concern, facts: [{ name: 'up', value: `${live} of ${nodes.length}` }] }
}

/** Builds a node's table row. Every row gets all columns, since the table aligns them by position. */
export function statusRow(columns: readonly string[], view: NodeView, nodes: readonly NodeView[]): NodeStatusRow {
  const row = liveRow(view)
  const names = new Set([...columns, ...nodes.flatMap((node) => Object.keys(liveRow(node)))])
  names.delete('role')
  const facts = [...names].map((name) => ({ name, value: String(toCell(cellOf(row, name), MAX_SHOWN_CHARS) ?? '') }))
  const role = toCell(row.role, MAX_SHOWN_CHARS)?.toString() ?? null
  const weight = role !== null && Object.hasOwn(ROLE_CLASSES, role) ? ROLE_CLASSES[role] : undefined
  return { role, weight: weight ?? (view.status === null ? 'none' : 'plain'), facts, strip: null }
}
