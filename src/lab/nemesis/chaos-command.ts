/** Executes `chaos`, which starts and stops the injection of faults in the background. */

import type { ParsedCommand } from '../../language/command-ast.ts'
import { allowedChaosFaults } from '../../language/commands/refused-faults.ts'
import type { AutoFaultOptions, FaultKind } from '../../protocol/mode-chaos.ts'
import { seededRandom } from '../../protocol/random.ts'
import { plural } from '../../util/plural.ts'
import { scheduleChange } from '../context/changes.ts'
import { clusterSize } from '../context/cluster-roles.ts'
import { type CommandScope, endingHint } from '../context/command-context.ts'
import { type CommandOutcome, fail, ok, Refusal, refused } from '../run/command-outcome.ts'
import type { ActiveChaos } from '../run/injected-faults.ts'
import type { Run } from '../run/run.ts'
import { systemLimitsOf } from './auto/system-limits.ts'
import { type ChaosOptions, isFaultPossible } from './chaos-planner.ts'
import { type ChaosLineExecutor, type ChaosLoop, ChaosRunner } from './chaos-runner.ts'
import { injectListedFaults } from './listed-faults.ts'

export async function executeChaos(
  scope: CommandScope,
  command: Extract<ParsedCommand, { name: 'chaos' }>,
  executeLine: ChaosLineExecutor,
): Promise<CommandOutcome> {
  const { run } = scope
  const { change } = command
  if (change.kind === 'stop') {
    const { chaos } = run.injected
    if (chaos === null) throw new Refusal('chaos is not running')
    await run.injected.stopChaos()
    return chaosStopOutcome(chaos)
  }
  const loop = change.faults === 'auto' ? await autoFaultLoop(scope, change) : listedFaultLoop(run, change)
  if (run.injected.chaos !== null) throw new Refusal('chaos is already running. To end it, type "chaos stop"')
  const progress = scope.session.background.begin({ kind: 'chaos', text: command.text, line: scope.line })
  const unschedule = scheduleChange(scope, 'fault', command.text)
  const executeAndNote: ChaosLineExecutor = async (line) => {
    const answer = await executeLine(line)
    if (answer.ok) unschedule()
    progress.ended(answer.ok ? ok() : refused(`${line}: ${answer.text}`))
    return answer
  }
  const runner = run.injected.startChaos((number) => new ChaosRunner(run, number, loop, executeAndNote))
  runner.stopping.addEventListener('abort', unschedule)
  scope.timeLimit?.begun.push({ isRunning: () => run.injected.chaos === runner, stop: stopCommand('chaos') })
  if (change.faults === 'auto') return autoStartOutcome(scope)
  return ok(`a fault every ${change.everyMs / 1000} s, each for ${change.holdMs / 1000} s; ${endingHint(scope, 'chaos stop')}`)
}

export function stopCommand(name: 'chaos' | 'load'): ParsedCommand {
  return { name, effect: name, change: { kind: 'stop' }, text: `${name} stop`, background: false }
}

function autoStartOutcome(scope: CommandScope): CommandOutcome {
  const { mode, settings, cluster, options, record } = scope.run
  const started = ok(`aimed faults, with calm periods between them; ${endingHint(scope, 'chaos stop')}`)
  const given = [...options.given, ...record.settingChanges].map(({ name }) => name)
  const needed = Object.entries(mode.chaos?.(settings, cluster.ids.length).neededSettings ?? {})
  const missing = needed.flatMap(([name, value]) => (given.includes(name) ? [] : `${name}=${value}`))
  return missing.length === 0
    ? started
    : { ...started, note: `${mode.name} is meant to survive these faults only with ${missing.join(' ')}` }
}

async function autoFaultLoop({ run, session }: CommandScope, options: AutoFaultOptions): Promise<ChaosLoop> {
  const { injectAutoFaults } = await import('./auto/planner.ts')
  const { mode, settings, cluster } = run
  const implied: readonly FaultKind[] = options.victims === 'majority' ? ['partition'] : []
  const named = [...(options.kinds ?? []), ...(options.alongside ?? []), ...implied]
  const { excluded } = systemLimitsOf(mode, settings, clusterSize(run), named)
  const unfit = named.find((kind) => excluded[kind] !== undefined)
  if (unfit !== undefined) throw new Refusal(`chaos cannot use the kind "${unfit}" here: ${excluded[unfit]}`)
  const mayCutPower = mode.driver !== undefined && options.kinds !== undefined && excluded.powercut === undefined
  const whyNoPowerCut = mayCutPower ? await cluster.whyNoPowerCut() : null
  if (whyNoPowerCut !== null && options.kinds?.includes('powercut') === true)
    session.warn({ code: 'fault-never-struck', message: `chaos used "kill" in place of "powercut", because ${whyNoPowerCut}` })
  return (runner, seed) => injectAutoFaults(runner, seed, { ...options, whyNoPowerCut })
}

function listedFaultLoop(run: Run, options: ChaosOptions): ChaosLoop {
  const { faults, keep } = options
  const possible = allowedChaosFaults(run.mode).filter((fault) => isFaultPossible(fault, keep, run.cluster.ids.length))
  if (!faults.some((fault) => possible.includes(fault))) {
    const spared = keep === 'majority' ? ' that must keep its majority. Add keep=none, or use' : '. Use'
    throw new Refusal(
      `none of these faults is possible in a cluster of ${run.cluster.ids.length}${spared} faults=${possible.join(',')} instead`,
    )
  }
  return (runner, seed) => injectListedFaults(runner, options, seededRandom(seed))
}

function chaosStopOutcome({ injected, stuck, unconfirmed }: ActiveChaos): CommandOutcome {
  const except = unconfirmed.length === 0 ? '' : `, but these commands did not succeed: ${[...new Set(unconfirmed)].join('; ')}`
  if (stuck.length === 0) return ok(`${plural(injected, 'fault')} injected and undone${except}`)
  return fail('stuck', `${plural(injected, 'fault')} made, ${stuck.length} not undone: ${stuck.join('; ')}`)
}
