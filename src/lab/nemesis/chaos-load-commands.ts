/** Executes `chaos` and `load`, which start and stop background fault injection and the load generator. */

import { appSpecOf } from '../../application/app-spec.ts'
import { firstUnusedInteger } from '../../history/unused-integer.ts'
import type { ParsedCommand } from '../../language/command-ast.ts'
import { allowedChaosFaults } from '../../language/commands/refused-faults.ts'
import { isClient, isUserClient } from '../../protocol/endpoint-ids.ts'
import type { AutoFaultOptions, FaultKind } from '../../protocol/mode-chaos.ts'
import { seededRandom } from '../../protocol/random.ts'
import { dilationField } from '../../report/dilation.ts'
import { plural } from '../../util/plural.ts'
import { formatOpsRate } from '../../util/units.ts'
import { type Drain, SPARE_INTERVAL_MS } from '../../workload/types.ts'
import { scheduleChange } from '../context/changes.ts'
import { clusterSize } from '../context/cluster-roles.ts'
import { type CommandScope, endingHint } from '../context/command-context.ts'
import { shortfallSince } from '../exercised/load-shortfall.ts'
import { type CommandOutcome, fail, ok, Refusal, refused } from '../run/command-outcome.ts'
import type { Run } from '../run/run.ts'
import type { ActiveChaos } from '../run/run-interface.ts'
import { systemLimitsOf } from './auto/system-limits.ts'
import { type ChaosOptions, isFaultPossible } from './chaos-planner.ts'
import { type ChaosLineExecutor, type ChaosLoop, ChaosRunner } from './chaos-runner.ts'
import { injectListedFaults } from './listed-faults.ts'
import { planLoadClients } from './load-clients.ts'
import { loadSummary, loadTable } from './load-summary.ts'

/** How long `load stop` waits for a write over HTTP whose own timeout is longer still. */
const MAX_HTTP_DRAIN_MS = 30_000

export async function executeChaos(
  scope: CommandScope,
  command: Extract<ParsedCommand, { name: 'chaos' }>,
  executeLine: ChaosLineExecutor,
): Promise<CommandOutcome> {
  const { run } = scope
  const { change } = command
  if (change.kind === 'stop') {
    if (run.chaos === null) throw new Refusal('chaos is not running')
    const chaos = run.chaos
    run.chaos = null
    await chaos.stop()
    return chaosStopOutcome(chaos)
  }
  const loop = change.faults === 'auto' ? await autoFaultLoop(scope, change) : listedFaultLoop(run, change)
  if (run.chaos !== null) throw new Refusal('chaos is already running. To end it, type "chaos stop"')
  const progress = scope.session.background.begin({ kind: 'chaos', text: command.text, line: scope.line })
  const unschedule = scheduleChange(scope, 'fault', command.text)
  const runner = new ChaosRunner(run, loop, async (line) => {
    const answer = await executeLine(line)
    if (answer.ok) unschedule()
    progress.ended(answer.ok ? ok() : refused(`${line}: ${answer.text}`))
    return answer
  })
  runner.stopping.addEventListener('abort', unschedule)
  run.chaos = runner
  scope.timeLimit?.begun.push({ isRunning: () => run.chaos === runner, stop: stopCommand('chaos') })
  if (change.faults === 'auto') return autoStartOutcome(scope)
  return ok(`a fault every ${change.everyMs / 1000} s, each for ${change.holdMs / 1000} s; ${endingHint(scope, 'chaos stop')}`)
}

function stopCommand(name: 'chaos' | 'load'): ParsedCommand {
  return { name, effect: name, change: { kind: 'stop' }, text: `${name} stop`, background: false }
}

