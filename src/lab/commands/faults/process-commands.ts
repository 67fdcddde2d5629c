/** Executes `kill`, `restart`, `sleep`, `wake`, `powercut` and `wipe` on node processes. */

import { appIds } from '../../../application/app-spec.ts'
import type { UnsyncedLoss } from '../../../cluster/disk-faults.ts'
import type { ProcessCommand } from '../../../language/command-ast.ts'
import type { CommandTraits } from '../../../language/command-effect.ts'
import { compareIds } from '../../../protocol/endpoint-ids.ts'
import { leaderLabelsOf } from '../../../protocol/leader-labels.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeView } from '../../../protocol/mode.ts'
import { plural } from '../../../util/plural.ts'
import { type CommandScope, endingHint, type ResolvedSet, rememberLastTargets, resolveProcesses } from '../../context/command-context.ts'
import { noteOnce, withReportedNote } from '../../context/reported-note.ts'
import { type CommandOutcome, ok, Refusal } from '../../run/command-outcome.ts'
import { faultRecord } from './fault-records.ts'
import { describeSignals, refuseAppCopies, stopGracefully, withStopNote } from './graceful-stop.ts'
import { restartInTurn } from './rolling-restart.ts'
import { recordForUndo, recordNodeFault } from './undo-command.ts'

type State = NodeView['state']

const NO_LOSS_NOTE =
  'the power cut found no unsynced data, as is usual if each write is synced. Otherwise, cut the power while a load writes'

const APPLICABLE_STATES: Readonly<Record<ProcessCommand['name'], readonly State[]>> = {
  kill: ['live', 'asleep'],
  sleep: ['live'],
  wake: ['asleep'],
  restart: ['live', 'asleep', 'dead'],
  powercut: ['live', 'asleep'],
  wipe: ['live', 'asleep', 'dead'],
}

export async function executeProcess(scope: CommandScope, command: ProcessCommand & CommandTraits): Promise<CommandOutcome> {
  const resolved = await resolveProcesses(scope, command.nodes)
  if ('graceful' in command) refuseAppCopies(resolved.ids)
  if ('rolling' in command) {
    const { targets, skipped } = selectTargets(scope, command, resolved)
    return restartInTurn(scope, command, targets, describeSkipped(skipped))
  }
  // Check the node states under the lock, so that two concurrent commands cannot both claim the same transition.
  const execute = () => scope.run.turns.runExclusive(resolved.ids, () => perform(scope, command, resolved))
  const workload = scope.run.mode.data?.http
  const stopsCopy = !['sleep', 'wake'].includes(command.name) && resolved.ids.some((id) => workload?.copies?.includes(id))
  if (workload === undefined || !stopsCopy) return execute()
  return (await import('../../application/read-recovery.ts')).stopAfterJudgingRead(scope, workload, resolved.ids, execute)
}

async function perform(scope: CommandScope, command: ProcessCommand & CommandTraits, resolved: ResolvedSet): Promise<CommandOutcome> {
  const { run } = scope
  const { targets, skipped } = selectTargets(scope, command, resolved)
  if ('isDeployment' in command) return deploy(scope, targets)
  const whyNoPowerCut = command.name === 'powercut' && run.mode.driver !== undefined ? await run.cluster.whyNoPowerCut() : null
  if (whyNoPowerCut !== null) throw new Refusal(`powercut does not work here: ${whyNoPowerCut}`)
  const names = targets.join(' ')
  const who = targets.map((id) => describeNode(scope, id)).join(' ')
  const before = new Map(targets.map((id) => [id, run.cluster.stateTokenOf(id)]))
  const graceful = 'graceful' in command ? command.graceful : undefined
  const stops = graceful === undefined ? [] : await stopGracefully(scope, targets, graceful)
  const lossText = await apply(scope, command, targets)
  // Record the fault only after it has taken effect, so that the history never shows a fault before it happened.
  run.recordFault(faultRecord(command.name, targets))
  if (command.effect === 'fault') {
    rememberLastTargets(scope, targets)
    recordReversal(scope, command, before)
  }
  const text = `${actionText(scope, command, who)}${describeSignals(stops)}${lossText}${describeSkipped(skipped)}`
  const outcome = withStopNote(scope, ok(`${text}${undoHint(scope, command, names)}`), stops)
  const message = command.name === 'sleep' && scope.timeLimit === undefined ? numberAsNodeNote(command.nodes.text, targets) : null
  return message === null ? outcome : withReportedNote(scope, outcome, { code: 'sleep-number', message })
}

