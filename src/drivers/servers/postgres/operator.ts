/** Does what the operator of a PostgreSQL cluster does: promotes a standby, points the others at it, and brings old primaries back. */
import { parsePostgresOptions } from '../../../modes/postgres/settings.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { becomesTrue, refuse } from '../switchover.ts'
import type { Outcome, ServerHost } from '../types.ts'
import type { AdminConnections } from './admin-connections.ts'
import { PORT_NAME } from './connection.ts'
import type { DataFolders } from './data-folders.ts'
import type { ClientSessions } from './demotion/client-sessions.ts'
import { drainWrites, endSessions } from './demotion/fence.ts'
import { hasReplayedLocalWal, type ReplicationState, readState } from './replication-state.ts'

const PROMOTE_TIMEOUT_MS = 20_000
const CHECKPOINT_TIMEOUT_MS = 20_000
/** How long a standby may take to stream and replay before it counts as unable to follow. It tries to connect every 200 ms. */
const FOLLOW_TIMEOUT_MS = 3_000
const CATCH_UP_TIMEOUT_MS = 5_000
const LINK_TIMEOUT_MS = 2_000

export class Operator {
  readonly #host: ServerHost
  readonly #admin: AdminConnections
  readonly #folders: DataFolders
  readonly #sessions: ClientSessions
  #primary: EndpointId
  #newestTimeline = 1
  /** The servers that cannot follow the primary until they rejoin, such as old primaries. */
  readonly #diverged = new Set<EndpointId>()
  /** The old primaries that run as standbys without an upstream, until they rejoin. */
  readonly #demoted = new Set<EndpointId>()
  /** The servers whose data pg_rewind cannot repair, so that they need a base backup. */
  readonly #needsCopy = new Set<EndpointId>()
  /** The servers that have not loaded their latest configuration. */
  readonly #unloaded = new Set<EndpointId>()
  /** Set during a promotion, when no standby may receive WAL. */
  #isStreamingStopped = false
  /** The standbys that replay their WAL without `apply-delay` during a promotion, since only that reveals where it ends. */
  readonly #undelayed = new Set<EndpointId>()

  constructor(host: ServerHost, admin: AdminConnections, folders: DataFolders, sessions: ClientSessions) {
    this.#host = host
    this.#admin = admin
    this.#folders = folders
    this.#sessions = sessions
    this.#primary = host.nodes[0] as EndpointId
  }

  /** The server that was promoted last. An old primary still calls itself primary, so the servers cannot tell. */
  get primary(): EndpointId {
    return this.#primary
  }

  /** Returns the server from which `id` is configured to stream. */
  upstreamOf(id: EndpointId): EndpointId | null {
    return this.#isStreamingStopped || id === this.#primary || this.#diverged.has(id) ? null : this.#primary
  }

  hasDiverged(id: EndpointId): boolean {
    return this.#diverged.has(id)
  }

  isDemoted(id: EndpointId): boolean {
    return this.#demoted.has(id)
  }

  /** Fills the empty folder of a server. A wiped primary starts a new database, which has nothing in common with the others' data. */
  async fill(id: EndpointId): Promise<void> {
    if (id !== this.#primary) return this.#copy(id)
    await this.#folders.initialize(id)
    this.#newestTimeline = 1
  }

  /** Records that every other server needs a base backup before it can follow the primary. */
  requireCopies(): void {
    for (const id of this.#others()) this.#requireCopy(id)
  }

  /** Writes every server's configuration, and makes the running ones load it. A sleeping server loads it at `reload`. */
  async reconfigure(): Promise<void> {
    await Promise.all(
      this.#host.nodes.map(async (id) => {
        await this.#folders.configure(id, this.upstreamOf(id), { skipsDelay: this.#undelayed.has(id) })
        this.#unloaded.add(id)
        // A server that dies now reads the file at its next start.
        if (this.#host.isLive(id)) await this.reload(id).catch(() => {})
      }),
    )
  }

  /** Makes a server load its configuration if that has changed, and waits until it has. */
  async reload(id: EndpointId): Promise<void> {
    if (!this.#unloaded.delete(id)) return
    const loading = this.#admin.use(id, CHECKPOINT_TIMEOUT_MS, async (connection) => {
      const [before] = await connection.query('SELECT pg_conf_load_time() AS time, pg_reload_conf()')
      const hasLoaded = async (): Promise<boolean> =>
        (await connection.query('SELECT pg_conf_load_time() AS time'))[0]?.time !== before?.time
      await this.#host.waitUntil(`${id} to load its configuration`, hasLoaded, FOLLOW_TIMEOUT_MS)
    })
    await loading.catch((error: unknown) => {
      this.#unloaded.add(id)
      throw error
    })
  }

