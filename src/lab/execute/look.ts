/** status nodes links log stderr peek ops events metrics before offset check report: views that change nothing. */

import { join, relative } from 'node:path'
import { explain } from '../../check/explain.ts'
import type { Verdict } from '../../check/types.ts'
import { showTime } from '../../check/words.ts'
import { byNumber, isNode, PROBE } from '../../machine/ids.ts'
import { kindOf } from '../../modes/kind-of.ts'
import { leadWordsOf, type ShownWords } from '../../modes/lead-words.ts'
import type { Summary } from '../../modes/mode.ts'
import { writePage } from '../../report/page/write.ts'
import { type Done, fail, ok, Refusal, unknown, value } from '../answer.ts'
import { offsetOf, offsetWords } from '../judge/clock-offset.ts'
import { linkCounters } from '../judge/counters.ts'
import { newestOperations } from '../judge/counts.ts'
import { orderOfEvents } from '../judge/event-facts.ts'
import { allCounters, peek } from '../judge/facts.ts'
import { checksInUse, runCheck } from '../judge/verdicts.ts'
import { oneLine } from '../language/answers.ts'
import type { LookCommand } from '../language/ast.ts'
import { nodesOf, type Scope } from '../scope.ts'
import { type Row, tableLines } from './table.ts'

const SHOWN = 20

export async function executeLook(scope: Scope, command: LookCommand): Promise<Done> {
  switch (command.name) {
    case 'status':
      return value((await status(scope)).join('\n'))
    case 'nodes':
      return value((await nodes(scope)).join('\n'))
    case 'links':
      return value((await links(scope)).join('\n'))
    case 'log':
      return value((await logs(scope, command)).join('\n'))
    case 'stderr':
      return value(await stderr(scope, command))
    case 'peek':
      return value((await copies(scope, command)).join('\n'))
    case 'ops':
      return value(operations(scope).join('\n'))
    case 'events':
      return value(events(scope).join('\n'))
    case 'metrics':
      return value((await metrics(scope)).join('\n'))
    case 'before':
      return value((await orderOfEvents(scope, command.first, command.second)).text)
    case 'offset':
      return value(offsetWords(await offsetOf(scope, command.first, command.second)))
    case 'check':
      return check(scope, command.checker)
    case 'report':
      return report(scope)
  }
}

async function status({ run }: Scope): Promise<string[]> {
  await run.refresh()
  const { observed, predicted } = run.health
  const faults = run.faults()
  const failed = run.views().filter((view) => view.state !== 'live').length
  return [
    `observed  ${observed.state}: ${observed.why}`,
    `predicted ${predicted.state}${predicted.uncertain ? ' (uncertain)' : ''}: ${predicted.why}`,
    ...summaryLines(run.summary(), leadWordsOf(run.mode)),
    `failed    ${failed} of ${run.cluster.ids.length}`,
    ...(run.options.bug === 'none' ? [] : [`BUG       ${run.options.bug}, on purpose`]),
    ...(faults.length === 0 ? ['faults    none'] : faults.map((fault, i) => `${i === 0 ? 'faults   ' : '         '} ${fault}`)),
  ]
}

/** Leader and term as the mode calls them, or what it has in their place. */
function summaryLines({ leader, term, facts }: Summary, led: ShownWords): string[] {
  if (facts === undefined) return [`${led.lead.padEnd(9)} ${leader ?? 'none'}${term === null ? '' : `, ${led.term} ${term}`}`]
  return facts.map(({ name, value: text }) => `${name.padEnd(9)} ${text}`)
}

