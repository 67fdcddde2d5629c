/** Compares two runs of one seed, for code whose determinism no guard can ensure. */
import { crc32 } from '../../util/io/native-crc32.ts'
import { Violation } from './invariant-checker.ts'

export const DETERMINISTIC = 'deterministic'
/** The multiplier of the 32-bit FNV hash. */
const FNV_PRIME = 0x01000193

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

/** Hashes plain data, which may contain bytes, without serializing it. */
export function hashData(value: unknown, seed = 0): number {
  if (ArrayBuffer.isView(value)) return crc32(value as Uint8Array, seed >>> 0)
  let hash = seed
  if (Array.isArray(value)) for (const item of value) hash = hashData(item, hash)
  else if (typeof value === 'object') for (const key in value) hash = hashData(value[key as never], hashData(key, hash))
  else {
    const text = String(value)
    for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), FNV_PRIME)
  }
  // One more round marks the end of the value, so that ['a', 'b'] differs from ['ab'].
  return Math.imul(~hash, FNV_PRIME)
}
