/** The changes that make a script's failure depend less on timing, or easier to read. They may make it longer. */
import { isFinalRead } from '../../../history/final-reads.ts'
import { changesMembership, isLasting } from '../../../lab/run/fault-pairing.ts'
import { commandParts, withOptions } from '../../../language/command-parts.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { formatDuration, parseDuration } from '../../../util/units.ts'
import { wordFor } from '../recording/recorded-requests.ts'
import { changeStep, hasLoad, mapSteps, pinnedStep, type Script, type Step, startsLoad, stepsWithRole, type Watch } from '../script.ts'
import { LINEARIZABLE, type Violation } from '../violation.ts'

/** How long a lab with a load waits for its violation. A corrected system needs all of this time to pass. */
const WATCH_MS = 30_000
/** The time between two strikes of a repeated fault, and after the last one, in which the system recovers. */
const RECOVERY_MS = 2_000
const FINAL_RECOVERY_MS = 5_000
const CHANCE_OPTIONS = ['loss', 'dup']
const DELAY_OPTIONS = ['delay', 'slow']
/** The arguments after the key, with which each kind of write becomes a lab's first. */
const FIRST_WRITES: Readonly<Record<string, readonly [name: string, value: string]>> = {
  put: ['put', 'first'],
  cas: ['put', 'first'],
  append: ['append', 'first;'],
  add: ['add', '1'],
}

/** Multiplies each pause, and rounds it up to a number that a person would type. */
export function withLongerPauses(script: Script, factor: number): Script {
  return { ...mapSteps(script, ({ pauseMs }) => ({ pauseMs: roundedUp(pauseMs * factor) })), tailMs: roundedUp(script.tailMs * factor) }
}

function roundedUp(ms: number): number {
  let unit = 10
  if (ms > 100) unit = 100
  if (ms > 1000) unit = 500
  return Math.ceil(ms / unit) * unit
}

/** Each script gives one fault, repair or request time to take effect. */
export function withAddedPause(script: Script, ms: number): Script[] {
  const followsOtherRole = (step: Step, at: number): boolean => at > 0 && step.pauseMs === 0 && script.steps[at - 1]?.role !== step.role
  return script.steps.filter(followsOtherRole).map((step) => changeStep(script, step, { pauseMs: ms }))
}

export function withRequestsToAnyNode(script: Script): Script {
  return mapSteps(script, ({ role, command }) => (role === 'request' ? { command: withOptions(command, { via: undefined }) } : {}))
}

/** A link that loses or duplicates every message acts the same in each run. */
export function withCertainFaults(script: Script): Script {
  return mapSteps(script, ({ role, command }) => {
    const certain = CHANCE_OPTIONS.filter((name) => name in command.options).map((name) => [name, '100%'])
    return role === 'fault' ? { command: withOptions(command, Object.fromEntries(certain)) } : {}
  })
}

/** Doubles the delays of links and disks, so that they exceed a timeout by a margin. */
export function withLongerDelays(script: Script): Script {
  return mapSteps(script, ({ role, command }) => {
    const delays = DELAY_OPTIONS.map((name) => [name, parseDuration(command.options[name] ?? '') ?? 0] as const)
    const doubled = delays.filter(([, ms]) => ms > 0).map(([name, ms]) => [name, formatDuration(roundedUp(2 * ms))])
    return role === 'fault' ? { command: withOptions(command, Object.fromEntries(doubled)) } : {}
  })
}

/** If only a read of the final checks shows the violation, that read becomes a command, so that the lab's reader sees it. */
export function withLastRead(script: Script, { check, witness }: Violation): Script[] {
  const read = witness.findLast((event) => isFinalRead(event) && event.f === 'get')
  if (read?.key == null || hasLoad(script)) return []
  const get = pinnedStep('request', commandParts('get', { words: [wordFor(read.key)] }))
  const afterRecovery = [{ ...pinnedStep('action', commandParts('recover')), pauseMs: script.tailMs }, get]
  // Only for linearizability can a replay confirm that this read is the one. Otherwise it is made when the final checks make theirs.
  const endings = check === LINEARIZABLE ? [[{ ...get, pauseMs: script.tailMs }], afterRecovery] : [afterRecovery]
  const { steps } = mapSteps(script, () => ({ isPinned: false }))
  return endings.map((ending) => ({ ...script, steps: [...steps, ...ending], tailMs: 0 }))
}

/** Adds a write before the first fault, if there is none. Without it a corrected system, which refuses the others, may get no verdict. */
export function withFirstWrite(script: Script, { operations }: Mode): Script[] {
  const requests = stepsWithRole(script, 'request')
  const write = requests.find(({ command }) => Object.hasOwn(FIRST_WRITES, command.name))
  const firstFault = script.steps.findIndex(({ role }) => role === 'fault')
  const isMissing =
    write === undefined ? requests.length === 0 && operations.includes('put') : firstFault >= 0 && script.steps.indexOf(write) > firstFault
  if (!isMissing || hasLoad(script)) return []
  const [name = '', value = ''] = FIRST_WRITES[write?.command.name ?? 'put'] ?? []
  const first = pinnedStep('request', commandParts(name, { words: [write?.command.words[0] ?? 'k1', value] }))
  return [{ ...script, steps: [first, ...script.steps] }]
}

/** Lets the load run until the check is violated. If the script has one fault and nothing else, that fault is repeated meanwhile. */
export function withWatch(script: Script, check: string): Script[] {
  const load = script.steps.find(startsLoad)
  if (load === undefined) return []
  const watch = { check, limitMs: WATCH_MS }
  const others = script.steps.filter(({ role }) => role !== 'load')
  const [fault, repair, ...further] = others
  const once = { ...script, steps: script.steps.filter((step) => step.role !== 'load' || step === load), watch }
  const isOnlyFault = fault?.role === 'fault' && (repair === undefined || repair.role === 'repair') && further.length === 0
  if (!isOnlyFault || !isLasting(fault.command) || changesMembership(fault.command)) return [once]
  const repetition = repetitionOf(repair?.pauseMs ?? script.tailMs)
  return [{ ...script, steps: [load, { ...fault, pauseMs: 0 }], watch: { ...watch, repetition } }, once]
}

function repetitionOf(faultMs: number): NonNullable<Watch['repetition']> {
  const forMs = roundedUp(Math.max(1, faultMs))
  const everyMs = roundedUp(forMs + RECOVERY_MS)
  return { everyMs, forMs, times: Math.max(1, Math.floor((WATCH_MS - FINAL_RECOVERY_MS - forMs) / everyMs)) }
}
