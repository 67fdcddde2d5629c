/** The moves of a guided run that begin operations. */
import { MS } from '../../protocol/time.ts'
import { mayPin } from '../scenario.ts'
import type { RequestKind } from './requests.ts'
import type { Walk } from './walk.ts'

/** The timeout of an operation that is meant only for the present partition. */
const SHORT_TIMEOUT_US = 30 * MS
/** Writes are preferred, since the end of a run adds reads. */
const KINDS: readonly RequestKind[] = ['any', 'any', 'write']
/** The probabilities that an operation takes any node in place of one that serves, and any idle client in place of the first. */
const ANY_NODE = 0.15
const ANY_CLIENT = 0.3
const MAX_FINAL_READS = 3

/** Returns false if no client is idle. */
export function invoke(walk: Walk, kind: RequestKind, via: number | null, timeoutUs = SHORT_TIMEOUT_US): boolean {
  const { run, random } = walk
  const { scope, engine } = run
  const client = findIdleClient(walk)
  if (client === undefined) return false
  const request = scope.requests.draw(client, kind, random)
  const isPinned = via !== null && via < scope.nodes.length && mayPin(engine.setup.program)
  run.invoke(client, isPinned ? { via: run.idOf(via), ...request } : request, timeoutUs)
  return true
}

/** If all clients are busy, one whose next timer is its timeout gives up. Equal runs recur more often if the first client is preferred. */
function findIdleClient({ run, random }: Walk): number | undefined {
  const { scope, engine } = run
  const clients = scope.actors.length > scope.servers.length || random.chance(ANY_CLIENT) ? random.shuffle(scope.clients) : scope.clients
  const isIdle = (client: number): boolean => engine.process(client).invocation === null
  const expiring = clients.find((client) => engine.process(client).invocation?.timeoutUs === SHORT_TIMEOUT_US)
  if (expiring !== undefined && !clients.some(isIdle)) run.fire(expiring)
  return clients.find(isIdle)
}

export function request(walk: Walk, node: number): void {
  const { random } = walk
  const { pinned, timeoutsMs } = walk.run.scope.clientPolicy
  const via = random.chance(ANY_NODE) ? node : random.pick(walk.leaderProbe.nodes(true))
  invoke(walk, random.pick(KINDS), random.chance(pinned) ? via : null, random.pick(timeoutsMs) * MS)
}

/** Reads through several nodes while the faults last, since only a read shows a stale or lost value to the checkers. */
export function readFromLeaders(walk: Walk): void {
  walk.drain()
  for (const node of walk.random.shuffle(walk.leaderProbe.nodes(true)).slice(0, MAX_FINAL_READS))
    if (invoke(walk, 'read', node)) walk.drain()
}