function describeSkipped(skipped: readonly string[]): string {
  return skipped.length === 0 ? '' : `; skipped ${skipped.join(', ')}`
}

async function deploy(scope: CommandScope, targets: readonly EndpointId[]): Promise<CommandOutcome> {
  const { run, signal } = scope
  const { read, isApplication = false } = run.mode.data?.http ?? {}
  if (!isApplication || targets.some((id) => !appIds(run.settings).includes(id)))
    throw new Refusal('as=deployment needs the copies of an application with a write request, as in "restart apps as=deployment"')
  const names = targets.join(' ')
  // An application has this line if it cannot be restarted, for example because its start empties the tables.
  if (read?.needsRestart === false && !('command' in read.source)) {
    const message = `the start of ${names} was not tested. To test it, remove "restart: false" under "read:"`
    return withReportedNote(scope, ok(`left ${names} running`), { code: 'not-restarted', message })
  }
  await run.application.supervisor.deploy(targets, signal)
  return ok(`deployed ${names}`)
}

/** Returns a note for a `sleep` whose last word may have been meant as seconds, as in `sleep 5` and `sleep n2 5`. */
function numberAsNodeNote(typed: string, targets: readonly EndpointId[]): string | null {
  const words = typed.split(/\s+/)
  const number = words.pop() ?? ''
  // In `sleep 1 2`, all nodes are written as numbers.
  if (!/^\d+$/.test(number) || words.some((word) => /^\d|,$/.test(word))) return null
  const names = targets.join(' ')
  if (words.length === 0)
    return `"sleep ${number}" freezes the node ${names}. To wait, write "wait ${number}s". If you mean the node, write "sleep ${names}"`
  const timed = `sleep ${words.join(' ')} for=${number}s`
  return `this froze ${plural(targets.length, 'node')}, because ${number} means n${number}. For ${number} seconds, type "wake ${names}" and then "${timed}"`
}

function recordReversal(scope: CommandScope, { name }: ProcessCommand, before: ReadonlyMap<EndpointId, string | null>): void {
  const { run, session } = scope
  const { text } = faultRecord(name, [...before.keys()])
  if (name === 'wipe') {
    recordForUndo(scope, { text, whyIrreversible: 'the data is deleted, so the node can restart only with an empty disk' })
    return
  }
  const inverse = name === 'sleep' ? 'wake' : 'restart'
  recordNodeFault(scope, {
    text,
    name: 'process',
    before,
    read: (id) => run.cluster.stateTokenOf(id),
    async reverse(previous) {
      const repair = faultRecord(inverse, [...previous.keys()])
      // Existing labs rely on the end of `sleep for=` not counting as a `wake`.
      if (name !== 'sleep' || scope.timeLimit === undefined) session.noteUsed(inverse)
      await run.cluster[inverse](repair.nodes)
      run.recordFault(repair)
      const loss = name === 'powercut' ? '; any unsynced writes stay lost' : ''
      return { text: `${PAST_TENSE[inverse]} ${repair.nodes.join(' ')}${loss}`, command: repair.text }
    },
  })
}

/** Applies the command to the nodes. Returns a description of the data lost by `powercut`, or else an empty string. */
async function apply(scope: CommandScope, command: ProcessCommand, targets: readonly EndpointId[]): Promise<string> {
  const { cluster, observer, health } = scope.run
  switch (command.name) {
    case 'restart':
      // A restart can be over between two periodic evaluations.
      await cluster.restart(targets, async () => health.onProcessStopped())
      return ''
    case 'kill':
    case 'sleep':
    case 'wake':
      await cluster[command.name](targets)
      return ''
    case 'powercut':
      return cutPower(scope, targets, command.loss)
    case 'wipe':
      await cluster.wipe(targets, { amnesiac: command.amnesiac })
      for (const id of targets) observer?.onWipe?.(id)
      return ''
  }
}

