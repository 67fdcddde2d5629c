/** Finds the commands that changed something in a run's events, and pairs each undo with its faults. */
import type { LabEvent } from '../../events/event-types.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Mode } from '../../protocol/mode.ts'
import type { Answer } from '../answer-types.ts'
import type { ParsedCommand } from '../language/command-ast.ts'
import { innermostCommand, isClientCommand } from '../language/command-classification.ts'
import { withoutTimeLimit } from '../language/commands/time-limit-syntax.ts'
import { parseLine } from '../language/parser/command-parser.ts'
import { faultsAfter, faultsEndedBy, type Step, wordOf } from './steps.ts'

const ACTIONS = ['join', 'leave', 'remove', 'promote', 'transfer', 'set', 'let', 'always', 'exec']

type Command = Omit<Step, 'id' | 'leader'>

export function recordedCommands(events: readonly LabEvent[], mode: Mode, leaderAt: (ms: number) => EndpointId | null): Step[] {
  const commands = events.flatMap((event) => faultOf(event) ?? otherCommandOf(event, mode) ?? []).sort((a, b) => a.beginMs - b.beginMs)
  let inForce: readonly Step[] = []
  return commands.map((command, id) => {
    const ended = command.kind === 'undo' || command.kind === 'action' ? faultsEndedBy(command.text, inForce) : []
    const step: Step = {
      ...command,
      id,
      leader: leaderAt(command.beginMs),
      kind: kindOf(command, ended),
      undoes: ended.map(({ id }) => id),
    }
    inForce = faultsAfter(inForce, step)
    return step
  })
}

/** A `restart` of a running node is a fault of its own. A change of members is a fault if chaos makes it, since chaos undoes it too. */
function kindOf(command: Command, ended: readonly Step[]): Step['kind'] {
  if (ended.length > 0) return 'undo'
  if (command.kind === 'undo') return wordOf(command) === 'restart' ? 'fault' : 'action'
  return command.isByChaos === true && ['join', 'leave'].includes(wordOf(command)) ? 'fault' : command.kind
}

function faultOf({ type, time, text = '', command, resolved, beganNs }: LabEvent): Command | null {
  if (type !== 'fault' && type !== 'undone') return null
  // Runs of earlier versions have no command for the end of `sleep … for=`.
  const line = resolved ?? command ?? text.replace(/^(.*) woke$|.*/s, (_, ids) => (ids === undefined ? '' : `wake ${ids}`))
  if (line === '' || text.startsWith('lab: ')) return null
  return {
    kind: type === 'fault' ? 'fault' : 'undo',
    text: String(line).replace(/^undo .*/, 'undo'),
    beginMs: Number(beganNs ?? time) / 1e6,
    endMs: time / 1e6,
    isByChaos: text.startsWith('chaos: '),
  }
}

function otherCommandOf({ type, time, command, answer, status, author, sinceNs }: LabEvent, mode: Mode): Command | null {
  if ((type !== 'answer' && type !== 'scheduled') || typeof command !== 'string' || author === 'lab') return null
  const parsed = parseLine(command, { mode })
  if (!parsed.ok || (status ?? (answer as Answer).status) === 'refused') return null
  const inner = innermostCommand(parsed.command)
  const kind = otherKindOf(inner)
  // The answer of `at` includes its wait.
  const beginNs = inner === parsed.command ? Number(sinceNs) : time
  const typed = inner.text.replace(/\s*&$/, '')
  // The end of a load with `for=` has an event of its own.
  const text = inner.forMs === undefined ? typed : withoutTimeLimit(typed)
  return kind && { kind, text, beginMs: beginNs / 1e6, endMs: time / 1e6, isByChaos: author === 'chaos' }
}

function otherKindOf(command: ParsedCommand): Step['kind'] | null {
  if (isClientCommand(command)) return 'request'
  if (command.name === 'load') return 'load'
  return ACTIONS.includes(command.name) || (command.name === 'mode-command' && command.kind !== 'view') ? 'action' : null
}