  /** Promotes `wanted`, or the running standby that has received most. */
  async promote(wanted: EndpointId | null): Promise<Outcome> {
    if (wanted === this.#primary) return refuse(`${wanted} is already the primary`)
    if (wanted !== null && !this.#host.isLive(wanted)) return refuse(`${wanted} is not running; restart or wake it first`)
    const standbys = [...(await this.#readStandbys()).keys()]
    if (wanted !== null && !standbys.includes(wanted))
      return refuse(`${wanted} is a former primary, not a standby. First type "rejoin ${wanted}"`)
    if (standbys.length === 0) return refuse('no standby is running')
    try {
      const states = await this.#stopStreaming()
      const chosen = wanted ?? this.#mostAdvanced(states)
      if (chosen === undefined) return refuse('no standby is running')
      await this.#promote(chosen, states)
    } finally {
      this.#isStreamingStopped = false
      this.#undelayed.clear()
      await this.reconfigure()
    }
    const missed = this.#others().filter((id) => !standbys.includes(id) && !this.#diverged.has(id))
    const warning = missed.length === 0 ? '' : `${missed.join(' ')} did not answer, and may have writes that the new primary lacks; `
    const rejoins = [...this.#diverged].sort().map((id) => `rejoin ${id}`)
    return { outcome: 'ok', node: this.#primary, note: `${warning}to restore replication, type: ${rejoins.join(', ')}` }
  }

  /** Hands the primary's role to the standby `to` without losing a write, and restarts the old primary as a standby. */
  async switchOver(to: EndpointId): Promise<Outcome> {
    const [host, from] = [this.#host, this.#primary]
    const following = this.#others().filter((id) => !this.#diverged.has(id))
    try {
      if (!(await this.#stopWrites(from, to))) return refuse(`${to} did not catch up in time; ${from} stays the primary`)
      if (parsePostgresOptions(host.settings).demote === 'read-only') await this.#demote(from)
      const promotion = await this.promote(to)
      if (promotion.outcome !== 'ok') return promotion
      if (!this.#demoted.has(from)) await this.#replace(from)
    } finally {
      this.#sessions.release()
      if (this.#primary === from) await this.#resumeWrites()
    }
    // Even a read-only primary writes some WAL, so another standby may have got ahead of the new primary.
    for (const id of following) if (this.#diverged.has(id) && host.isLinked(id, to)) await this.#rebuild(id)
    const note = this.#diverged.has(from)
      ? `${from} is read-only and keeps its sessions; to restore replication, type: rejoin ${from}`
      : `${from} is a standby`
    return { outcome: 'ok', note }
  }

  async rejoin(id: EndpointId): Promise<Outcome> {
    const primary = this.#primary
    if (id === primary) return refuse(`${id} is the primary; promote another server first`)
    if (!this.#host.isLive(primary)) return refuse(`the primary ${primary} is not running; restart it, or promote a standby`)
    if (!(await this.#reachesPrimary(id))) return refuse(`${id} cannot reach the primary ${primary}; heal the network first`)
    if (!this.#diverged.has(id) && this.#host.isLive(id) && (await this.#follows(id))) return { outcome: 'ok', note: 'nothing was changed' }
    return { outcome: 'ok', note: await this.#rebuild(id) }
  }

  /** Rejoins every server that does not follow the primary. All faults must have ended. */
  async repair(): Promise<readonly string[]> {
    const rejoined: EndpointId[] = []
    if (!this.#host.isLive(this.#primary)) return []
    await this.#finishPromotion()
    for (const id of this.#others()) {
      if (!this.#diverged.has(id) && (await this.#follows(id))) continue
      await this.#rebuild(id)
      rejoined.push(id)
    }
    return rejoined.length === 0 ? [] : [`rejoined ${rejoined.join(' ')}`]
  }

  /** Waits until the primary streams to all standbys, and counts them as synchronous if the settings say so. */
  async awaitReplication(): Promise<void> {
    const kind = parsePostgresOptions(this.#host.settings).syncStandbys === 0 ? 'async' : 'quorum'
    const sql = `SELECT 1 FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = '${kind}'`
    const count = this.#others().length
    await this.#host.waitUntil('the standbys to stream', async () => (await this.#admin.query(this.#primary, sql)).length >= count)
  }

  /** Fences the primary and holds its sessions. Returns whether the standby `to` has received all of its WAL in time. */
  async #stopWrites(from: EndpointId, to: EndpointId): Promise<boolean> {
    // The next checkpoint, during which the clients wait, then has little to do.
    await this.#admin.query(from, 'CHECKPOINT', CHECKPOINT_TIMEOUT_MS)
    this.#folders.fence(from, to)
    await this.reconfigure()
    // `reconfigure` passes over a server that fails to reload, and this one must not.
    await this.reload(from)
    await drainWrites(this.#host, this.#admin, this.#sessions, from)
    const { position } = await readState(this.#admin, from)
    const hasAll = async (): Promise<boolean> => (await readState(this.#admin, to)).position >= position
    return becomesTrue(this.#host, hasAll, CATCH_UP_TIMEOUT_MS)
  }

  /** Makes the primary writable again after a switchover that has failed. */
  async #resumeWrites(): Promise<void> {
    this.#folders.fence(this.#primary, null)
    await this.reconfigure()
    if (this.#demoted.delete(this.#primary)) await this.#finishPromotion()
  }

  /** Restarts the primary as a standby that follows nobody. Its clients keep their connections, and their held requests go on. */
  async #demote(id: EndpointId): Promise<void> {
    await this.#sessions.carryOver(async () => {
      await endSessions(this.#admin, id)
      await this.#host.restart(id, async () => {
        await this.#folders.makeStandby(id)
        this.#demoted.add(id)
      })
    })
    this.#sessions.release()
  }

  /** Ends the sessions of the old primary, and restarts it as a standby of the new one. */
  async #replace(id: EndpointId): Promise<void> {
    await endSessions(this.#admin, id)
    if (this.#host.isLinked(id, this.#primary)) await this.#rebuild(id)
  }

  /**
   * Stops replication and returns the standbys' final positions. Otherwise a standby could confirm a commit of the old primary after the
   * positions were compared, and a synchronous failover would lose that commit.
   */
  async #stopStreaming(): Promise<ReadonlyMap<EndpointId, ReplicationState>> {
    this.#isStreamingStopped = true
    await this.reconfigure()
    await this.#host.waitUntil('the standbys to stop streaming', async () =>
      [...(await this.#readStandbys()).values()].every(({ hasReceiver }) => !hasReceiver),
    )
    for (const [id, { isPositionKnown }] of await this.#readStandbys()) if (!isPositionKnown) this.#undelayed.add(id)
    if (this.#undelayed.size > 0) await this.reconfigure()
    for (const id of this.#undelayed) {
      const isDone = async (): Promise<boolean> => !this.#host.isLive(id) || (await hasReplayedLocalWal(this.#admin, id))
      await this.#host.waitUntil(`${id} to replay the WAL on its disk`, isDone, PROMOTE_TIMEOUT_MS)
    }
    return this.#readStandbys()
  }

  /**
   * Ranks by timeline, then by position. Patroni's `_is_healthiest_node` looks at timelines only with the option `check_timeline`.
   * A standby that needs a base backup comes last, since its timeline numbers belong to another history.
   */
  #mostAdvanced(standbys: ReadonlyMap<EndpointId, ReplicationState>): EndpointId | undefined {
    const needsCopy = (id: EndpointId): number => Number(this.#needsCopy.has(id))
    const ranked = [...standbys].sort(([x, a], [y, b]) => needsCopy(x) - needsCopy(y) || b.timeline - a.timeline || b.position - a.position)
    return ranked[0]?.[0]
  }

  async #promote(id: EndpointId, standbys: ReadonlyMap<EndpointId, ReplicationState>): Promise<void> {
    const before = standbys.get(id) as ReplicationState
    const wasDiverged = this.#diverged.has(id)
    await this.#admin.query(id, 'SELECT pg_promote(false)')
    // The choice is recorded before the promotion has finished. If the server crashes now, `repair` promotes it again.
    this.#diverged.add(this.#primary)
    this.#diverged.delete(id)
    this.#needsCopy.delete(id)
    this.#primary = id
    for (const [other, { position }] of standbys) if (position > before.position) this.#diverged.add(other)
    if (wasDiverged) this.requireCopies()
    await this.#awaitPromotion()
  }

  /** Promotes the primary if it runs as a standby. */
  async #finishPromotion(): Promise<void> {
    if ((await readState(this.#admin, this.#primary)).isPrimary) return
    await this.#admin.query(this.#primary, 'SELECT pg_promote(false)')
    await this.#awaitPromotion()
  }

  async #awaitPromotion(): Promise<void> {
    const read = (): Promise<ReplicationState> => readState(this.#admin, this.#primary)
    await this.#host.waitUntil(`${this.#primary} to finish its promotion`, async () => (await read()).isPrimary, PROMOTE_TIMEOUT_MS)
    const { timeline } = await read()
    // A standby that missed a promotion picks a timeline number that is taken. pg_rewind would mistake the two timelines for one.
    if (timeline <= this.#newestTimeline) this.requireCopies()
    this.#newestTimeline = Math.max(timeline, this.#newestTimeline)
  }

  /** Restarts a server as a standby of the primary, and returns a note that says how its data were repaired. */
  async #rebuild(id: EndpointId): Promise<string> {
    if (!this.#needsCopy.has(id) && (await this.#rewind(id))) return 'rewound with pg_rewind'
    await this.#host.restart(id, () => this.#copy(id))
    if (!(await this.#follows(id))) throw new Error(`${id} does not replicate from ${this.#primary}. To see its log, type "stderr ${id}"`)
    return 'copied with pg_basebackup, since pg_rewind could not repair it'
  }

  /** Returns whether the server follows the primary after pg_rewind. The tool refuses a standby that crashed, for example. */
  async #rewind(id: EndpointId): Promise<boolean> {
    // pg_rewind reads the primary's timeline from its control file, which only a checkpoint updates.
    await this.#admin.query(this.#primary, 'CHECKPOINT', CHECKPOINT_TIMEOUT_MS)
    try {
      await this.#host.restart(id, async () => {
        await this.#folders.rewind(id, this.#primary, { wasPrimary: this.#demoted.delete(id) })
        this.#diverged.delete(id)
      })
    } catch {
      // The tool's reason is in the server's log, and the caller goes on with a base backup.
      return false
    }
    return this.#follows(id)
  }

  async #copy(id: EndpointId): Promise<void> {
    this.#requireCopy(id)
    this.#demoted.delete(id)
    await this.#folders.copy(id, this.#primary)
    this.#diverged.delete(id)
    this.#needsCopy.delete(id)
  }

  #requireCopy(id: EndpointId): void {
    this.#diverged.add(id)
    this.#needsCopy.add(id)
  }

  /** Whether the server streams from the primary, and soon has replayed all that the primary has now. */
  async #follows(id: EndpointId): Promise<boolean> {
    const { position } = await readState(this.#admin, this.#primary)
    const hasCaughtUp = async (): Promise<boolean> => {
      const { isStreaming, replayed } = await readState(this.#admin, id)
      return isStreaming && replayed >= position
    }
    const timeoutMs = FOLLOW_TIMEOUT_MS + parsePostgresOptions(this.#host.settings).applyDelayMs
    return this.#host.waitUntil(`${id} to catch up`, hasCaughtUp, timeoutMs).then(
      () => true,
      () => false,
    )
  }

  async #reachesPrimary(id: EndpointId): Promise<boolean> {
    const connection = await this.#admin.connect(this.#host.pair(id, this.#primary, PORT_NAME), LINK_TIMEOUT_MS).catch(() => null)
    connection?.close()
    return connection !== null
  }

  async #readStandbys(): Promise<ReadonlyMap<EndpointId, ReplicationState>> {
    const running = this.#others().filter((id) => this.#host.isLive(id) && !this.#demoted.has(id))
    const states = await Promise.all(running.map(async (id) => [id, await readState(this.#admin, id)] as const))
    return new Map(states.filter(([, { isPrimary }]) => !isPrimary))
  }

  #others(): readonly EndpointId[] {
    return this.#host.nodes.filter((id) => id !== this.#primary)
  }
}
