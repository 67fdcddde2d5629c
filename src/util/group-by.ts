/** Appends an item to the group of its key, for groups that grow one item at a time. */
export function addToGroup<Key, T>(groups: Map<Key, T[]>, key: Key, item: T): void {
  const group = groups.get(key)
  if (group === undefined) groups.set(key, [item])
  else group.push(item)
}
