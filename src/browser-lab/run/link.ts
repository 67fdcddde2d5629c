/**
 * A recording as the fragment of a URL: `mode=raft&do=1200:kill+n1&until=5000&build=…&hash=…`. A browser never sends a fragment to the
 * server. The hash comes last, so a link that was cut short is recognised.
 */
import {
  LIMITS,
  LINE_INPUTS,
  NUMBER_INPUTS,
  newRecording,
  PLAIN_INPUTS,
  type Recording,
  Refused,
  TICK_MS,
  type TimedInput,
} from './recording.ts'

const HASH = /^[0-9a-f]{16}$/
const BUILD = /^[\w.+-]{1,60}$/
const MODE = /^[a-z]{1,30}$/
/** Control characters could drive the terminal, and a line break would start a second line in a downloaded lab. */
const CONTROL = /[\p{Cc}\u2028\u2029]/u
const CUT_SHORT = 'The link is incomplete or damaged. Ask for the whole link'

export function linkOf({ setup, inputs, untilMs, origin }: Recording): string {
  const fields = new URLSearchParams({ ...setup })
  for (const input of inputs) {
    const argument = 'line' in input ? `:${input.line}` : 'index' in input ? `:${input.index}` : ''
    fields.append(input.type, `${input.atMs}${argument}`)
  }
  if (origin !== undefined)
    for (const [name, value] of Object.entries({ until: String(untilMs), build: origin.build, hash: origin.hash }))
      fields.append(name, value)
  return fields.toString().replaceAll('%3A', ':').replaceAll('%2F', '/')
}

/** Throws Refused if the text is no link, or passes a limit. It does not look at what the commands do. */
export function parseLink(fragment: string): Recording {
  if (fragment.length > LIMITS.linkLength) throw new Refused(`The link has over ${LIMITS.linkLength} characters, which is the page's limit`)
  const [[kind, name] = ['', ''], ...fields] = [...new URLSearchParams(fragment)]
  if (kind === 'mode' ? !MODE.test(name) : kind !== 'lesson' || !isLine(name))
    throw new Refused('The link names no mode and no lesson. Examples: #mode=dynamo, #lesson=election/split-vote')
  const setup = kind === 'mode' ? { mode: name } : { lesson: name }
  if (fields.length === 0) return newRecording(setup)
  const { until = '', build = '', hash = '' } = Object.fromEntries(fields.splice(-3))
  if (!BUILD.test(build) || !HASH.test(hash)) throw new Refused(CUT_SHORT)
  const untilMs = timeOf(until)
  if (untilMs > LIMITS.ms) throw new Refused(`The link's run lasts over ${LIMITS.ms / 60_000} minutes, which is the page's limit`)
  if (fields.length > LIMITS.inputs) throw new Refused(`The link has over ${LIMITS.inputs} commands, which is the page's limit`)
  const inputs = fields.map(inputOf)
  if (inputs.some(({ atMs }, at) => atMs >= untilMs || atMs < (inputs[at - 1]?.atMs ?? 0))) throw new Refused(CUT_SHORT)
  return { setup, inputs, untilMs, origin: { build, hash } }
}

export function isLine(text: string): boolean {
  return text !== '' && text.length <= LIMITS.lineLength && text.isWellFormed() && !CONTROL.test(text)
}

function timeOf(text: string): number {
  if (!/^\d+$/.test(text) || (Number(text) <= LIMITS.ms && Number(text) % TICK_MS !== 0)) throw new Refused(CUT_SHORT)
  return Number(text)
}

function inputOf([type, value]: readonly [string, string]): TimedInput {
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