async function cutPower(scope: CommandScope, targets: readonly EndpointId[], loss: UnsyncedLoss): Promise<string> {
  const { run, author } = scope
  const losses = await run.cluster.powerCut(targets, loss)
  const lost = losses.reduce((sum, { lostBytes }) => sum + lostBytes, 0)
  const written = losses.reduce((sum, { writtenBytes = 0 }) => sum + writtenBytes, 0)
  if (run.mode.driver === undefined) return lost === 0 ? ', nothing was lost' : `, lost ${lost} of ${written} bytes written`
  if (lost === 0) noteOnce(scope, { code: 'nothing-unsynced', message: NO_LOSS_NOTE })
  if (author === 'chaos' && lost === 0) run.events.emit('chaos', undefined, { idle: 'powercut' })
  return lost === 0 ? ', nothing was lost' : `, lost ${plural(lost, 'byte')} that had not reached the disk`
}

const PAST_TENSE: Readonly<Record<ProcessCommand['name'], string>> = {
  kill: 'killed',
  restart: 'restarted',
  sleep: 'put to sleep',
  wake: 'woke',
  powercut: 'cut the power of',
  wipe: 'wiped',
}

function actionText({ timeLimit }: CommandScope, command: ProcessCommand, who: string): string {
  if (command.name === 'sleep' && timeLimit !== undefined) return `put ${who} to sleep for ${timeLimit.ms / 1000} s`
  if (command.name === 'wipe' && command.amnesiac) return `wiped ${who}; it forgot its votes but will vote again (unsafe on purpose)`
  if (command.name === 'kill' && command.graceful !== undefined) return `stopped ${who}`
  return `${PAST_TENSE[command.name]} ${who}`
}

function undoHint(scope: CommandScope, command: ProcessCommand, names: string): string {
  switch (command.name) {
    case 'kill':
    case 'powercut':
      return `; ${endingHint(scope, `restart ${names}`)}`
    case 'wipe':
      return '; the data are gone; restart starts it empty'
    case 'sleep':
      return scope.timeLimit === undefined ? `; undo: wake ${names}` : ''
    case 'restart':
    case 'wake':
      return ''
  }
}

function selectTargets(
  scope: CommandScope,
  command: ProcessCommand,
  resolved: ResolvedSet,
): { readonly targets: readonly EndpointId[]; readonly skipped: readonly string[] } {
  const { run } = scope
  const states = new Map(run.processViews().map((view) => [view.id, view.state]))
  const gone = resolved.exact.find((id) => !states.has(id))
  // The node left the cluster while this command waited for the node's lock.
  if (gone !== undefined) throw new Refusal(`${gone} is no longer in the cluster; the nodes are ${run.cluster.ids.join(' ')}`)
  const applicable: readonly State[] = 'rolling' in command ? ['live', 'asleep'] : APPLICABLE_STATES[command.name]
  const isApplicable = (id: EndpointId): boolean => states.has(id) && applicable.includes(effectiveState(states.get(id)))
  const wrong = resolved.exact.find((id) => !isApplicable(id))
  if (wrong !== undefined) throw new Refusal(`${wrong} is ${states.get(wrong)}${refusalHint(command.name, states.get(wrong))}`)
  const targets = resolved.ids.filter(isApplicable)
  const skipped = resolved.ids.filter((id) => !isApplicable(id)).map((id) => `${id} (${states.get(id) ?? 'gone'})`)
  if (targets.length === 0) throw new Refusal(`nothing to ${command.name}: ${skipped.join(', ')}`)
  return { targets: [...targets].sort(compareIds), skipped }
}

function effectiveState(state: State | undefined): State {
  return state === 'restarting' ? 'live' : (state ?? 'dead')
}

function refusalHint(name: ProcessCommand['name'], state: State | undefined): string {
  if (state === 'dead' && name !== 'wake') return '; restart it first'
  if (state === 'asleep' && name === 'sleep') return ' already'
  if (state === 'dead' && name === 'wake') return ', not asleep; try restart'
  return ''
}

function describeNode({ run }: CommandScope, id: EndpointId): string {
  const { leader, term } = run.summary()
  const labels = leaderLabelsOf(run.mode)
  return id === leader && term !== null ? `${id} (${labels.lead}, ${labels.term} ${term})` : id
}
