/** Adds the deliberate Lamport clock bugs to a mode's bug list. The node runtime implements them, so the mode's own code is unaffected. */
import { type ClockBug, clockBugOf } from './logical-clock-bugs.ts'
import type { MachineMode } from './machine-mode.ts'
import type { BugSpec } from './mode.ts'

export const CLOCK_BUGS: readonly (BugSpec & { readonly name: ClockBug })[] = [
  {
    name: 'merge-without-tick',
    breaks: 'a receiver copies the received timestamp and does not increment it',
    caughtBy: 'the simulator: the clock of a receiver is not greater than the message timestamp; metric(received-before-sent-lamport)',
  },
  {
    name: 'tick-without-merge',
    breaks: 'a receiver increments its own clock and ignores the received timestamp',
    caughtBy: 'the simulator: the clock of a receiver is not greater than the message timestamp; metric(received-before-sent-lamport)',
  },
]

/** Returns the mode with the deliberate Lamport clock bugs added. While one is on, the mode's state machines get `bug: 'none'`. */
export function withClockBugs(mode: MachineMode): MachineMode {
  const { createNode, createClient, createHelper } = mode
  const withoutClockBug = <O extends { readonly bug?: string }>(options: O): O =>
    clockBugOf(options.bug ?? 'none') === 'none' ? options : { ...options, bug: 'none' }
  return {
    ...mode,
    bugs: [...mode.bugs, ...CLOCK_BUGS],
    createNode: (options) => createNode.call(mode, withoutClockBug(options)),
    createClient: (options) => createClient.call(mode, withoutClockBug(options)),
    ...(createHelper === undefined ? {} : { createHelper: (options) => createHelper.call(mode, withoutClockBug(options)) }),
  }
}
