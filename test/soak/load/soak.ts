/** Helpers for soak tests: they run the built lab under load and chaos, and collect measurements. */
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { LabEvent, LabHandle, OpenLabOptions } from '../../../src/api-types.ts'
import { typeOfNodeEvent } from '../../../src/events/node-event-type.ts'
import { freshFolder, ROOT } from '../../e2e/built-cli-runner.ts'

/** Opens a lab from the built package in a fresh folder, and closes it when the test ends. */
export async function openBuilt(options: OpenLabOptions): Promise<LabHandle> {
  const { openLab } = (await import(join(ROOT, 'dist', 'api.js'))) as typeof import('../../../src/api-types.ts')
  const baseDir = freshFolder()
  // Each test makes its own checks, which take minutes on such a history.
  const lab = await openLab({ baseDir, checks: 'none', ...options })
  onTestFinished(async () => {
    await lab.close()
    rmSync(baseDir, { recursive: true, force: true })
  })
  return lab
}

/** Runs a lab command and returns its output. Throws unless the status is `ok`. */
export async function must(lab: LabHandle, line: string): Promise<string> {
  const answer = await lab.do(line)
  if (answer.status !== 'ok') throw new Error(`${line}: ${answer.status} ${answer.code ?? ''} ${answer.text ?? ''}\n${lastEvents(lab)}`)
  return answer.value ?? answer.text ?? ''
}

function lastEvents(lab: LabHandle): string {
  const lines = readFileSync(join(lab.folder, 'events.jsonl'), 'utf8').trim().split('\n')
  return lines.slice(-20).join('\n')
}

/** Patterns for the commands that chaos issues, by kind of fault. Its undo commands match none of them. */
const CONFIRMED: Readonly<Record<string, RegExp>> = {
  kill: /^kill /,
  powercut: /^powercut /,
  sleep: /^sleep /,
  cut: /^isolate /,
  'one-way': /^cut /,
  loss: /loss=[1-9]/,
  delay: /delay=[1-9]/,
  dup: /dup=[1-9]/,
  reorder: /reorder=[1-9]/,
  corrupt: /corrupt=[1-9]/,
  clock: /^clock .*\+/,
  disk: /^disk .*slow=/,
}

export const KINDS: readonly string[] = Object.keys(CONFIRMED)

export interface Watched {
  /** The number of successfully injected chaos faults, by kind. */
  readonly confirmed: Map<string, number>
  /** The chaos commands that did not succeed. */
  readonly refused: string[]
  /** Unexpected events: findings reported by the lab, nodes that exited on their own, and failures of the lab itself. */
  readonly odd: string[]
  /** Stalls over half a second, of nodes or of the lab. */
  readonly stalls: string[]
  /** The number of snapshots that followers installed from a leader. */
  installed: number
}

export function watchEvents(lab: LabHandle): Watched {
  const watched: Watched = { confirmed: new Map(), refused: [], odd: [], stalls: [], installed: 0 }
  lab.on('event', (event) => {
    if (event.type === 'answer' && event.author === 'chaos') count(event, watched)
    if (['finding', 'exit', 'failure'].includes(event.type)) watched.odd.push(`${(event.time / 1e9).toFixed(1)} s ${event.text}`)
    if (typeOfNodeEvent(event) === 'snapshot-installed') watched.installed++
    if (event.type === 'stall' && Number(event.ms) > 500) watched.stalls.push(`${(event.time / 1e9).toFixed(1)} s ${event.text}`)
  })
  return watched
}

function count(event: LabEvent, { confirmed, refused }: Watched): void {
  const command = String(event.command)
  const answer = event.answer as { readonly status: string; readonly text?: string }
  if (answer.status !== 'ok') {
    refused.push(`${command}: ${answer.status} ${answer.text ?? ''}`)
    return
  }
  for (const [kind, pattern] of Object.entries(CONFIRMED)) {
    if (pattern.test(command)) confirmed.set(kind, (confirmed.get(kind) ?? 0) + 1)
  }
}

/** Returns the row `name` from the output of the `metrics` command, with one number per node. */
export async function metricRow(lab: LabHandle, name: string): Promise<number[]> {
  const table = await must(lab, 'metrics')
  const row = table.split('\n').find((line) => line.startsWith(`${name} `))
  if (row === undefined) throw new Error(`no ${name} among the metrics:\n${table}`)
  return row.trim().split(/\s+/).slice(1).map(Number)
}

/** Returns the numbers in column `name` of the table that the `nodes` command prints. */
export function nodeColumn(table: string, name: string): number[] {
  const [head = '', ...rows] = table.split('\n')
  const column = head.split(/\s+/).indexOf(name)
  return rows.map((row) => Number(row.trim().split(/\s+/)[column])).filter(Number.isFinite)
}

/** Returns the highest last log index of any node. */
export async function lastIndex(lab: LabHandle): Promise<number> {
  return Math.max(...nodeColumn(await must(lab, 'nodes'), 'last'))
}

/** Counts the acknowledged operations of all clients since the run began, like `acked` in the `expect` command. */
export function acknowledged(lab: LabHandle): number {
  const lines = readFileSync(join(lab.folder, 'history.jsonl'), 'utf8').split('\n')
  return lines.filter((line) => line.includes('"type":"ok"')).length
}
