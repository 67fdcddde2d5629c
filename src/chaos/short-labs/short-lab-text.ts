/** Writes a short lab: some actions under a light load, a wait for one step, the fault, the repair, and the checks. */

import { actLine } from '../../lab/commands/action-command.ts'
import { formatDuration, formatOpsRate } from '../../util/units.ts'
import type { Round, RoundSpec } from '../rounds/round.ts'
import { generatedLab } from '../rounds/round-lab.ts'
import { shortLabLoad, USUAL_RATE } from '../rounds/round-load.ts'
import { servedWithin } from '../rounds/round-parts.ts'
import { actionRecoveryCommands, labSubject, RECOVERY_SECONDS, recoveryCommands, waitSeconds } from '../rounds/round-recovery.ts'
import type { ActArguments, ActionStep } from './action-steps.ts'
import type { Scenario } from './scenarios.ts'
import type { StepFault } from './step-faults.ts'

/** A step may come this many times as late as it did without other work on the machine, and this much later still. */
const STEP_PATIENCE = { factor: 2, extraMs: 3_000 }
/** The reason that a short lab gives if its step does not come. */
export const STEP_MISSED = 'the action did not reach this step'
/** A new load on sets would take new keys, so this one only slows down. Its last requests end during the wait. */
export const PAUSE_LOAD = ['load set rate=0.001/s', 'wait 500ms']

export interface ShortLab {
  readonly scenario: Scenario
  readonly step: ActionStep
  readonly fault: StepFault
}

export function shortLabTitle({ scenario, step, fault }: ShortLab): string {
  return `${scenarioName(scenario)}, at ${step.label}: ${fault.label}`
}

export function scenarioName({ action, beside }: Scenario): string {
  // Two overlaps of transfers differ only in their second nodes.
  const namesOther = action.transfers !== undefined && beside.length > 0
  return [action.call, ...beside].map(({ name, node, other }) => `${name} ${node}${namesOther ? `/${other}` : ''}`).join(' + ')
}

export function shortLabText(spec: RoundSpec, round: Round, lab: ShortLab): string {
  const { scenario, step, fault } = lab
  const { action, beside } = scenario
  const commands = [
    shortLabLoad(round),
    ...preparing('the system served too few requests before the action', loadIsServed(round)),
    ...(step.needsSilence ? PAUSE_LOAD : []),
    ...action.bindings.flatMap((binding) => preparing('the cluster has no leader with a follower', binding)),
    // Without this, a power cut might take what a server wrote at its first start.
    ...(fault.parts.some(({ kind }) => kind === 'powercut') ? ['disk all sync'] : []),
    ...slowLinks(action.delayMs),
    // The wait for a step sees what follows the start of the last action.
    ...beside.map(inBackground),
    ...upToStep(action.call, step),
    // A node that does not start again is judged at the end, when no fault is in force.
    ...fault.parts.map(({ command, startsNodes }) => (startsNodes ? withAnyAnswer(command) : command)),
    ...(step.needsSilence ? [`load set rate=${formatOpsRate(round.choices.rate ?? USUAL_RATE)}`] : []),
    `wait ${formatDuration(fault.holdMs)}`,
    withAnyAnswer('recover'),
    'await all',
    ...recoveryCommands(round),
    ...actionRecoveryCommands(round),
  ]
  return generatedLab(spec, () => ({ title: 'Chaos at a step of an action', heading: shortLabTitle(lab), commands }))
}

export function loadIsServed(round: Round): string {
  return `expect ${labSubject(round.mode, 'acked')} >= ${servedWithin(round, RECOVERY_SECONDS)} within ${waitSeconds(round)}s`
}

export function slowLinks(delayMs: number): string[] {
  return delayMs === 0 ? [] : [`link all | all delay=${formatDuration(delayMs)}`]
}

function upToStep(call: ActArguments, { command, afterMs }: ActionStep): string[] {
  if (command === null) return preparing(STEP_MISSED, actLine(call, call.key))
  const seconds = Math.ceil((STEP_PATIENCE.factor * afterMs + STEP_PATIENCE.extraMs) / 1000)
  return [inBackground(call), ...preparing(STEP_MISSED, `${command} within=${seconds}s`)]
}

/** An action that meets a fault may fail. */
function inBackground(call: ActArguments): string {
  return withAnyAnswer(`${actLine(call, call.key)} &`)
}

function preparing(reason: string, command: string): string[] {
  return [`# no verdict if this fails: ${reason}`, command]
}

function withAnyAnswer(command: string): string {
  return `${command}\n*`
}