async function nodes({ run }: Scope): Promise<string[]> {
  await run.refresh()
  const [servers, processes] = [run.views(), run.processViews()]
  const facts = run.mode.subjects.filter((subject) => subject.args === 'node' && subject.aside !== true)
  const rows = processes.map((view): Row => {
    const host = run.cluster.hostStatus(view.id)
    const memory = host === null || view.state === 'dead' ? null : `${Math.round(host.rssBytes / 1e6)} MB`
    const kind = kindOf(run.mode, view.id)?.name ?? null
    const values = facts.map((subject): [string, unknown] => {
      const said = view.state === 'live' ? subject.read(isNode(view.id) ? servers : processes, view.id) : null
      return [subject.name, said ?? (subject.name === 'role' ? kind : null)]
    })
    return { node: view.id, state: view.state, ...Object.fromEntries(values), memory }
  })
  return tableLines(rows, Object.keys(rows[0] ?? { node: null }))
}

async function links({ run }: Scope): Promise<string[]> {
  const report = await run.shim.report()
  const used = Object.entries(report.links)
    .filter(([, link]) => link.passed > 0 || Object.keys(link.dropped).length > 0)
    .map(([name, link]) => ({ ends: name.split('>'), link }))
    .sort(({ ends: [a = '', b = ''] }, { ends: [c = '', d = ''] }) => byNumber(a, c) || byNumber(b, d))
  const rows = used.map(({ ends, link }): Row => {
    const dropped = Object.entries(link.dropped)
    return {
      link: ends.join(' -> '),
      passed: link.passed,
      held: link.held,
      corrupted: link.corrupted,
      dropped: dropped.length === 0 ? '' : dropped.map(([reason, count]) => `${reason} ${count}`).join(', '),
    }
  })
  const inForce = run.plan.describe()
  return [
    ...(inForce.length === 0 ? ['all links open'] : inForce),
    ...tableLines(rows, ['link', 'passed', 'held', 'corrupted', 'dropped']),
    ...(used.some(({ ends }) => ends.includes(PROBE)) ? [`${PROBE} is the lab: it asks each server whether it still answers`] : []),
  ]
}

async function logs(scope: Scope, command: Extract<LookCommand, { name: 'log' | 'stderr' }>): Promise<string[]> {
  const { run } = scope
  const { ids } = await nodesOf(scope, command.nodes)
  const lines: string[] = []
  for (const id of ids) {
    const answer = await run.inspect(id, { what: 'log', limit: SHOWN })
    const entries = entriesOf(answer)
    lines.push(...(ids.length > 1 ? [`${id}:`] : []))
    const first = firstOf(answer)
    if (first > 1) lines.push(`begins with entry ${first}: what came before is in a snapshot`)
    if (entries === null) lines.push(`${id} does not answer`)
    else if (entries.length === 0) lines.push('empty')
    else
      lines.push(
        ...tableLines(
          entries,
          Object.keys(entries[0] ?? {}).filter((name) => name !== 'digest'),
        ),
      )
  }
  return lines
}

/** Where the log begins; 1 for a mode whose logs keep everything. */
function firstOf(answer: unknown): number {
  return typeof answer === 'object' && answer !== null && 'first' in answer && typeof answer.first === 'number' ? answer.first : 1
}

function entriesOf(answer: unknown): readonly Row[] | null {
  if (typeof answer !== 'object' || answer === null || !('entries' in answer) || !Array.isArray(answer.entries)) return null
  return answer.entries
}

async function stderr(scope: Scope, command: Extract<LookCommand, { name: 'log' | 'stderr' }>): Promise<string> {
  const { ids } = await nodesOf(scope, command.nodes)
  return ids
    .map((id) => ({ id, text: scope.run.cluster.stderr(id).trimEnd() }))
    .map(({ id, text }) => (text === '' ? `${id}: nothing` : `${id}:\n${text}`))
    .join('\n')
}

async function copies(scope: Scope, command: Extract<LookCommand, { name: 'peek' }>): Promise<string[]> {
  const { run } = scope
  const ids = command.nodes === null ? run.cluster.ids : (await nodesOf(scope, command.nodes)).ids
  return Promise.all(
    ids.map(async (id) => {
      const copy = await peek(scope, id, command.key)
      if (copy.state === 'silent') return `${id} ${copy.why}`
      return `${id} ${oneLine(copy.value ?? 'none')}${copy.hinted === null ? '' : `, and ${oneLine(copy.hinted)} for another`}`
    }),
  )
}

