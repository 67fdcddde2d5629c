/** An immutable min-heap (Crane's leftist tree). The states of a search share its nodes, so a change costs O(log n) and copies nothing. */

export type PersistentHeap<T> = HeapNode<T> | null

interface HeapNode<T> {
  readonly at: number
  readonly item: T
  /** The length of the right spine. */
  readonly rank: number
  readonly left: PersistentHeap<T>
  readonly right: PersistentHeap<T>
}

export function withItem<T>(heap: PersistentHeap<T>, at: number, item: T): PersistentHeap<T> {
  return merge(heap, { at, item, rank: 1, left: null, right: null })
}

export function withoutFirst<T>(heap: HeapNode<T>): PersistentHeap<T> {
  return merge(heap.left, heap.right)
}

function merge<T>(a: PersistentHeap<T>, b: PersistentHeap<T>): PersistentHeap<T> {
  if (a === null || b === null) return a ?? b
  if (b.at < a.at) return merge(b, a)
  const merged = merge(a.right, b)
  const [left, right] = (a.left?.rank ?? 0) >= (merged?.rank ?? 0) ? [a.left, merged] : [merged, a.left]
  return { at: a.at, item: a.item, rank: (right?.rank ?? 0) + 1, left, right }
}
