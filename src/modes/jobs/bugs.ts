/** Known-bad variants of jobs mode: each leaves out one rule, and one check must catch it. */

import type { BugSpec } from '../../protocol/mode.ts'
import { type MapReduceBug as TaskBug, bugs as taskBugs } from './mapreduce/bugs.ts'

export type JobsBug = 'none' | 'count-leaks' | 'retry-all' | 'no-bound' | 'forget-repeats' | 'answer-early' | 'sure-of-silence' | TaskBug

export const bugs: readonly BugSpec[] = [
  {
    name: 'count-leaks',
    breaks: 'a job whose server fell silent counts as open for ever, so the balancer avoids that server',
    caughtBy: 'the simulator: the counts of a balancer do not agree; settled',
  },
  {
    name: 'retry-all',
    breaks: 'a job that one server did not do is sent to all others at once, and the load multiplies',
    caughtBy: 'the simulator: the counts of a balancer do not agree',
  },
  { name: 'no-bound', breaks: 'a server takes every job, however many wait', caughtBy: 'the simulator: a queue is over its bound' },
  {
    name: 'forget-repeats',
    breaks: 'a server does a job again when the balancer only repeats its question',
    caughtBy: 'the simulator: a question counts twice',
  },
  {
    name: 'answer-early',
    breaks: 'a server answers when it begins a job, not when it has done it',
    caughtBy: 'the simulator: an answer comes before the work is done',
  },
  {
    name: 'sure-of-silence',
    breaks: 'a balancer says that nobody did a job, although a server that fell silent may have done it',
    caughtBy: 'the simulator: a job that was refused for certain is done',
  },
  ...taskBugs,
]

/** Throws RangeError for an unknown variant name. */
export function parseJobsBug(name: string): JobsBug {
  if (name === 'none' || bugs.some((bug) => bug.name === name)) return name as JobsBug
  throw new RangeError(`bug=${name}: there is no such variant of jobs mode`)
}
