/** Executes the read-only commands, such as `status`, `log`, `peek`, `check` and `report`. */

import { join, relative } from 'node:path'
import { isAppCopy } from '../../application/app-spec.ts'
import { checkCatalog } from '../../checkers/catalog.ts'
import { formatHistoryTime } from '../../checkers/explain/value-format.ts'
import { formatVerdict, witnessTable } from '../../checkers/explain/verdict-format.ts'
import { TRANSACTIONS } from '../../checkers/transactions/recorded/check-specs.ts'
import { describeTimer } from '../../events/fault-timers.ts'
import { foldStalls } from '../../events/folded-stalls.ts'
import type { InspectionCommand } from '../../language/command-ast.ts'
import { settingsListing } from '../../language/settings-listing.ts'
import { compareIds, PROBE } from '../../protocol/endpoint-ids.ts'
import { helperKindOf } from '../../protocol/helper-process-kinds.ts'
import { type DisplayLabels, leaderLabelsOf } from '../../protocol/leader-labels.ts'
import type { ClusterSummary } from '../../protocol/mode.ts'
import { ACTIONS_RECOVER } from '../../protocol/mode-checks.ts'
import { VIRTUAL_TIME_NOTE } from '../../report/formats/simulation-phrases.ts'
import { showValue } from '../../util/quoted-text.ts'
import { isObject } from '../../util/schema.ts'
import { type ReportPart, type TextTableRow, textTable } from '../../util/text-table.ts'
import { wrapLine } from '../../util/text-width.ts'
import { liveChecksInUse } from '../checks/mode-checks.ts'
import { hasTransfer } from '../checks/transaction-writes.ts'
import { type CommandScope, policyOfScope, resolveNodes } from '../context/command-context.ts'
import { readSubject } from '../context/subject-reader.ts'
import { checksInUse } from '../expect/check-runner.ts'
import { runChecks } from '../expect/check-sequence.ts'
import { formatClockOffset, measureClockOffset } from '../expect/clock-offset.ts'
import { allCounters, peekLocalCopy, whyNoAnswer } from '../expect/fact-reader.ts'
import { orderOfEvents } from '../expect/happened-before-queries.ts'
import { linkCounters } from '../expect/metric-counters.ts'
import { warnIfVerdictStale } from '../expect/warnings/stale-evidence.ts'
import { activeTimers } from '../run/active-faults.ts'
import { type CommandOutcome, fail, ok, Refusal, report, unknown } from '../run/command-outcome.ts'
import { newestOperations } from '../run/history-queries.ts'
import { labComputer } from '../run/host/lab-computer.ts'
import { FIRST_CLIENT } from '../run/run-options.ts'
import { zoneLines } from '../run/run-zones.ts'
import { checkActionRecovery } from './action-recovery.ts'

const MAX_SHOWN_ROWS = 20

export async function executeInspection(scope: CommandScope, command: InspectionCommand): Promise<CommandOutcome> {
  switch (command.name) {
    case 'status':
      return report(await status(scope))
    case 'nodes':
      return report(await nodes(scope))
    case 'links':
      return report(await links(scope))
    case 'log':
      return report(await logs(scope, command))
    case 'peek':
      return report(await peekLines(scope, command))
    case 'ops':
      return report(operations(scope))
    case 'events':
      return report(events(scope))
    case 'metrics':
      return report(await metrics(scope))
    case 'settings':
      return report(settings(scope))
    case 'before':
      return report([(await orderOfEvents(scope, command.first, command.second)).text])
    case 'offset':
      return report([formatClockOffset(await measureClockOffset(scope, command.first, command.second))])
    case 'why':
      return (await import('../why/why-command.ts')).executeWhy(scope.run, command.topic)
    case 'check':
      return check(scope, command.checker, command.except)
    case 'report':
      return writeReport(scope)
  }
}

