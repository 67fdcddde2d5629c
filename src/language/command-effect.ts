/** What a command does. Each command declares it in its record, and other code asks the predicates here instead of listing names. */

export type CommandEffect =
  /** Shows the cluster, and changes nothing. */
  | 'look'
  /** Concerns the session and not the cluster, as `help` and `save` do. */
  | 'session'
  /** Sets up later claims, as `let`, `always` and `mark` do. */
  | 'bookkeeping'
  /** Waits for a claim to hold. */
  | 'claim'
  /** Judges the history, with final reads. */
  | 'check'
  | 'read'
  | 'write'
  /** A client's request that neither reads nor writes, such as `begin`. */
  | 'request'
  | 'wait'
  /** Slows, stops or steps lab time. */
  | 'pace'
  /** Runs another command later, or cancels that. */
  | 'schedule'
  | 'fault'
  | 'repair'
  /** Changes a setting of the running cluster, or the rate of its load. */
  | 'setting'
  /** Starts or stops the load. */
  | 'load'
  /** Starts or stops random faults. */
  | 'chaos'
  /** Changes the members or their roles. */
  | 'membership'
  /** Acts on the cluster in another way, as `exec` and `disk n1 sync` do. */
  | 'action'
  /** Replaces the cluster. */
  | 'reset'

export interface CommandTraits {
  readonly effect: CommandEffect
  /** For a change that stays in force: the commands that end it, the usual one first. A fault that `restart` ends has stopped processes. */
  readonly endedBy?: readonly string[]
  /** Set if the command starts or stops processes or sends messages, although its effect is one that otherwise takes no time. */
  readonly takesTime?: true
  /** Set if the command may take long on the host while lab time is stopped. */
  readonly isHostWork?: true
}

export function hasEffect({ effect }: CommandTraits, ...effects: readonly CommandEffect[]): boolean {
  return effects.includes(effect)
}

/** Whether the command neither acts on the cluster nor waits for it. */
export function isPassive(command: CommandTraits): boolean {
  return hasEffect(command, 'look', 'session', 'bookkeeping') && command.takesTime !== true
}

export function isFaultOrRepair(command: CommandTraits): boolean {
  return hasEffect(command, 'fault', 'repair')
}

/** Whether the command neither sends a request nor waits, so that a heartbeat meets a fault during it only by chance. */
export function isInstant(command: CommandTraits): boolean {
  return isPassive(command) || (isFaultOrRepair(command) && command.takesTime !== true)
}

export function givesVerdict(command: CommandTraits): boolean {
  return hasEffect(command, 'claim', 'check')
}

/** Whether the command cannot still change anything if it is abandoned before it answers. */
export function isReadOnly(command: CommandTraits): boolean {
  return givesVerdict(command) || hasEffect(command, 'look', 'read', 'wait')
}
