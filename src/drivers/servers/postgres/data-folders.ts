/** Creates and repairs the data folders of PostgreSQL servers with initdb, pg_basebackup and pg_rewind, and writes their configuration. */
import { existsSync, realpathSync } from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { parsePostgresOptions } from '../../../modes/postgres/settings.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Command, ServerHost } from '../types.ts'
import { ADMIN_ROLE, DATABASE, PORT_NAME } from './connection.ts'

/** The server's data, within the member's folder. Backup and rewind copy all of it, so settings of one member are kept outside. */
const DATA = 'pgdata'
const STANDBY_SIGNAL = `${DATA}/standby.signal`
const MEMBER_CONFIG = 'member.conf'

const SHARED_CONFIG = `
unix_socket_directories = ''
max_connections = 200
max_wal_senders = 32
superuser_reserved_connections = 20
shared_buffers = 16MB
dynamic_shared_memory_type = mmap     # a kill then leaves no POSIX shared memory behind
wal_log_hints = on                    # pg_rewind needs it
wal_recycle = off                     # a new segment then ends in zeros, so the lab can tell its written part
wal_keep_size = 128MB
wal_retrieve_retry_interval = 200ms
wal_sender_timeout = 5s
wal_receiver_timeout = 5s
wal_level = logical                   # an application may use logical decoding
include '../${MEMBER_CONFIG}'
`
const ACCESS_RULES = 'host all all 127.0.0.0/8 scram-sha-256\nhost replication all 127.0.0.0/8 scram-sha-256\n'

export class DataFolders {
  readonly #host: ServerHost
  readonly #programFolder: string
  /** The servers whose data a tool has begun to change, and has not finished. */
  readonly #incomplete = new Set<EndpointId>()
  /** The primaries that a switchover has fenced, each with the standby that takes over. */
  readonly #fenced = new Map<EndpointId, EndpointId>()
  #configsWritten = 0

  constructor(host: ServerHost) {
    this.#host = host
    const server = host.findProgram({
      names: ['postgres'],
      folders: ['/usr/lib/postgresql/*/bin'],
      setting: 'bin',
      install: 'sudo apt install postgresql',
    })
    // The tools must have the server's version, so they are taken from its folder and not from PATH.
    this.#programFolder = dirname(realpathSync(server))
  }

  versionCommand(): Command {
    return { argv: [join(this.#programFolder, 'postgres'), '--version'] }
  }

  serverCommand(id: EndpointId): Command {
    return this.#command('postgres', id, [])
  }

  hasData(id: EndpointId): boolean {
    return !this.#incomplete.has(id) && existsSync(join(this.#host.dirOf(id), DATA))
  }

  async initialize(id: EndpointId): Promise<void> {
    const host = this.#host
    await this.#erase(id)
    const passwordFile = await host.writeFile(id, 'password', host.password)
    const login = ['-U', ADMIN_ROLE, '-A', 'scram-sha-256', `--pwfile=${passwordFile}`]
    // Segments of 1 MB instead of 16 MB make the folder smaller, and every copy of it faster.
    await host.run(id, this.#command('initdb', id, [...login, '--no-sync', '--no-locale', '-E', 'UTF8', '--wal-segsize=1']))
    await host.writeFile(id, `${DATA}/postgresql.conf`, SHARED_CONFIG)
    await host.writeFile(id, `${DATA}/pg_hba.conf`, ACCESS_RULES)
    this.#fenced.delete(id)
    this.#incomplete.delete(id)
  }

  /** Replaces the server's data with a base backup of `source`, and makes it a standby. */
  async copy(id: EndpointId, source: EndpointId): Promise<void> {
    await this.#erase(id)
    const options = ['-X', 'stream', '-c', 'fast', '--no-sync', '--no-slot', '-w', '-d', this.#connectionString(id, source)]
    await this.#host.run(id, this.#command('pg_basebackup', id, options))
    await this.makeStandby(id)
  }

  /** Undoes the stopped server's changes since its history forked from that of `source`, and makes it a standby. */
  async rewind(id: EndpointId, source: EndpointId, { wasPrimary = false } = {}): Promise<void> {
    this.#incomplete.add(id)
    // pg_rewind first runs crash recovery in single-user mode, which refuses to start as a standby.
    if (wasPrimary) await rm(join(this.#host.dirOf(id), STANDBY_SIGNAL), { force: true })
    await this.#host.run(id, this.#command('pg_rewind', id, ['--no-sync', '--source-server', this.#connectionString(id, source)]))
    await this.makeStandby(id)
  }

  /** Makes the stopped server start as a standby, with the data that it has. */
  async makeStandby(id: EndpointId): Promise<void> {
    await this.#host.writeFile(id, STANDBY_SIGNAL, '')
    this.#fenced.delete(id)
    this.#incomplete.delete(id)
  }

  /**
   * From the next `configure` on, the server's transactions are read-only by default, and its commits wait for `successor`. This covers
   * the sessions that the relay cannot hold. Null lifts the fence, as new data do.
   */
  fence(id: EndpointId, successor: EndpointId | null): void {
    if (successor === null) this.#fenced.delete(id)
    else this.#fenced.set(id, successor)
  }

  /** Writes the settings of one server. `upstream` is the server from which it is to stream, if any. They apply at a start or reload. */
  async configure(id: EndpointId, upstream: EndpointId | null, { skipsDelay = false } = {}): Promise<void> {
    const host = this.#host
    const { syncStandbys, synchronousCommit, applyDelayMs } = parsePostgresOptions(host.settings)
    const address = host.real(id, PORT_NAME)
    const others = host.nodes.filter((other) => other !== id)
    const successor = this.#fenced.get(id)
    const config = {
      listen_addresses: address.host,
      port: address.port,
      cluster_name: id,
      primary_conninfo: upstream === null ? '' : `${this.#connectionString(id, upstream)} password=${host.password}`,
      synchronous_standby_names: successor ?? (syncStandbys === 0 ? '' : `ANY ${syncStandbys} (${others.join(',')})`),
      default_transaction_read_only: successor === undefined ? 'off' : 'on',
      synchronous_commit: synchronousCommit,
      recovery_min_apply_delay: skipsDelay ? 0 : applyDelayMs,
    }
    const lines = Object.entries(config).map(([name, value]) => `${name} = '${value}'\n`)
    // The file is replaced in one step, since the server may read it at any moment.
    const written = await host.writeFile(id, `${MEMBER_CONFIG}.${++this.#configsWritten}`, lines.join(''))
    await rename(written, join(host.dirOf(id), MEMBER_CONFIG))
  }

  #connectionString(from: EndpointId, to: EndpointId): string {
    const { host, port } = this.#host.pair(from, to, PORT_NAME)
    const fixed = 'sslmode=disable gssencmode=disable connect_timeout=5'
    return `host=${host} port=${port} user=${ADMIN_ROLE} dbname=${DATABASE} application_name=${from} ${fixed}`
  }

  #command(program: string, id: EndpointId, options: readonly string[]): Command {
    return {
      argv: [join(this.#programFolder, program), '-D', join(this.#host.dirOf(id), DATA), ...options],
      env: { PGPASSWORD: this.#host.password, LC_ALL: 'C' },
    }
  }

  #erase(id: EndpointId): Promise<void> {
    this.#incomplete.add(id)
    return rm(join(this.#host.dirOf(id), DATA), { recursive: true, force: true })
  }
}
