/** Compares two runs of one seed, for code whose determinism no guard can ensure. */

import { crc32 } from 'node:zlib'
import { seededRandom } from '../../protocol/random.ts'
import { Violation } from './invariant-checker.ts'

export const DETERMINISTIC = 'deterministic'
/** The multiplier of the 32-bit FNV hash. */
const FNV_PRIME = 0x01000193

/** So many seeds at the start of a range or a search run twice, and this share of the others. */
export const FIRST_REPEATED_SEEDS = 10
const REPEATED_SHARE = 0.05
/** What `hashData` mixes in for each kind of value. The numbers lie above all UTF-16 code units, so that no text can imitate one. */
const TAG = { string: 0x10000, number: 0x10001, other: 0x10002, array: 0x10003, object: 0x10004, bytes: 0x10005, end: 0x10006 } as const
const float = new Float64Array(1)
const floatWords = new Int32Array(float.buffer)

/** Whether a later seed runs twice even if it passes. Only the seed decides, so threads and shards do not change the choice. */
export function isSampledSeed(seed: number): boolean {
  return seededRandom(`${seed}/repeat`).chance(REPEATED_SHARE)
}

export interface StepDigest {
  readonly atUs: number
  readonly process: string
  readonly handler: string
  /** A hash of the step's output and of the state after it. */
  readonly hash: number
}

export interface DigestedRun {
  readonly steps: readonly StepDigest[]
  readonly brokenRule: string | undefined
}

/** Returns a violation that names the first difference between the runs, or null if they are equal. */
export function compareRuns(first: DigestedRun, second: DigestedRun): Violation | null {
  const step = first.steps.find((each, at) => !isSameStep(each, second.steps[at])) ?? second.steps[first.steps.length]
  if (step === undefined && first.brokenRule === second.brokenRule) return null
  const where = step === undefined ? 'in its verdict' : `when ${step.process} handles ${step.handler}`
  const rule = first.brokenRule ?? second.brokenRule
  const sentences = [
    `the run is not deterministic: a second run of this seed first differs ${where}`,
    ...(rule === undefined ? [] : [`One run broke "${rule}"`]),
    'Look for a value from outside the simulation, such as memory usage, garbage collection or state in a module of Node',
  ]
  return new Violation(DETERMINISTIC, sentences.join('. '), step?.atUs)
}

function isSameStep(step: StepDigest, other: StepDigest | undefined): boolean {
  return step.hash === other?.hash && step.atUs === other.atUs && step.process === other.process && step.handler === other.handler
}

/** Hashes plain data, which may contain bytes, without serializing it. Values of different types differ, as `1` and `"1"` do. */
export function hashData(value: unknown, seed = 0): number {
  if (typeof value === 'string') return hashText(value, mix(seed, TAG.string))
  if (typeof value === 'number' && !Number.isNaN(value)) {
    float[0] = value
    return mix(mix(mix(seed, TAG.number), floatWords[0] ?? 0), floatWords[1] ?? 0)
  }
  if (typeof value !== 'object' || value === null) return hashText(String(value), mix(seed, TAG.other))
  if (ArrayBuffer.isView(value)) return mix(crc32(value as Uint8Array, mix(seed, TAG.bytes) >>> 0), TAG.end)
  let hash = mix(seed, Array.isArray(value) ? TAG.array : TAG.object)
  if (Array.isArray(value)) for (const item of value) hash = hashData(item, hash)
  else for (const key in value) hash = hashData(value[key as never], hashText(key, hash))
  return mix(hash, TAG.end)
}

function hashText(text: string, seed: number): number {
  let hash = seed
  for (let at = 0; at < text.length; at++) hash = mix(hash, text.charCodeAt(at))
  return mix(hash, TAG.end)
}

/** A round of FNV. The shift carries high bits downwards; without it, the signs of two numbers would cancel out. */
function mix(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, FNV_PRIME)
  return product ^ (product >>> 15)
}