function autoStartOutcome(scope: CommandScope): CommandOutcome {
  const { mode, settings, cluster, options, changed } = scope.run
  const started = ok(`aimed faults, with calm periods between them; ${endingHint(scope, 'chaos stop')}`)
  const given = [...options.given, ...changed].map(({ name }) => name)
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

export async function executeLoad(scope: CommandScope, command: Extract<ParsedCommand, { name: 'load' }>): Promise<CommandOutcome> {
  const { run } = scope
  const { change } = command
  if (change.kind === 'stop') return stopLoad(scope)
  const appRate = run.mode.data?.http?.isApplication === true ? appSpecOf(run.settings)?.ratePerSecond : null
  const rate = appRate ?? change.ratePerSecond
  if (change.kind === 'set') {
    await run.load.setRate(rate)
    const outcome = ok(`rate=${formatOpsRate(rate)}`)
    return rate === change.ratePerSecond ? outcome : { ...outcome, note: 'the setting "app-rate" replaces the rate of every load' }
  }
  const isDriverLoad = run.mode.load?.clients !== undefined
  const { transactions, mix } = change
  const timeoutMs = change.timeoutMs * scope.session.patience
  const hasAccounts = transactions !== undefined && (mix.pay ?? 0) + (mix.total ?? 0) > 0
  if (hasAccounts && !run.load.running) {
    const failure = await (await import('../commands/transactions/load-accounts.ts')).openAccounts(run, change.keys, timeoutMs)
    if (failure !== null) return failure
  }
  const workload = run.mode.data?.http
  if (workload?.isApplication === true && run.lastFault === null)
    await (await import('../application/read-probe.ts')).probeBeforeFaults(run, workload)
  // This many spare clients never run out, since the first one has timed out when the last one sends.
  const spares = change.isSteady === true ? Math.ceil(timeoutMs / SPARE_INTERVAL_MS) : 0
  const placed = planLoadClients(run, change, rate, spares)
  await run.startLoad({
    ...(transactions !== undefined && { transactions }),
    ...(isDriverLoad && { firstValue: firstUnusedInteger(run.history.settle()) }),
    ...placed,
    keys: change.keys,
    ...(change.firstKey !== undefined && { firstKey: change.firstKey }),
    rate,
    mix,
    spread: { hot: change.hot, zipf: change.spread === 'zipf' },
    timeoutMs,
    seed: String(run.options.seed),
  })
  run.dilation?.onLoadStart()
  watchForSuccess(scope, command.text)
  const { starts } = run.load
  scope.timeLimit?.begun.push({ isRunning: () => run.load.running && run.load.starts === starts, stop: stopCommand('load') })
  const keys = isDriverLoad || run.mode.load?.hasOwnWorkload === true ? '' : ` on ${change.keys} keys`
  const limit = rate === 0 ? ', with no limit on the rate' : ''
  const zones = placed.zones === undefined ? '' : ` in ${[...new Set(Object.values(placed.zones))].join(', ')}`
  return ok(`${placed.clients.length} clients${zones}${keys}${limit}; ${endingHint(scope, 'load stop')}`)
}

async function stopLoad(scope: CommandScope): Promise<CommandOutcome> {
  const { run } = scope
  const isRealTime = run.load.rate === 0
  const totals = await run.load.stop(drainOf(scope))
  const shortfall = shortfallSince(run, run.load.schedule.lastStartNs)
  const outcome = { ...ok(loadSummary(totals, shortfall)), table: loadTable(totals, shortfall) }
  const { dilation } = dilationField(run.dilation?.totalsSinceLoadStart)
  return dilation === undefined || isRealTime ? outcome : { ...outcome, note: `in lab time, which ran at ${dilation.pace} of real time` }
}

/** A write over HTTP that is given up counts as hung, so it first gets its whole timeout. */
function drainOf({ run, session, signal }: CommandScope): Drain | undefined {
  if (run.mode.data?.http === undefined) return undefined
  return { ms: MAX_HTTP_DRAIN_MS * session.patience, signal: AbortSignal.any([signal, run.ending]) }
}

/** Registers the load that has just started as background work, which succeeds with its first acknowledged operation. */
function watchForSuccess({ run, session, line }: CommandScope, text: string): void {
  const progress = session.background.begin({ kind: 'load', text, line })
  const { starts } = run.load
  const unlisten = run.history.recorder.listen(({ type, served, client = '' }) => {
    if (run.load.starts !== starts) return unlisten()
    if (type === 'invoke' || !isClient(client) || isUserClient(client)) return
    if (type !== 'ok' && served !== true) return progress.ended({ status: type === 'fail' ? 'fail' : 'unknown' })
    progress.ended(ok())
    unlisten()
  })
}
