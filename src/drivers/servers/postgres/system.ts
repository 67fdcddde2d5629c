/** Describes PostgreSQL with streaming replication to the server driver. */

import { Mutex } from 'async-mutex'
import { isolationOf, parsePostgresOptions } from '../../../modes/postgres/settings.ts'
import { TRANSACTIONS_QUERY } from '../../../modes/postgres/transactions-view.ts'
import type { EndpointId, Operation } from '../../../protocol/machine.ts'
import { switchover } from '../switchover.ts'
import type { ClientContext, MemberStatus, Outcome, ServerHost, ServerSystem, Session } from '../types.ts'
import { acceptsConnections } from '../waiting.ts'
import { AdminConnections } from './admin-connections.ts'
import { CLIENT_ROLE, Connection, PORT_NAME } from './connection.ts'
import { DataFolders } from './data-folders.ts'
import { ClientSessions } from './demotion/client-sessions.ts'
import { postgresEnvironment } from './environment.ts'
import { type ClientTransaction, readOpenTransactions } from './open-transactions.ts'
import { Operator } from './operator.ts'
import { readState } from './replication-state.ts'
import { createSchema, PROBE_TABLE } from './schema.ts'
import { isReadOnlyTransaction, PostgresSession, refuseWithoutTransaction } from './session.ts'
import { transact } from './transaction.ts'
import { postgresWirePatterns } from './wire-patterns.ts'

/** Not 5432, which an installed server may hold on all addresses. */
const PORT = 15432
/** The probe waits until the synchronous standbys have saved its write, but not for its replay, which `apply-delay` holds back. */
const PROBE_WRITE = `SET LOCAL synchronous_commit = on; UPDATE ${PROBE_TABLE} SET writes = writes + 1`
/** CREATE DATABASE copies a template of several megabytes. */
const SCHEMA_TIMEOUT_MS = 20_000
const READ_OPERATIONS = ['get', 'balances', 'total']