async function status({ run }: CommandScope): Promise<string[]> {
  await run.refresh()
  // The reason of the health and the facts below it must come from the same statuses.
  run.health.evaluate()
  const { observed, predicted } = run.health
  const faults = run.faults()
  const failed = run.views().filter((view) => view.state !== 'live').length
  return [
    `observed  ${observed.state}: ${observed.why}${observed.state === 'healthy' && !run.health.healthy ? ' (not confirmed since the last fault)' : ''}`,
    `predicted ${predicted.state}${predicted.uncertain ? ' (uncertain)' : ''}: ${predicted.why} (what the lab expects with the current faults)`,
    ...summaryLines(run.summary(), leaderLabelsOf(run.mode)),
    `failed    ${failed} of ${run.cluster.ids.length}`,
    ...zoneLines(run.plan.zones),
    ...(run.options.bug === 'none' ? [] : [`BUG       ${run.options.bug}, on purpose`]),
    ...(faults.length === 0 ? ['faults    none'] : faults.map((fault, i) => `${i === 0 ? 'faults   ' : '         '} ${fault}`)),
    ...activeTimers(run.injected.timedFaults).map((timer) => `timer     ${describeTimer(timer, run.clock.nowNs())}`),
    ...(await accessLines(run)),
  ]
}

/** Tells the user how to connect their own programs to real servers. Empty in other modes. */
async function accessLines({ driver, cluster }: CommandScope['run']): Promise<string[]> {
  const points = (await driver.accessPoints?.(FIRST_CLIENT)) ?? []
  if (points.length === 0) return []
  return [
    `connect   connections to these addresses get the network faults of client ${FIRST_CLIENT}`,
    ...points.map(({ node, address, command }) => `${node.padEnd(9)} ${address}${command === undefined ? '' : `  ${command}`}`),
    ...points.flatMap(({ leadsTo }) => (leadsTo === undefined ? [] : [`          new connections to writer go to ${leadsTo}`])),
    ...(driver.otherStores ?? []).map(({ name, clientCommand = '' }) => `${name.padEnd(9)} ${clientCommand}  (one server without faults)`),
    ...(driver.password === undefined ? [] : [`password  ${driver.password}`]),
    ...cluster.helperViews().flatMap(({ id, status }) => {
      const address = isAppCopy(id) && isObject(status) ? status.address : undefined
      return address === undefined ? [] : [`${id.padEnd(9)} http://${String(address)}  your application`]
    }),
  ]
}

function summaryLines({ leader, term, facts }: ClusterSummary, labels: DisplayLabels): string[] {
  if (facts === undefined) return [`${labels.lead.padEnd(9)} ${leader ?? 'none'}${term === null ? '' : `, ${labels.term} ${term}`}`]
  return facts.map(({ name, value: text }) => `${name.padEnd(9)} ${text}`)
}

async function nodes({ run, session }: CommandScope): Promise<ReportPart[]> {
  await run.refresh()
  const [servers, processes] = [run.views(), run.processViews()]
  const facts = run.mode.subjects.filter((subject) => subject.args === 'node' && subject.hiddenInTable !== true)
  const rows: TextTableRow[] = []
  for (const view of processes) {
    const usage = run.cluster.usage(view.id)
    const memory = usage === null || view.state === 'dead' ? null : `${Math.round(usage.rssBytes / 1e6)} MB`
    const kind = helperKindOf(run.mode, view.id)?.name ?? null
    const readings = await Promise.all(facts.map((subject) => readSubject(run, session, subject, [view.id])))
    const values = facts.map(({ name }, at): [string, unknown] => [name, readings[at]?.value ?? (name === 'role' ? kind : null)])
    const lie = servers.some((server) => server.lie !== undefined) && { lie: view.lie ?? null }
    rows.push({ node: view.id, state: view.state, ...lie, ...Object.fromEntries(values), memory })
  }
  return [textTable(rows, Object.keys(rows[0] ?? { node: null }))]
}

