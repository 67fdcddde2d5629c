/** Runs a user's own service, as its service file describes it, under the server driver. */

import { mkdir } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import {
  type AssignedRole,
  hasOneLeader,
  type ProbeSpec,
  type RoleSpec,
  returnsNewValues,
  serviceSpecOf,
  switchoverRoleOf,
} from '../../../modes/service/service-spec.ts'
import { JOINED_LEADERS } from '../../../modes/service/service-view.ts'
import { assert } from '../../../protocol/assert.ts'
import { isUserClient } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { passedNames } from '../../../protocol/program-environment.ts'
import { printableOutput } from '../../../secrets/program-output.ts'
import { placeholdersIn } from '../../../util/placeholders.ts'
import { ellipsize } from '../../../util/text-width.ts'
import { switchover } from '../switchover.ts'
import type { ClientContext, Command, MemberStatus, Outcome, ServerHost, ServerSystem, Session } from '../types.ts'
import { ClientPool } from './client-pool.ts'
import { READ_OPERATIONS } from './client-request.ts'
import { serviceOperator } from './service-operator.ts'
import { ServiceProbes } from './service-probes.ts'
import { ServiceTemplates } from './service-templates.ts'

/** How long the start waits for a first leader. It then goes on without one, since some services have none until `promote`. */
const FIRST_LEADER_WAIT_MS = 5_000
/** Each move of a client may cost it a new connection. */
const REQUESTS_PER_NODE = 4
/** A probe may get a whole page, which would fill the screen. */
const MAX_DESCRIPTION_CELLS = 200