function operations({ run }: Scope): string[] {
  const history = run.history.events()
  const rows = newestOperations(history, SHOWN).map(({ invoke, completion }): Row => {
    const ms = completion === null ? null : ((completion.time - invoke.time) / 1e6).toFixed(1)
    const { client, f, key, value: asked } = invoke
    // What did not happen, or nobody knows of, carries the value that was asked for.
    const answer = completion?.type === 'ok' ? completion.value : null
    return { client, f, key, value: asked, outcome: completion?.type ?? 'pending', answer, ms }
  })
  const ended = (['ok', 'fail', 'info'] as const).map((type) => `${history.count(type)} ${type}`)
  const counts = `${history.count('invoke')} operations: ${ended.join(', ')}`
  return [counts, ...(rows.length === 0 ? [] : tableLines(rows, Object.keys(rows[0] ?? {})))]
}

function events({ run }: Scope): string[] {
  const told = run.events.recent().filter((event) => event.text !== undefined)
  if (told.length === 0) return ['nothing happened yet']
  return told.slice(-SHOWN).map((event) => `+${showTime(event.time)} ${event.text}`)
}

async function metrics({ run }: Scope): Promise<string[]> {
  const nodes = await allCounters(run)
  const names = [...new Set(nodes.flatMap(({ counters }) => [...counters.keys()]))]
  const rows = names.map(
    (name): Row => ({ metric: name, ...Object.fromEntries(nodes.map(({ id, counters }) => [id, counters.get(name)])) }),
  )
  const report = await run.shim.report()
  const { strangers, kernelDrops, stallMs } = report
  const shim = `shim: strangers ${strangers}, kernel drops ${kernelDrops ?? 'not told here'}, longest stall ${stallMs.toFixed(0)} ms`
  const links = [...linkCounters(report)].map(([name, count]): Row => ({ metric: name, all: count }))
  return [...tableLines(rows, ['metric', ...run.cluster.ids]), ...tableLines(links, ['metric', 'all']), shim]
}

async function check({ run }: Scope, name: string | null): Promise<Done> {
  const names = name === null ? [...(run.mode.liveChecks ?? []).map((spec) => spec.name), ...checksInUse(run)] : [name]
  if (names.length === 0) throw new Refusal(`${run.mode.name} has no checks`)
  const verdicts: { readonly name: string; readonly verdict: Verdict }[] = []
  for (const each of names) verdicts.push({ name: each, verdict: await runCheck(run, each) })
  // What went wrong comes first: the answer begins with it.
  const gravest = (['invalid', 'unknown', 'valid'] as const).flatMap((word) => verdicts.filter(({ verdict }) => verdict.verdict === word))
  const text = gravest.flatMap(({ name: each, verdict }) => {
    // The verdict itself stands before its reason already.
    const [, ...evidence] = explain(verdict)
    return [`${each}: ${verdict.verdict}`, `  ${verdict.why}`, ...evidence.map((line) => `  ${line}`)]
  })
  const worst = gravest[0]?.verdict.verdict
  if (worst === 'invalid') return fail('check', text.join('\n'))
  return worst === 'unknown' ? unknown('check', text.join('\n')) : value(text.join('\n'))
}

/** Of what happened until now; the same folder gives a fuller page when the run is over. */
async function report({ run }: Scope): Promise<Done> {
  run.history.settle()
  await run.events.settle()
  const file = join(run.folder.path, 'report.html')
  const bytes = await writePage(run.folder.path, file)
  return ok(`wrote ${relative('', file)} (${Math.ceil(bytes / 1000)} kB)`)
}
