/**
 * Defines `ServerSystem`, which describes one kind of real server (etcd, Redis, PostgreSQL, a user's service) to the server driver, and
 * `ServerHost`, the driver's services for such a system. A "member" is a node (n1) or a helper process (the Sentinel s1).
 */

import type { LauncherContext } from '../../cluster/node-handle.ts'
import type { ServerStatus } from '../../modes/servers/server-status.ts'
import type { ConnectionObserver, ServerSide } from '../../network/tcp/relayed-connection.ts'
import type { LastSender } from '../../network/tcp/tcp-relay.ts'
import type { EndpointId, MachineEvent, Operation, OperationResult } from '../../protocol/machine.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import type { Secrets } from '../../secrets/secrets.ts'
import type { Operator } from '../operator.ts'

export interface Address {
  readonly host: string
  readonly port: number
}

export type Environment = Readonly<Record<string, string>>

/** The relay's addresses for one application. The faults between that caller and a member apply there. */
export interface CallerAddresses {
  /** Leads each new connection to the client port of the current primary. */
  readonly writer: Address
  /** The client port of each node. */
  readonly nodes: readonly Address[]
  /** Returns an address that leads new connections to the followers in turn, and to the primary if none runs. */
  reader(): Promise<Address>
  of(id: EndpointId, port: string): Promise<Address>
}

/** Says where to look for a program, and how to install it. */
export interface ProgramSpec {
  /** The program's file names, best first: `['redis-server', 'valkey-server']`. */
  readonly names: readonly string[]
  /** Folders to search after PATH. One path segment may be `*`, which stands for version numbers, highest first. */
  readonly folders?: readonly string[]
  /** The setting that overrides the search, unless it is `auto`. Its value is the program's file, or the folder that holds it. */
  readonly setting?: string
  /** The command that installs the program: `sudo apt install etcd-server`. */
  readonly install?: string
}

/** A program with its arguments. It runs without a shell. */
export interface Command {
  readonly argv: readonly string[]
  /** Added to the environment. Other users cannot read it, unlike `argv`, so a password belongs here or in a file. */
  readonly env?: Readonly<Record<string, string>>
  /** The user's variables that this command gets, beside those of the run. */
  readonly passEnv?: readonly string[] | undefined
  /** The working directory. Default: the member's folder. */
  readonly cwd?: string
}

export interface AfterStartTool {
  readonly command: Command
  readonly timeoutMs: number
}

export interface CommandResult {
  /** The exit code; null if a signal or the timeout ended the program. */
  readonly code: number | null
  /** The end of the standard output. */
  readonly stdout: string
  /** The end of the standard output and the standard error, as they were interleaved. */
  readonly output: string
}

export interface RunOptions {
  /** Default 60 s. */
  readonly timeoutMs?: number
  /** Resolves whatever the exit code is, and keeps the output out of the member's log. For a program that answers a question. */
  readonly isQuery?: boolean
  /** Set for an operator's tool, which runs on the machine of this client. A kill of the member spares it, and it calls fronts as that client. */
  readonly operatorClient?: EndpointId
  /** Kills the program. */
  readonly signal?: AbortSignal
}

