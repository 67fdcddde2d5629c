/** Reads the keys of a service file that describe nodes: at the top level, or for each entry of `roles`. */

import { excerpt, type Field } from '../../util/yaml-reader.ts'
import { readAction, readOperator } from './operator-reader.ts'
import { DEFAULT_WITHIN_MS, readAwaitedProbe, readProbe } from './probe-reader.ts'
import {
  type AwaitedProbe,
  type CommandTemplate,
  MAX_SERVICE_NODES,
  type NamedRole,
  type ProbeSpec,
  type RoleSpec,
  STOP_SIGNALS,
  type StopSpec,
} from './service-spec.ts'
import {
  readCommand,
  readEnvironment,
  readFiles,
  readTemplate,
  type Scope,
  type Scopes,
  scopesOf,
  type Vocabulary,
} from './template-reader.ts'
import { optionalKeys, readInteger, readPorts, readWithin, readWords } from './value-reader.ts'

/** The keys that a role takes from the top level unless it has its own. */
const INHERITED_KEYS = [
  ...['ports', 'peers', 'members', 'start', 'install', 'env', 'files', 'init', 'after-start', 'stop'],
  ...['ready', 'health', 'leader', 'leaders', 'settled', 'promote', 'switchover', 'actions', 'leave', 'join'],
]
export const NODE_KEYS = ['nodes', 'setup', ...INHERITED_KEYS]
const ROLE_KEYS = [...NODE_KEYS, 'after']
const LISTS = ['peers', 'members']
const DEFAULT_NODES = 3
/** A role's name selects its nodes in commands, so it must differ from the other words that may stand there. */
const TAKEN_WORDS = [
  ...['all', 'rest', 'last', 'dead', 'asleep', 'random', 'clients', 'none', 'role', 'runs', 'app', 'apps'],
  ...['leader', 'leaders', 'follower', 'followers', 'term', 'term-known', 'healthy', 'degraded', 'unhealthy', 'not', 'within', 'for'],
]
/** The other names of `leader` and `follower`, which exist only in a service with a leader probe. */
const LEADER_ALIASES = ['primary', 'backup', 'backups']

type Fields = ReadonlyMap<string, Field>

export interface ReadNodes {
  /** The nodes that clients call, with the file's own `setup`. With several such roles, it is the first. */
  readonly main: RoleSpec
  readonly scopes: Scopes
  /** Null in a file without the key `roles`. */
  readonly roles: readonly NamedRole[] | null
}

export function readNodes(root: Field, fields: Fields, settingNames: readonly string[]): ReadNodes {
  const rolesField = fields.get('roles')
  if (rolesField !== undefined) return readRoles(rolesField, fields, settingNames)
  fields.get('client-role')?.fail('client-role is set, but the file defines no roles. Add the key "roles", or remove client-role')
  const vocabulary = { settingNames, hasRoles: false, hasLeaders: fields.has('leader'), lists: listsOf(fields, '') }
  const { role, scopes } = readRole(root, fields, DEFAULT_NODES, vocabulary)
  return { main: role, scopes, roles: null }
}

