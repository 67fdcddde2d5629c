/** Compares two snapshots of the active faults, and derives the commands that undo a student's changes. */

import type { OpenTransaction } from '../../../history/transaction-numbering.ts'
import { isEndedBy } from '../../../lab/run/fault-pairing.ts'
import { commandNameOfLine } from '../../../language/command-classification.ts'
import { compareIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { formatOpsRate } from '../../../util/units.ts'

export interface NodeFaultState {
  readonly id: EndpointId
  readonly state: 'live' | 'asleep' | 'dead'
  /** Whether the node's data is permanently lost. */
  readonly lost: boolean
  readonly lie?: string | undefined
  readonly skewMs: number
  /** Clock drift as a fraction: 0.01 is one percent. */
  readonly drift: number
  readonly slowMs: number
  readonly full: boolean
  readonly fail: boolean
}

export interface ClientTransaction extends OpenTransaction {
  readonly client: EndpointId
}

export interface FaultState {
  /** Identifies the cluster (by its run folder). A `reset` changes it. */
  readonly cluster: string
  readonly nodes: readonly NodeFaultState[]
  /** Commands that recreate the network faults, oldest first: `partition n1 | n2 n3`, `cut n1 -> n2`, `hold …`, `link …`. */
  readonly network: readonly string[]
  /** The command that started chaos, or null if chaos is not running. */
  readonly chaos: string | null
  readonly load: string | null
  readonly loadRate: number | null
  readonly settings: Readonly<Record<string, string>>
  /** The open transactions, each with its client. */
  readonly transactions: readonly ClientTransaction[]
}

export interface StudentChanges {
  /** What the student changed, as phrases that complete the sentence "you …", such as `killed n3`. */
  readonly words: readonly string[]
  /** The commands that undo the changes, in order. Null if undoing them requires a fresh cluster. */
  readonly commands: readonly string[] | null
}

export function diffFaultStates(from: FaultState, to: FaultState): StudentChanges | null {
  const irreversible = irreversibleChanges(from, to)
  if (irreversible.length > 0) return { words: irreversible, commands: null }
  const parts = [
    diffSettings(from, to),
    diffBackground('chaos', from, to),
    diffBackground('load', from, to),
    diffLoadRate(from, to),
    diffNetwork(from, to),
    diffNodes(from, to),
    diffTransactions(from, to),
  ]
  const words = parts.flatMap((part) => part.words)
  return words.length === 0 ? null : { words, commands: parts.flatMap((part) => part.commands) }
}

/** Three-way merge of fault states: returns `base` with the changes from `from` to `to` applied. Everything else in `base` is kept. */
export function applyFaultDiff(base: FaultState, from: FaultState, to: FaultState): FaultState {
  if (from.cluster !== to.cluster) return to
  const findNode = ({ nodes }: FaultState, id: EndpointId): NodeFaultState | undefined => nodes.find((node) => node.id === id)
  const stayed = base.nodes.flatMap((node) => {
    const [before, after] = [findNode(from, node.id), findNode(to, node.id)]
    if (before === undefined) return [node]
    return after === undefined ? [] : [applyFieldDiff(node, before, after)]
  })
  return {
    ...applyFieldDiff(base, from, to),
    nodes: [...stayed, ...to.nodes.filter(({ id }) => findNode(from, id) === undefined && findNode(base, id) === undefined)],
    network: [
      ...base.network.filter((line) => to.network.includes(line) || !from.network.includes(line)),
      ...to.network.filter((line) => !from.network.includes(line) && !base.network.includes(line)),
    ],
    settings: applyFieldDiff(base.settings, from.settings, to.settings),
    transactions: [
      ...without(base.transactions, without(from.transactions, to.transactions)),
      ...without(without(to.transactions, from.transactions), base.transactions),
    ],
  }
}

function applyFieldDiff<T extends object>(base: T, from: T, to: T): T {
  const before = new Map(Object.entries(from))
  return { ...base, ...Object.fromEntries(Object.entries(to).filter(([name, value]) => before.get(name) !== value)) }
}

interface Diff {
  readonly words: readonly string[]
  readonly commands: readonly string[]
}

function irreversibleChanges(from: FaultState, to: FaultState): readonly string[] {
  if (from.cluster !== to.cluster) return ['reset the cluster']
  const ids = (state: FaultState): readonly EndpointId[] => state.nodes.map(({ id }) => id)
  const added = ids(to).filter((id) => !ids(from).includes(id))
  const removed = ids(from).filter((id) => !ids(to).includes(id))
  const wiped = to.nodes.filter(({ id, lost }) => lost && from.nodes.some((one) => one.id === id && !one.lost)).map(({ id }) => id)
  const labelled: [string, readonly EndpointId[]][] = [
    ['added', added],
    ['removed', removed],
    ['wiped', wiped],
    ['ended the transaction of', without(from.transactions, to.transactions).map(({ client }) => client)],
  ]
  return labelled.flatMap(([word, nodes]) => (nodes.length === 0 ? [] : [`${word} ${nodes.join(' ')}`]))
}

/** Returns the transactions of `all` that `others` lacks. A transaction whose commit has been held since counts as another one. */
function without(all: readonly ClientTransaction[], others: readonly ClientTransaction[]): ClientTransaction[] {
  return all.filter(({ txn, heldAt }) => !others.some((other) => other.txn === txn && other.heldAt === heldAt))
}

function diffTransactions(from: FaultState, to: FaultState): Diff {
  const begun = without(to.transactions, from.transactions)
  return {
    words: begun.map(({ client }) => `began a transaction as ${client}`),
    // The timeout leaves room for an election, since the commands before these may have restarted nodes.
    commands: begun.map(({ client, heldAt }) => `${heldAt === 'decided' ? 'go' : 'abort'} as=${client} timeout=10s`),
  }
}

function diffSettings(from: FaultState, to: FaultState): Diff {
  const names = Object.keys(to.settings).filter((name) => from.settings[name] !== to.settings[name])
  return {
    words: names.map((name) => `set ${name}=${to.settings[name]}`),
    commands: names.flatMap((name) => (from.settings[name] === undefined ? [] : [`set ${name}=${from.settings[name]}`])),
  }
}

function diffBackground(name: 'chaos' | 'load', from: FaultState, to: FaultState): Diff {
  const [before, after] = [from[name], to[name]]
  if ((before === null) === (after === null)) return { words: [], commands: [] }
  return before === null ? { words: [`started ${name}`], commands: [`${name} stop`] } : { words: [`stopped ${name}`], commands: [before] }
}

/** A stopped load gets its rate back too, since the command that restarts it has only its first rate. */
function diffLoadRate({ loadRate: before }: FaultState, { loadRate: after }: FaultState): Diff {
  if (before === null || before === after) return NO_DIFF
  return { words: after === null ? [] : ['changed the rate of the load'], commands: [`load set rate=${formatOpsRate(before)}`] }
}

const NETWORK_REPAIRS = ['heal', 'release', 'link clear']

function diffNetwork(from: FaultState, to: FaultState): Diff {
  const parts = NETWORK_REPAIRS.map((end): Diff => {
    const isEnded = (line: string): boolean => isEndedBy(commandNameOfLine(line), commandNameOfLine(end))
    const before = from.network.filter(isEnded)
    const after = to.network.filter(isEnded)
    const made = after.filter((line) => !before.includes(line))
    const lifted = before.filter((line) => !after.includes(line))
    const commands = made.length > 0 ? [end, ...before] : lifted
    return { words: [...made.map((line) => `made ${line}`), ...lifted.map((line) => `undid ${line}`)], commands }
  })
  return { words: parts.flatMap((part) => part.words), commands: parts.flatMap((part) => part.commands) }
}

/** For each change of a node's state, keyed as `OLD NEW`: how to describe the change, and the commands that reverse it. */
const NODE_TRANSITIONS: Readonly<Record<string, { readonly word: (ids: string) => string; readonly back: readonly string[] }>> = {
  'live dead': { word: (ids) => `killed ${ids}`, back: ['restart'] },
  'live asleep': { word: (ids) => `put ${ids} to sleep`, back: ['wake'] },
  'asleep live': { word: (ids) => `woke ${ids}`, back: ['sleep'] },
  'asleep dead': { word: (ids) => `killed ${ids}`, back: ['restart', 'sleep'] },
  'dead live': { word: (ids) => `restarted ${ids}`, back: ['kill'] },
  'dead asleep': { word: (ids) => `restarted ${ids} and put it to sleep`, back: ['kill'] },
}

function diffNodes(from: FaultState, to: FaultState): Diff {
  const pairs = from.nodes.flatMap((before) => {
    const after = to.nodes.find(({ id }) => id === before.id)
    return after === undefined ? [] : [{ before, after }]
  })
  const words: string[] = []
  const commands: string[] = []
  for (const [step, { word, back }] of Object.entries(NODE_TRANSITIONS)) {
    const ids = pairs
      .filter(({ before, after }) => `${before.state} ${after.state}` === step)
      .map(({ before }) => before.id)
      .sort(compareIds)
      .join(' ')
    if (ids === '') continue
    words.push(word(ids))
    commands.push(...back.map((command) => `${command} ${ids}`))
  }
  const machines = pairs.flatMap(({ before, after }) => [diffClock(before, after), diffDisk(before, after), diffLie(before, after)])
  words.push(...machines.flatMap((part) => part.words))
  // Restore disks and clocks before restarting nodes.
  return { words, commands: [...machines.flatMap((part) => part.commands), ...commands] }
}

const NO_DIFF: Diff = { words: [], commands: [] }

function diffLie({ id, lie: before }: NodeFaultState, { lie: after }: NodeFaultState): Diff {
  if (before === after) return NO_DIFF
  const undo = before === undefined ? `honest ${id}` : `lie ${id} ${before}`
  return { words: [`made ${id} ${after === undefined ? 'honest' : 'lie'}`], commands: [undo] }
}

function diffClock(from: NodeFaultState, to: NodeFaultState): Diff {
  if (from.skewMs === to.skewMs && from.drift === to.drift) return NO_DIFF
  const { id } = from
  const skew = from.skewMs === 0 ? [] : [`clock ${id} ${from.skewMs > 0 ? '+' : '-'}${Math.abs(from.skewMs)}ms`]
  const drift = from.drift === 0 ? [] : [`clock ${id} drift=${percent(from.drift)}`]
  const steady = to.skewMs === 0 && to.drift === 0
  return {
    words: [steady ? `corrected the clock of ${id}` : `changed the clock of ${id}`],
    commands: [`clock ${id} ok`, ...skew, ...drift],
  }
}

function diffDisk(from: NodeFaultState, to: NodeFaultState): Diff {
  if (from.slowMs === to.slowMs && from.full === to.full && from.fail === to.fail) return NO_DIFF
  const { id } = from
  const restore = [
    ...(from.slowMs === 0 ? [] : [`disk ${id} slow=${from.slowMs}ms`]),
    ...(from.full ? [`disk ${id} full`] : []),
    ...(from.fail ? [`disk ${id} fail`] : []),
  ]
  const isHealthy = to.slowMs === 0 && !to.full && !to.fail
  return { words: [isHealthy ? `repaired the disk of ${id}` : `damaged the disk of ${id}`], commands: [`disk ${id} ok`, ...restore] }
}

function percent(fraction: number): string {
  return `${Number((fraction * 100).toFixed(4))}%`
}
