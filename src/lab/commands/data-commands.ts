/** Executes `put`, `get`, `del`, `cas`, `add`, `mul`, `append`, `resolve` and a mode's own data commands, each as one client operation. */

import { isOutageCode } from '../../cluster/health/operation-evidence.ts'
import type { OperationRequest } from '../../history/event-types.ts'
import type { DataCommand, DataOptions, ParsedCommand } from '../../language/command-ast.ts'
import { typedNameOf } from '../../language/command-classification.ts'
import { toKeyAndValue } from '../../language/commands/mode-command-syntax.ts'
import { isTimestamp } from '../../language/commands/transaction-syntax.ts'
import { mayStillHappenSuffix } from '../../language/line-effect.ts'
import { READ, WRITE } from '../../models/id-workload.ts'
import { ABANDONED } from '../../protocol/abandoned-result.ts'
import { helperKindOf } from '../../protocol/helper-process-kinds.ts'
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import { findModeCommand, type StructuredCommand, UPDATE_COMMANDS } from '../../protocol/mode-commands.ts'
import { quotesUserCode, type ReplySource } from '../../protocol/reply-source.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../protocol/time.ts'
import { type JsonObject, parseExact } from '../../util/exact-json.ts'
import { formatDuration } from '../../util/units.ts'
import { type CommandScope, resolveArguments, resolveOneNode } from '../context/command-context.ts'
import { clusterPortOf } from '../run/cluster-inspector.ts'
import { type CommandOutcome, fail, ok, Refusal, unknown, value } from '../run/command-outcome.ts'
import { httpServersOf } from '../run/http-servers.ts'
import type { Run } from '../run/run.ts'
import { FIRST_CLIENT } from '../run/run-options.ts'
import { clientOfCommand } from './transactions/open-transactions.ts'

/** The operations whose `facts.timestamp` is the time of a read, not of a commit. */
const READS_AND_BEGIN: readonly string[] = ['get', 'total', 'begin']

export async function executeData(
  scope: CommandScope,
  command: DataCommand & Pick<ParsedCommand, 'text' | 'effect'>,
): Promise<CommandOutcome> {
  const { mode } = scope.run
  const typed = command.name === 'mode-data' ? command.typed : undefined
  const spec = findModeCommand(mode, 'operation', typedNameOf(command))
  const operands = typed && spec ? toKeyAndValue(await resolveArguments(scope, spec, typed)) : { key: command.key, value: operand(command) }
  const operation = { f: typedNameOf(command), ...operands }
  if (spec?.structured !== undefined) return executeStructured(scope, command, spec.structured, spec.readOnly === true)
  const problem = mode.data?.validateRequest?.(operation, clusterPortOf(scope.run)) ?? null
  if (problem !== null) throw new Refusal(problem)
  const { own } = command.options
  const at = mode.data?.transactions === undefined || own?.at === undefined ? undefined : resolveTimestamp(scope, own.at)
  const options = at === undefined ? command.options : { ...command.options, own: { ...own, at } }
  const sentNs = scope.run.clock.nowNs()
  // A read of the past is marked `own`, so that the checkers do not take it for a stale read.
  const { result, timeoutMs } = await invokeOperation(scope, options, at === undefined ? operation : { ...operation, about: 'own' })
  const { session, line } = scope
  const delayed = session.addedWaits.warningOf({ text: command.text, sentNs, endNs: scope.run.clock.nowNs(), timeoutNs: timeoutMs * 1e6 })
  if (delayed !== null && line !== undefined) session.warn({ ...delayed, line })
  const outcome = {
    ...outcomeOf(mode, command, result, timeoutMs, spec?.readOnly === true),
    ...(typed !== undefined && UPDATE_COMMANDS.includes(operation.f) && { verbatim: true }),
  }
  if (result.outcome !== 'ok') return outcome
  if (spec?.isReport === true) return { ...outcome, isReport: true }
  const advice = adviceOnSiblings(scope.run, command, result)
  if (advice !== null) return { ...outcome, advice }
  if (command.name === 'mode-data' && command.effect === 'write') {
    // A later write of the same client to the key, such as `renew` or `unlock`, replaces the lease.
    const lease = `${clientOfCommand(scope.run, command)} ${command.key}`
    if (command.leaseMs === undefined) scope.run.injected.timers.delete(lease)
    else scope.run.injected.timers.set(lease, { text: command.text, endNs: sentNs + command.leaseMs * 1e6 })
  }
  const formatted = mode.data?.formatResult?.(operation, result.value ?? null)
  if (formatted !== undefined) return { ...outcome, value: formatted }
  // Show `ok` instead of `none` for a protocol-defined write that returns no value.
  if (result.value !== null || typed === undefined || spec?.readOnly === true) return outcome
  return { ...ok(), ...(result.note !== undefined && { note: result.note }) }
}