function readRoles(field: Field, top: Fields, settingNames: readonly string[]): ReadNodes {
  top.get('nodes')?.fail('a file with roles sets the number of nodes per role. Move the key "nodes" into each role')
  const expected = `1 to ${MAX_SERVICE_NODES} names, each with its keys, such as router: { nodes: 2, start: [my-router] }`
  const entries = field.map(expected)
  if (entries.size === 0 || entries.size > MAX_SERVICE_NODES) field.fail(`the key "roles" takes ${expected}`)
  const inherited = [...top].filter(([key]) => INHERITED_KEYS.includes(key))
  const written = [...entries].map(([name, owner]) => {
    const own = owner.map('the keys of a role, such as { nodes: 2, start: [my-router] }', ROLE_KEYS)
    return { name, owner, own, fields: new Map([...inherited, ...own]) }
  })
  for (const [key, unused] of inherited)
    if (written.every(({ own }) => own.has(key))) unused.fail(`${key} has no effect here, since every role overrides this key. Remove it`)
  const hasLeaders = written.some(({ fields }) => fields.has('leader'))
  for (const { name, owner } of written) checkRoleName(name, owner, hasLeaders)
  const names = [...entries.keys()]
  const called = readClientRoles(field, top, names)
  const listsOfRoles = written.flatMap(({ name, fields }) => [...listsOf(fields, `.${name}`)])
  const read = written.map(({ name, owner, fields }, at) => {
    const lists = new Map([...listsOf(fields, ''), ...listsOfRoles])
    const { role, scopes } = readRole(owner, fields, 1, { settingNames, hasRoles: true, hasLeaders, lists })
    const after = optionalKeys(fields)('after', (value) => readEarlierRoles(value, names, at)) ?? []
    return { role, scopes, named: { ...role, name, after, servesClients: called.includes(name) } }
  })
  const nodes = read.reduce((sum, { role }) => sum + role.nodes, 0)
  if (nodes > MAX_SERVICE_NODES) field.fail(`the roles have ${nodes} nodes in all, and a service runs on at most ${MAX_SERVICE_NODES}`)
  const { role, scopes } = read.find(({ named }) => named.servesClients) ?? field.fail(`the key "roles" takes ${expected}`)
  const clientPortOf = ({ clientPort, ports }: RoleSpec): string => `${clientPort}: ${ports[clientPort]}`
  // One writer address leads to any of these nodes, and the relay keeps the port number.
  const odd = read.find(({ named }) => named.servesClients && clientPortOf(named) !== clientPortOf(role))
  if (odd !== undefined)
    top.get('client-role')?.fail(`the roles that clients call need the same port. Give ${odd.named.name} the port ${clientPortOf(role)}`)
  return { main: { ...role, nodes, ...readSetup(top.get('setup'), scopes.node) }, scopes, roles: read.map(({ named }) => named) }
}

function checkRoleName(name: string, owner: Field, hasLeaders: boolean): void {
  if (!/^[a-z]{2}[a-z\d-]{0,14}$/.test(name))
    owner.fail(
      `${excerpt(name)} cannot be the name of a role. Use two lower-case letters from a to z, then up to 14 such letters, digits or -`,
    )
  if (TAKEN_WORDS.includes(name) || (hasLeaders && LEADER_ALIASES.includes(name)))
    owner.fail(`${name} already has a meaning in commands, so it cannot be the name of a role. Choose another, such as ${name}-node`)
}

function readClientRoles(roles: Field, top: Fields, names: readonly string[]): readonly string[] {
  const field = top.get('client-role')
  if (field !== undefined) return readWords(field, names)
  if (names.length > 1) roles.fail(`the key "client-role" is missing. Name the role that clients call, as in client-role: ${names.at(-1)}`)
  return names
}

/** Only a role further up can be awaited, which rules out cycles. */
function readEarlierRoles(field: Field, names: readonly string[], at: number): string[] {
  const after = readWords(field, names)
  const late = after.find((name) => names.indexOf(name) >= at)
  return late === undefined ? after : field.fail(`${field.label} can name only a role that is defined above this one, and ${late} is not`)
}

function listsOf(fields: Fields, suffix: string): Map<string, boolean> {
  return new Map(LISTS.map((key) => [key + suffix, fields.has(key)]))
}

