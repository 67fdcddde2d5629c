/** What a session came to, in three lines or four, printed on the normal screen after the lab is left: what they advise can still be done then. */

import { ellipsize, textWidth } from '../lab/execute/text-width.ts'
import type { Judged } from '../lab/judge/checked.ts'
import { baseOfRun, folderWords, wordForRun } from '../lab/run/run-folder.ts'
import type { InvariantRow } from '../modes/face.ts'
import { isStarting } from '../stream/ribbon.ts'
import type { Scene } from '../stream/scene.ts'
import { toType } from '../to-type.ts'
import type { LabPort, Setup } from './lab-port.ts'

/** Counted by the screen as it goes; `refused` includes lines that did not parse. */
export interface Tally {
  readonly startMs: number
  ok: number
  fail: number
  unknown: number
  refused: number
  faults: number
}

export function tally(startMs: number): Tally {
  return { startMs, ok: 0, fail: 0, unknown: 0, refused: 0, faults: 0 }
}

export interface SummaryInput {
  readonly tally: Tally
  readonly scene: Scene
  readonly nowMs: number
  /** What `replay` takes for it, empty for the last run here; null: nothing was recorded. */
  readonly run: string | null
  readonly setup: Setup | null
  readonly judged: readonly Judged[]
  /** The command line that does the same again; empty where opening the same cluster is all there is to it. */
  readonly again: string
  /** What that line needs to keep its runs where this one is kept. */
  readonly where?: string
}

/** As wide as any terminal is; a command to copy may be longer. */
const COLUMNS = 80

/** Of a lab that is being left, from its tally and its last picture. */
export function summaryOf(
  { folder = null, setup = null, judged = [], again = '' }: LabPort,
  counts: Tally,
  scene: Scene,
): readonly string[] {
  const run = folder === null ? null : wordForRun(folder)
  const where = folder === null ? '' : folderWords(baseOfRun(folder))
  return summaryLines({ tally: counts, scene, nowMs: performance.now(), run, setup, judged, again, where })
}

/** What happened, what was judged, and how to go on. A verdict that leaves no room for how to look back has its line alone. */
export function summaryLines({ tally: counts, scene, nowMs, run, setup, judged, again, where = '' }: SummaryInput): readonly string[] {
  const state = isStarting(scene) ? null : (scene.observed?.state ?? null)
  const left = `${happened(counts, nowMs)}; left ${state ?? 'starting'}`
  const whole = [left, ...(state === null ? [] : factWords(scene))].join(', ')
  const broken = unjudged(scene.invariants, judged).filter(({ holds }) => holds === false)
  const wrong = broken.length > 0 || judged.some(({ verdict }) => verdict === 'invalid')
  const verdict = verdictOf(judged, broken) ?? soFar(scene.invariants, counts)
  const back = `look back: ${toType(`splitbrain replay${run === null || run === '' ? '' : ` ${run}`}${wrong ? ' --at broke' : ''}`)}`
  const beside = `${verdict} · ${back}`
  return [
    fits(whole) ? whole : left,
    ...(run === null ? [verdict] : fits(beside) ? [beside] : [verdict, back]),
    ...(setup === null ? [] : [`the same again: ${toType(again === '' ? rerunLine(setup) : again)}${where}`]),
  ]
}

function fits(line: string): boolean {
  return textWidth(line) <= COLUMNS
}

function happened(counts: Tally, nowMs: number): string {
  const commands = counts.ok + counts.fail + counts.unknown + counts.refused
  const parts = (['ok', 'fail', 'unknown', 'refused'] as const).filter((status) => counts[status] > 0)
  // `3 unknown` reads as if the commands had been; those are among the refused.
  const split = parts.map((status) => `${counts[status]} ${status === 'unknown' ? 'unsure' : status}`).join(', ')
  return `${plural(commands, 'command')}${split === '' ? '' : ` (${split})`} in ${minutes(nowMs - counts.startMs)}, ${plural(counts.faults, 'fault')}`
}

/** Where a check has judged the whole, what was judged of a beginning says no more. */
function unjudged(rules: readonly InvariantRow[], judged: readonly Judged[]): readonly InvariantRow[] {
  const whole = judged.filter(({ since }) => since === 0).map(({ name }) => `${name} so far`)
  return rules.filter(({ name }) => !whole.includes(name))
}

/** What the checks said, unless a rule was seen to break in what they did not look at. Null: neither said anything. */
function verdictOf(judged: readonly Judged[], broken: readonly InvariantRow[]): string | null {
  const words = judged.map(({ name, verdict, expected }) => `${name} ${verdict}${expected === true ? ', as the lesson expects' : ''}`)
  const since = Math.max(0, ...judged.map((one) => one.since))
  const [first] = broken
  if (first !== undefined && judged.every(({ verdict }) => verdict !== 'invalid')) {
    const more = broken.length === 1 ? '' : ` (and ${plural(broken.length - 1, 'more rule')})`
    return ellipsize(`${first.name}: broken${more}, ${first.why}`, COLUMNS)
  }
  if (judged.length === 0) return null
  if (since === 0) return `checked: ${words.join(', ')}`
  const untilNs = Math.min(...judged.map(({ atNs }) => atNs))
  return `checked until ${Math.round(untilNs / 1e9)} s: ${words.join(', ')}; ${plural(since, 'operation')} since`
}

/** Without a check only the rules that were watched have said something, and they see a part; saying nothing would sound like a good verdict. */
function soFar(rules: readonly InvariantRow[], { ok }: Tally): string {
  if (ok === 0) return 'not checked: nothing was asked of the store'
  if (!rules.some(({ holds }) => holds === true)) return 'not checked'
  return 'no rule was broken; next time, type check for a full verdict'
}

function factWords({ facts, leader, term, led }: Scene): readonly string[] {
  if (facts !== null) return facts.map(({ name, value }) => `${name} ${value}`)
  return [leader === null ? `no ${led.lead}` : `${led.lead} ${leader}`, ...(term === null ? [] : [`${led.term} ${term}`])]
}

/** The command line that opens the same lab again, its seed included. */
function rerunLine({ mode, nodes, seed, settings }: Setup): string {
  const named = new Map([
    ['mode', mode],
    ['nodes', String(nodes)],
    ['seed', seed],
  ])
  for (const { name, value } of settings) named.set(name, value)
  return ['splitbrain', ...[...named].map(([name, value]) => `--${name} ${value}`)].join(' ')
}

function plural(count: number, word: string): string {
  return `${count} ${word}${count === 1 ? '' : 's'}`
}

function minutes(ms: number): string {
  const seconds = Math.round(ms / 1000)
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`
}
