/** Reads the key for Maelstrom nodes: the challenges with their points, the default commands and the limits. */
import { parse, stringify } from 'yaml'
import { challenges, type GlomersChallenge } from '../../maelstrom/glomers-challenges.ts'
import { TOPOLOGIES } from '../../maelstrom/test-options.ts'
import { RECOVERY_S } from '../../maelstrom/test-phases.ts'
import { shellQuote } from '../../util/io/command-hint.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import type { Field } from '../../util/yaml-reader.ts'
import { commandsIn, type NodeCommands, readYamlFile, yamlTextOf } from './node-commands.ts'

export interface KeyChallenge extends GlomersChallenge {
  readonly id: string
  readonly points: number
  readonly hidden: boolean
  readonly seed: number
  /** The words of `maelstrom test` that select the challenge, its seed and the key's options. */
  readonly words: readonly string[]
  readonly defaults: NodeCommands
}

export interface GlomersKey {
  readonly challenges: readonly KeyChallenge[]
  readonly buildTimeLimitS: number
}

const MAX_POINTS = 1000
const MAX_SEED = 1_000_000
const MAX_SECONDS = 3600
const MIN_RATE = 10
const MAX_RATE = 10_000
/** A node may need dozens of round trips for one request, within the client's timeout of 5 s. */
const MAX_LATENCY_MS = 100
const MIN_TIME_LIMIT_S = 5
/** The first partition takes at least 35 % of the time, and must outlast a client's timeout of 5 s to show a node that blocks. */
const MIN_AVAILABILITY_TIME_LIMIT_S = 15

/** Throws UsageError with the file and the line of a mistake. */
export function readGlomersKey(path: string): GlomersKey {
  return readYamlFile(path, displayPath(path), (root) => {
    const expected = 'one line for each challenge, such as 3c: 2'
    if (!root.hasKeys) root.fail(`the answer key needs the line "challenges:", followed by ${expected}`)
    const fields = root.map('keys', ['challenges', 'build', 'run', 'seed', 'build-time-limit'])
    const listed = fields.get('challenges')?.map(expected, [...challenges.keys()]) ?? new Map<string, Field>()
    if (listed.size === 0) root.fail(`the answer key needs the line "challenges:", followed by ${expected}`)
    const seed = wholeNumber(fields.get('seed'), 0, MAX_SEED) ?? 1
    return {
      challenges: [...listed].map(([id, field]) => readChallenge(id, field, seed, commandsIn(fields))),
      buildTimeLimitS: wholeNumber(fields.get('build-time-limit'), 1, MAX_SECONDS) ?? 120,
    }
  })
}

function readChallenge(id: string, field: Field, keySeed: number, defaults: NodeCommands): KeyChallenge {
  const known = ['points', 'hidden', 'time-limit', 'rate', 'seed', 'strict', 'topology', 'latency', 'build', 'run']
  const fields = field.isText ? new Map([['points', field]]) : field.map('its points, such as 2 or { points: 2, hidden: true }', known)
  const challenge = challenges.get(id) as GlomersChallenge
  const flags = challenge.runs.map((run) => run.flags).join(' ')
  const timeLimit = fields.get('time-limit')
  if (challenge.runs.some(({ limits }) => limits !== undefined))
    for (const name of ['time-limit', 'rate', 'latency'])
      fields
        .get(name)
        ?.fail(
          `the performance limits of ${id} apply only to a run of ${challenge.timeLimitS} s at the default rate and latency. Remove its ${name}`,
        )
  const rate = wholeNumber(fields.get('rate'), MIN_RATE, MAX_RATE)
  const needsLongPartition = flags.includes('--availability') && flags.includes('--nemesis')
  const timeLimitS = wholeNumber(timeLimit, needsLongPartition ? MIN_AVAILABILITY_TIME_LIMIT_S : MIN_TIME_LIMIT_S, MAX_SECONDS)
  const seed = wholeNumber(fields.get('seed'), 0, MAX_SEED) ?? keySeed
  const topology = oneOf(fields.get('topology'), TOPOLOGIES)
  const latencyMs = wholeNumber(fields.get('latency'), 0, MAX_LATENCY_MS)
  const isSetTo = (name: string, value: 'true' | 'false'): boolean => oneOf(fields.get(name), ['true', 'false']) === value
  return {
    ...challenge,
    id,
    points: wholeNumber(fields.get('points'), 1, MAX_POINTS) ?? field.fail(`challenge ${id} needs the field "points"`),
    hidden: isSetTo('hidden', 'true'),
    seed,
    words: [
      ...['--challenge', id, '--seed', String(seed)],
      ...(timeLimitS === undefined ? [] : ['--time-limit', String(timeLimitS)]),
      ...(rate === undefined ? [] : ['--rate', String(rate)]),
      ...(topology === undefined ? [] : ['--topology', topology]),
      ...(latencyMs === undefined ? [] : ['--latency', String(latencyMs), '--latency-dist', 'exponential']),
      ...(isSetTo('strict', 'false') ? ['--no-strict'] : []),
    ],
    timeLimitS: timeLimitS ?? challenge.timeLimitS,
    rate: rate ?? challenge.rate,
    defaults: { ...defaults, ...commandsIn(fields) },
  }
}

/** Returns the text of a valid key without some challenges, and without its comments, which may name them. */
export function keyWithout(path: string, ids: readonly string[]): string {
  const key: Map<string, Map<string, unknown>> = parse(yamlTextOf(path).replace(/\r\n?/g, '\n'), { schema: 'failsafe', mapAsMap: true })
  for (const id of ids) key.get('challenges')?.delete(id)
  return stringify(key, { schema: 'failsafe' })
}

/** The most time that a challenge's requests and recoveries take, without the start of the nodes. */
export function durationS({ runs, timeLimitS }: KeyChallenge): number {
  return runs.length * (timeLimitS + RECOVERY_S)
}

/** Returns the shell line that builds a node in the current folder, and tests it as `mark` does. */
export function testCommand({ words }: KeyChallenge, { build, run = '' }: NodeCommands): string {
  const test = `splitbrain maelstrom test ${[...words, '--run', run].map(shellQuote).join(' ')}`
  if (build === undefined || build === '') return test
  return `${/^[\w ./=,+:-]+$/.test(build) && !build.startsWith('cd ') ? build : `sh -ec ${shellQuote(build)}`} && ${test}`
}

function wholeNumber(field: Field | undefined, min: number, max: number): number | undefined {
  if (field === undefined) return undefined
  const expected = `a whole number from ${min} to ${max}`
  const text = field.text(expected)
  return /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : field.fail(`${field.label} takes ${expected}`)
}

function oneOf(field: Field | undefined, choices: readonly string[]): string | undefined {
  if (field === undefined) return undefined
  const expected = `one of: ${choices.join(', ')}`
  const text = field.text(expected).toLowerCase()
  return choices.includes(text) ? text : field.fail(`${field.label} takes ${expected}`)
}
