/** Turns a client command of the lab's language, such as `put city Oslo as=c2`, into a choice. */
import { operand } from '../lab/commands/data-commands.ts'
import type { DataCommand, ModeCommand, SetExpr, TransactionCommand, TypedArguments } from '../language/command-ast.ts'
import { isClientCommand, typedNameOf } from '../language/command-classification.ts'
import { hasCommand } from '../language/commands/command-table.ts'
import { toKeyAndValue } from '../language/commands/mode-command-syntax.ts'
import { parseLine } from '../language/parser/command-parser.ts'
import { describeProblemWithoutColumn } from '../language/parser/parse-errors.ts'
import { TRANSACTION_CONTROLS, WHOLE_TRANSACTIONS } from '../models/transactions.ts'
import { isClient, isNode } from '../protocol/endpoint-ids.ts'
import type { EndpointId } from '../protocol/machine.ts'
import type { Mode } from '../protocol/mode.ts'
import { findModeCommand } from '../protocol/mode-commands.ts'
import { MS } from '../protocol/time.ts'
import { ADMIN_CLIENT } from '../sim/nemesis/scripted-fault.ts'
import type { Choice } from '../sim/schedule/schedule.ts'
import type { ClientRequest } from '../sim/sim-test.ts'
import { drawSimTest } from '../sim/simulation.ts'
import { type JsonObject, parseExact } from '../util/exact-json.ts'
import { UsageError } from '../util/usage-error.ts'
import type { DebugSession } from './session.ts'

const DEFAULT_TIMEOUT_MS = 3_000

/** Without `as=`, the first client that is not busy begins the operation. */
export function operationChoice(line: string, { start: { mode, seed, changes }, moment: { processes } }: DebugSession): Choice {
  const nodes = processes.map(({ id }) => id).filter(isNode)
  const { scenario } = drawSimTest(mode, seed, changes)
  const [name = ''] = line.split(/\s/)
  const labOnly = new UsageError(`"${name}" works only in the live lab, not in the debugger. ${operationsText(mode)}`)
  const clientWords = [
    ...mode.operations,
    ...TRANSACTION_CONTROLS,
    ...WHOLE_TRANSACTIONS,
    ...(mode.commands ?? []).map((spec) => spec.name),
  ]
  if (hasCommand(mode, name) && !clientWords.includes(name)) throw labOnly
  const parsed = parseLine(line, { mode, nodes, variables: [] })
  if (!parsed.ok) throw new UsageError(describeProblemWithoutColumn(parsed.error))
  const { command } = parsed
  const isAdministration = command.name === 'mode-command' && command.kind === 'administration'
  if (!isClientCommand(command) && !isAdministration) throw labOnly
  const { as, via, own, timeoutMs } = command.options ?? {}
  const request = {
    ...requestOf(command, mode),
    ...(via !== undefined && { via: oneProcess(via) }),
    ...(own !== undefined && { options: own }),
  }
  const views = nodes.map((id) => ({ id, state: 'live', status: null, statusAgeMs: 0 }) as const)
  const problem = mode.data?.validateRequest?.(request, { settings: scenario.settings, nodes: () => views }) ?? null
  if (problem !== null) throw new UsageError(problem)
  const busy = processes.filter(({ id, isBusy }) => isClient(id) && isBusy).map(({ id }) => id)
  let idle = 1
  while (busy.includes(`c${idle}`)) idle++
  const timeoutUs = (timeoutMs ?? mode.data?.operationTimeoutMs?.(request.f) ?? DEFAULT_TIMEOUT_MS) * MS
  return { does: 'invoke', client: isAdministration ? ADMIN_CLIENT : (as ?? `c${idle}`), request, timeoutUs }
}

/** Returns the names of the operations on data, as the user types them. */
export function operationNames(mode: Mode): string[] {
  const own = (mode.commands ?? []).filter(({ kind }) => kind === 'operation').map(({ name }) => name)
  const others = ['join', 'leave', 'remove', 'promote', 'transfer', ...(mode.commands ?? []).map(({ name }) => name)]
  return [...mode.operations.filter((name) => !others.includes(name)), ...own]
}

export function operationsText(mode: Mode): string {
  return `The clients of ${mode.name} support: ${operationNames(mode).join(', ') || 'no operation'}`
}

function requestOf(command: DataCommand | TransactionCommand | ModeCommand, mode: Mode): ClientRequest {
  if (command.name === 'mode-command') {
    const args = argumentsOf(command.typed)
    const problem = findModeCommand(mode, 'administration', command.word)?.validate?.(args) ?? null
    if (problem !== null) throw new UsageError(problem)
    const [key = '', value = null] = Object.values(args).map(String)
    return { f: command.word, key, value }
  }
  if (command.name === 'transaction')
    return { f: command.word, key: '', value: null, ...(command.data !== undefined && { data: command.data }) }
  const f = typedNameOf(command)
  const structured = findModeCommand(mode, 'operation', f)?.structured
  if (structured !== undefined) {
    const request = structured.toRequest(parseExact(String(operand(command))) as JsonObject)
    if (typeof request === 'string') throw new UsageError(request)
    return { ...request, value: null }
  }
  if (command.name !== 'mode-data' || command.typed === undefined) return { f, key: command.key, value: operand(command) }
  return { f, ...toKeyAndValue(argumentsOf(command.typed)) }
}

function argumentsOf({ values, nodes }: TypedArguments): JsonObject {
  return { ...values, ...Object.fromEntries(Object.entries(nodes).map(([name, set]) => [name, oneProcess(set)])) }
}

function oneProcess({ items: [item, ...others], text }: SetExpr): EndpointId {
  if (item === undefined || others.length > 0 || !('id' in item))
    throw new UsageError(`write the name of one process, such as n1, in place of ${text}`)
  return item.id
}