export function createServiceSystem(host: ServerHost): ServerSystem {
  const { source } = host.mode
  assert(source !== undefined, 'the mode of a service has its file')
  const spec = serviceSpecOf(source)
  const templates = new ServiceTemplates(spec, dirname(source.path), host)
  const { version } = spec
  const { roles, servers } = templates
  const probes = new ServiceProbes(host, templates)
  const operator = serviceOperator(host, templates, provision)
  /** The nodes whose leader probe holds, in the order in which it began to. */
  const claimants = new Set<EndpointId>()
  const roleSetups = new Map<AssignedRole, Promise<void>>()
  const clientCommands = new Map<EndpointId, Command>()
  let clients: ClientPool | undefined
  /** Until `setup` has joined the nodes, each may take itself for a leader. */
  let isSetUp = false

  async function provision(id: EndpointId): Promise<void> {
    const { files, init } = templates.roleOf(id)
    for (const [path, template] of Object.entries(files)) await host.writeFile(id, path, templates.text(template, id))
    if (init !== null) await host.run(id, templates.nodeCommand(init, id))
  }

  async function addressFor(client: ClientContext, node: EndpointId): Promise<string> {
    const address = await client.addressOf(node, templates.roleOf(node).clientPort)
    return `${address.host}:${address.port}`
  }

  async function connect(client: ClientContext, node: EndpointId): Promise<Session> {
    if (!servers.includes(node)) return refusingSession(`${node} has the role ${templates.roleOf(node).name}, which does not serve clients`)
    const template = spec.client ?? []
    const listed = uses(template, 'addresses') ? servers : []
    const dir = join(host.runDir, 'clients', client.id)
    if (uses(template, 'dir')) await mkdir(dir, { recursive: true })
    const addresses = await Promise.all(listed.map((id) => addressFor(client, id)))
    const own = { dir: resolve(dir), addresses: addresses.join(',') }
    const command = { ...templates.clientCommand(template, own), passEnv: passedNames(host.settings) }
    clientCommands.set(client.id, { ...command, argv: [...(await host.clientPrefix()), ...command.argv] })
    clients ??= new ClientPool({
      commandOf: (id) => clientCommands.get(id) ?? command,
      onClientProcess: (id, pid) => host.setClientProcess(id, pid),
      lastSenderTo: (id) => host.lastSenderTo(id),
      watchdog: host.watchdog,
      operations: spec.operations,
      needsNewValue: returnsNewValues(spec),
      mayOmitReceipt: !spec.operations.includes('done'),
      logFile: join(host.runDir, 'client.log'),
      mask: (text) => host.secrets.mask(text),
      onProblem: (id, text) => host.emit(id, { type: 'problem', text }),
    })
    return clients.connect(client.id, node, await addressFor(client, node))
  }

  async function runPromote(id: EndpointId): Promise<Outcome> {
    const { name, promote } = templates.roleOf(id)
    if (promote === null)
      return { outcome: 'fail', code: 'unsupported', why: `${id} has the role ${name}, which has no "promote" command in the service file` }
    await host.run(id, templates.nodeCommand(promote, id))
    return { outcome: 'ok', node: id }
  }

  async function handOver(from: EndpointId, to: EndpointId): Promise<Outcome> {
    const command = templates.nodeCommand(templates.roleOf(to).switchover ?? [], to)
    const { host: ip, port } = host.front(from, templates.roleOf(from).clientPort)
    await host.run(to, { ...command, env: { ...command.env, SPLITBRAIN_LEADER: from, SPLITBRAIN_LEADER_ADDRESS: `${ip}:${port}` } })
    return { outcome: 'ok' }
  }

  async function runSetup({ setup, setupWithinMs }: RoleSpec, [id = '']: readonly EndpointId[]): Promise<void> {
    if (setup !== null) await host.run(id, templates.nodeCommand(setup, id), { ...(setupWithinMs != null && { timeoutMs: setupWithinMs }) })
  }

  /** Waits for the role's nodes, and then runs its `setup`. All callers share one run. */
  function setUp(role: AssignedRole): Promise<void> {
    return roleSetups.getOrInsertComputed(role, () =>
      Promise.all(role.ids.map((id) => host.whenReady(id))).then(() => runSetup(role, role.ids)),
    )
  }

  /** Asks the running nodes of a role. */
  const ask = (probe: ProbeSpec, { ids }: AssignedRole): Promise<boolean[]> =>
    Promise.all(ids.filter((id) => host.isLive(id)).map(async (id) => (await probes.ask(probe, id)).holds))

  async function awaitFirstLeader(role: AssignedRole): Promise<void> {
    const { leader, name, ids } = role
    if (leader === null) return
    const text = `the leader probe of the service file has not succeeded on any node${name && ` of the role ${name}`} yet`
    await host
      .waitUntil('a leader', async () => (await ask(leader, role)).includes(true), FIRST_LEADER_WAIT_MS)
      .catch(() => host.emit(ids[0] ?? '', { type: 'problem', text }))
  }

  async function status(id: EndpointId): Promise<MemberStatus> {
    const { name, leader, leaders = 1, ids } = templates.roleOf(id)
    const facts = name === '' ? {} : { facts: { runs: name } }
    if (leader === null) return { role: name || 'server', isLeader: false, ...facts }
    const { holds, output } = await probes.ask(leader, id)
    if (holds && isSetUp && !claimants.has(id) && !hasOneLeader(spec)) host.emit(id, { type: JOINED_LEADERS })
    if (holds) claimants.add(id)
    else claimants.delete(id)
    const claim = { role: holds ? 'leader' : 'follower', isLeader: holds, ...facts }
    if (/^\d{1,15}$/.test(output.trim())) return { ...claim, term: Number(output) }
    // A leader that is cut off may keep its role for a while. Without terms to compare, the latest claim counts.
    return { ...claim, deposed: holds && leaders === 1 && [...claimants].findLast((other) => ids.includes(other)) !== id }
  }

  const switchoverRole = switchoverRoleOf(spec, roles)
  const settleTimesMs = roles.flatMap(({ settled }) => settled?.withinMs ?? [])
  const settledAnswers = (): Promise<boolean[][]> =>
    Promise.all(roles.map((role) => (role.settled === null ? [] : ask(role.settled, role))))

  return {
    ports: spec.ports,
    clientPort: spec.clientPort,
    ...(spec.roles !== undefined && { nodePorts: (id) => templates.roleOf(id), servesClients: (id) => servers.includes(id) }),
    usesPairAddresses: roles.some(({ peers, members }) => uses([peers ?? '', members ?? ''], 'pair')),
    mayBypassRelay: true,
    operator,
    fatalPatterns: spec.fatal ?? [],
    readOperations: READ_OPERATIONS,
    readyTimeoutMs: Math.max(...roles.map(({ ready }) => ready.withinMs)),

    async prepare(id, { isEmpty, isClusterStart }) {
      const { after } = templates.roleOf(id)
      if (isClusterStart) await Promise.all(roles.filter(({ name }) => after.includes(name)).map(setUp))
      if (isEmpty) await provision(id)
    },

    command: (id) => templates.nodeCommand(templates.roleOf(id).start, id),
    ...(version !== undefined && { versionCommand: (id) => templates.nodeCommand(version, id) }),

    gracefulStop: (id) => templates.roleOf(id).stop ?? {},

    afterStart(id) {
      const { afterStart } = templates.roleOf(id)
      return afterStart && { command: templates.nodeCommand(afterStart.command, id), timeoutMs: afterStart.withinMs }
    },

    async isReady(id, { isClusterStart }) {
      const { holds, description } = await probes.ask(templates.roleOf(id).ready, id)
      if (holds) return true
      // The ready probe may need a quorum, which a node that restarts during a fault cannot have. An open client port is enough then.
      if (!isClusterStart && (await probes.acceptsClients(id)).holds) return true
      const line = printableOutput(description, host.secrets).replace(/\s+/g, ' ')
      throw new Error(`ready probe: ${ellipsize(line, MAX_DESCRIPTION_CELLS)}`)
    },

    async bootstrap() {
      await Promise.all(roles.map(setUp))
      await runSetup(spec, servers)
      isSetUp = true
      await Promise.all(roles.map(awaitFirstLeader))
    },

    status,

    async probe(id) {
      const { holds } = await probes.ask(templates.roleOf(id).health, id)
      return holds ? { outcome: 'ok', node: id } : { outcome: 'fail', code: 'unhealthy', why: `the health probe fails on ${id}` }
    },

    route({ id, reachable }, operation, previous) {
      const usable = reachable.filter((node) => servers.includes(node) && host.isLive(node) && !operator.absent.has(node))
      if (isUserClient(id)) return newestLeader(host, usable)
      // The clients of a load spread over the nodes, so that a follower that answers wrongly is noticed. One that stayed with its node
      // would never test a session guarantee.
      const moves = spec.checks.includes('sessions') && previous != null && operation.id % REQUESTS_PER_NODE === 0
      return moves ? usable[(usable.indexOf(previous) + 1) % usable.length] : undefined
    },
    ...(spec.client !== null && { connect }),
    commands: {
      ...(roles.some(({ promote }) => promote !== null) && { promote: ({ key }) => runPromote(key) }),
      ...(switchoverRole !== undefined && { switchover: switchover(host, { nodes: switchoverRole.ids, status, handOver }) }),
    },
    ...(settleTimesMs.length > 0 && {
      settleTimeoutMs: Math.max(...settleTimesMs),
      isSettled: async () => (await settledAnswers()).flat().every(Boolean),
    }),
    onExit(id) {
      probes.forget(id)
      claimants.delete(id)
    },
    close: () => clients?.close(),
  }
}

function uses(templates: readonly string[], placeholder: string): boolean {
  return templates.flatMap(placeholdersIn).some(({ name }) => name === placeholder)
}

/** The code `unsupported` tells the final reads that the node is not meant to answer. */
function refusingSession(why: string): Session {
  return { perform: async () => ({ outcome: 'fail', code: 'unsupported', why }), close: () => {} }
}

/** Returns undefined, for the driver's default routing, if none of these nodes leads. */
function newestLeader(host: Pick<ServerHost, 'statusOf'>, nodes: readonly EndpointId[]): EndpointId | undefined {
  const rankOf = (id: EndpointId): number => (host.statusOf(id)?.deposed === true ? -1 : (host.statusOf(id)?.term ?? 0))
  const leaders = nodes.filter((id) => host.statusOf(id)?.isLeader === true)
  return leaders.sort((a, b) => rankOf(b) - rankOf(a))[0]
}
