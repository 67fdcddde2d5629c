/** Describes Redis or Valkey with Sentinel to the server driver: how the processes start, what they report, and how clients reach them. */
import { parseRedisOptions, type RedisOptions } from '../../../modes/redis/settings.ts'
import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId, Operation } from '../../../protocol/machine.ts'
import { ConnectionPool } from '../connection-pool.ts'
import { switchover } from '../switchover.ts'
import type {
  Address,
  CallerAddresses,
  ClientContext,
  Command,
  Environment,
  MemberStatus,
  Outcome,
  ProgramSpec,
  ServerHost,
  ServerSystem,
  Session,
  StartInfo,
} from '../types.ts'
import { acceptsConnections } from '../waiting.ts'
import { FAST_PERIODS, liveParameters, sentinelConfig, serverConfig } from './config.ts'
import { RedisConnection } from './connection.ts'
import { redisEnvironment } from './environment.ts'
import { askForPrimary, countOnlineReplicas, hasLinkToPrimary, parseInfo, readGroup, readReplication } from './replies.ts'
import { SentinelRouter } from './router.ts'
import { RedisSession } from './session.ts'
import { handOverRedis, type RedisAccess, setTimeouts } from './switchover.ts'
import { redisWirePatterns } from './wire-patterns.ts'

export const REDIS_PROGRAM: ProgramSpec = {
  names: ['redis-server', 'valkey-server'],
  setting: 'bin',
  install: 'sudo apt install redis-server',
}

const CONFIG_FILE = 'redis.conf'
const QUERY_TIMEOUT_MS = 2_000
const NO_LINK = 'has no link to the primary'
const FAILING_OVER = 'is replacing the primary'

export class RedisSystem implements ServerSystem {
  readonly logFiles = /\.aof$/
  readonly ports = { redis: 16479 }
  readonly helperPorts = { sentinel: 26479 }
  readonly wirePatterns = redisWirePatterns
  readonly commands: NonNullable<ServerSystem['commands']>

  readonly #host: ServerHost
  readonly #program: string
  readonly #router: SentinelRouter
  /** The lab's own connections, to the members' real addresses. */
  readonly #connections = new ConnectionPool<RedisConnection>()
  /** The newest epoch in which a Sentinel has named each server as the primary. The servers themselves know no epochs. */
  readonly #epochs = new Map<EndpointId, number>()
  /** The servers that have missed a `set`, such as one that was asleep. */
  readonly #outdated = new Set<EndpointId>()
  /** Each server's replication ID, which names the history in which its offset counts. */
  readonly #replicationIds = new Map<EndpointId, string | undefined>()
  #newestPrimary: EndpointId
  #options: RedisOptions

