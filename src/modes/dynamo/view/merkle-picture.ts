/** The picture for `panel=trees`: the replicas' present root hashes, and the latest walk down two trees that differed. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Picture, PictureItem, PicturePanel, PictureVertex } from '../../../protocol/public/picture-types.ts'
import { plural } from '../../../util/plural.ts'
import { EMPTY_HASH, TREE_DEPTH } from '../anti-entropy/xor-merkle-tree.ts'
import type { MerkleDescent } from '../core/merkle-descent.ts'
import type { DynamoStatus } from './inspect-reply-types.ts'
import { sanitizeForDisplay } from './text-format.ts'

const HASH_LENGTH = 4
const MAX_KEY_LENGTH = 12
/** A phone has room for this many trees' roots in a row. */
const MAX_ROOTS = 4

type Walk = MerkleDescent & { readonly id: EndpointId }

export function merklePicture(statuses: readonly DynamoStatus[]): Picture {
  const walks = statuses.flatMap(({ id, descent }): Walk[] => (descent === undefined ? [] : [{ id, ...descent }]))
  const [latest] = walks.sort((a, b) => b.atMs - a.atMs)
  return {
    nodes: Object.fromEntries(statuses.map(({ id, keys }) => [id, { label: plural(keys, 'key') }])),
    panels: [rootPanel(statuses), ...(latest === undefined ? [] : [walkPanel(latest)])],
    focus: 'panels',
  }
}

/** Where not all trees fit, those that differ come first. */
function rootPanel(statuses: readonly DynamoStatus[]): PicturePanel {
  const all = statuses.flatMap(({ roots = [] }) => roots)
  const rootsOf = (wanted: number): string[] => all.flatMap(({ partition, root }) => (partition === wanted ? root : []))
  const partitions = [...new Set(all.map(({ partition }) => partition))]
  const differing = partitions.filter((partition) => new Set(rootsOf(partition)).size > 1)
  const shown = [...new Set([...differing, ...partitions])].slice(0, MAX_ROOTS).sort((a, b) => a - b)
  const rows = statuses.map(({ id, roots = [] }) => ({
    label: id,
    items: shown.map((wanted) => {
      const root = roots.find(({ partition }) => partition === wanted)?.root
      return root === undefined ? null : rootItem(root, rootsOf(wanted))
    }),
  }))
  return { title: 'The roots of the trees', columns: shown.map((partition) => `tree ${partition + 1}`), rows }
}

/** Where the replicas disagree, a root is marked as different unless most of them have it. */
function rootItem(root: string, ofReplicas: readonly string[]): PictureItem {
  const text = shortHash(root)
  const equal = ofReplicas.filter((other) => other === root).length
  if (equal === ofReplicas.length) return { text, style: 'good' }
  return equal > ofReplicas.length / 2 ? text : { text, style: 'bad' }
}

function walkPanel(walk: Walk): PicturePanel {
  return { title: `The latest walk: hash at ${walk.id} ≠ hash at ${walk.peer}`, tree: [...hashVertices(walk), ...keyVertices(walk)] }
}

/** The id of a vertex on the path is its depth. */
function hashVertices({ steps }: Walk): PictureVertex[] {
  return steps.flatMap(({ differs, hashes }, depth) =>
    differs.map((isDifferent, at): PictureVertex => {
      const parent = String(depth - 1)
      if (at !== differs.indexOf(true))
        return { id: `${depth}.${at}`, parent, item: isDifferent ? { text: '', style: 'bad' } : { text: '=', style: 'dim' } }
      const place = depth === 0 ? 'root ' : depth === TREE_DEPTH ? 'leaf ' : ''
      return { id: String(depth), parent, item: { text: place + hashes.map(shortHash).join(' ≠ '), style: 'bad' } }
    }),
  )
}

function keyVertices({ id, peer, key }: Walk): PictureVertex[] {
  if (key === undefined) return []
  const name = sanitizeForDisplay(key.name, MAX_KEY_LENGTH)
  const lacking = [id, peer][key.hashes.indexOf(null)]
  const text = lacking === undefined ? `found: ${name} differs` : `found: no ${name} at ${lacking}`
  return [{ id: 'key', parent: String(TREE_DEPTH), item: { text, style: 'strong' } }]
}

function shortHash(hash: string | null): string {
  return hash === null || hash === EMPTY_HASH ? 'empty' : hash.slice(0, HASH_LENGTH)
}
