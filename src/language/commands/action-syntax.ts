/** Syntax and help of `act`, which only a service file with `actions` has. */

import type { Mode } from '../../protocol/mode.ts'
import { MAX_ACTION_NUMBER } from '../../protocol/mode-chaos.ts'
import { ACTIONS_RECOVER } from '../../protocol/mode-checks.ts'
import { reject } from '../parser/parse-errors.ts'
import { type CommandDefinition, inGroup } from './command-definition.ts'

export const ACT_REFUSAL = 'act needs a service file with the key "actions"'

export function actionCommands(mode: Mode): CommandDefinition[] {
  const actions = mode.faults?.actions ?? []
  if (actions.length === 0) return []
  return inGroup('members', [
    {
      name: 'act',
      effect: 'action',
      isHostWork: true,
      usage: ['act S ACTION [other=S] [number=N] [key=K]'],
      help: 'runs an action of the service file for one node',
      terms: { ACTION: actions.join(', ') },
      examples: [`act n1 ${actions[0]}`, `act n1 ${actions[0]} other=n3 number=7`],
      args: [{ kind: 'node' }, { kind: 'word', choices: actions }],
      options: [
        { name: 'other', kind: 'node', help: 'the second node; by default the first other one that runs' },
        { name: 'number', kind: 'count', min: 0, max: MAX_ACTION_NUMBER, help: 'the value of {number}; by default from the seed' },
        { name: 'key', kind: 'text', help: 'the value of {key}; by default a key that was written lately' },
      ],
      parse(cursor) {
        const nodes = cursor.nodesWord()
        const { column } = cursor
        const action = cursor.word('an action')
        const why = whyUnknownAction(mode, [action])
        if (why !== null) reject(why, column)
        const other = cursor.nodeOption('other') ?? null
        return { name: 'act', nodes, action, other, number: cursor.number('number') ?? null, key: cursor.keyOption('key') ?? null }
      },
    },
  ])
}

/** Returns null if the mode has all these actions. */
export function whyUnknownAction({ name, faults }: Mode, wanted: readonly string[]): string | null {
  const known = faults?.actions ?? []
  const unknown = wanted.find((action) => !known.includes(action))
  if (unknown === undefined) return null
  const advice = known.length === 0 ? 'A service file names them under "actions"' : `It has ${known.join(', ')}`
  return `${name} has no action "${unknown}". ${advice}`
}

/** Gives `check` the option `except=` if the mode has actions. */
export function withExceptedActions(command: CommandDefinition, mode: Mode): CommandDefinition {
  if (command.name !== 'check' || (mode.faults?.actions ?? []).length === 0) return command
  return {
    ...command,
    usage: [...command.usage, `check ${ACTIONS_RECOVER} except=ACTIONS`],
    options: [{ name: 'except', kind: 'text', help: `the actions that ${ACTIONS_RECOVER} leaves out, separated by commas` }],
    parse(cursor, inner) {
      const { column } = cursor
      const parsed = command.parse(cursor, inner)
      const except = cursor.text('except')?.split(',')
      if (except === undefined) return parsed
      if (parsed.name !== 'check' || parsed.checker !== ACTIONS_RECOVER)
        return reject(`except= is only for "check ${ACTIONS_RECOVER}"`, column)
      const why = whyUnknownAction(mode, except)
      return why === null ? { ...parsed, except } : reject(why, column)
    },
  }
}