async function links({ run }: CommandScope): Promise<ReportPart[]> {
  const report = await run.network.report()
  const used = Object.entries(report.links)
    .filter(([, link]) => link.passed + link.held > 0 || Object.keys(link.dropped).length > 0)
    .map(([name, link]) => ({ ends: name.split('>'), link }))
    .sort(({ ends: [a = '', b = ''] }, { ends: [c = '', d = ''] }) => compareIds(a, c) || compareIds(b, d))
  const rows = used.map(({ ends, link }): TextTableRow => {
    const dropped = Object.entries(link.dropped)
    return {
      link: ends.join(' -> '),
      passed: link.passed,
      held: link.held,
      corrupted: link.corrupted,
      'udp-passed': link.datagrams?.passed ?? '',
      'udp-dropped': link.datagrams?.dropped ?? '',
      dropped: dropped.length === 0 ? '' : dropped.map(([reason, count]) => `${reason} ${count}`).join(', '),
    }
  })
  const datagramColumns = used.some(({ link }) => link.datagrams !== undefined) ? ['udp-passed', 'udp-dropped'] : []
  const inForce = run.plan.describe()
  return [
    ...(inForce.length === 0 ? ['all links open'] : inForce),
    textTable(rows, ['link', 'passed', 'held', 'corrupted', ...datagramColumns, 'dropped']),
    ...(used.some(({ ends }) => ends.includes(PROBE)) ? [`${PROBE} is the lab: it asks each server whether it still answers`] : []),
  ]
}

async function logs(scope: CommandScope, command: Extract<InspectionCommand, { name: 'log' }>): Promise<ReportPart[]> {
  const { run } = scope
  const { ids } = await resolveNodes(scope, command.nodes)
  const lines: ReportPart[] = []
  for (const id of ids) {
    const answer = await run.inspect(id, { what: 'log', limit: MAX_SHOWN_ROWS })
    // `first` is the index of the first retained entry. A mode that never compacts its log omits it.
    const { entries, first = 1 } = (answer ?? {}) as { readonly entries?: readonly TextTableRow[]; readonly first?: number }
    lines.push(...(ids.length > 1 ? [`${id}:`] : []))
    if (first > 1) lines.push(`the log begins with entry ${first}: earlier entries are in a snapshot`)
    if (entries === undefined) lines.push(`${id} ${whyNoAnswer(answer)}`)
    else if (entries.length === 0) lines.push('empty')
    else
      lines.push(
        textTable(
          entries,
          Object.keys(entries[0] ?? {}).filter((name) => name !== 'digest'),
        ),
      )
  }
  return lines
}

async function peekLines(scope: CommandScope, command: Extract<InspectionCommand, { name: 'peek' }>): Promise<string[]> {
  const { run } = scope
  const ids = command.nodes === null ? run.cluster.ids : (await resolveNodes(scope, command.nodes)).ids
  return Promise.all(
    ids.map(async (id) => {
      const copy = await peekLocalCopy(scope, id, command.key)
      if (copy.state === 'silent') return `${id} ${copy.why}`
      return `${id} ${showValue(copy.value)}${copy.hinted === null ? '' : `, and ${showValue(copy.hinted)} for another`}`
    }),
  )
}

function operations({ run }: CommandScope): ReportPart[] {
  const history = run.history.events()
  const rows = newestOperations(history, MAX_SHOWN_ROWS).map(({ invoke, completion }): TextTableRow => {
    const ms = completion === null ? null : ((completion.time - invoke.time) / 1e6).toFixed(1)
    const { client, f, key, value: asked } = invoke
    // Show a value only for `ok`: a failed or indeterminate completion merely echoes the requested value.
    const answer = completion?.type === 'ok' ? completion.value : null
    return { client, f, key, value: asked, outcome: completion?.type ?? 'pending', answer, ms }
  })
  const ended = (['ok', 'fail', 'info'] as const).map((type) => `${history.count(type)} ${type}`)
  const counts = `${history.count('invoke')} operations: ${ended.join(', ')}`
  return [counts, ...(rows.length === 0 ? [] : [textTable(rows, Object.keys(rows[0] ?? {}))])]
}

function events({ run }: CommandScope): string[] {
  const withText = foldStalls(run.events.recent().filter((event) => event.text !== undefined))
  if (withText.length === 0) return ['nothing happened yet']
  return withText.slice(-MAX_SHOWN_ROWS).map((event) => `+${formatHistoryTime(event.time)} ${event.text}`)
}

function settings({ run }: CommandScope): string[] {
  const running = { ...run.settings, seed: String(run.options.seed) }
  return settingsListing(run.mode, running).map((line) => run.credentials.mask(line))
}