function readRole(
  owner: Field,
  fields: Fields,
  defaultNodes: number,
  vocabulary: Omit<Vocabulary, 'portNames'>,
): { readonly role: RoleSpec; readonly scopes: Scopes } {
  const optional = optionalKeys(fields)
  const missing = (key: string, advice: string): never => owner.fail(`${key} is missing${owner.label && ` in ${owner.label}`}. ${advice}`)
  const ports = optional('ports', readPorts) ?? missing('ports', 'Name the ports of one node, as in ports: { client: 7001 }')
  const portNames = Object.keys(ports)
  const clientPort = portNames.includes('client') ? 'client' : (portNames[0] ?? '')
  const scopes = scopesOf({ ...vocabulary, portNames })
  const { node, entry } = scopes
  const command = (field: Field): CommandTemplate => readCommand(field, node)
  const probe = (field: Field): ProbeSpec => readProbe(field, node, ports)
  const awaited = (field: Field): AwaitedProbe => readAwaitedProbe(field, node, ports)
  const ready = optional('ready', awaited) ?? { kind: 'tcp', port: clientPort, withinMs: DEFAULT_WITHIN_MS }
  const peers = optional('peers', (field) => readList(field, entry, '"{front}:{port.peer}"'))
  const members = optional('members', (field) => readList(field, entry, '"{name}={front}:{port.peer}"'))
  const install = optional('install', (field) => excerpt(field.text('the command that installs the server'), 200))
  const afterStart = optional('after-start', (field) => readAction(field, node, []))
  const stop = optional('stop', readStop)
  const role: RoleSpec = {
    nodes: optional('nodes', (field) => readInteger(field, 1, MAX_SERVICE_NODES)) ?? defaultNodes,
    ports,
    clientPort,
    peers: peers?.each ?? null,
    members: members?.each ?? null,
    separators: { peers: peers?.separator ?? ',', members: members?.separator ?? ',' },
    start:
      optional('start', command) ??
      missing('start', 'Give the command of one node, as in start: [my-server, --listen, "{real}:{port.client}"]'),
    ...(install !== null && { install }),
    env: optional('env', (field) => readEnvironment(field, node)) ?? {},
    files: optional('files', (field) => readFiles(field, node)) ?? {},
    init: optional('init', command),
    ...(afterStart !== null && { afterStart }),
    ...(stop !== null && { stop }),
    ...readSetup(fields.get('setup'), node),
    promote: optional('promote', command),
    switchover: optional('switchover', (field) =>
      fields.has('leader')
        ? command(field)
        : field.fail('the key "switchover" needs a leader probe to detect when the new leader has taken over. Add the key "leader"'),
    ),
    ...readOperator(fields, scopes.action),
    ready,
    health: optional('health', probe) ?? ready,
    leader: optional('leader', probe),
    leaders: optional('leaders', (field) => readLeaders(field, fields.has('leader'))) ?? 1,
    settled: optional('settled', awaited),
  }
  return { role, scopes }
}

function readList(field: Field, scope: Scope, example: string): { readonly each: string; readonly separator: string | null } {
  const expected = `one text, such as ${example}, or { each: ${example}, separator: " " }`
  if (!field.hasKeys) return { each: readTemplate(field, scope, expected), separator: null }
  const optional = optionalKeys(field.map(expected, ['each', 'separator']))
  return {
    each:
      optional('each', (each) => readTemplate(each, scope, `one text, such as ${example}`)) ??
      field.fail(`${field.label} takes ${expected}`),
    separator: optional('separator', (separator) => separator.text('a text in double quotes, such as " " or "\\n"')),
  }
}

function readSetup(field: Field | undefined, scope: Scope): Pick<RoleSpec, 'setup' | 'setupWithinMs'> {
  if (field?.hasKeys !== true) return { setup: field === undefined ? null : readCommand(field, scope), setupWithinMs: null }
  const expected = 'a command, or { run: [./setup.sh], within: 2m }'
  const optional = optionalKeys(field.map(expected, ['run', 'within']))
  return {
    setup: optional('run', (run) => readCommand(run, scope)) ?? field.fail(`${field.label} takes ${expected}`),
    setupWithinMs: optional('within', readWithin),
  }
}

function readStop(field: Field): StopSpec {
  const optional = optionalKeys(field.map('a signal and a time limit, such as { signal: SIGINT, within: 1m }', ['signal', 'within']))
  return { signal: optional('signal', readSignal) ?? undefined, graceMs: optional('within', readWithin) ?? undefined }
}

function readSignal(field: Field): StopSpec['signal'] {
  const expected = `one of ${STOP_SIGNALS.join(', ')}`
  const text = field.text(expected)
  return STOP_SIGNALS.find((name) => name === text.toUpperCase()) ?? field.fail(`${field.label} takes ${expected}, not ${excerpt(text)}`)
}

function readLeaders(field: Field, hasProbe: boolean): number | 'any' {
  if (!hasProbe)
    field.fail(`${field.label} counts the nodes on which the leader probe succeeds, but there is no such probe. Add the key "leader"`)
  const expected = `any, or a whole number from 1 to ${MAX_SERVICE_NODES}`
  const text = field.text(expected).toLowerCase()
  if (text === 'any') return text
  return /^\d+$/.test(text)
    ? readInteger(field, 1, MAX_SERVICE_NODES)
    : field.fail(`${field.label} takes ${expected}, not ${excerpt(text)}`)
}