/** The driver's services for a system. Addresses, folders and `run` cannot be used yet while `CreateSystem` runs. */
export interface ServerHost {
  readonly mode: Mode
  readonly nodes: readonly EndpointId[]
  /** The helper processes, from `ModeTopology.helpers`, without the copies of the user's application. */
  readonly helpers: readonly EndpointId[]
  /** The current settings, including changes made with `set`. */
  readonly settings: Settings
  /** A random number that identifies the run. */
  readonly runId: number
  /** A random password for this run, in hexadecimal digits. The file `password` in the run folder holds it for the user. */
  readonly password: string
  readonly secrets: Pick<Secrets, 'mask'>
  /** The run folder. */
  readonly runDir: string
  /** Kills registered processes if the lab dies. For processes that a system starts itself, such as a user's client program. */
  readonly watchdog: LauncherContext['watchdog']
  /** The IP address from which the lab's own queries call a member if the system has `mayBypassRelay`. */
  readonly probeSource: string
  /** Returns the wrapper command for a client program, so that none of its descendants outlives the run. */
  clientPrefix(): Promise<readonly string[]>
  /** Tells the relay a client program's process, so that its calls to a front count as the client's; null once it has ended. */
  setClientProcess(client: EndpointId, pid: number | null): void
  /** Returns the member whose bytes have last reached the client. */
  lastSenderTo(client: EndpointId): LastSender | null
  /** Returns the program's absolute path. Throws ProgramNotInstalled with the install command if it is missing. */
  findProgram(spec: ProgramSpec): string
  /** The address on which a member listens. Only the lab's own queries may dial it, since no fault applies there. */
  real(id: EndpointId, port: string): Address
  /** The address that a member advertises. The relay listens there, on the same port number. */
  front(id: EndpointId, port: string): Address
  /** The relay's address for calls from the member `from` to the member `to`. Needs `usesPairAddresses`. */
  pair(from: EndpointId, to: EndpointId, port: string): Address
  /** Returns the member that has this real or front IP address, or null. */
  memberAt(host: string): EndpointId | null
  /** The member's private folder (absolute, mode 700). `wipe` empties it, and the end of the run deletes it. */
  dirOf(id: EndpointId): string
  /** Empties the data folder of a stopped member. */
  wipe(id: EndpointId): Promise<void>
  /** Writes a file in the member's folder, readable only by the servers' user, and returns its absolute path. */
  writeFile(id: EndpointId, name: string, text: string): Promise<string>
  /**
   * Runs a tool such as `initdb` to its end, as the servers' user. Its output goes to the member's log, and its connections count as the
   * member's. Rejects with the end of that output if the tool fails.
   */
  run(id: EndpointId, command: Command, options?: RunOptions): Promise<CommandResult>
  /** Calls `test` every few milliseconds until it returns true; an exception counts as false. Rejects with `what` after the timeout. */
  waitUntil(what: string, test: () => boolean | Promise<boolean>, timeoutMs?: number): Promise<void>
  /** Resolves when the member's current process is ready, as defined by `ServerSystem.isReady`. Rejects if it does not start. */
  whenReady(id: EndpointId): Promise<void>
  /** Whether the member's process runs and is not asleep. */
  isLive(id: EndpointId): boolean
  /** Whether no cut separates the two endpoints. */
  isLinked(a: EndpointId, b: EndpointId): boolean
  /** The member's latest status, or null if it is dead or has reported none. */
  statusOf(id: EndpointId): MemberStatus | null
  /** Kills the node if it runs, calls `whileStopped`, and starts the node again. For operator commands such as `rejoin`. */
  restart(id: EndpointId, whileStopped?: () => Promise<void>): Promise<void>
  /** Records an event of a member, which `ModeDisplay.describeEvent` shows. */
  emit(id: EndpointId, event: MachineEvent): void
}

/** What a member says about itself. The mode receives it as `NodeView.status`, so it must be plain data. A system may add fields. */
export type MemberStatus = ServerStatus

export interface StartInfo {
  /** Whether the cluster as a whole is starting. False for `restart` and `wipe`. */
  readonly isClusterStart: boolean
  /** Whether the member's folder was empty before this start: at the cluster's start, and after `wipe`. */
  readonly isEmpty: boolean
}

/** An operation's result, without its id. `attempts` defaults to 1. */
export type Outcome = Omit<OperationResult, 'id' | 'attempts'> & { readonly attempts?: number }

/** What the driver tells a system about the client for which it opens a session or chooses a node. */
export interface ClientContext {
  readonly id: EndpointId
  /** The members that the client can reach in the current partition, including helpers. */
  readonly reachable: readonly EndpointId[]
  /** The time that is left for the current operation, in milliseconds. */
  readonly timeoutMs: number
  /** Aborted when the current operation times out or is given up. */
  readonly signal: AbortSignal
  /** Sorts members by their distance from the client's zone. Those at the same distance keep their order. */
  nearestFirst(members: readonly EndpointId[]): readonly EndpointId[]
  /** Returns this client's own relay address for a member. Faults apply to connections made there. */
  addressOf(id: EndpointId, port: string): Promise<Address>
}