async function metrics({ run }: CommandScope): Promise<ReportPart[]> {
  const nodes = await allCounters(run)
  const names = [...new Set(nodes.flatMap(({ counters }) => [...counters.keys()]))]
  const rows = names.map(
    (name): TextTableRow => ({ metric: name, ...Object.fromEntries(nodes.map(({ id, counters }) => [id, counters.get(name)])) }),
  )
  const report = await run.network.report()
  const { strangers, kernelDrops, stallMs } = report
  const network = `shim: unknown senders ${strangers}, kernel drops ${kernelDrops ?? 'not reported'}, longest stall ${stallMs.toFixed(0)} ms`
  const hasUdpRelay = (run.mode.driver ?? 'machine') === 'machine'
  const links = [...linkCounters(report)].map(([name, count]): TextTableRow => ({ metric: name, all: count }))
  const notes = [...(hasUdpRelay ? [network] : []), ...(labComputer().simulation() === null ? [] : [VIRTUAL_TIME_NOTE])]
  return [textTable(rows, ['metric', ...run.cluster.ids]), textTable(links, ['metric', 'all']), ...notes]
}

/** The explanation of an anomaly is wrapped to fit a terminal of 80 columns, with the indent that the screen adds. */
const EXPLANATION_COLUMNS = 76

/** `total` is no final check of a lab, since `read-committed` allows a wrong sum, but someone who has moved money wants to see it. */
async function checksOfPlainCheck(run: CommandScope['run']): Promise<string[]> {
  const names = [...(await liveChecksInUse(run)).map((spec) => spec.name), ...checksInUse(run)]
  return names.includes(TRANSACTIONS) && hasTransfer(run.history.settle()) ? [...names, 'total'] : names
}

async function check(scope: CommandScope, name: string | null, except: readonly string[] | undefined): Promise<CommandOutcome> {
  const { run } = scope
  const names = name === null ? await checksOfPlainCheck(run) : [name]
  if (names.length === 0) throw new Refusal(`${run.mode.name} mode has no checks`)
  const verdicts =
    name === ACTIONS_RECOVER
      ? [{ name, verdict: await checkActionRecovery(scope, except) }]
      : await runChecks(run, names, policyOfScope(scope))
  for (const { name: each, verdict } of verdicts) warnIfVerdictStale(scope, each, verdict)
  // List violations first, so that the output begins with them.
  const worstFirst = (['invalid', 'unknown', 'valid'] as const).flatMap((word) =>
    verdicts.filter(({ verdict }) => verdict.verdict === word),
  )
  const text = worstFirst.flatMap(({ name: each, verdict }) => {
    // Skip the explanation's first line, which repeats the verdict and its reason.
    const [, ...evidence] = formatVerdict(verdict)
    const notes = (verdict.notes ?? []).map((note) => `note: ${note}`)
    const lines = [verdict.why, ...evidence, ...notes].map((line) => `  ${line}`)
    const hasLongLines = checkCatalog.get(each)?.of === TRANSACTIONS && verdict.verdict === 'invalid'
    // Wrapping would tear the columns of the witness table apart.
    const tableRows = new Set(witnessTable(verdict.witness).map((line) => `  ${line}`))
    const wrapped = lines.flatMap((line) => (hasLongLines && !tableRows.has(line) ? wrapLine(line, EXPLANATION_COLUMNS) : [line]))
    return [`${each}: ${verdict.verdict}`, ...wrapped]
  })
  const worst = worstFirst[0]?.verdict.verdict
  const outcome =
    worst === 'invalid' ? fail('check', text.join('\n')) : worst === 'unknown' ? unknown('check', text.join('\n')) : report(text)
  const stale = verdicts.find(({ verdict }) => verdict.verdict === 'valid' && verdict.notJudged !== undefined)
  return {
    ...outcome,
    ...(stale !== undefined && { note: `${stale.name}: ${stale.verdict.notJudged}` }),
    verdicts: worstFirst.map(({ name: each, verdict }) => ({ name: each, verdict: verdict.verdict })),
  }
}

async function writeReport({ run }: CommandScope): Promise<CommandOutcome> {
  run.history.settle()
  await run.sceneTracker.checkHistoryNow()
  await run.events.settle()
  const file = join(run.folder.path, 'report.html')
  const bytes = await labComputer().writePage(run.folder.path, file)
  return ok(`wrote ${relative('', file)} (${Math.ceil(bytes / 1000)} kB)`)
}
