/** Executes `step`, `pending` and `drop`, in the words of the step debugger. */

import type { StepCommand } from '../../../language/command-ast.ts'
import { builtInName } from '../../../language/commands/command-table.ts'
import { messageLabel, readableBody } from '../../../protocol/message-display.ts'
import { messagesOfDatagram } from '../../../runtime/node/wire/datagram-summary.ts'
import { toShownData } from '../../../sim/schedule/shown-data.ts'
import { formatNamedMessage } from '../../../user-protocol/step-text.ts'
import { escapeControls } from '../../../util/control-characters.ts'
import { plural } from '../../../util/plural.ts'
import type { CommandScope } from '../../context/command-context.ts'
import { type CommandOutcome, ok, Refusal, report } from '../../run/command-outcome.ts'
import type { Run } from '../../run/run.ts'
import type { PendingMessage } from '../../run/sampling/pending-messages.ts'
import { faultRecord } from '../faults/fault-records.ts'
import { MAX_STEP_MS, type StepResult, settle, stepTime } from './time-stepper.ts'

/** The key in `Run.turns` that makes these commands run one after the other. */
const TURN = 'lab time'

export function executeStepCommand(scope: CommandScope, command: StepCommand): Promise<CommandOutcome> {
  const { run } = scope
  const wasStopped = run.clock.isStopping
  return run.turns.runExclusive([TURN], async () => {
    if (scope.signal.aborted || run.ending.aborted) throw new Refusal('the command was cancelled')
    if (command.name === 'step') {
      if (wasStopped && !run.clock.isStopping) throw new Refusal('the step did not run, because another command resumed time first')
      return executeStep(scope, command.count)
    }
    if (run.clock.speed === 1)
      throw new Refusal(`this command does not work at normal speed. To stop time, type: ${builtInName(run.mode, 'speed')} 0`)
    await settle(run)
    if (command.name === 'drop') return executeDrop(run, command.numbers)
    const { which } = command
    const lines = typeof which === 'number' ? detailLines(run, findMessage(run, which)) : listLines(run, which === 'all')
    return report(lines.map(escapeControls))
  })
}

async function executeStep(scope: CommandScope, count: number): Promise<CommandOutcome> {
  const { run, signal } = scope
  if (run.clock.speed !== 0 || !run.clock.isStopping) await run.setSpeed(0)
  const lines: string[] = []
  while (lines.length < count) {
    const step = await stepTime(scope)
    lines.push(escapeControls(formatStep(step)))
    if (step.elapsedMs >= MAX_STEP_MS || step.busy.length > 0 || signal.aborted || !run.clock.isStopping) break
  }
  await run.refresh()
  run.sceneTracker.sampleNow()
  return report(lines)
}

function formatStep({ elapsedMs, timers, changes, hasEndedOperation, busy }: StepResult): string {
  const parts = timers.map(({ id, name }) => `${id}'s ${name === null ? '' : `${name} `}timer fires`)
  const groups = new Map<string, PendingMessage[]>()
  const hasDelivery = changes.some(({ kind }) => kind === 'arrived')
  for (const { kind, message } of changes) {
    // The picture and `pending` show the replies to a delivery. Naming them too would not fit a line.
    if (kind === 'sent' && hasDelivery) continue
    const { from, label } = message
    const text = { sent: `${from} sends ${label} to`, arrived: `${label} arrives at`, lost: `${label} is lost on its way to` }[kind]
    groups.set(text, [...(groups.get(text) ?? []), message])
  }
  for (const [text, messages] of groups) parts.push(`${text} ${formatReceivers(messages)}`)
  parts.push(...busy.map((id) => `${id} is still busy`))
  if (parts.length === 0) parts.push(hasEndedOperation ? "a client's operation ends" : 'only routine messages and timers')
  return `+${formatMs(elapsedMs)}: ${parts.join('; ')}`
}

/** Formats the receivers with the numbers of their messages: `n1 (#6 #7), n2 (#8)`. */
function formatReceivers(messages: readonly PendingMessage[]): string {
  const receivers = [...new Set(messages.map(({ to }) => to))].map((id) => {
    const numbers = messages.flatMap(({ to, number }) => (to === id && number !== null ? `#${number}` : []))
    return `${id} (${numbers.length === 0 ? 'lost' : numbers.join(' ')})`
  })
  return receivers.join(', ')
}

async function executeDrop(run: Run, numbers: readonly number[]): Promise<CommandOutcome> {
  const messages = [...new Set(numbers)].map((number) => findMessage(run, number))
  const results: string[] = []
  let hasDropped = false
  for (const message of messages) {
    const { id, number } = message
    const [first, ...others] = contentsOf(run, message)
    const name = `${headOf(message)}: ${first?.type}${others.length > 0 ? `+${others.length}` : ''}`
    const isDropped = (await run.driver.dropInFlight?.(id)) === true
    if (isDropped) run.recordFault(faultRecord('drop', [], name))
    results.push(isDropped ? `the network loses ${name}` : `#${number} has already arrived`)
    hasDropped ||= isDropped
  }
  await run.sceneTracker.departures.poll()
  if (!hasDropped) throw new Refusal(results.join('; '))
  run.injected.undoStack.push({ text: `drop ${numbers.join(' ')}`, whyIrreversible: 'a lost message cannot be restored' })
  return ok(results.join('; '))
}

function findMessage(run: Run, number: number): PendingMessage {
  const message = run.sceneTracker.departures.pending.numbered().find((each) => each.number === number)
  if (message === undefined)
    throw new Refusal(`message #${number} is not pending. To list the pending messages, type ${builtInName(run.mode, 'pending')}`)
  return message
}

function listLines(run: Run, all: boolean): string[] {
  const { pending } = run.sceneTracker.departures
  if (all) run.sceneTracker.departures.numberAll()
  const listed = pending.numbered()
  const more = pending.size - listed.length
  const hint = more > 0 ? `; ${builtInName(run.mode, 'pending')} all lists ${more} more (routine, or to a dead node)` : ''
  const lines = listed.map((message) => `  ${headOf(message)}: ${contentsOf(run, message).map(formatNamedMessage).join(' + ')}`)
  return [`${plural(listed.length, 'pending message')}${hint}`, ...lines]
}

function detailLines(run: Run, message: PendingMessage): string[] {
  const leftMs = message.dueMs - run.clock.nowMs()
  return [
    `${headOf(message)}, ${leftMs > 0 ? `due in ${formatMs(leftMs)}` : 'held by its link'}`,
    ...contentsOf(run, message).map(({ type, body }) => `  ${type} ${JSON.stringify(body)}`),
  ]
}

/** Decodes the messages of a datagram. Routine ones come last, since they share it only by chance. */
function contentsOf({ mode }: Run, { bytes, label, routineAt }: PendingMessage): { type: string; body: unknown }[] {
  const undecoded = [{ type: label, body: { bytes: bytes.length } }]
  try {
    const messages = messagesOfDatagram(bytes, Number.POSITIVE_INFINITY)
    if (messages.length === 0) return undecoded
    const contents = messages.map((each) => ({ type: messageLabel(mode, each.type), body: toShownData(readableBody(mode, each)) }))
    return [...contents.filter((_, at) => !routineAt.includes(at)), ...contents.filter((_, at) => routineAt.includes(at))]
  } catch {
    // A link may have corrupted the bytes that the mode decodes.
    return undecoded
  }
}

function headOf({ number, from, to }: PendingMessage): string {
  return `#${number} ${from} to ${to}`
}

function formatMs(ms: number): string {
  return `${Number(ms.toFixed(ms < 10 ? 1 : 0))} ms`
}
