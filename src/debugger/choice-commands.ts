/** The commands that choose the next step. */

import { isNode } from '../protocol/endpoint-ids.ts'
import { type Choice, nameOf } from '../sim/schedule/schedule.ts'
import { UsageError } from '../util/usage-error.ts'
import type { ProcessView } from './branch.ts'
import { type Answer, type CommandScope, type DebugCommand, numberOf, wordsOf } from './command-types.ts'
import type { Moment, NumberedMessage } from './moment.ts'
import { operationChoice } from './operation-choice.ts'
import type { DebugSession } from './session.ts'

interface ChoiceCommand extends Omit<DebugCommand, 'run'> {
  parse(session: DebugSession, rest: string): Choice
}

const onMessage =
  (does: 'deliver' | 'drop' | 'duplicate'): ChoiceCommand['parse'] =>
  ({ moment }, rest) => {
    const message = findMessage(moment, rest)
    if (message.copies === 0 && does !== 'duplicate')
      throw new UsageError(`message #${message.number} is no longer pending. To send a copy of it, type "duplicate ${message.number}"`)
    return { does, ...nameOf(message) }
  }

const onNode =
  (does: 'kill' | 'restart' | 'wipe'): ChoiceCommand['parse'] =>
  ({ moment }, rest) => {
    const { id, isDown } = findProcess(moment, rest)
    if (does === 'wipe' && !isDown) throw new UsageError(`${id} is running, but only a crashed node can be wiped. First type "crash ${id}"`)
    return { does, node: id }
  }

const CHOICES: readonly ChoiceCommand[] = [
  { names: ['deliver', 'd'], help: [['deliver N', 'delivers pending message N']], parse: onMessage('deliver') },
  { names: ['drop'], help: [['drop N', 'discards pending message N']], parse: onMessage('drop') },
  {
    names: ['duplicate'],
    help: [['duplicate N', 'duplicates message N, even if it has already arrived']],
    parse: onMessage('duplicate'),
  },
  {
    names: ['fire'],
    help: [['fire PROCESS [TIMER]', 'advances time until the next timer, or TIMER, fires']],
    parse({ moment }, rest) {
      const [word = '', ...others] = wordsOf(rest)
      const { id, timers } = findProcess(moment, word)
      const name = others.join(' ')
      const timer = timers.find((candidate) => candidate.name === name)
      if (name !== '' && timer === undefined)
        throw new UsageError(`${id} has no timer ${name}; available: ${timers.map((other) => other.name).join(', ') || 'none'}`)
      return { does: 'timer', node: id, ...(timer !== undefined && timer !== timers[0] && { name, atUs: timer.dueUs }) }
    },
  },
  { names: ['crash', 'kill'], help: [['crash NODE', 'the node loses its memory and its unsynced writes']], parse: onNode('kill') },
  { names: ['restart'], help: [['restart NODE', 'restarts the node with the data on its disk']], parse: onNode('restart') },
  { names: ['wipe'], help: [['wipe NODE', 'a crashed node loses its disk']], parse: onNode('wipe') },
  {
    names: ['do'],
    help: [
      ['put K V, get K, …', 'a client begins an operation, as in the lab. Options: as=c2 via=n1'],
      ['do OPERATION', 'begins an operation whose name is also a debugger command'],
    ],
    parse(session, rest) {
      if (rest === '') throw new UsageError('an operation is missing, such as "put city Oslo"')
      return operationChoice(rest, session)
    },
  },
  {
    names: ['hold'],
    help: [['hold COMMAND', 'runs COMMAND without syncing the disk. Example: hold deliver 3']],
    parse(session, rest) {
      const [, name = '', args = ''] = /^(\S*)\s*(.*)$/s.exec(rest) ?? []
      const choice = CHOICES.find(({ names }) => names.includes(name))?.parse(session, args)
      if (choice?.does !== 'deliver' && choice?.does !== 'timer' && choice?.does !== 'restart' && choice?.does !== 'sync')
        throw new UsageError('"hold" must be followed by deliver, fire, restart or sync, as in "hold deliver 3"')
      return { ...choice, unsynced: true }
    },
  },
  {
    names: ['sync'],
    help: [['sync NODE', 'saves the unsynced writes of the node to its disk']],
    parse({ moment }, rest) {
      const { id, writing } = findProcess(moment, rest)
      return { does: 'sync', node: id, stream: writing[0] ?? 'log' }
    },
  },
  {
    names: ['recover'],
    help: [
      ['recover', 'ends all faults, lets the cluster run, and then runs the final checks'],
      ['recover NODE…', 'like "recover", but first checks that these nodes answer without the others'],
    ],
    parse({ moment }, rest) {
      const quorum = [...new Set(wordsOf(rest).map((word) => findProcess(moment, word).id))]
      const down = moment.processes.flatMap(({ id }) => (isNode(id) && !quorum.includes(id) ? [id] : []))
      return { does: 'recover', ...(quorum.length > 0 && { quorum, ...(down.length > 0 && { down }) }) }
    },
  },
]

export const CHOICE_COMMANDS: readonly DebugCommand[] = CHOICES.map(({ parse, ...command }) => ({
  ...command,
  run: (scope, rest) => choose(scope, parse(scope.session, rest)),
}))

export async function choose({ session, signal }: CommandScope, choice: Choice): Promise<Answer> {
  const before = session.branchNumber
  await session.choose(choice, signal)
  const opened = `opened branch ${session.branchNumber}; type "replay" to add the later steps of branch ${before}`
  return { moved: true, lines: session.branchNumber === before ? [] : [opened] }
}

export function findMessage({ messages }: Moment, word: string): NumberedMessage {
  const message = messages[numberOf(word, "a message's number") - 1]
  if (message === undefined) throw new UsageError(`no message ${word} has been sent so far; type "pending" to list the messages`)
  return message
}

function findProcess({ processes }: Moment, word: string): ProcessView {
  const process = processes.find(({ id }) => id === word)
  if (process !== undefined) return process
  throw new UsageError(`expected one of the processes ${processes.map(({ id }) => id).join(' ')}${word === '' ? '' : `, not ${word}`}`)
}
