/** Executes the scheduling commands `wait`, `at`, `after`, `every` and `await`, and `speed`. */

import { formatAnswer } from '../../language/answers/answer-format.ts'
import type { ParsedCommand, TimeCommand } from '../../language/command-ast.ts'
import { answerFormatOf, isClientCommand } from '../../language/command-classification.ts'
import { hasEffect } from '../../language/command-effect.ts'
import { builtInName } from '../../language/commands/command-table.ts'
import { messageOf } from '../../util/error-message.ts'
import { LinkedAbortSignal } from '../../util/io/linked-abort-signal.ts'
import { formatSpeed } from '../../util/lab-time.ts'
import { changeKindOf, scheduleChange } from '../context/changes.ts'
import type { CommandScope } from '../context/command-context.ts'
import type { Repetition } from '../run/clients/request-log.ts'
import { type CommandOutcome, fail, ok, refused, value } from '../run/command-outcome.ts'
import type { Run } from '../run/run.ts'
import type { BackgroundTask } from '../session/background-work.ts'
import { clientOfCommand } from './transactions/open-transactions.ts'

type AfterCommand = Extract<TimeCommand, { name: 'at' | 'after' }> & Pick<ParsedCommand, 'text'>
type EveryCommand = Extract<TimeCommand, { name: 'every' }> & Pick<ParsedCommand, 'text'>

export type NestedCommandRunner = (command: ParsedCommand, signal: AbortSignal) => Promise<CommandOutcome>

export async function executeTime(
  scope: CommandScope,
  command: TimeCommand & Pick<ParsedCommand, 'text'>,
  runInner: NestedCommandRunner,
): Promise<CommandOutcome> {
  const { run, session, signal } = scope
  switch (command.name) {
    case 'wait':
      await run.clock.delay(command.ms, signal)
      return ok()
    case 'at': {
      const lateMs = (run.clock.nowNs() - session.blockNs) / 1e6 - command.ms
      if (lateMs > LATE_TOLERANCE_MS)
        run.events.emit('late', undefined, { command: command.command.text, commandId: scope.commandId, lateMs })
      const progress = session.background.begin({ kind: kindOf(command.command), text: command.text, line: scope.line })
      // A `reset` cancels the wait, so the command never runs on the new cluster.
      using linkedSignal = new LinkedAbortSignal(signal, run.ending)
      const unschedule = announce(scope, command.text, command.command)
      await run.clock.delay(Math.max(0, -lateMs), linkedSignal.signal)
      unschedule()
      progress.closed()
      if (linkedSignal.signal.aborted) return neverStarted(command.command)
      // From here on, the caller gets the command's answer.
      progress.attempted()
      return runInner(command.command, signal)
    }
    case 'after':
      void track(scope, command, runInner, (runner) => after(scope, command, runner))
      return ok(`in ${command.ms / 1000} s: ${command.command.text}`)
    case 'every':
      void track(scope, command, runInner, (runner) => repeat(scope, command, runner))
      return ok(`every ${command.ms / 1000} s: ${command.command.text}; undo: every stop`)
    case 'speed':
      return executeSpeed(run, command.speed)
    case 'every-stop':
      return ok(`stopped ${session.stopRepeating()}`)
    case 'await': {
      const waited = [...session.pending].filter(({ client }) => command.client === null || client === command.client)
      await Promise.allSettled(waited.map(({ work }) => work))
      return ok()
    }
  }
}

async function executeSpeed(run: Run, speed: number | null): Promise<CommandOutcome> {
  if (speed === null) return value(formatSpeed(run.clock.speed))
  try {
    await run.setSpeed(speed)
  } catch (error) {
    return refused(`cannot change the speed from ${formatSpeed(run.clock.speed)}: ${messageOf(error)}`)
  }
  if (speed === 0) return ok(`time is stopped; next event: ${builtInName(run.mode, 'step')}; resume: ${builtInName(run.mode, 'speed')} 1`)
  return ok(
    speed === 1 ? 'normal speed' : `slow motion: one second of the lab takes ${Number((1 / speed).toPrecision(4))} s; undo: speed 1`,
  )
}

const LATE_TOLERANCE_MS = 50

function neverStarted(command: ParsedCommand): CommandOutcome {
  return refused(`${command.text} never began`)
}

function kindOf(command: ParsedCommand): BackgroundTask['kind'] {
  if (makesFaults(command) || command.name === 'restart') return 'fault'
  if (hasEffect(command, 'repair', 'reset')) return 'repair'
  return isClientCommand(command) ? 'operation' : 'command'
}

