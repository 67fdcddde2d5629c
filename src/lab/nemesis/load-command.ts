/** Executes `load`, which starts, changes and stops the load generator. */

import { appSpecOf } from '../../application/app-spec.ts'
import { firstUnusedInteger } from '../../history/unused-integer.ts'
import type { ParsedCommand } from '../../language/command-ast.ts'
import { LOAD_RATE } from '../../language/setting-parser.ts'
import { isClient, isUserClient } from '../../protocol/endpoint-ids.ts'
import { dilationField } from '../../report/dilation.ts'
import { formatOpsRate, parseOpsRate } from '../../util/units.ts'
import type { Drain } from '../../workload/types.ts'
import { type CommandScope, endingHint } from '../context/command-context.ts'
import { type CommandOutcome, ok } from '../run/command-outcome.ts'
import type { Run } from '../run/run.ts'
import { stopCommand } from './chaos-command.ts'
import { planLoadClients, requireClientCount } from './load-clients.ts'
import { loadSummary, loadTable, measureLoad } from './load-summary.ts'

type LoadCommand = Extract<ParsedCommand, { name: 'load' }>
type Change<Kind> = Extract<LoadCommand['change'], { kind: Kind }>

/** How long `load stop` waits for a write over HTTP whose own timeout is longer still. */
const MAX_HTTP_DRAIN_MS = 30_000

export function executeLoad(scope: CommandScope, { change, text }: LoadCommand): Promise<CommandOutcome> {
  if (change.kind === 'stop') return stopLoad(scope)
  return change.kind === 'set' ? changeLoad(scope.run, change) : startLoad(scope, change, text)
}

function appRateOf({ mode, settings }: Run): number | null {
  return mode.data?.http?.isApplication === true ? (appSpecOf(settings)?.ratePerSecond ?? null) : null
}

async function changeLoad(run: Run, { ratePerSecond, clients }: Change<'set'>): Promise<CommandOutcome> {
  const rate = ratePerSecond === undefined ? undefined : (appRateOf(run) ?? ratePerSecond)
  if (clients !== undefined && run.load.running) requireClientCount(run, clients, run.load.clientIds.length)
  await run.load.change({ rate, clients })
  const changes = [...(rate === undefined ? [] : [`rate=${formatOpsRate(rate)}`]), ...(clients === undefined ? [] : [`clients=${clients}`])]
  const outcome = ok(changes.join(' '))
  return rate === ratePerSecond ? outcome : { ...outcome, note: 'the setting "app-rate" replaces the rate of every load' }
}

async function startLoad(scope: CommandScope, change: Change<'start'>, text: string): Promise<CommandOutcome> {
  const { run } = scope
  const givenRate = run.options.given.findLast(({ name }) => name === LOAD_RATE)?.value ?? ''
  const rate = appRateOf(run) ?? parseOpsRate(givenRate) ?? change.ratePerSecond
  const isDriverLoad = run.mode.load?.clients !== undefined
  const { transactions, mix } = change
  const timeoutMs = change.timeoutMs * scope.session.patience
  const hasAccounts = transactions !== undefined && (mix.pay ?? 0) + (mix.total ?? 0) > 0
  if (hasAccounts && !run.load.running) {
    const failure = await (await import('../commands/transactions/load-accounts.ts')).openAccounts(run, change.keys, timeoutMs)
    if (failure !== null) return failure
  }
  const workload = run.mode.data?.http
  if (workload?.isApplication === true && run.injected.lastFault === null)
    await (await import('../application/read-probe.ts')).probeBeforeFaults(run, workload)
  const placed = planLoadClients(run, change, rate)
  await run.startLoad({
    ...(transactions !== undefined && { transactions }),
    ...(isDriverLoad && { firstValue: firstUnusedInteger(run.history.settle()) }),
    ...placed,
    keys: change.keys,
    ...(change.firstKey !== undefined && { firstKey: change.firstKey }),
    rate,
    mix,
    spread: { hot: change.hot, zipf: change.spread === 'zipf' },
    hasOnceKeys: change.hasOnceKeys && (mix.put ?? 0) > 0,
    valueBytes: change.valueBytes,
    retries: change.retries && { ...change.retries, answerCodes: run.mode.data?.answerCodes },
    opensSessions: run.mode.load?.opensSessions === true,
    deadlineMs: change.deadlineMs,
    timeoutMs,
    seed: String(run.options.seed),
  })
  run.dilation?.onLoadStart()
  watchForSuccess(scope, text)
  const { starts } = run.load
  scope.timeLimit?.begun.push({ isRunning: () => run.load.running && run.load.starts === starts, stop: stopCommand('load') })
  const keys = isDriverLoad || run.mode.load?.hasOwnWorkload === true ? '' : ` on ${change.keys} keys`
  const limit = rate === 0 ? ', with no limit on the rate' : ''
  const size = placed.isOpen === true && rate > 0 ? `${rate} requests a second` : `${change.clients ?? placed.clients.length} clients`
  const zones = placed.zones === undefined ? '' : ` in ${[...new Set(Object.values(placed.zones))].join(', ')}`
  return ok(`${size}${zones}${keys}${limit}; ${endingHint(scope, 'load stop')}`)
}

async function stopLoad(scope: CommandScope): Promise<CommandOutcome> {
  const { run } = scope
  const isRealTime = run.load.rate === 0
  const totals = await run.load.stop(drainOf(scope))
  const figures = measureLoad(run, totals)
  const outcome = { ...ok(loadSummary(totals, figures)), table: loadTable(totals, figures) }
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
