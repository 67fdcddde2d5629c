/**
 * Replaces a running Redis primary without losing a write. `SENTINEL FAILOVER` alone leaves the old primary writable for seconds, and
 * Redis's own `FAILOVER` is unknown to the Sentinels. So the old primary's writes are paused from before the promotion until it is a replica.
 */
import type { RedisOptions } from '../../../modes/redis/settings.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { becomesTrue, refuse } from '../switchover.ts'
import type { MemberStatus, Outcome, ServerHost } from '../types.ts'
import { GROUP, infoPeriodMs } from './config.ts'
import type { RedisConnection } from './connection.ts'
import { hasLinkToPrimary, readGroup, readReplicas, readReplication } from './replies.ts'

const STEP_TIMEOUT_MS = 5_000
/** Longer than all steps together. It is also the Sentinels' patience meanwhile: the pause blocks their PUBLISH, and the PINGs behind it. */
const PAUSE_MS = 60_000
/** A Sentinel promotes the replica with the lowest `replica-priority` above 0. */
const PREFERRED_PRIORITY = '1'
const DEFAULT_PRIORITY = '100'
const SHORT_INFO_PERIOD_MS = 100

export interface RedisAccess {
  readonly host: ServerHost
  readonly options: RedisOptions
  query<T>(id: EndpointId, work: (member: RedisConnection) => Promise<T>): Promise<T>
  /** Reading a Sentinel's status also moves the writer address to the primary that it names. */
  status(id: EndpointId): Promise<MemberStatus>
}

export async function handOverRedis(redis: RedisAccess, from: EndpointId, to: EndpointId): Promise<Outcome> {
  const { host, options } = redis
  const sentinels = host.helpers.filter((id) => host.isLive(id))
  const linked = sentinels.filter((id) => host.isLinked(id, to))
  if (linked.length === 0) return refuse(`cannot switch over, because no running Sentinel can reach ${to}`)
  // A Sentinel in TILT mode accepts SENTINEL FAILOVER, but acts only when that mode ends (sentinelHandleRedisInstance in sentinel.c).
  const statuses = await Promise.all(linked.map((id) => redis.status(id)))
  const leader = linked.find((_, index) => statuses[index]?.role !== 'tilt')
  if (leader === undefined)
    return refuse(`cannot switch over, because each Sentinel that can reach ${to} is in TILT mode, which lasts 30 s; try again after that`)
  try {
    if (!(await prefer(redis, leader, to))) return refuse(`${leader} does not see ${to} as a replica of ${from} yet; try again`)
    await Promise.all(sentinels.map((id) => setTimeouts(redis, id, { downAfterMs: PAUSE_MS, failoverTimeoutMs: PAUSE_MS })))
    await call(redis, from, 'CLIENT', 'PAUSE', PAUSE_MS, 'WRITE')
    if (!(await catchesUp(redis, from, to))) return refuse(`${to} did not catch up in time; ${from} stays the primary`)
    await call(redis, leader, 'SENTINEL', 'FAILOVER', GROUP)
    const namesNew = async (id: EndpointId): Promise<boolean> => (await redis.status(id)).facts?.follows === to
    await host.waitUntil(`${leader} to promote ${to}`, () => namesNew(leader), 2 * STEP_TIMEOUT_MS)
    // A client that loses its connection asks any Sentinel, which must not send it back.
    const informed = sentinels.filter((id) => host.isLinked(id, leader))
    await Promise.all(informed.map((id) => becomesTrue(host, () => namesNew(id), STEP_TIMEOUT_MS)))
    await demote(redis, from, to)
  } finally {
    await Promise.allSettled([
      call(redis, from, 'CLIENT', 'UNPAUSE'),
      // A Sentinel makes the server that it promotes save its configuration, with the changed priority.
      call(redis, to, 'CONFIG', 'SET', 'replica-priority', DEFAULT_PRIORITY).then(() => call(redis, to, 'CONFIG', 'REWRITE')),
      ...sentinels.map((id) => setTimeouts(redis, id, options)),
    ])
  }
  const hasEnded = async (): Promise<boolean> =>
    (await redis.query(leader, readGroup)).get('flags') === 'master' && hasLinkToPrimary(await redis.query(from, readReplication))
  await becomesTrue(host, hasEnded, STEP_TIMEOUT_MS)
  const kept = options.demote === 'read-only' ? ' and keeps its connections' : ''
  return { outcome: 'ok', note: `${from} is a replica${kept}` }
}

export function setTimeouts(
  redis: Pick<RedisAccess, 'query'>,
  sentinel: EndpointId,
  { downAfterMs, failoverTimeoutMs }: Pick<RedisOptions, 'downAfterMs' | 'failoverTimeoutMs'>,
): Promise<unknown> {
  return call(redis, sentinel, 'SENTINEL', 'SET', GROUP, 'down-after-milliseconds', downAfterMs, 'failover-timeout', failoverTimeoutMs)
}

/** Makes `to` the Sentinel's first choice. The Sentinel learns priorities from INFO, which it usually sends only every 10 s. */
async function prefer(redis: RedisAccess, sentinel: EndpointId, to: EndpointId): Promise<boolean> {
  const { host } = redis
  const isPreferred = async (): Promise<boolean> => {
    const replica = (await redis.query(sentinel, readReplicas)).find((fields) => host.memberAt(fields.get('ip') ?? '') === to)
    return (
      replica?.get('flags') === 'slave' &&
      replica.get('slave-priority') === PREFERRED_PRIORITY &&
      replica.get('master-link-status') === 'ok'
    )
  }
  await call(redis, to, 'CONFIG', 'SET', 'replica-priority', PREFERRED_PRIORITY)
  await call(redis, sentinel, 'SENTINEL', 'DEBUG', 'info-period', SHORT_INFO_PERIOD_MS)
  const isSeen = await becomesTrue(host, isPreferred, STEP_TIMEOUT_MS)
  await call(redis, sentinel, 'SENTINEL', 'DEBUG', 'info-period', infoPeriodMs(redis.options))
  return isSeen
}

async function catchesUp(redis: RedisAccess, from: EndpointId, to: EndpointId): Promise<boolean> {
  const primary = await redis.query(from, readReplication)
  const hasAll = async (): Promise<boolean> => {
    const replica = await redis.query(to, readReplication)
    const isSameHistory = replica.get('master_replid') === primary.get('master_replid')
    return isSameHistory && Number(replica.get('master_repl_offset')) >= Number(primary.get('master_repl_offset'))
  }
  return becomesTrue(redis.host, hasAll, STEP_TIMEOUT_MS)
}

/**
 * Sends what a Sentinel sends to a server that it reconfigures; `demote=read-only` omits CLIENT KILL.
 * The paused writes never take effect: they end with their connections, or get READONLY.
 */
function demote(redis: RedisAccess, from: EndpointId, to: EndpointId): Promise<void> {
  const { host, port } = redis.host.front(to, 'redis')
  return redis.query(from, async (server) => {
    await server.call('REPLICAOF', host, port)
    await server.call('CONFIG', 'REWRITE')
    if (redis.options.demote === 'disconnect') for (const type of ['normal', 'pubsub']) await server.call('CLIENT', 'KILL', 'TYPE', type)
    // The lab's other connections may have just been closed too.
    await server.call('CLIENT', 'UNPAUSE')
  })
}

function call(redis: Pick<RedisAccess, 'query'>, id: EndpointId, command: string, ...args: (string | number)[]): Promise<unknown> {
  return redis.query(id, (member) => member.call(command, ...args))
}
