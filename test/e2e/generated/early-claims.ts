/** Generates a change, and a claim right after it that the change has left something as it was. */
import * as fc from 'fast-check'
import { loadMode } from '../../../src/modes/load-mode.ts'
import type { Mode, SubjectSpec } from '../../../src/protocol/mode.ts'
import { liveChecksOf } from '../../../src/protocol/mode-checks.ts'
import { isAskedByNode, type ModeName, PROFILES, profileOf } from './mode-profiles.ts'

export interface EarlyClaim {
  /** A fault that has had its effect before the change, which is then its repair. */
  readonly earlierFault?: string
  readonly change: string
  /** The subject whose value is stored as `$x` before the change. */
  readonly subject?: string
  readonly claim: string
  readonly isIdle?: boolean
}

const MODES = Object.fromEntries(await Promise.all(Object.keys(PROFILES).map(async (name) => [name, await loadMode(name)])))
const COMMON_SUBJECTS = ['failed', 'predicted', 'elections', 'acked', 'ended-ops', 'failed-ops', 'metric(links-dropped-cut)']
const OF_HEALTH = ['healthy', 'degraded', 'unhealthy'].flatMap((state) => [state, `not ${state}`])
const OF_REQUESTS = ['unserved-ops = 0', 'unknown = 0', 'not unserved-ops > 0', 'latency(p50) < 500ms', 'available', 'recovered within 3s']

/** Returns the calls of a subject, with the names that the lab's requests use. */
function callsOf({ name, args }: SubjectSpec, mode: ModeName, ids: readonly string[]): string[] {
  const { names } = profileOf(mode)
  if (args === 'node') return ids.map((id) => `${name}(${id})`)
  if (args === 'key') return [`${name}(${names.KEY})`]
  const required = args.filter((arg) => !arg.endsWith('?')).map((arg) => names[arg] ?? ids[0])
  return [required.length === 0 ? name : `${name}(${required.join(',')})`]
}

function repairOf(fault: string): string {
  const [command = '', ...words] = fault.split(' ')
  const repairs: Record<string, string> = { kill: 'restart', powercut: 'restart', sleep: 'wake' }
  if (command in repairs) return `${repairs[command]} ${/leader|follower/.test(fault) ? 'last' : words.join(' ')}`
  return { disk: 'undo', link: 'link clear' }[command] ?? 'heal'
}

export function earlyClaims(mode: ModeName, ids: readonly string[], faults: fc.Arbitrary<string>): fc.Arbitrary<EarlyClaim> {
  const loaded: Mode = MODES[mode]
  const { overloads, names } = profileOf(mode)
  const own = loaded.subjects.map((spec) => fc.constantFrom(...callsOf(spec, mode, ids)))
  const copies = isAskedByNode(mode) ? [fc.constantFrom(...ids.map((id) => `local(${names.KEY}, ${id})`))] : []
  const subject = fc.oneof(fc.constantFrom(...COMMON_SUBJECTS), ...own, ...copies)
  const liveChecks = liveChecksOf(loaded).flatMap(({ name }) => [name, `not ${name}`])
  const claim = fc.oneof(
    { weight: 3, arbitrary: subject.map((name) => ({ subject: name, claim: `${name} = $x` })) },
    { weight: 1, arbitrary: fc.record({ claim: fc.constantFrom(...OF_HEALTH, 'ribbon = healthy', ...liveChecks) }) },
    { weight: 1, arbitrary: fc.record({ claim: fc.constantFrom(...OF_REQUESTS) }) },
  )
  const schedule = fc.constantFrom('after 300ms FAULT', 'after 4s FAULT', 'every 1s FAULT times=1')
  const change = fc.oneof(
    { weight: 4, arbitrary: fc.record({ change: faults }) },
    { weight: 3, arbitrary: faults.map((fault) => ({ earlierFault: fault, change: repairOf(fault) })) },
    { weight: 1, arbitrary: fc.tuple(schedule, faults).map(([line, fault]) => ({ change: line.replace('FAULT', fault) })) },
    { weight: 1, arbitrary: faults.map((fault) => ({ earlierFault: fault, change: `after 1s ${repairOf(fault)}` })) },
    ...overloads.map((lines) => ({ weight: 1, arbitrary: fc.constant({ change: lines.split('\n')[0] as string }) })),
  )
  return fc.tuple(change, claim, fc.boolean()).map(([made, claimed, isIdle]) => ({
    ...made,
    ...claimed,
    isIdle: isIdle && !OF_REQUESTS.includes(claimed.claim),
  }))
}
