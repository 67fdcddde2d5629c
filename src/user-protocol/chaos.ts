/** Turns a protocol's `faults` and `recovers` into its profile for `chaos`. */
import type { ChaosProfile, FaultKind } from '../protocol/mode-chaos.ts'
import type { Faults } from '../protocol/public/types.ts'
import { callExplained } from './protocol-errors.ts'
import type { Program } from './resolved-definition.ts'

/** The kinds of fault that each flag rules out. In a lab, every cut link loses messages. */
const KINDS_OF_FLAG: readonly (readonly [keyof Faults, readonly FaultKind[]])[] = [
  ['loss', ['loss', 'lost-answers', 'partition', 'one-way']],
  ['partition', ['partition', 'one-way']],
  ['crash', ['kill', 'powercut']],
  ['pause', ['sleep', 'disk', 'late-answers']],
  ['duplicate', ['dup']],
  ['clock', ['clock']],
]

export function chaosProfileOf(program: Program, nodes: number): ChaosProfile {
  const { faults = {}, recovers } = program.definition
  const { mustAnswer, mayWait = [], withinMs } = typeof recovers === 'object' ? recovers : {}
  const answered = mustAnswer === true ? Object.keys(program.operations).filter((f) => !mayWait.includes(f)) : mustAnswer || []
  const off = KINDS_OF_FLAG.filter(([flag]) => faults[flag] === false)
  return {
    excluded: Object.fromEntries(off.flatMap(([flag, kinds]) => kinds.map((kind) => [kind, `the protocol has faults.${flag}: false`]))),
    answers: mayWait.length > 0 ? 'some' : mustAnswer === true ? 'all' : 'unstated',
    mustAnswer: { operations: answered, withinMs },
    survivesWipe: faults.wipe === true,
    liars: faults.liars === undefined ? 0 : callExplained('in faults.liars', faults.liars, nodes),
    neededSettings: Object.fromEntries(Object.entries(faults.settings ?? {}).map(([name, value]) => [name, String(value)])),
    longestFaultMs: faults.longestMs,
    isUserProtocol: program.file !== undefined,
  }
}
