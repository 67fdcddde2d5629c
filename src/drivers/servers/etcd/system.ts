/** Describes etcd to the server driver: its command line, its bootstrap, its status and its clients. Works with etcd 3.4 and newer. */
import { get } from 'node:http'
import { WATCH } from '../../../models/watches.ts'
import { parseEtcdOptions } from '../../../modes/etcd/settings.ts'
import type { ServerStatus } from '../../../modes/servers/server-status.ts'
import { PROBE_KEY } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { joinAddresses } from '../caller-environment.ts'
import { ConnectionPool } from '../connection-pool.ts'
import { switchover } from '../switchover.ts'
import type {
  Address,
  CallerAddresses,
  ClientContext,
  Command,
  Environment,
  Outcome,
  ServerHost,
  ServerSystem,
  Session,
  StartInfo,
} from '../types.ts'
import { EtcdError, Gateway } from './gateway.ts'
import { encode, type RangeReply } from './kv-messages.ts'
import { LeaderClaims } from './leader-claims.ts'
import { readLock } from './locks.ts'
import { EtcdSession } from './session.ts'
import type { EtcdWatch } from './watch.ts'

const USER = 'root'
/** The file in each member's folder with the key that signs authentication tokens. */
const TOKEN_KEY_FILE = 'token-key'
/** How long the lab's own requests may take, except for the health probe, which has its own timeout. */
const QUERY_TIMEOUT_MS = 2_000

/** The reply of `maintenance/status`. The gateway omits a number that is zero, such as `leader` when the member knows none. */
interface StatusReply {
  readonly header: { readonly member_id: string }
  readonly leader?: string
  readonly raftTerm?: string
  readonly raftIndex?: string
  readonly raftAppliedIndex?: string
}

export class EtcdSystem implements ServerSystem {
  readonly logFiles = /\.wal$/
  readonly ports = { client: 12379, peer: 12380 }
  readonly commands: NonNullable<ServerSystem['commands']>
  readonly readOperations = ['get', 'holder', WATCH]
  // etcd cannot bind a source address, and all members must know a peer by the same URL.
  readonly #host: ServerHost
  readonly #program: string
  /** The lab's own connections, by member. */
  readonly #connections = new ConnectionPool<Gateway>()
  readonly #claims = new LeaderClaims()
  /** The watches of each client, by prefix. */
  readonly #watches = new Map<EndpointId, Map<string, EtcdWatch>>()
  #token: string | null = null