/** Registers a scheduled command as background work. `schedule` gets a runner that reports each attempt. */
async function track(
  { run, session, line }: CommandScope,
  scheduling: AfterCommand | EveryCommand,
  runInner: NestedCommandRunner,
  schedule: (runner: NestedCommandRunner) => Promise<void>,
): Promise<void> {
  const { text, command } = scheduling
  const isRepeated = scheduling.name === 'every'
  const times = isRepeated ? scheduling.times : null
  const kind = kindOf(command)
  const progress = session.background.begin({ kind, text, line, isRepeated, ...(kind === 'fault' && times !== null && { times }) })
  await schedule(async (inner, signal) => {
    progress.attempted()
    const fromNs = run.clock.nowNs()
    try {
      const outcome = await runInner(inner, signal)
      progress.ended(outcome, signal.aborted ? undefined : { fromNs, toNs: run.clock.nowNs() })
      return outcome
    } catch (error) {
      progress.ended(fail('error', messageOf(error)))
      throw error
    }
  })
  progress.closed()
}

/**
 * Schedules the command to run once after `ms`, even if its lab block has ended by then. `reset` cancels the command, and `recover` cancels
 * it if it injects a fault.
 */
async function after(scope: CommandScope, { ms, command, text }: AfterCommand, runInner: NestedCommandRunner): Promise<void> {
  const { run, session } = scope
  const fault = makesFaults(command) ? session.schedule('fault') : null
  using linkedSignal = new LinkedAbortSignal(run.ending, fault?.signal)
  const unschedule = announce(scope, text, command)
  // Like `for=`, a scheduled repair or end of the load limits the time for the commands that follow.
  if (hasEffect(command, 'repair', 'load', 'chaos')) run.injected.timers.set(command, { text, endNs: run.clock.nowNs() + ms * 1e6 })
  await run.clock.delay(ms, linkedSignal.signal)
  run.injected.timers.delete(command)
  unschedule()
  if (!linkedSignal.signal.aborted) await runAndReport(scope, command, linkedSignal.signal, runInner)
  if (fault !== null) session.endSchedule(fault)
}

/** Enters a scheduled command into the run's changes, if it is one. Call the returned function when its time has come. */
function announce(scope: CommandScope, text: string, command: ParsedCommand): () => void {
  const restartsLive = command.name === 'restart' && scope.run.processViews().every(({ state }) => state === 'live')
  const kind = makesFaults(command) || restartsLive ? 'fault' : changeKindOf(scope.run, command)
  return kind === null ? () => {} : scheduleChange(scope, kind, text)
}

function makesFaults(command: ParsedCommand): boolean {
  return command.effect === 'fault' || (command.name === 'chaos' && command.change.kind === 'start')
}

async function repeat(scope: CommandScope, { ms, times, command, text }: EveryCommand, runInner: NestedCommandRunner): Promise<void> {
  const { run, session } = scope
  const controller = session.schedule('every')
  const { signal } = controller
  const unschedule = announce(scope, text, command)
  // The times come from the results, since reading a simulated clock changes the run.
  const client = isClientCommand(command) ? clientOfCommand(run, command) : undefined
  let repetition: Repetition | undefined
  for (let round = 0; !signal.aborted && (times === null || round < times); round++) {
    await run.clock.delay(ms, signal)
    unschedule()
    if (!signal.aborted) await runAndReport(scope, command, signal, runInner)
    const first = round === 0 && client !== undefined && !signal.aborted ? run.record.requests.lastEndedOf(client) : undefined
    if (client === undefined || first === undefined) continue
    repetition = { client, fromNs: first.startNs }
    run.record.requests.repetitions.push(repetition)
  }
  if (repetition !== undefined) repetition.toNs = run.record.requests.lastEndedOf(repetition.client)?.endNs ?? repetition.fromNs
  session.endSchedule(controller)
}

/** Runs a scheduled command and reports its outcome as an event, since no caller awaits it. */
export async function runAndReport(
  { run }: CommandScope,
  command: ParsedCommand,
  signal: AbortSignal,
  runInner: NestedCommandRunner,
): Promise<void> {
  const sinceNs = run.clock.nowNs()
  run.credentials.addFromCommand(command.text)
  try {
    const done = await runInner(command, signal)
    const answer = formatAnswer({ ...done, ms: 0 }, answerFormatOf(command)).join('\n')
    run.events.emit('scheduled', `${command.text}: ${answer}`, { status: done.status, command: command.text, sinceNs })
  } catch (error) {
    run.events.emit('note', `${command.text}: ${messageOf(error)}`)
  }
}
