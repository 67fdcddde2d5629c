/** `splitbrain sim --minimise`: what is left of a failing seed, as rows that a person can follow. */
import type { Mode } from '../modes/mode.ts'
import { type Minimised, minimise } from './minimise.ts'
import { simulate } from './simulate.ts'

interface Request {
  readonly mode: Mode
  readonly seed: number
  readonly bug?: string
}

const HOW_TO_READ = [
  '',
  'Each row begins with the time in milliseconds. docs/simulator.md explains the rows.',
  'Rows after "peace" are a last test that the cluster works. Its cuts and operations are not counted below.',
]

/** 0: the seed breaks nothing; 1: it does, and was made small. */
export function showMinimised({ mode, seed, bug }: Request, print: (line: string) => void): number {
  const broken = { mode, seed, ...(bug !== undefined && { bug }) }
  const found = minimise(broken)
  if (found === null) {
    print(`seed ${seed} breaks no rule: there is nothing to make smaller`)
    return 0
  }
  const { recorded, changes, result } = found
  simulate({ ...broken, recorded, changes, onRow: print })
  for (const line of HOW_TO_READ) print(line)
  print(`${result.violation?.invariant}: ${result.violation?.why}`)
  print(`seed ${seed}: ${result.scenario}; ${left(found)}`)
  return 1
}

function left({ before, after, calmed, runs }: Minimised): string {
  const things = `${after.faults} of ${before.faults} faults and ${after.asks} of ${before.asks} operations are left`
  return `${things}${calmed.length === 0 ? '' : `, with ${calmed.join(', ')}`} (${runs} runs)`
}
