/** Lists the commands and `expect` subjects that need our own node runtime, and words their refusal in a mode with another driver. */

import { needsMachinesMessage } from '../../protocol/machine-mode.ts'
import type { Mode } from '../../protocol/mode.ts'

const NO_LOCAL_COPY = "the lab cannot read a node's memory"
const NO_TIMESTAMPS = 'their messages carry no logical clocks'
const OWN_FAILOVER = 'the servers choose their own leader; kill or isolate the leader to cause a failover'
const FIXED_MEMBERS = 'to start a new cluster of another size, type: reset nodes=N'

/** Each command or subject, with the reason or with what to use instead. */
const RUNTIME_FEATURES: ReadonlyMap<string, string> = new Map([
  ['log', 'type "stderr" to see what a node printed'],
  ['peek', NO_LOCAL_COPY],
  ['keys', NO_LOCAL_COPY],
  ['local', NO_LOCAL_COPY],
  ['speed', "all servers read this machine's clock, which the lab cannot slow down. To slow their messages, type: link delay=500ms"],
  ...['step', 'pending', 'drop'].map(
    (word) => [word, 'the lab cannot stop the clocks of the servers. Use "hold" or "cut" to stop their messages'] as const,
  ),
  ['offset', "all servers read this machine's clock"],
  ...['before', 'order', 'lamport', 'sent'].map((word) => [word, NO_TIMESTAMPS] as const),
  ...['join', 'leave', 'remove'].map((word) => [word, FIXED_MEMBERS] as const),
  ...['promote', 'transfer'].map((word) => [word, OWN_FAILOVER] as const),
])

/** Returns the error for a command or subject that cannot work with the mode's driver, or undefined if it can. */
export function runtimeFeatureRefusal(mode: Mode, word: string): string | undefined {
  const hint = mode.driver === undefined || mode.operations.includes(word) ? undefined : RUNTIME_FEATURES.get(word)
  if (hint === OWN_FAILOVER && mode.operations.includes('switchover'))
    return `${mode.name} mode has no command "${word}". To change the leader, use the command "switchover"`
  return hint === undefined ? undefined : `${needsMachinesMessage(mode, word)}: ${hint}`
}
