/**
 * Builds the `World` (the cluster state that a user's rules see), evaluates rules, and generates requests; for `sim`, `explore` and the
 * TUI.
 */

import { argumentsOf, type TypedArgumentKind } from '../protocol/mode-commands.ts'
import type { Data, Definition, EmittedEvent, HistoryEntry, Id, Request, Role, Rule, Settings, World } from '../protocol/public/types.ts'
import { NO_REASON } from '../protocol/rule-reason.ts'
import type { Signatures } from '../protocol/signatures.ts'
import { frozenCopy, ownCopy } from './frozen-data.ts'
import { verifySignature } from './handler-signatures.ts'
import { copyJson } from './plain-data.ts'
import type { Clocks } from './process-clocks.ts'
import { callExplained, describeReturned, ProtocolMistake } from './protocol-errors.ts'
import { isClientId, isKeyValue, type Program, roleOf } from './resolved-definition.ts'
import { withWorkloadRandom } from './sources.ts'

/**
 * A process's state as the user's rules see it. For a crashed process, `disk` is what survived and `memory` is its role's initial memory.
 */
export interface ObservedProcess {
  readonly id: Id
  readonly up: boolean
  readonly disk: object
  readonly memory: object
}

export type ProcessView = ObservedProcess & Clocks & { readonly hasLied: boolean }

export interface WorldSource {
  readonly nodes: readonly Id[]
  readonly settings: Settings
  /** Default: the simulator's stand-in. */
  readonly signatures?: Signatures | undefined
  /** Returns the processes' current states. Called each time that a rule asks, so that one `World` can serve a whole run. */
  processes(): readonly ProcessView[]
  events(type: string): readonly EmittedEvent[]
}

export function toWorld(program: Program, source: WorldSource): World {
  const { nodes, settings } = source
  return {
    nodes,
    settings,
    majority: Math.floor(nodes.length / 2) + 1,
    all: (role?: Role) => {
      if (role === undefined) return source.processes().filter(({ id }) => !isClientId(id)) as never[]
      if (role?.kind !== 'role') throw new ProtocolMistake('world.all needs a role, which is the result of p.role(): world.all(server)')
      return source.processes().filter(({ id }) => roleOf(program, id) === role) as never[]
    },
    events: (type) => source.events(type),
    verify: (signer, text, signature) => verifySignature(source.signatures, signer, text, signature),
  }
}

/** The distinct events of a run, by type. */
export class EmittedEvents {
  readonly #seen = new Set<string>()
  readonly #byType = new Map<string, EmittedEvent[]>()

  /** Adds an event. Returns false if an equal one was added before. */
  add(event: EmittedEvent): boolean {
    const text = JSON.stringify(event)
    if (this.#seen.has(text)) return false
    this.#seen.add(text)
    const events = this.#byType.getOrInsert(event.type, [])
    events.push(frozenCopy(event))
    return true
  }

  has(event: EmittedEvent): boolean {
    return this.#seen.has(JSON.stringify(event))
  }

  of(type: string): readonly EmittedEvent[] {
    return this.#byType.get(type) ?? []
  }
}

export interface BrokenRule {
  readonly name: string
  readonly why: string
}

/** Returns null if the rule holds, and otherwise what is wrong. Throws ProtocolMistake. */
export function evaluateRule<T>(name: string, rule: Rule<T>, subject: T): string | null {
  const result: unknown = callExplained(`in the rule "${name}"`, rule, subject)
  if (result === true) return null
  if (result === false || result === '') return NO_REASON
  if (typeof result === 'string') return result
  const given = describeReturned(result)
  throw new ProtocolMistake(`the rule "${name}" returned ${given}. Return true if it holds, and otherwise false or an error message`)
}

/** Like `evaluateRule`. The rule gets a copy, so that it cannot change what another rule sees. */
export function evaluateHistoryRule(name: string, rule: Rule<readonly HistoryEntry[]>, history: readonly HistoryEntry[]): string | null {
  return evaluateRule(name, rule, ownCopy(history))
}

export function firstBrokenRule<T>(rules: Readonly<Record<string, Rule<T>>> | undefined, subject: T): BrokenRule | null {
  for (const [name, rule] of Object.entries(rules ?? {})) {
    const why = evaluateRule(name, rule, subject)
    if (why !== null) return { name, why }
  }
  return null
}

export type WorkloadContext = Parameters<NonNullable<Definition['workload']>>[0]

export interface DefaultWorkload {
  /** The keys to choose from. Default: `x`. */
  readonly keys?: readonly string[]
  /** The value that the client last saw in a key, so that a `cas` can succeed. */
  lastSeen?(key: string): string | null
}

/** Draws the next request from the protocol's `workload`, or else from a default mix of its operations. Throws ProtocolMistake. */
export function drawRequest(program: Program, context: WorkloadContext, defaults: DefaultWorkload = {}): Request {
  const { definition, operations } = program
  const { workload } = definition
  if (workload === undefined) return drawDefaultRequest(program, context, defaults)
  const drawn = withWorkloadRandom(context.random, () => callExplained('in workload', workload, context))
  const request = copyJson(drawn, 'the result of workload')
  if (typeof request?.f === 'string' && Object.hasOwn(operations, request.f)) {
    if (request.via !== undefined && ![...context.nodes, ...program.helpers].includes(request.via))
      throw new ProtocolMistake(
        `workload() returned via: ${JSON.stringify(request.via)}, which is not the id of a node or a helper. Correct or remove the field "via"`,
      )
    return request
  }
  const known = Object.keys(operations).join(', ')
  throw new ProtocolMistake(`workload() returned ${JSON.stringify(request)}. Return { f, key, value }, where f is one of ${known}`)
}

/** Draws a request of this operation, with arguments that the protocol's `workload` has no say in. */
export function drawRequestOf(program: Program, f: string, context: WorkloadContext, defaults: DefaultWorkload = {}): Request {
  return drawDefaultRequest({ operations: { [f]: program.operations[f] ?? {} } }, context, defaults)
}

function drawDefaultRequest({ operations }: Pick<Program, 'operations'>, context: WorkloadContext, defaults: DefaultWorkload): Request {
  const { unique, random } = context
  const names = Object.keys(operations)
  // Pick `get` twice as often if there are at least two other operations, because only reads reveal what went wrong.
  const f = random.pick(names.length > 2 && names.includes('get') ? [...names, 'get'] : names)
  const key = random.pick(defaults.keys ?? ['x'])
  if (!isKeyValue({ operations }, f)) {
    const specs = argumentsOf(operations[f] ?? {})
    const args = Object.fromEntries(specs.map(({ name, kind }) => [name, name === 'key' ? key : drawArgument(kind, context)]))
    return { f, args, ...('key' in args && { key }) }
  }
  // `add` fails on a non-numeric value. So if other operations write text, `add` uses a separate key.
  const hasText = names.some((name) => name === 'put' || name === 'cas' || name === 'append')
  const isCounter = f === 'add' || (f === 'get' && names.includes('add') && random.chance(0.3))
  if (isCounter) return { f, key: hasText ? `${key}.count` : key, value: f === 'add' ? '1' : null }
  if (f === 'cas') return { f, key, value: unique, expected: defaults.lastSeen?.(key) ?? null }
  return { f, key, value: f === 'put' ? unique : f === 'append' ? `${unique};` : null }
}

function drawArgument(kind: TypedArgumentKind, { unique, random, nodes }: WorkloadContext): Data {
  if (kind === 'node') return random.pick(nodes)
  if (kind === 'numbers') return [random.between(1, 9)]
  return kind === 'number' ? random.between(1, 9) : unique
}
