/** Tracks which changes to the cluster came from the student rather than the lesson, so that they can be undone before the next block. */

import { abortableDelay } from '../../../lab/context/command-context.ts'
import type { Lab } from '../../../lab/lab.ts'
import type { VariableValue } from '../../../lab/session/session.ts'
import type { Answer, LabEvent } from '../../../language/answer-types.ts'
import type { ParsedCommand } from '../../../language/command-ast.ts'
import { bindsLeader, withNestedCommands } from '../../../language/command-ast-queries.ts'
import { innermostCommand } from '../../../language/command-classification.ts'
import { hasEffect } from '../../../language/command-effect.ts'
import { parseLine } from '../../../language/parser/command-parser.ts'
import { leaderLabelsOf } from '../../../protocol/leader-labels.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { HealthState } from '../../../protocol/mode.ts'
import { formatDuration } from '../../../util/units.ts'
import { captureFaultState } from './fault-state-capture.ts'
import { applyFaultDiff, diffFaultStates, type FaultState, type StudentChanges } from './fault-state-diff.ts'

const MAX_TYPED_COMMANDS = 1000

interface LabSnapshot {
  readonly standing: FaultState
  readonly leader: EndpointId | null
  readonly last: readonly EndpointId[]
  readonly variables: ReadonlyMap<string, VariableValue>
}

interface PendingCommand {
  readonly text: string
  readonly sinceNs: number
  readonly scripted: boolean
}

interface TypedCommand {
  readonly text: string
  readonly sinceNs: number
  readonly isMeta: boolean
  endNs: number
  /** Whether the command succeeded; null until it is answered. */
  ok: boolean | null
}

/**
 * Limits on the pauses recorded between a student's commands. A pause below `least` is just typing time and is dropped; one above `most` is
 * capped.
 */
const PAUSE_MS = { least: 500, most: 3_000 }

export class StudentChangeTracker {
  /** The state that the lab would be in without the student's changes. */
  #expected: LabSnapshot | null = null
  /** The lab's state when a command last started or ended. */
  #lastSnapshot: LabSnapshot | null = null
  #pending: readonly PendingCommand[] = []
  #studentChangedState = false
  /** The health predicted from the lesson's own faults, or null if the student's faults were mixed in. */
  #expectedHealth: HealthState | null = null
  #hasDeferredCommands = false
  /** The node that was leader when the lesson last stored the leader in a variable. */
  #namedLeader: EndpointId | null = null
  #todo: number | null = null
  /** The commands that the student entered in each exercise (`todo` block), keyed by the block's position in the lesson. */
  readonly #typed = new Map<number, TypedCommand[]>()
  readonly #starts = { chaos: 'chaos start', load: 'load start' }

  /** Accepts the student's changes: the current state becomes the baseline to which later changes are compared. */
  accept(lab: Lab): void {
    this.#todo = null
    this.#studentChangedState = false
    this.#takeSnapshot(lab)
    this.#expectedHealth = lab.run.health.predicted.state
  }

  acceptKeepingVariables(lab: Lab): void {
    this.restoreNames(lab)
    this.accept(lab)
  }

  /** Updates the baseline after a block, unless the student made changes that still have to be undone. */
  endBlock(lab: Lab): void {
    if (this.changes(lab) === null) this.acceptKeepingVariables(lab)
    else this.#expectedHealth = null
  }

  beginTodo(at: number): void {
    this.#todo = at
    this.#typed.set(at, [])
  }

  typedIn(at: number): readonly string[] | null {
    return this.#typed.get(at)?.map(({ text }) => text) ?? null
  }

