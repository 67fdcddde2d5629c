/**
 * What the clients on one endpoint of a load know together about the cluster, such as its leader. The threads of an application share that
 * through their client library. So a client that the load has just made need not search for it again.
 */
export type SharedKnowledge = Map<string, unknown>

/** Returns what the clients share under this name. A client that is alone gets its own. */
export function shared<T>(knowledge: SharedKnowledge | undefined, name: string, create: () => T): T {
  return knowledge === undefined ? create() : (knowledge.getOrInsertComputed(name, create) as T)
}