  constructor(host: ServerHost) {
    this.#host = host
    this.#program = host.findProgram({ names: ['etcd'], setting: 'bin', install: 'sudo apt install etcd-server' })
    this.commands = {
      compact: () => this.#compact(),
      switchover: switchover(host, { status: (id) => this.status(id), handOver: (from, to) => this.#moveLeader(from, to) }),
    }
  }

  versionCommand(): Command {
    return { argv: [this.#program, '--version'] }
  }

  async prepare(id: EndpointId, { isEmpty }: StartInfo): Promise<void> {
    if (isEmpty) await this.#host.writeFile(id, TOKEN_KEY_FILE, this.#host.password)
  }

  /** The same line serves for a restart: a member that has data ignores the `initial-` flags. */
  command(id: EndpointId): Command {
    const host = this.#host
    const { electionTimeoutMs, heartbeatMs, preVote, snapshotCount } = parseEtcdOptions(host.settings)
    const flags = {
      name: id,
      'data-dir': 'data',
      'log-outputs': 'stderr',
      'listen-peer-urls': urlOf(host.real(id, 'peer')),
      'initial-advertise-peer-urls': urlOf(host.front(id, 'peer')),
      'listen-client-urls': urlOf(host.real(id, 'client')),
      'advertise-client-urls': urlOf(host.front(id, 'client')),
      'initial-cluster': host.nodes.map((node) => `${node}=${urlOf(host.front(node, 'peer'))}`).join(','),
      'initial-cluster-state': 'new',
      'initial-cluster-token': `splitbrain-${host.runId}`,
      'heartbeat-interval': heartbeatMs,
      'election-timeout': electionTimeoutMs,
      'pre-vote': preVote,
      ...(snapshotCount !== null && { 'snapshot-count': snapshotCount }),
      // etcd's default tokens expire after five minutes and are lost in a restart, and a new one needs a majority. An isolated member
      // could then serve no serializable read. Every member can verify a signed token by itself.
      'auth-token': `jwt,sign-method=HS256,priv-key=${TOKEN_KEY_FILE},ttl=8760h`,
      // The lowest cost. The password is random, so slow hashing would not protect it any better.
      'bcrypt-cost': 4,
    }
    return { argv: [this.#program, ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)] }
  }

  /**
   * A new member asks each peer whether the cluster exists, and waits a second for one that listens but does not answer yet. Members that
   * start together would all wait for each other.
   */
  answersPeers(id: EndpointId): Promise<boolean> {
    const options = { ...this.#host.real(id, 'peer'), path: '/version', agent: false, signal: AbortSignal.timeout(QUERY_TIMEOUT_MS) }
    return new Promise((resolve, reject) => get(options, (response) => resolve(response.resume().statusCode === 200)).on('error', reject))
  }

  /** A member answers requests only once it has reached a majority. After a restart there may be none, so less must do. */
  async isReady(id: EndpointId, { isClusterStart, isEmpty }: StartInfo): Promise<boolean> {
    if (isClusterStart) return (await this.#query<StatusReply>(id, 'maintenance/status', {})).leader !== undefined
    // etcd opens its ports before it reads its log, and answers its peers only if that log is sound.
    if (!isEmpty) return this.answersPeers(id)
    const gateway = await Gateway.open(this.#host.real(id, 'client'), AbortSignal.timeout(QUERY_TIMEOUT_MS))
    gateway.close()
    return true
  }

  /** Enables authentication, and fetches the token that all clients of the run use. */
  async bootstrap(): Promise<void> {
    const { nodes, password } = this.#host
    const [first = 'n1'] = nodes
    const steps = {
      'auth/user/add': { name: USER, password },
      'auth/role/add': { name: USER },
      'auth/user/grant': { user: USER, role: USER },
      'auth/enable': {},
    }
    await this.#host.waitUntil('etcd to accept the password of this run', async () => {
      // An election can interrupt these steps, and a repeated step fails. The login succeeds only when all have taken effect.
      for (const [path, body] of Object.entries(steps)) await this.#query(first, path, body).catch(() => {})
      await this.#logIn(first)
      return true
    })
    // A member ignores tokens until it has applied `auth/enable`, so its writes would be refused as anonymous.
    await this.#host.waitUntil('every etcd member to enable authentication', async () => {
      await Promise.all(nodes.map((id) => this.#readProbeKey(id, QUERY_TIMEOUT_MS)))
      return true
    })
  }

  async status(id: EndpointId): Promise<ServerStatus> {
    const { header, leader, raftTerm, raftIndex, raftAppliedIndex } = await this.#query<StatusReply>(id, 'maintenance/status', {})
    const isLeader = leader === header.member_id
    const term = Number(raftTerm ?? 0)
    if (!isLeader) this.#claims.stepDown(id)
    else if (!this.#claims.claim(id, term)) throw new Error(`${id} was elected, but has applied no entry of its term yet`)
    return {
      // The status does not tell a candidate from a follower that has lost its leader.
      role: isLeader ? 'leader' : leader === undefined ? 'no-leader' : 'follower',
      isLeader,
      term,
      offset: Number(raftIndex ?? 0),
      facts: { applied: Number(raftAppliedIndex ?? 0) },
    }
  }

  async probe(id: EndpointId, timeoutMs: number): Promise<Outcome> {
    await this.#readProbeKey(id, timeoutMs)
    return { outcome: 'ok', value: null }
  }

  async connect(client: ClientContext, node: EndpointId): Promise<Session> {
    const gateway = await Gateway.open(await client.addressOf(node, 'client'), client.signal)
    const watches = this.#watches.getOrInsertComputed(client.id, () => new Map())
    return new EtcdSession(gateway, { node, watches, token: () => this.#token, settings: () => this.#host.settings })
  }

  async inspect(id: EndpointId, about: string, { key = '' }: Readonly<Record<string, string>>): Promise<unknown> {
    if (about !== 'locks') return null
    const { token, holder } = await readLock((path, body) => this.#query(id, path, body), key)
    return { token, ...(holder !== null && { holder }) }
  }

  /** etcdctl asks for the password, which therefore appears in no command line and no report. */
  clientCommand(address: Address): string {
    return `etcdctl --user ${USER} --endpoints ${address.host}:${address.port}`
  }

  environment({ nodes }: CallerAddresses): Environment {
    const [endpoints, { password }] = [joinAddresses(nodes, 'http://'), this.#host]
    return {
      ETCD_ENDPOINTS: endpoints,
      ETCD_USERNAME: USER,
      ETCD_PASSWORD: password,
      ETCDCTL_ENDPOINTS: endpoints,
      ETCDCTL_USER: `${USER}:${password}`,
    }
  }

  /** The final reads may be serializable, so every member must first have applied all committed writes. A linearizable read proves that. */
  async isSettled(): Promise<boolean> {
    const live = this.#host.nodes.filter((id) => this.#host.isLive(id))
    const reads = await Promise.allSettled(live.map((id) => this.#readProbeKey(id, QUERY_TIMEOUT_MS)))
    return reads.every(({ status }) => status === 'fulfilled')
  }

  onExit(id: EndpointId): void {
    this.#claims.stepDown(id)
    this.#connections.closeIdle(id)
  }

  close(): void {
    this.#connections.close()
  }

  /** Does what `etcdctl move-leader` does. The leader brings `to` up to date first, and answers once `to` is elected. */
  async #moveLeader(from: EndpointId, to: EndpointId): Promise<Outcome> {
    const { header } = await this.#query<StatusReply>(to, 'maintenance/status', {})
    const timeoutMs = QUERY_TIMEOUT_MS + 2 * parseEtcdOptions(this.#host.settings).electionTimeoutMs
    await this.#query(from, 'maintenance/transfer-leadership', { targetID: header.member_id }, timeoutMs)
    return { outcome: 'ok' }
  }

  /** Discards the revisions before the current one, through the first member that can tell it. */
  async #compact(): Promise<Outcome> {
    const read = async (node: EndpointId) => ({ node, ...(await this.#query<RangeReply>(node, 'kv/range', { key: encode(PROBE_KEY) })) })
    const found = await Promise.any(this.#host.nodes.filter((id) => this.#host.isLive(id)).map(read)).catch(() => null)
    if (found === null) return { outcome: 'fail', code: 'no-leader', why: 'no server can reach a majority' }
    try {
      await this.#query(found.node, 'kv/compaction', { revision: found.header?.revision })
    } catch (error) {
      // Nothing was written since the last compaction.
      if (!(error instanceof EtcdError && error.message.includes('has been compacted'))) throw error
    }
    return { outcome: 'ok', node: found.node }
  }

  async #logIn(id: EndpointId): Promise<void> {
    this.#token = (await this.#query<{ token: string }>(id, 'auth/authenticate', { name: USER, password: this.#host.password })).token
  }

  /** Makes a linearizable read, and renews the token if it is out of date, as it is once somebody has added a user or a role to etcd. */
  async #readProbeKey(id: EndpointId, timeoutMs: number): Promise<void> {
    try {
      await this.#query(id, 'kv/range', { key: encode(PROBE_KEY) }, timeoutMs)
    } catch (error) {
      if (error instanceof EtcdError && error.message.includes('revision of auth store is old')) await this.#logIn(id)
      throw error
    }
  }

  /** Sends one of the lab's own requests to a member's real address. */
  #query<Reply>(id: EndpointId, path: string, body: object, timeoutMs = QUERY_TIMEOUT_MS): Promise<Reply> {
    const signal = AbortSignal.timeout(Math.ceil(timeoutMs))
    const open = (): Promise<Gateway> => Gateway.open(this.#host.real(id, 'client'), signal)
    // Without `requireLeader`, a member that knows no leader would hold a linearizable read until the timeout.
    const options = { token: path.startsWith('auth/') ? null : this.#token, requireLeader: path.startsWith('kv/'), signal }
    return this.#connections.use(id, open, timeoutMs, (gateway) => gateway.call<Reply>(path, body, options))
  }
}

function urlOf({ host, port }: Address): string {
  return `http://${host}:${port}`
}