  constructor(host: ServerHost) {
    this.#host = host
    this.#program = host.findProgram(REDIS_PROGRAM)
    this.#options = parseRedisOptions(host.settings)
    this.#router = new SentinelRouter(host)
    this.#newestPrimary = host.nodes[0] ?? 'n1'
    this.#epochs.set(this.#newestPrimary, 0)
    this.commands = {
      switchover: switchover(host, { status: (id) => this.status(id), handOver: (from, to) => handOverRedis(this.#access, from, to) }),
    }
  }

  versionCommand(): Command {
    return { argv: [this.#program, '--version'] }
  }

  async prepare(id: EndpointId, { isClusterStart, isEmpty }: StartInfo): Promise<void> {
    const host = this.#host
    const primary = this.#newestPrimary
    if (isEmpty) await host.writeFile(id, CONFIG_FILE, (isNode(id) ? serverConfig : sentinelConfig)(host, id, primary, this.#options))
    if (isEmpty && !isNode(id)) this.#lowerEpochs(id)
    if (!isClusterStart || id === primary) return
    // A replica that finds no primary tries again only after a second, and a Sentinel asks the primary for its replicas every 10 s.
    await host.whenReady(primary)
    if (isNode(id)) return
    await host.waitUntil(
      `the replicas to copy ${primary}`,
      async () => countOnlineReplicas(await this.#query(primary, readReplication)) === host.nodes.length - 1,
    )
  }

  command(id: EndpointId): Command {
    const flags = isNode(id) ? liveParameters(this.#options).flatMap(([name, value]) => [`--${name}`, value]) : ['--sentinel']
    return { argv: [this.#program, `${this.#host.dirOf(id)}/${CONFIG_FILE}`, ...flags] }
  }

  isListening(id: EndpointId): Promise<boolean> {
    return acceptsConnections(this.#realAddressOf(id))
  }

  async isReady(id: EndpointId): Promise<boolean> {
    return (await this.#query(id, (member) => member.call('PING'))) === 'PONG'
  }

  async onReady(id: EndpointId, { isEmpty }: StartInfo): Promise<void> {
    // A Sentinel that was killed during a switchover has saved the long timeouts that applied then.
    if (!isNode(id) && !isEmpty) await setTimeouts(this.#access, id, this.#options)
    if (isNode(id) || this.#options.sentinelPeriods !== 'fast') return
    await this.#query(id, (sentinel) => sentinel.call('SENTINEL', 'DEBUG', ...FAST_PERIODS))
  }

  async bootstrap(): Promise<void> {
    const { nodes, helpers } = this.#host
    // Valkey lists a replica as online up to a second before that replica has loaded the data.
    for (const id of nodes.filter((node) => node !== this.#newestPrimary))
      await this.#host.waitUntil(`${id} to load the primary's data`, async () => hasLinkToPrimary(await this.#query(id, readReplication)))
    for (const id of helpers)
      await this.#host.waitUntil(`${id} to find the replicas and the other Sentinels`, async () => {
        const group = await this.#query(id, readGroup)
        return Number(group.get('num-slaves')) === nodes.length - 1 && Number(group.get('num-other-sentinels')) === helpers.length - 1
      })
  }

  status(id: EndpointId): Promise<MemberStatus> {
    return isNode(id) ? this.#serverStatus(id) : this.#sentinelStatus(id)
  }

  /** A primary must take a write, since PING says nothing of NOREPLICAS. A replica must have a link to its primary. */
  probe(id: EndpointId, timeoutMs: number): Promise<Outcome> {
    const open = (): Promise<RedisConnection> => this.#open(id, timeoutMs)
    return this.#connections.use(id, open, timeoutMs, async (server) => {
      const replication = await readReplication(server)
      if (replication.get('role') === 'master') return new RedisSession(id, server, () => this.#options).probe()
      return hasLinkToPrimary(replication) ? { outcome: 'ok' } : { outcome: 'fail', code: 'no-primary', why: `${id} ${NO_LINK}` }
    })
  }

  async route(client: ClientContext, _operation: Operation, previous: EndpointId | null): Promise<EndpointId | null> {
    // A Sentinel closes the client connections of a server that it demotes, so even a sticky client leaves that server.
    if (this.#options.routing === 'sticky' && previous !== null && this.#host.statusOf(previous)?.isLeader) return previous
    // While the named server is dead or cut off, the client asks again, until the Sentinels name another one.
    return this.#router.findPrimary(client)
  }

  async connect(client: ClientContext, node: EndpointId): Promise<Session> {
    const connection = await RedisConnection.open(await client.addressOf(node, 'redis'), this.#host.password, client.timeoutMs)
    return new RedisSession(node, connection, () => this.#options)
  }

  clientCommand({ host, port }: Address): string {
    return `${this.#program.endsWith('valkey-server') ? 'valkey-cli' : 'redis-cli'} -h ${host} -p ${port} --askpass`
  }

  environment(addresses: CallerAddresses): Promise<Environment> {
    return redisEnvironment(addresses, this.#host)
  }

  primary(): EndpointId {
    return this.#newestPrimary
  }

  async set(): Promise<void> {
    this.#options = parseRedisOptions(this.#host.settings)
    for (const id of this.#host.nodes) this.#outdated.add(id)
    await Promise.allSettled(this.#host.nodes.filter((id) => this.#host.isLive(id)).map((id) => this.#updateParameters(id)))
  }

  /** An old primary answers from its own data until it is demoted, which would hide the writes that the failover has lost. */
  async isSettled(): Promise<boolean> {
    const { nodes, helpers } = this.#host
    const read = (ids: readonly EndpointId[]): Promise<MemberStatus[]> =>
      Promise.all(ids.filter((id) => this.#host.isLive(id)).map((id) => this.status(id)))
    const [servers, sentinels] = await Promise.all([read(nodes), read(helpers)])
    const [primary, ...rivals] = servers.filter(({ isLeader }) => isLeader)
    if (primary === undefined || primary.deposed || rivals.length > 0) return false
    return sentinels.every(({ facts, problem }) => facts?.follows === this.#newestPrimary && problem !== FAILING_OVER)
  }

  close(): void {
    this.#router.close()
    this.#connections.close()
  }

  get #access(): RedisAccess {
    return { host: this.#host, options: this.#options, query: (id, work) => this.#query(id, work), status: (id) => this.status(id) }
  }

  async #serverStatus(id: EndpointId): Promise<MemberStatus> {
    if (this.#outdated.has(id)) await this.#updateParameters(id)
    const replication = await this.#query(id, readReplication)
    const isLeader = replication.get('role') === 'master'
    const follows = isLeader ? null : this.#host.memberAt(replication.get('master_host') ?? '')
    this.#replicationIds.set(id, replication.get('master_replid'))
    // A replica that has yet to copy a restarted primary has an offset in another history, which would show as a lag of 0.
    const sharesHistory = this.#replicationIds.get(follows ?? id) === replication.get('master_replid')
    return {
      role: isLeader ? 'primary' : 'replica',
      isLeader,
      // A promoted replica counts as the primary only once a Sentinel names it to clients.
      deposed: isLeader && id !== this.#newestPrimary,
      term: this.#epochs.get(follows ?? id) ?? null,
      offset: sharesHistory ? Number(replication.get('master_repl_offset')) : null,
      problem: isLeader || hasLinkToPrimary(replication) ? null : NO_LINK,
      facts: { follows },
    }
  }

  async #sentinelStatus(id: EndpointId): Promise<MemberStatus> {
    // The epoch is read before the address, so that a failover in between cannot give the new epoch to the old primary.
    const [group, ip, info] = await this.#query(id, (sentinel) =>
      Promise.all([readGroup(sentinel), askForPrimary(sentinel), sentinel.call('INFO', 'sentinel')]),
    )
    const term = Number(group.get('config-epoch'))
    const follows = this.#host.memberAt(ip)
    if (follows !== null && term > (this.#epochs.get(this.#newestPrimary) ?? 0)) {
      this.#epochs.set(follows, term)
      this.#newestPrimary = follows
    }
    // A Sentinel that notices a jump in time, as after `sleep`, enters TILT mode and does not act for 30 s.
    const isTilted = parseInfo(String(info)).get('sentinel_tilt') === '1'
    const problem = /o_down|failover_in_progress/.test(group.get('flags') ?? '') ? FAILING_OVER : null
    return { role: isTilted ? 'tilt' : 'sentinel', isLeader: false, term, problem, facts: { follows } }
  }

  /** A wiped Sentinel counts epochs from 0 again, so the next failover's epoch is only higher than those that the others remember. */
  #lowerEpochs(wiped: EndpointId): void {
    const others = this.#host.helpers.filter((id) => id !== wiped)
    const remembered = Math.max(0, ...others.map((id) => this.#host.statusOf(id)?.term ?? 0))
    for (const [id, epoch] of this.#epochs) this.#epochs.set(id, Math.min(epoch, remembered))
  }

  async #updateParameters(id: EndpointId): Promise<void> {
    const options = this.#options
    await this.#query(id, (server) => server.call('CONFIG', 'SET', ...liveParameters(options).flat()))
    if (options === this.#options) this.#outdated.delete(id)
  }

  #query<T>(id: EndpointId, work: (member: RedisConnection) => Promise<T>): Promise<T> {
    return this.#connections.use(id, () => this.#open(id, QUERY_TIMEOUT_MS), QUERY_TIMEOUT_MS, work)
  }

  #open(id: EndpointId, timeoutMs: number): Promise<RedisConnection> {
    return RedisConnection.open(this.#realAddressOf(id), this.#host.password, timeoutMs)
  }

  #realAddressOf(id: EndpointId): Address {
    return this.#host.real(id, isNode(id) ? 'redis' : 'sentinel')
  }
}
