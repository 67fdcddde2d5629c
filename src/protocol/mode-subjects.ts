/** Defines `SubjectSpec`, by which a mode names a value that `expect` can test, and builds the common forms of one. */
import type { ClusterInspector, NodeView } from './cluster-view.ts'
import { isNode } from './endpoint-ids.ts'
import type { EndpointId } from './machine.ts'

export interface SubjectSpec {
  readonly name: string
  readonly help: string
  /**
   * `node` is a node set as in `role(n3)`; the subject is read for each of its processes. `key` is a key as in `siblings(cart)`. A list
   * names text arguments as in `copies(FILE)`, of which one that ends in `?` may be left out.
   */
  readonly args: 'node' | 'key' | readonly string[]
  /** Whether `read` looks only at the cached statuses. The lab then refreshes them first, and polls the subject more often. */
  readonly readsStatuses?: true
  /** Whether the value is one or more processes, so that commands accept it as a node set. */
  readonly selects?: boolean
  /** All words that the value can be, so that a comparison with any other word gets a warning. */
  readonly values?: readonly string[]
  /** Whether to leave this value of a node out of the table that the `nodes` command prints. */
  readonly hiddenInTable?: true
  read(cluster: ClusterInspector, ...args: string[]): SubjectResult | Promise<SubjectResult>
}

/** Null means that there is no value, or that it is unknown. */
export type SubjectValue = string | number | null

/** A value, a list of processes, or why the subject cannot be read. `whyNone` stands for null, and says what to type. */
export type SubjectResult = SubjectValue | readonly EndpointId[] | { readonly whyNone: string } | { readonly why: string }

/** Declares a value of the whole cluster, such as `leader`. `processes` includes the helpers. */
export function clusterSubject(
  name: string,
  help: string,
  read: (nodes: readonly NodeView[], processes: readonly NodeView[]) => SubjectValue,
): SubjectSpec {
  return { name, help, args: [], readsStatuses: true, read: (cluster) => read(cluster.nodes(), processesOf(cluster)) }
}

/** Declares a value of one process, such as `last(n1)`. It has none while it is dead or paused. For a helper, `peers` includes the helpers. */
export function processSubject(
  name: string,
  help: string,
  read: (process: NodeView, peers: readonly NodeView[]) => SubjectValue,
): SubjectSpec {
  return {
    name,
    help,
    args: 'node',
    readsStatuses: true,
    read(cluster, id) {
      const peers = isNode(id) ? cluster.nodes() : processesOf(cluster)
      const view = peers.find((candidate) => candidate.id === id)
      return view?.state === 'live' ? read(view, peers) : null
    },
  }
}

/** Declares a value of one key, such as `siblings(cart)`. Reading it queries the nodes. */
export function keySubject(
  name: string,
  help: string,
  read: (cluster: ClusterInspector, key: string) => Promise<SubjectValue>,
): SubjectSpec {
  return { name, help, args: 'key', read }
}

/** A subject whose one argument is not a key of the store, but the name of a task or a number. */
export const textSubject: typeof keySubject = (name, help, read) => ({ name, help, args: ['K'], read })

export function hiddenInTable(subject: SubjectSpec): SubjectSpec {
  return { ...subject, hiddenInTable: true }
}

function processesOf(cluster: ClusterInspector): readonly NodeView[] {
  return [...cluster.nodes(), ...(cluster.helpers?.() ?? [])]
}
