/** What is said of one side of the cluster: who leads there, and what a client that reaches only this side gets for the key that was used last. */
import { ellipsize, printable } from '../../../lab/execute/text-width.ts'
import type { EndpointId } from '../../../machine/contract.ts'
import { some } from '../../../machine/ids.ts'
import type { Scene } from '../../../stream/scene.ts'
import { type Answering, type KeyAnswer, type SideAnswer, sideAnswer, type Values } from '../../../stream/side-answer.ts'
import type { Side } from '../../../stream/sides.ts'
import { type Row, type Style, span } from '../../style.ts'
import { sign } from '../signs.ts'

export type Together = Answering & Pick<Scene, 'bent' | 'led'>

/** One thing, in more and in fewer words: the longest that fits is shown. */
export type Said = readonly [Row, ...Row[]]

/** What is answered, and what was asked: they may stand in two rows, and `reply` alone where there is room for no more. */
export interface Answered {
  readonly asked: Row
  readonly reply: Row
  /** The same with the servers that hold it, for where there is room. */
  readonly placed: Row | null
  /** Through whom nobody gets it. */
  readonly except: readonly EndpointId[]
}

export interface SideWords {
  /** Clients get answers here; null: nobody has told. */
  readonly answers: boolean | null
  /** Null where nothing is known of any answer. */
  readonly answer: Answered | null
  /** The most important first. */
  readonly more: readonly Said[]
}

/** Cells of a key and of a value. */
const LONGEST = 16
/** Of what one server holds, which may be several siblings. That is shown only where it fits. */
const LONGEST_HELD = 32

export const NO_ANSWER: Row = [span('no answer', 'bad')]

export function sideWords(side: Side, scene: Together, style: Style): SideWords {
  const network = [...apartWords(side, style), ...hearsWords(side)]
  if (side.groups.length === 0) return { answers: null, answer: null, more: network }
  const told = sideAnswer(side, scene)
  const { answers, except, key } = told
  const partly: readonly Said[] =
    except.length === 0 ? [] : [[[span(`no answer through ${some(except)}`, 'warn')], [span(`${some(except)}: silent`, 'warn')]]]
  return {
    answers,
    answer: answerWords(told, style),
    more: [...network, ...leaderWords(scene, told), ...partly, ...(key === null ? [] : keptWords(key))],
  }
}

/** Where no node decides, the mode shows facts in the place of a leader. */
function leaderWords({ facts, led }: Together, { leads }: SideAnswer): readonly Said[] {
  if (facts !== null) return []
  const word = printable(led.lead)
  if (leads.length === 0) return [[[span(`no ${word}`, 'warn')]]]
  return [[[span(`${word}${leads.length === 1 ? '' : 's'} `, 'dim'), span(some(leads), 'bold')]]]
}

function apartWords({ shape, groups, apart }: Side, { ascii }: Style): readonly Said[] {
  const [first] = apart
  if (shape !== 'mesh' || first === undefined) return []
  const [a, b] = first.map((at) => some(groups[at] ?? []))
  const more = apart.length > 1 ? `, ${apart.length - 1} pairs more; 3 shows all` : ''
  return [[[span(`${a} ${ascii ? 'x' : '✗'} ${b}${more}`, 'warn')], [span('not all linked', 'warn')]]]
}

function hearsWords({ hears }: Side): readonly Said[] {
  if (hears.length === 0) return []
  return [[[span(`hears ${some(hears)}, who do not hear it`, 'warn')], [span(`hears ${some(hears)}`, 'warn')]]]
}

function answerWords({ answers, asking, except, key }: SideAnswer, style: Style): Answered | null {
  const pending: Row = [span(`asking${style.ascii ? '...' : '…'}`, 'accent')]
  if (key === null) {
    if (asking) return { asked: [span('do clients get answers?')], reply: pending, placed: null, except }
    if (answers === null) return null
    return { asked: [span('clients get')], reply: answers ? [span('answers', 'good')] : NO_ANSWER, placed: null, except }
  }
  const { reads, isMerged } = key
  const name = shown(key.key)
  const asked: Row = [span(isMerged && reads !== null ? `copies of ${name}:` : `get ${name} ${sign('answer', style)}`)]
  const placed = isMerged && reads !== null && key.holders.length > 0 ? holderWords(key.holders) : null
  return { asked, placed, reply: reads !== null ? [span(valueWords(reads), 'bold')] : asking ? pending : NO_ANSWER, except }
}

/** What is left of a key that nobody answers for. */
function keptWords({ key, reads, copies, isElsewhere }: KeyAnswer): readonly Said[] {
  if (reads !== null) return []
  if (isElsewhere) return [[[span(`no server here keeps ${shown(key)}`)], [span('kept elsewhere')]]]
  if (copies.every((value) => value === null)) return []
  const value = span(valueWords(copies))
  return [
    [
      [span(`copies of ${shown(key)}: `, 'dim'), value],
      [span('copies: ', 'dim'), value],
    ],
  ]
}

/** `eggs on n1 n4 n5`. */
function holderWords(holders: KeyAnswer['holders']): Row {
  return holders.flatMap(({ value, ids }, at) => [
    span(`${at === 0 ? '' : ', '}${shown(value, LONGEST_HELD)}`, 'bold'),
    span(` on ${some(ids)}`, 'dim'),
  ])
}

/** `Oslo`, `Oslo or none`. */
function valueWords(values: Values): string {
  const some = values.some((value) => value !== null)
  return some ? values.map((value) => (value === null ? 'none' : shown(value))).join(' or ') : 'none'
}

function shown(text: string, cells = LONGEST): string {
  return ellipsize(printable(text), cells)
}
