/**
 * A recording as the fragment of a URL: `mode=raft&do=1200:kill+n1&until=5000&build=…&hash=…`. A browser never sends a fragment to the
 * server. The settings follow `until`, and the hash comes last, so a link that was cut short is recognised.
 * The run of a lesson also has notes before `until`: `outline`, `word` and `finished`. They are no inputs, and do not change the run.
 * A handwritten link has no run, and its fields may have any order: `mode=dynamo&nodes=3&view=picture`, or `lesson=dynamo/cap&mode=dynamo&card=5`.
 */
import { formatOutline, parseOutline } from '../../course/lessons/places/outline.ts'
import type { ModeDefaults } from '../../protocol/pinned-defaults.ts'
import {
  LIMITS,
  LINE_INPUTS,
  NUMBER_INPUTS,
  newRecording,
  PLAIN_INPUTS,
  type Recording,
  Refused,
  type Setup,
  TICK_MS,
  type TimedInput,
} from './recording.ts'

const HASH = /^[0-9a-f]{16}$/
const BUILD = /^[\w.+-]{1,60}$/
const MODE = /^[a-z]{1,30}$/
const SETTING = /^[a-z][\w-]{0,60}$/i
/** Control characters could drive the terminal, and a line break would start a second line in a downloaded lab. */
const CONTROL = /[\p{Cc}\u2028\u2029]/u
const CUT_SHORT = 'The link is incomplete or damaged. Ask for the whole link'
const PICTURE_ALONE = 'view=picture'
/** A run that one of these builds began keeps its defaults. If a later build continues it, its link says so in a field. */
const EARLIER_BUILD = /^0\.[0-7]\./
const EARLIER_DEFAULTS_FIELD = { defaults: '0.7' } as const
/** The defaults of those builds that have changed since. They are not added to the link's settings, which a `reset` to another mode drops. */
const EARLIER_DEFAULTS: ModeDefaults = { dynamo: { routing: 'basic' }, memcache: { routing: 'basic' } }
const LAB_FIELDS: readonly string[] = ['mode', 'lesson']
const LESSON_NOTES: readonly string[] = ['card', 'finished', 'outline', 'word']
/** The fields that only a recorded run has. A free lab has no lesson keys, so `retry` can be a mode's setting, as it is in gfs mode. */
const RUN_FIELDS: readonly string[] = ['do', 'cancel', 'until', 'build', 'hash']
const LESSON_RUN_FIELDS: readonly string[] = [...RUN_FIELDS, ...LINE_INPUTS, ...NUMBER_INPUTS, ...PLAIN_INPUTS]

type Field = readonly [name: string, value: string]

export function linkOf({ setup, inputs, untilMs, origin, outline }: Recording): string {
  const fields = new URLSearchParams(
    'mode' in setup ? { mode: setup.mode } : { lesson: setup.lesson, ...(setup.inMode && { mode: setup.inMode }) },
  )
  for (const input of inputs) {
    const argument = 'line' in input ? `:${input.line}` : 'index' in input ? `:${input.index}` : ''
    fields.append(input.type, `${input.atMs}${argument}`)
  }
  if (outline !== undefined) fields.append('outline', formatOutline(outline))
  const settings = 'mode' in setup ? setup.settings : undefined
  const defaults = setup.defaults !== undefined && !EARLIER_BUILD.test(origin?.build ?? '') && EARLIER_DEFAULTS_FIELD
  const rest =
    origin === undefined ? settings : { until: String(untilMs), ...settings, ...defaults, build: origin.build, hash: origin.hash }
  for (const [name, value] of Object.entries(rest ?? {})) fields.append(name, value)
  return fields.toString().replaceAll('%3A', ':').replaceAll('%2F', '/')
}

/** Returns the link with `view=picture`, or without it. The view is no part of a recording. */
export function withView(fragment: string, isPictureAlone: boolean): string {
  const others = fragment.split('&').filter((field) => field !== '' && field !== PICTURE_ALONE)
  return (isPictureAlone ? [...others, PICTURE_ALONE] : others).join('&')
}

export function namesPictureAlone(fragment: string): boolean {
  return fragment.split('&').includes(PICTURE_ALONE)
}

/** Returns the index of the card that a lesson's link names. Like the view, it is no part of a recording. */
export function cardOf(fragment: string): number | undefined {
  const fields = new URLSearchParams(fragment)
  const [card, ...others] = fields.has('lesson') ? fields.getAll('card') : []
  if (card === undefined) return undefined
  if (others.length > 0 || !/^[1-9]\d{0,3}$/.test(card)) throw new Refused('The link must name one card, by its number. Example: card=5')
  return Number(card) - 1
}

