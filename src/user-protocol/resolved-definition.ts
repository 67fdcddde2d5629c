/** A user's protocol definition with its defaults filled in. */
import { isClient, isHelper, isNode, nodeIds, PROBE } from '../protocol/endpoint-ids.ts'
import type { BugSpec, Definition, Id, OperationSpec, Role, SettingSpec } from '../protocol/public/types.ts'
import { defaultClient } from './default-client.ts'
import { checkDefinition } from './definition-check.ts'
import type { Locate } from './protocol-errors.ts'
import type { Realm } from './realm.ts'
import type { Sources } from './sources.ts'

/** What a bug breaks if the protocol gives only its name. */
export const UNSTATED_RULE = 'a rule of the protocol'

export const KV_OPERATIONS: readonly string[] = ['get', 'put', 'del', 'cas', 'add', 'append']

export interface Program {
  /** Returns the instance for one start of the process. Present if the files read `process.pid` as they loaded, which a restart changes. */
  loadedAt?(incarnation: number): Program
  readonly name: string
  readonly definition: Definition
  readonly locate: Locate
  readonly nodeCount: number
  readonly helpers: readonly Id[]
  readonly client: Role
  /** Whether a node filters repeats of a write before its `request` handler sees them. */
  readonly filtersRepeats: boolean
  readonly resendMs: number
  readonly operations: Readonly<Record<string, OperationSpec>>
  readonly settings: Readonly<Record<string, SettingSpec>>
  /** The deliberate bugs, by name. */
  readonly bugs: Readonly<Record<string, BugSpec>>
  readonly checks: readonly string[]
  /** Omitted for a bundled protocol, which the loader does not compile. */
  readonly file?: ProtocolFile
}

/** What the loader knows about a protocol that it compiled from a user's file. */
export interface ProtocolFile {
  /** What might keep state outside the node, such as `the package lodash`. Null if the loader has proved that nothing can. */
  readonly unproven: string | null
  /** The object literals whose `type` no message may have. `isSent` if one is the argument of `send`. */
  readonly reservedTypes: readonly { readonly type: string; readonly place: string; readonly isSent: boolean }[]
  /** The types of event that the user's files can emit. Null if one of them is computed. */
  readonly emittedTypes: ReadonlySet<string> | null
  /** Runs the files and their packages anew. `owner` seeds the random numbers that packages draw as they load. */
  instantiate(owner: string): Program
  /** Runs the files and their packages in a new realm, for one incarnation of an object role. */
  openRealm(sources: Sources): Realm
  /** Returns a function that undoes any change to a built-in object from now on, and returns the name of the property, or null. */
  watchBuiltIns(): () => string | null
}

/** Returns a program that shares no changeable value with any other, as if a new process had loaded it. */
export function ownInstance(program: Program, owner: string): Program {
  const { file, definition } = program
  if (file === undefined || file.unproven === null) return program
  const { client = {} } = definition
  const runsNoUserCode = isClientId(owner) && !('kind' in client) && client.route === undefined
  return runsNoUserCode ? program : file.instantiate(owner)
}

/** Validates a protocol's definition and fills in its defaults. Throws ProtocolMistake. */
export function toProgram(definition: Definition, fileName: string, locate: Locate = () => undefined): Program {
  checkDefinition(definition, locate)
  const { roles, client = {}, operations = ['put', 'get'], settings = {}, bugs = [] } = definition
  const ids = Object.keys(roles)
  const specs = byName<OperationSpec>(operations, {})
  const isKv = Object.keys(specs).some((name) => isKeyValue({ operations: specs }, name))
  const isRole = 'kind' in client
  const isRead = (f: string): boolean => specs[f]?.readOnly ?? f === 'get'
  const serves = (id: Id): boolean => Object.hasOwn((roles[id] ?? (isNode(id) ? roles.n : undefined))?.handlers ?? {}, 'request')
  return {
    name: definition.name ?? fileName,
    definition,
    locate,
    nodeCount: definition.nodes ?? Math.max(ids.includes('n') ? 3 : 1, ...ids.filter(isNode).map((id) => Number(id.slice(1)))),
    helpers: ids.filter(isHelper),
    client: isRole ? client : defaultClient(client, { isRead, serves }),
    filtersRepeats: !isRole && client.delivery !== 'at-least-once',
    resendMs: definition.resendMs ?? 200,
    operations: Object.fromEntries(Object.entries(specs).map(([name, spec]) => [name, { ...spec, readOnly: isRead(name) }])),
    settings: Object.fromEntries(
      Object.entries(settings).map(([name, spec]) => [name, typeof spec === 'object' ? spec : { default: spec }]),
    ),
    bugs: Object.fromEntries(
      Object.entries(byName<string | BugSpec>(bugs, UNSTATED_RULE)).map(([name, bug]) => [
        name,
        typeof bug === 'string' ? { breaks: bug } : bug,
      ]),
    ),
    checks: definition.checks ?? (isKv ? ['linearizable'] : []),
  }
}

function byName<T>(given: readonly string[] | Readonly<Record<string, T>>, fallback: T): Readonly<Record<string, T>> {
  return Array.isArray(given) ? Object.fromEntries(given.map((name) => [name, fallback])) : (given as Readonly<Record<string, T>>)
}

/**
 * Whether `f` is a built-in key-value operation. A protocol gives such a name a meaning of its own by declaring `options`, even empty ones.
 * Declared arguments alone do not, because protocols could always declare them on a built-in operation, without effect.
 */
export function isKeyValue({ operations }: Pick<Program, 'operations'>, f: string): boolean {
  return KV_OPERATIONS.includes(f) && operations[f]?.options === undefined
}

export function hasObjectRole({ roles }: Definition): boolean {
  return Object.values(roles).some(({ holdsObject }) => holdsObject === true)
}

export function isClientId(id: Id): boolean {
  return isClient(id) || id === PROBE
}

/** Returns the role that the process `id` runs, or undefined if the protocol has no such process. */
export function roleOf({ definition: { roles }, client }: Program, id: Id): Role | undefined {
  if (isClientId(id)) return client
  return Object.hasOwn(roles, id) ? roles[id] : isNode(id) ? roles.n : undefined
}

export function takesRequests(program: Program, nodes: number): boolean {
  const ids = 'kind' in (program.definition.client ?? {}) ? ['c1'] : nodeIds(nodes)
  return Object.keys(program.operations).length > 0 && ids.some((id) => 'request' in (roleOf(program, id)?.handlers ?? {}))
}