/** One client's open connection to one node. It performs one operation at a time, never reconnects, and never resends what may have taken effect. */
export interface Session {
  /**
   * Performs the operation, with the meaning that it has in `models/kv-store.ts`. The driver enforces the timeout. It turns a timeout or a
   * rejection into `info` (`fail` for a read), and closes the session after either and after any `info`.
   */
  perform(operation: Operation, client: ClientContext): Promise<Outcome>
  /** Called when the operation has timed out. Returns its outcome if the session has made that certain, or null for the driver's rule. */
  abandon?(operation: Operation): Outcome | null
  /** How long the session may still need before it can begin an operation. The driver adds that time to the operation's timeout. */
  readonly startupMs?: number
  /** While this is true, the driver gives all of the client's operations to this session, even if its connection is lost. */
  readonly hasOpenTransaction?: boolean
  /** True once the connection is known to be lost. The driver then opens a new session before it sends anything. */
  readonly isClosed?: boolean
  /** Destroys the socket at once. Must not throw, and may be called twice. */
  close(): void
}

/**
 * Recognises the few things in a server's protocol by which the lab judges an application. Each function gets the bytes of one read from
 * a socket, as latin1.
 */
export interface WirePatterns {
  /** Whether the bytes only open, test, reset or close a connection. */
  isRoutine(request: string): boolean
  /** Whether the bytes wait for jobs or messages, as a worker does. */
  awaitsJobs(request: string): boolean
  /** What the bytes say of the requests before them; null while their transaction is open. */
  outcomeOf(reply: string): 'confirmed' | 'refused' | null
}

export interface ServerSystem {
  /** The nodes' port numbers by name: `{ client: 12379, peer: 12380 }`. */
  readonly ports: Readonly<Record<string, number>>
  /** The helper processes' port numbers by name. */
  readonly helperPorts?: Readonly<Record<string, number>>
  /** The name of the port in `ports` that applications use. Default: the first. */
  readonly clientPort?: string
  /** Returns one node's own ports, in a system whose nodes differ. */
  nodePorts?(id: EndpointId): Pick<ServerSystem, 'ports' | 'clientPort'>
  /** Whether clients call this node. Default: they call every node. */
  servesClients?(id: EndpointId): boolean
  /** Whether members dial `ServerHost.pair` addresses. Otherwise they dial fronts, and the relay knows a caller by its source address or from /proc. */
  readonly usesPairAddresses?: boolean
  /** Whether the lab knows too little about the programs to trust their addresses. It then watches their sockets during network faults. */
  readonly mayBypassRelay?: boolean
  /** Whether the programs refuse to run as root. If the lab runs as root, they then run as `nobody`. */
  readonly refusesRoot?: boolean
  /** Matches the paths of a node's write-ahead log in its folder, which `disk` damages by default. */
  readonly logFiles?: RegExp
  /** The signal that ends a server at the end of the run without leaving shared memory behind. Default: SIGKILL. */
  readonly stopSignal?: NodeJS.Signals
  /** Returns how an operator stops the member. Default: SIGTERM, and 30 s. */
  gracefulStop?(id: EndpointId): { readonly signal?: NodeJS.Signals | undefined; readonly graceMs?: number | undefined }
  /** How long `isReady` may stay false. Default 30 s. */
  readonly readyTimeoutMs?: number

  /**
   * Runs before each start of a member, and fills its folder if `isEmpty`. All members start concurrently, so a start order is expressed
   * here, by awaiting `host.whenReady(other)` or `host.waitUntil`.
   */
  prepare?(id: EndpointId, start: StartInfo): Promise<void>
  /** Returns the member's command line. The program must stay in the foreground. */
  command(id: EndpointId, start: StartInfo): Command
  /**
   * Whether the started process serves requests; polled, and an exception counts as false. Unless `isClusterStart`, it must not depend on
   * other members, which may be dead or cut off.
   */
  isReady(id: EndpointId, start: StartInfo): Promise<boolean>
  /**
   * Whether a member of a starting cluster answers its peers; polled. If this is given, the relay refuses calls to the member until then.
   * For a server that listens long before it answers, and whose peers would wait for it.
   */
  answersPeers?(id: EndpointId): Promise<boolean>
  /**
   * Whether the started process has opened its port; polled. If this is given, the relay refuses calls to the member until then, as the
   * kernel would. Otherwise it accepts them from the spawn on, and resets those that the member refuses.
   */
  isListening?(id: EndpointId): Promise<boolean>
  /**
   * Returns a tool that must succeed after each start of the member. It runs once `isReady` holds as it would after a restart, since the
   * cluster may need the tool to become ready.
   */
  afterStart?(id: EndpointId): AfterStartTool | undefined
  /** Runs after each start of a member, once it is ready. */
  onReady?(id: EndpointId, start: StartInfo): Promise<void>
  /** Runs once when all members are ready: creates tables, or waits for a leader or for replication. */
  bootstrap?(): Promise<void>
  /** Returns a command whose first line of output is the server's version. It runs beside `bootstrap`, for the first node that clients call. */
  versionCommand?(id: EndpointId): Command