function adviceOnSiblings(
  { injected: { splitWrites }, settings }: Run,
  command: DataCommand,
  result: OperationResult,
): readonly string[] | null {
  // If the last writer wins, no command makes siblings.
  if (command.name !== 'put' || settings.versions === 'lww') return null
  return splitWrites.record({ client: command.options.as ?? FIRST_CLIENT, key: command.key, value: command.value }, result)
}

/** Returns the timestamp that the option `at=` gives, directly or as a variable. */
function resolveTimestamp({ session }: CommandScope, at: string): string {
  const timestamp = at.startsWith('$') ? String(session.variables.get(at.slice(1)) ?? 'none') : at
  if (!isTimestamp(timestamp))
    throw new Refusal(`${at} is ${timestamp}, not a timestamp. To save one after a commit, type "let t = timestamp"`)
  return timestamp
}

async function executeStructured(
  scope: CommandScope,
  command: DataCommand,
  spec: StructuredCommand,
  isReadOnly: boolean,
): Promise<CommandOutcome> {
  const request = spec.toRequest(parseExact(String(operand(command))) as JsonObject)
  if (typeof request === 'string') throw new Refusal(request)
  const { result, timeoutMs } = await invokeOperation(scope, command.options, { ...request, value: null })
  const shown = spec.formatResult(result)
  const suffix = isReadOnly ? '; the value is not known' : '; it may still happen'
  const outcome = shown === undefined ? (failureOutcome(scope.run.mode, result, timeoutMs, suffix) ?? ok()) : value(shown)
  return result.node === undefined ? outcome : { ...outcome, node: result.node }
}

export async function invokeOperation(
  scope: CommandScope,
  options: DataOptions,
  operation: Pick<OperationRequest, 'f' | 'key' | 'value' | 'data' | 'about'>,
): Promise<{ readonly result: OperationResult; readonly timeoutMs: number }> {
  const { run, session } = scope
  const via = options.via === undefined ? undefined : await resolveOneNode(scope, options.via, 'via')
  if (via !== undefined) refuseTarget(run, via, operation.f)
  const defaultMs = run.mode.data?.operationTimeoutMs?.(operation.f) ?? defaultTimeoutMs(run, options.own ?? {})
  const timeoutMs = (options.timeoutMs ?? defaultMs) * session.patience
  const problem = validateModeOptions(run, options.own ?? {})
  if (problem !== null) throw new Refusal(problem)
  const request = {
    ...operation,
    timeoutMs,
    ...(via === undefined ? {} : { via }),
    ...(options.own === undefined ? {} : { options: options.own }),
  }
  // Let Ctrl-C cancel an operation only if it has a long timeout and could block the client for minutes. Other operations run to
  // completion.
  const until = Math.max(defaultMs, options.timeoutMs ?? 0) > DEFAULT_OPERATION_TIMEOUT_MS ? scope.signal : undefined
  const client = options.as ?? FIRST_CLIENT
  const beginNs = run.clock.nowNs()
  const logged = run.record.requests.begin(client, request, beginNs)
  const result = await run.operate(client, request, until)
  logged.result = result
  const timestamp = result.outcome === 'ok' && !READS_AND_BEGIN.includes(operation.f) ? result.facts?.timestamp : undefined
  if (timestamp !== undefined) session.commitTimestamps.set(client, timestamp).set(null, timestamp)
  const cutOff = isOutageCode(result.code) ? describeCutOff(run, client, via) : null
  // An operation that was abandoned, as by `every stop`, has not waited for its whole timeout.
  const waitedMs = until?.aborted === true ? Math.ceil((run.clock.nowNs() - beginNs) / 1e6) : timeoutMs
  return {
    result: cutOff === null ? result : { ...result, note: result.note === undefined ? cutOff : `${cutOff}; ${result.note}` },
    timeoutMs: Math.min(timeoutMs, waitedMs),
  }
}

/** Says so if the network keeps the client from the node that it asked, from all nodes, or from the leader. */
function describeCutOff(run: Run, client: EndpointId, via: EndpointId | undefined): string | null {
  const { plan, cluster } = run
  const isCutOff = (ids: readonly EndpointId[]): boolean => plan.reachableFrom(client, ids)?.length === 0
  const target = via ?? run.summary().leader
  if (target !== null && isCutOff([target]) && plan.destinationsOf(client, [target]) === null)
    return `the answers of ${target} cannot reach the client ${client}`
  if (via === undefined && isCutOff(cluster.ids)) return `the client ${client} is cut off from all nodes`
  if (target === null || !isCutOff([target])) return null
  if (!plan.isIsolated(target)) return `the client ${client} is cut off from ${target}`
  return `the client ${client} is cut off from ${target} too: "isolate" cuts all links, "partition ${target} | rest" only those to nodes`
}