/** Throws Refused if the text is no link, or passes a limit. It does not look at what the settings and the commands do. */
export function parseLink(fragment: string): Recording {
  if (fragment.length > LIMITS.linkLength) throw new Refused(`The link has over ${LIMITS.linkLength} characters, which is the page's limit`)
  const all = [...new URLSearchParams(withView(fragment, false))]
  if (all.some(([name]) => name === 'view')) throw new Refused(`The link names an unknown view. Write ${PICTURE_ALONE}, or leave it out`)
  const lab = labOf(all.filter(([name]) => LAB_FIELDS.includes(name)))
  const fields = all.filter(([name]) => !LAB_FIELDS.includes(name) && !('lesson' in lab && LESSON_NOTES.includes(name)))
  const runFields = 'mode' in lab ? RUN_FIELDS : LESSON_RUN_FIELDS
  if (!fields.some(([name]) => runFields.includes(name))) return newRecording(withSettings(lab, fields))
  const { build = '', hash = '' } = Object.fromEntries(fields.splice(-2))
  const untilAt = fields.findIndex(([name]) => name === 'until')
  const [[, until] = ['', ''], ...settings] = untilAt < 0 ? [] : fields.splice(untilAt)
  if (!BUILD.test(build) || !HASH.test(hash)) throw new Refused(CUT_SHORT)
  const untilMs = timeOf(until)
  if (untilMs > LIMITS.ms) throw new Refused(`The link's run lasts over ${LIMITS.ms / 60_000} minutes, which is the page's limit`)
  if (fields.length > LIMITS.inputs) throw new Refused(`The link has over ${LIMITS.inputs} commands, which is the page's limit`)
  const inputs = fields.map(inputOf)
  if (inputs.some(({ atMs }, at) => atMs >= untilMs || atMs < (inputs[at - 1]?.atMs ?? 0))) throw new Refused(CUT_SHORT)
  const own = settings.filter(([name, value]) => name !== 'defaults' || value !== EARLIER_DEFAULTS_FIELD.defaults)
  const isOfEarlierBuild = own.length < settings.length || EARLIER_BUILD.test(build)
  const outline = 'lesson' in lab ? parseOutline(Object.fromEntries(all).outline ?? '') : null
  return {
    setup: { ...withSettings(lab, own), ...(isOfEarlierBuild && { defaults: EARLIER_DEFAULTS }) },
    inputs,
    untilMs,
    origin: { build, hash },
    ...(outline !== null && { outline }),
  }
}

function labOf(fields: readonly Field[]): Setup {
  const named = Object.fromEntries(fields)
  if (fields.length > Object.keys(named).length) throw new Refused('The link names more than one mode or lesson. Keep only one')
  const { mode, lesson } = named
  const isMode = mode !== undefined && MODE.test(mode)
  if (isMode && lesson === undefined) return { mode }
  if (lesson !== undefined && isLine(lesson) && (isMode || mode === undefined)) return { lesson, ...(isMode && { inMode: mode }) }
  throw new Refused('The link names no mode and no lesson. Examples: #mode=dynamo, #lesson=election/split-vote')
}

function withSettings(lab: Setup, fields: readonly Field[]): Setup {
  const settings = new Map<string, string>()
  for (const [name, value] of fields) {
    if (!SETTING.test(name) || RUN_FIELDS.includes(name) || !isLine(value))
      throw new Refused(`${CUT_SHORT}. If you wrote it yourself, give each setting a name and a value, as in nodes=3`)
    if ('lesson' in lab) throw new Refused(`A lesson has its own settings. Remove ${name}= from the link`)
    if (settings.has(name)) throw new Refused(`The link has ${name}= twice. Keep only one`)
    settings.set(name, value)
  }
  return settings.size === 0 ? lab : { ...lab, settings: Object.fromEntries(settings) }
}

export function isLine(text: string): boolean {
  return text !== '' && text.length <= LIMITS.lineLength && text.isWellFormed() && !CONTROL.test(text)
}

function timeOf(text: string): number {
  if (!/^\d+$/.test(text) || (Number(text) <= LIMITS.ms && Number(text) % TICK_MS !== 0)) throw new Refused(CUT_SHORT)
  return Number(text)
}

function inputOf([type, value]: Field): TimedInput {
  const [time = '', argument] = value.split(/:(.*)/s)
  const atMs = timeOf(time)
  const isOneOf = <T extends string>(types: readonly T[], text: string): text is T => (types as readonly string[]).includes(text)
  if (isOneOf(LINE_INPUTS, type) && argument !== undefined) {
    if (isLine(argument)) return { type, atMs, line: argument }
    throw new Refused(`A command in the link is empty, has a control character, or has over ${LIMITS.lineLength} characters`)
  }
  if (isOneOf(NUMBER_INPUTS, type) && /^\d{1,4}$/.test(argument ?? '')) return { type, atMs, index: Number(argument) }
  if (isOneOf(PLAIN_INPUTS, type) && argument === undefined) return { type, atMs }
  throw new Refused('The link has a part that this page does not know. It is damaged, or comes from a newer version')
}

/** Notes in the link of a lesson that its author has also finished that lesson, or has a better run of that challenge. */
export function withFinishedNote(fragment: string): string {
  return fragment.replace('&until=', '&finished=yes&until=')
}

/** Adds the random word by which `mark` tells a copied link from the equal run of another student. */
export function withWord(fragment: string, word: string | undefined): string {
  return word === undefined ? fragment : fragment.replace('&until=', `&${new URLSearchParams({ word })}&until=`)
}

/** The pages of 0.6.0 and earlier made no such note. */
export function mayHaveFinished(fragment: string): boolean {
  const fields = new URLSearchParams(fragment)
  return fields.has('finished') || /^0\.[0-6]\./.test(fields.get('build') ?? '')
}