  /** Reads a member's status on its real address. Polled, one call at a time for each member. A rejection keeps the previous status. */
  status(id: EndpointId): Promise<MemberStatus>
  /** Answers a mode-specific query of `ClusterInspector.inspect` on the member's real address; null if the query is unknown. */
  inspect?(id: EndpointId, about: string, args: Readonly<Record<string, string>>): Promise<unknown>
  /** Tests a node on its real address with a harmless request. The driver also enforces the timeout, and turns a rejection into `fail`. */
  probe(id: EndpointId, timeoutMs: number): Promise<Outcome>

  /**
   * Chooses the node for an operation without `via`; null if there is none yet. `previous` is the node of the client's last operation
   * without `via`, or null if that one failed. Default, and if the result is undefined: a live, reachable node, to which
   * the client then keeps.
   */
  route?(
    client: ClientContext,
    operation: Operation,
    previous: EndpointId | null,
  ): EndpointId | null | undefined | Promise<EndpointId | null>
  /**
   * Connects a client to a node, at `client.addressOf(node, port)`. Nothing has been sent if this rejects, so the operation is a `fail`.
   * Omitted if the system has no client.
   */
  connect?(client: ClientContext, node: EndpointId): Promise<Session>
  /** Is offered each connection of a client or an application to a member, when the relay has accepted it. */
  observe?(id: EndpointId, connection: ServerSide): ConnectionObserver
  readonly wirePatterns?: WirePatterns
  /** Answers an operation such as `commit` for a client that has no open transaction; null if the operation needs none. */
  refuseWithoutTransaction?(operation: Operation): Outcome | null
  /** Returns a shell command that connects the system's usual client, such as `psql`, to the address. `status` prints it. */
  clientCommand?(address: Address): string
  /** Returns the variables from which the system's client libraries usually take their connection, such as `DATABASE_URL`. */
  environment?(addresses: CallerAddresses): Environment | Promise<Environment>
  /** The node to which the writer address leads. Default: the leader of the highest term, according to `status`. */
  primary?(): EndpointId
  /** The operations that change nothing, so that a timeout is a `fail`. Default: `get`. */
  readonly readOperations?: readonly string[]

  /**
   * Operator commands by operation name, such as `promote`, which the mode lists in `Mode.commands`. They use real addresses, and
   * the client's timeout does not apply. A rejection becomes `info`.
   */
  readonly commands?: Readonly<Record<string, (operation: Operation) => Promise<Outcome>>>
  /** Applies a live setting to the running servers. `host.settings` already has the new value. Later operations wait for it. */
  set?(name: string, value: string): void | Promise<void>
  /** Does an operator's share of `recover`. See `Driver.repair`. */
  repair?(): Promise<readonly string[]>
  readonly operator?: Operator
  /** The patterns of the log lines that fail a lab. With an empty list, the lines that look alarming are counted. */
  readonly fatalPatterns?: readonly string[]
  /** Whether the final reads may begin, such as when exactly one server is primary. Polled after the faults have ended. */
  isSettled?(): Promise<boolean>
  /** How long `isSettled` may stay false. Default 30 s. */
  readonly settleTimeoutMs?: number
  /** Called when a member's process has ended, so that the system can drop its connections to it. */
  onExit?(id: EndpointId): void
  /** Closes the system's own connections and processes at the end of the run. */
  close?(): void | Promise<void>
}

/** Describes the system for one run. It looks up its programs, and must start nothing: it is also called to test that a run can start. */
export type CreateSystem = (host: ServerHost) => ServerSystem | Promise<ServerSystem>
