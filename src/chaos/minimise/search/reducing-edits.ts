/** The changes that make a script shorter or plainer. Each function lists alternatives, of which the search takes all that still fail. */

import { changesMembership, stopsProcesses } from '../../../lab/run/fault-pairing.ts'
import { endpointsOf, withOptions } from '../../../language/command-parts.ts'
import { isClient } from '../../../protocol/endpoint-ids.ts'
import type { Recording } from '../recording/recording.ts'
import { changeStep, mapSteps, type RemovedTime, type Script, type Step, startsLoad, stepsWithRole, without } from '../script.ts'
import type { Violation } from '../violation.ts'

export type Edits = (script: Script) => readonly Script[]

const SHORT_PAUSE_MS = 200
const REQUEST_OPTIONS = ['timeout', 'as', 'via']
/** With more requests, an option is removed from all or from none, to save replays. */
const MAX_SEPARATE_REQUESTS = 3
/** With more processes, a list of the others would be longer than `kill all`. */
const MAX_LISTED_PROCESSES = 3

export function removableSteps({ steps }: Script): Step[] {
  const sync = syncBeforePowerCut(steps)
  // A pause in the place of a `wait` might do in two replays, but not on another machine.
  return steps.filter((step) => !['repair', 'load', 'wait'].includes(step.role) && step.isPinned !== true && step !== sync)
}

/** Without this `disk S sync`, a power cut might take what the server wrote at its first start, which is another failure. */
function syncBeforePowerCut(steps: readonly Step[]): Step | undefined {
  const cutAt = steps.findIndex(({ command }) => command.name === 'powercut')
  return steps.findLast(({ role, command }, at) => at < cutAt && role === 'action' && command.name === 'disk')
}

/** Removes each run of `size` steps, as ddmin does: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002). */
export function removeChunks(size: number, time: RemovedTime): Edits {
  return (script) => {
    const steps = removableSteps(script).toReversed()
    return Array.from({ length: Math.ceil(steps.length / size) }, (_, at) => without(script, steps.slice(at * size, (at + 1) * size), time))
  }
}

/** A repair may go if no fault follows it, since the end of a lab repairs everything. So may the end of a load. */
export const removeLastRepairs: Edits = (script) => {
  const afterFaults = script.steps.slice(script.steps.findLastIndex(({ role }) => role === 'fault') + 1)
  const isRepair = ({ role, command }: Step): boolean => role === 'repair' && !changesMembership(command)
  const last = afterFaults.filter((step) => isRepair(step) || (step.role === 'load' && !startsLoad(step)))
  return allThenEach(last).map((removed) => without(script, removed))
}

/** Removes the load of a session whose typed requests may suffice, or else all that follows the start of the first load. */
export const removeLoad: Edits = (script) => {
  const load = stepsWithRole(script, 'load')
  // A server's crash at a step of an action often needs no request.
  const mayNeedNoLoad = stepsWithRole(script, 'request').length + stepsWithRole(script, 'wait').length > 0
  const choices = [mayNeedNoLoad ? load : [], load.slice(1)]
  return choices.filter(({ length }) => length > 0).map((removed) => without(script, removed))
}

/** Removes all short pauses, then the last pause, and then each other one. */
export const removePauses: Edits = (script) => {
  const paused = script.steps.filter(({ pauseMs }, at) => pauseMs > 0 && at > 0)
  const short = paused.filter(({ pauseMs }) => pauseMs < SHORT_PAUSE_MS)
  return [
    ...(short.length > 1 ? [mapSteps(script, (step) => (short.includes(step) ? { pauseMs: 0 } : {}))] : []),
    ...(script.tailMs > 0 ? [{ ...script, tailMs: 0 }] : []),
    ...paused.map((step) => changeStep(script, step, { pauseMs: 0 })),
  ]
}

/** Makes all requests plain at once, which saves several replays if it works. */
export const removeAllOptions: Edits = (script) => {
  const having = stepsWithRole(script, 'request').filter((step) => REQUEST_OPTIONS.some((option) => hasOption(step, option)))
  const plain = (step: Step): Step => REQUEST_OPTIONS.reduce(withoutOption, step)
  return having.length === 0 ? [] : [mapSteps(script, (step) => (having.includes(step) ? plain(step) : {}))]
}