export function createPostgresSystem(host: ServerHost): ServerSystem {
  const { database } = parsePostgresOptions(host.settings)
  const admin = new AdminConnections(host)
  const folders = new DataFolders(host)
  const sessions = new ClientSessions(host.password)
  const operator = new Operator(host, admin, folders, sessions)
  // The operator's tasks run one after the other, since several clients can give commands at once.
  const operatorLock = new Mutex()
  const latestTransactions = new Map<EndpointId, ClientTransaction>()
  let transactionCount = 0
  let hasSchema = false
  let clientParameters: readonly string[] = []

  async function isReady(id: EndpointId): Promise<boolean> {
    return (await admin.query(id, 'SELECT 1')).length === 1
  }

  async function status(id: EndpointId): Promise<MemberStatus> {
    await operator.reload(id)
    const { isPrimary, timeline, position, isStreaming, waitingCommits } = await readState(admin, id)
    const problem = operator.hasDiverged(id) ? 'must rejoin' : isPrimary || isStreaming ? null : 'is not streaming'
    return {
      role: isPrimary ? 'primary' : 'standby',
      isLeader: isPrimary,
      deposed: isPrimary ? id !== operator.primary : operator.isDemoted(id),
      term: timeline,
      offset: position,
      problem,
      facts: { follows: isStreaming ? operator.upstreamOf(id) : null, 'waiting-commits': waitingCommits },
    }
  }

  /** A primary is tested with a write, since one without its synchronous standbys still answers reads. All probes update one row. */
  function probe(id: EndpointId, timeoutMs: number): Promise<Outcome> {
    return admin.use(id, timeoutMs, (connection) =>
      transact(connection, { isolation: 'read-committed', timeoutMs }, async () => {
        await connection.query(id === operator.primary ? PROBE_WRITE : `SELECT FROM ${PROBE_TABLE}`)
        return { outcome: 'ok', value: null }
      }),
    )
  }

  function route({ id, reachable }: ClientContext, operation: Operation): EndpointId | null {
    // A standby refuses the level SERIALIZABLE.
    const suitsStandby = isReadOnlyTransaction(operation)
      ? isolationOf(operation, host.settings) !== 'serializable'
      : READ_OPERATIONS.includes(operation.f)
    if (!suitsStandby || parsePostgresOptions(host.settings).reads === 'primary') return operator.primary
    const standbys = reachable.filter((node) => host.isLive(node) && host.statusOf(node)?.isLeader === false && !operator.isDemoted(node))
    // The number in a client's id spreads the clients over the standbys, and keeps each with one.
    return standbys[Number(id.slice(1)) % standbys.length] ?? operator.primary
  }

  async function connect(client: ClientContext, node: EndpointId): Promise<Session> {
    const address = await client.addressOf(node, PORT_NAME)
    const login = { ...address, user: CLIENT_ROLE, password: host.password, name: client.id }
    const connection = await Connection.open({ ...login, parameters: clientParameters }, client.signal)
    return new PostgresSession(connection, {
      node,
      settings: () => host.settings,
      primary: () => operator.primary,
      nextTransactionName: () => `${client.id}.${++transactionCount}`,
      onBegin: (transaction) => latestTransactions.set(client.id, { node, transaction }),
    })
  }

  return {
    ports: { [PORT_NAME]: PORT },
    usesPairAddresses: true,
    clientCommand: ({ host: address, port }) => `psql -h ${address} -p ${port} ${database} ${CLIENT_ROLE}`,
    environment: (addresses) => postgresEnvironment(addresses, host.password, database),
    primary: () => operator.primary,
    logFiles: /\/pg_wal\/[0-9A-F]{24}$/,
    refusesRoot: true,
    stopSignal: 'SIGQUIT',
    // This is the fast shutdown. After SIGTERM, the server would wait for its clients to leave ("Shutting Down the Server" in its manual).
    gracefulStop: () => ({ signal: 'SIGINT' }),
    async prepare(id, { isClusterStart }) {
      // The member's folder as a whole is no guide: `set` and `promote` write a configuration into it even after a wipe.
      const isEmpty = !folders.hasData(id)
      const isPrimary = id === operator.primary
      if (isEmpty && isPrimary) {
        hasSchema = false
        if (!isClusterStart) operator.requireCopies()
      }
      if (isEmpty && !isPrimary) {
        const canCopy = async (): Promise<boolean> => hasSchema && host.isLive(operator.primary) && (await isReady(operator.primary))
        await host.waitUntil(`the primary ${operator.primary}, from which ${id} must copy its data`, canCopy)
      }
      if (isEmpty) await operator.fill(id)
      await folders.configure(id, operator.upstreamOf(id))
    },
    command: (id) => folders.serverCommand(id),
    versionCommand: () => folders.versionCommand(),
    isListening: (id) => acceptsConnections(host.real(id, PORT_NAME)),
    isReady,
    async onReady(id) {
      if (hasSchema || id !== operator.primary) return
      clientParameters = await admin.use(id, SCHEMA_TIMEOUT_MS, (connection) => createSchema(connection, host.password, database))
      hasSchema = true
    },
    bootstrap: () => operator.awaitReplication(),
    status,
    probe,
    route,
    connect,
    observe: (id, connection) => sessions.observe(id, connection),
    wirePatterns: postgresWirePatterns,
    refuseWithoutTransaction,
    inspect: async (id, about) => (about === TRANSACTIONS_QUERY.about ? readOpenTransactions(admin, id, latestTransactions) : null),
    readOperations: READ_OPERATIONS,
    commands: {
      promote: ({ key }) => operatorLock.runExclusive(() => operator.promote(key === '' ? null : key)),
      switchover: switchover(host, { status, handOver: (_from, to) => operator.switchOver(to) }, operatorLock),
      rejoin: ({ key }) => operatorLock.runExclusive(() => operator.rejoin(key)),
    },
    repair: () => operatorLock.runExclusive(() => operator.repair()),
    set: () => operatorLock.runExclusive(() => operator.reconfigure()),
    close: () => admin.close(),
  }
}