function refuseTarget(run: Run, via: EndpointId, f: string): void {
  const http = run.mode.data?.http
  const servers = http !== undefined && (f === WRITE || f === READ) ? httpServersOf(run, http).map(({ id }) => id) : null
  if (servers === null) refuseControlNode(run, via)
  else if (!servers.includes(via)) throw new Refusal(`${via} does not serve ${f} requests. Set via= to one of ${servers.join(' ')}`)
}

/** Refuses to send a request through (`via=`) a control-plane process such as the monitor, which serves no data. */
function refuseControlNode({ mode }: Run, via: EndpointId): void {
  const kind = helperKindOf(mode, via)
  if (kind !== undefined && kind.inRequestPath !== true)
    throw new Refusal(`${via} is a ${kind.name} and stores no data. Name a server instead`)
}

function defaultTimeoutMs({ mode }: Run, modeOptions: Readonly<Record<string, string>>): number {
  const slow = (mode.data?.options ?? []).filter(({ name }) => Object.hasOwn(modeOptions, name)).map(({ timeoutMs = 0 }) => timeoutMs)
  return Math.max(DEFAULT_OPERATION_TIMEOUT_MS, ...slow)
}

/** Validates options that override a setting (such as `r=4`) by the rules for that setting. Returns the problem, or null. */
function validateModeOptions({ mode, settings, cluster }: Run, modeOptions: Readonly<Record<string, string>>): string | null {
  const asSettings = Object.entries(modeOptions).filter(([name]) => Object.hasOwn(settings, name))
  if (asSettings.length === 0) return null
  return mode.validateSettings?.({ ...settings, ...Object.fromEntries(asSettings) }, cluster.ids.length) ?? null
}

export function operand(command: DataCommand): string | readonly [string | null, string | null] | null {
  switch (command.name) {
    case 'put':
    case 'append':
    case 'resolve':
    case 'mode-data':
      return command.value
    case 'add':
    case 'mul':
      return command.amount
    case 'cas':
      return [command.old, command.new]
    case 'get':
    case 'del':
      return null
  }
}

function outcomeOf(
  mode: ReplySource,
  command: DataCommand,
  result: OperationResult,
  timeoutMs: number,
  isReadOnly: boolean,
): CommandOutcome {
  const { siblings, note, context, facts } = result
  const details = {
    ...(result.node === undefined ? {} : { node: result.node }),
    ...(note === undefined ? {} : { note }),
    ...(context === undefined ? {} : { context }),
    ...(facts === undefined ? {} : { facts }),
  }
  const failure = failureOutcome(mode, result, timeoutMs, mayHappen(command, isReadOnly))
  if (failure !== null) return { ...failure, ...details }
  if (WITHOUT_VALUE.includes(command.name) || result.value === undefined) return { ...ok(), ...details }
  return { ...value(result.value), ...details, ...(siblings !== undefined && { siblings }) }
}

/**
 * Converts a failed operation to a command outcome; null on success. If a timeout left the outcome unknown, the warning `mayHappen` is
 * appended.
 */
export function failureOutcome(mode: ReplySource, result: OperationResult, timeoutMs: number, mayHappen: string): CommandOutcome | null {
  const { outcome, was, waitsFor, code = 'timeout' } = result
  const { why = code === 'not-a-number' ? 'the stored value is text, not a number' : 'refused' } = result
  if (outcome === 'ok') return null
  const unsuccessful = outcome === 'info' ? unknown : fail
  if (code === 'timeout')
    return unsuccessful(
      code,
      `${describeTimeout(result, timeoutMs)}${waitsFor ? `: ${waitsFor}` : ''}${outcome === 'info' ? mayHappen : ''}`,
    )
  if (outcome === 'info' && code === ABANDONED.code) {
    const { why: given } = result
    return { ...unknown(code, `${given ?? 'the protocol gave up'}${mayHappen}`), ...(given !== undefined && { quotes: [given] }) }
  }
  // The reason of a failed cas quotes the stored value, which is the user's data.
  if (was !== undefined) return { ...unsuccessful(code, why), ...(was !== null && { quotes: [was] }) }
  return { ...unsuccessful(code, why), ...(quotesUserCode(mode, code) && { quotes: [why] }) }
}

function describeTimeout({ details }: OperationResult, timeoutMs: number): string {
  const timeout = formatDuration(timeoutMs)
  const abortedAfterMs = details?.abortedAfterMs
  if (typeof abortedAfterMs !== 'number') return `no answer in ${timeout}`
  return `aborted after ${formatDuration(abortedAfterMs)}, to end within ${timeout}`
}

function mayHappen(command: DataCommand, isReadOnly: boolean): string {
  const left = mayStillHappenSuffix(typedNameOf(command))
  if (isReadOnly || left === '') return '; the value is not known'
  return command.name === 'mode-data' ? left : '; the write may still happen'
}

const WITHOUT_VALUE: readonly DataCommand['name'][] = ['put', 'del', 'cas', 'resolve']