/** Removes each option of the requests: from all, or else from each. */
export const removeOptions: Edits = (script) =>
  REQUEST_OPTIONS.flatMap((option) => {
    const having = stepsWithRole(script, 'request').filter((step) => hasOption(step, option))
    const choices = having.length > MAX_SEPARATE_REQUESTS ? [having] : allThenEach(having)
    return choices.map((chosen) => mapSteps(script, (step) => (chosen.includes(step) ? withoutOption(step, option) : {})))
  })

/** Running in the background counts as a part of `timeout`, since both keep a request from holding up the lab. */
function hasOption({ command, isBackground }: Step, option: string): boolean {
  return option in command.options || (option === 'timeout' && isBackground)
}

function withoutOption(step: Step, option: string): Step {
  const command = withOptions(step.command, { [option]: undefined })
  return { ...step, command, isBackground: step.isBackground && option !== 'timeout' }
}

/** Lets a fault that stopped several processes stop only one. */
export const spareProcesses: Edits = (script) =>
  stepsWithRole(script, 'fault').flatMap((step) => {
    const stopped = endpointsOf(step.command)
    if (!stopsProcesses(step.command) || stopped.length < 2) return []
    const choices = stopped.length > MAX_LISTED_PROCESSES ? stopped.filter((id) => id === step.leader) : stopped
    // `without` restricts the fault's repair too.
    return choices.map((id) => without(changeStep(script, step, { command: { ...step.command, sides: [[id]] } }), []))
  })

/** Resets the settings that a round of chaos draws at random: all, or else each draw. Those that stay are causes. */
export function resetDrawnSettings({ mode, settings }: Recording): Edits {
  const draws = mode.chaos?.(settings, Number(settings.nodes)).variations?.flat() ?? []
  const drawnNames = [...new Set(draws.flatMap(Object.keys))]
  return (script) => {
    const changed = drawnNames.filter((name) => name in script.settings)
    return allThenEach(changed).map((reset) => {
      const kept = Object.entries(script.settings).filter(([name]) => !reset.includes(name))
      return { ...script, settings: Object.fromEntries(kept) }
    })
  }
}

/** Narrows the load to the witness's kinds of operation, and to one key. The contention makes the failure more likely too. */
export function narrowLoad({ witness }: Violation): Edits {
  const kinds = ['get', ...witness.map(({ f }) => f)]
  return (script) => [...withMixOf(script, kinds), ...changeLoadOption(script, 'keys', () => '1')]
}

function withMixOf(script: Script, kinds: readonly string[]): Script[] {
  const load = script.steps.find(startsLoad)
  const weights = Object.entries(load?.mix ?? {})
  const kept = weights.filter(([f]) => kinds.includes(f))
  if (load === undefined || kept.length === weights.length || kept.every(([f]) => f === 'get')) return []
  const command = withOptions(load.command, { mix: kept.map(([f, weight]) => `${f}:${weight}`).join(',') })
  return [changeStep(script, load, { command, mix: Object.fromEntries(kept) })]
}

/** Halves the load's clients, unless a fault names one of them. */
export const halveClients: Edits = (script) => {
  if (stepsWithRole(script, 'fault').some(({ command }) => endpointsOf(command).some(isClient))) return []
  return changeLoadOption(script, 'clients', (clients) => (Number(clients) > 2 ? String(Math.ceil(Number(clients) / 2)) : clients))
}

function changeLoadOption(script: Script, name: string, change: (given: string) => string): Script[] {
  const load = script.steps.find(startsLoad)
  const given = load?.command.options[name]
  if (load === undefined || given === undefined || change(given) === given) return []
  return [changeStep(script, load, { command: withOptions(load.command, { [name]: change(given) }) })]
}

function allThenEach<Item>(items: readonly Item[]): (readonly Item[])[] {
  const each = items.map((item) => [item])
  return items.length > 1 ? [items, ...each] : each
}