  /**
   * Returns the commands that the student entered in exercise `at` as lab-file lines, or null if there are none. Pauses become `wait`
   * commands. A command that did not succeed gets `*` as its expected output, which matches any answer.
   */
  linesIn(at: number): readonly string[] | null {
    const typed = (this.#typed.get(at) ?? []).filter(({ isMeta }) => !isMeta)
    const lines = typed.flatMap(({ text, sinceNs, ok }, i) => {
      const pauseMs = (sinceNs - (typed[i - 1]?.endNs ?? sinceNs)) / 1e6
      const waitMs = Math.min(PAUSE_MS.most, Math.round(pauseMs / 100) * 100)
      return [...(pauseMs > PAUSE_MS.least ? [`> wait ${formatDuration(waitMs)}`] : []), `> ${text}`, ...(ok === false ? ['*'] : [])]
    })
    return lines.length === 0 ? null : lines
  }

  /** Tracks a command, from the student or the lesson, when it starts (before any effect) and when it is answered. */
  onEvent(lab: Lab, { type, time, text = '', command, sinceNs, scripted = false, answer }: LabEvent): void {
    if (type === 'answer') {
      const typed = [...this.#typed.values()].flat().find((one) => one.text === command && one.sinceNs === sinceNs)
      if (typed !== undefined) Object.assign(typed, { endNs: time, ok: (answer as Answer | undefined)?.status === 'ok' })
      const ended = this.#pending.find((one) => one.text === command && one.sinceNs === sinceNs)
      if (ended === undefined) return
      this.#takeSnapshot(lab)
      this.#pending = this.#pending.filter((one) => one !== ended)
      return
    }
    const parsed = parseCommand(lab, text)
    const nested = parsed === null ? [] : withNestedCommands(parsed)
    if (scripted === true) for (const start of nested.filter(startsGenerator)) this.#starts[start.name] = start.text
    else this.#recordTyped(text, time, parsed?.effect === 'session')
    if (parsed === null) return
    const inner = innermostCommand(parsed)
    if (!changesState(inner)) return
    this.#takeSnapshot(lab)
    if (scripted === true && bindsLeader(inner, leaderLabelsOf(lab.run.mode).lead)) this.#namedLeader = this.#lastSnapshot?.leader ?? null
    this.#hasDeferredCommands ||= scripted === true && nested.some(defersActions)
    this.#pending = [...this.#pending, { text, sinceNs: time, scripted: scripted === true }]
    if (scripted !== true) this.#studentChangedState = true
  }

  changes(lab: Lab): StudentChanges | null {
    this.#takeSnapshot(lab)
    if (this.#expected === null || this.#lastSnapshot === null) return null
    const changes = diffFaultStates(this.#expected.standing, this.#lastSnapshot.standing)
    return changes !== null && this.#lostNamedLeader(this.#expected, this.#lastSnapshot) ? { ...changes, commands: null } : changes
  }

  /** Whether the leader that the lesson stored in a variable has since lost its leadership. Restarting the node cannot undo that. */
  #lostNamedLeader({ leader }: LabSnapshot, seen: LabSnapshot): boolean {
    return leader !== null && leader === this.#namedLeader && seen.leader !== leader
  }

  restoreNames(lab: Lab): void {
    this.#takeSnapshot(lab)
    const { run, session } = lab
    if (this.#expected === null || this.#expected.standing.cluster !== run.folder.path) return
    run.injected.noteTargets(this.#expected.last)
    for (const [name, value] of this.#expected.variables) session.variables.set(name, value)
  }

  async waitForHealth({ run, stopped }: Lab, withinMs: number): Promise<void> {
    const endNs = run.clock.nowNs() + withinMs * run.options.patience * 1e6
    const allowed = this.#expectedHealth ?? run.health.predicted.state
    const isRecovered = (): boolean => (allowed === 'healthy' ? run.health.healthy : run.health.observed.state === allowed)
    while (!isRecovered() && run.clock.nowNs() < endNs && !stopped.aborted) await abortableDelay(50, stopped)
  }

  #recordTyped(text: string, sinceNs: number, isMeta: boolean): void {
    const typed = this.#todo === null ? undefined : this.#typed.get(this.#todo)
    if (typed !== undefined && typed.length < MAX_TYPED_COMMANDS) typed.push({ text, sinceNs, isMeta, endNs: sinceNs, ok: null })
  }

  /**
   * Takes a snapshot of the lab, and attributes any change since the last one to the most recently started command that is still running.
   * If none is running, a node crash counts as the student's change, unless the lesson has scheduled commands. A node that resumes after a
   * timed pause never counts as the student's change.
   */
  #takeSnapshot({ run, session }: Lab): void {
    const now: LabSnapshot = {
      standing: captureFaultState(run, this.#starts),
      leader: run.summary().leader,
      last: run.injected.lastTargets,
      variables: new Map(session.variables),
    }
    const [before, expected, newest] = [this.#lastSnapshot, this.#expected, this.#pending.at(-1)]
    this.#lastSnapshot = now
    if (!this.#studentChangedState || before === null || expected === null) this.#expected = now
    else if (newest === undefined && !this.#hasDeferredCommands)
      this.#expected = {
        ...expected,
        standing: applyFaultDiff(expected.standing, before.standing, withResumedNodes(before.standing, now.standing)),
      }
    else if (newest === undefined || newest.scripted) this.#expected = applySnapshotDiff(expected, before, now)
    // Stop here if the cluster is still the same. If a reset replaced it, forget what was pending on the old one.
    if (before?.standing.cluster === now.standing.cluster) return
    this.#pending = []
    this.#hasDeferredCommands = false
    this.#namedLeader = null
  }
}

function applySnapshotDiff(base: LabSnapshot, was: LabSnapshot, now: LabSnapshot): LabSnapshot {
  const named = [...now.variables].filter(([name, value]) => was.variables.get(name) !== value)
  return {
    standing: applyFaultDiff(base.standing, was.standing, now.standing),
    leader: base.leader,
    last: now.last === was.last ? base.last : now.last,
    variables: new Map([...base.variables, ...named]),
  }
}

function withResumedNodes(was: FaultState, now: FaultState): FaultState {
  const awake = new Set(now.nodes.filter(({ state }) => state === 'live').map(({ id }) => id))
  return { ...was, nodes: was.nodes.map((node) => (node.state === 'asleep' && awake.has(node.id) ? { ...node, state: 'live' } : node)) }
}

/** Parses a command line. Returns null on a syntax error, which the lab itself reports to the user. */
function parseCommand({ language: { mode, modes } }: Lab, text: string): ParsedCommand | null {
  const parsed = parseLine(text, modes === undefined ? { mode } : { mode, modes })
  return parsed.ok ? parsed.command : null
}

function startsGenerator(command: ParsedCommand): command is Extract<ParsedCommand, { name: 'chaos' | 'load' }> {
  return (command.name === 'chaos' || command.name === 'load') && command.change.kind === 'start'
}

function defersActions(command: ParsedCommand): boolean {
  if (command.forMs !== undefined) return true
  return command.name === 'after' || command.name === 'every' || (command.name === 'chaos' && command.change.kind === 'start')
}

/** Whether the command changes the cluster or the variables. Writes of data do not count, because they are never undone. */
function changesState(command: ParsedCommand): boolean {
  if (command.name === 'let' || command.name === 'transaction') return true
  return hasEffect(command, 'fault', 'repair', 'setting', 'load', 'chaos', 'membership', 'schedule', 'reset')
}

export function isWriteCommand(lab: Lab, text: string): boolean {
  const command = parseCommand(lab, text)
  return command !== null && innermostCommand(command).effect === 'write'
}
