/** Decides which commands a challenge allows. Playing, `run` and `mark` all ask here. */

import { plural } from '../../util/plural.ts'
import type { ParsedCommand, SettingChange } from '../command-ast.ts'
import { typedNameOf } from '../command-classification.ts'
import { hasEffect, isPassive } from '../command-effect.ts'
import { policyViolation } from '../forbidden-commands.ts'
import type { Challenge } from '../lab-file/lab-file-types.ts'
import { type MovePattern, matchesMove } from './move-pattern.ts'

/** Taking a move back replays all earlier ones, so their number is limited. */
export const MAX_MOVES = 30

export function isFree(command: ParsedCommand): boolean {
  return command.effect === 'look' || (command.effect === 'session' && isPassive(command))
}

/** Returns why no challenge can have this command as a move, or null. */
export function whyNeverMove(command: ParsedCommand): string | null {
  const word = `"${typedNameOf(command)}"`
  if (isFree(command) || command.name === 'undo' || command.name === 'play') return `${word} is always free, so it is no move`
  if (hasEffect(command, 'pace', 'schedule') || command.name === 'drop')
    return `${word} is no move: in a challenge, time passes only with each move`
  if (hasEffect(command, 'claim', 'check', 'bookkeeping')) return `${word} is no move: the lab checks the goal after each move`
  if (command.name === 'set' || command.name === 'reset') return 'an attack may not change the settings'
  return policyViolation(command, { allowedCommands: new Set(), reservedVariables: new Set() })
}

export function lineOf({ text, background }: ParsedCommand): string {
  return background ? `${text} &` : text
}

/** Returns the patterns that are not used up. Each move counts for the first such pattern that it matches. */
export function openPatterns({ moves, leader }: Pick<Challenge, 'moves' | 'leader'>, made: readonly string[]): readonly MovePattern[] {
  const uses = new Map<MovePattern, number>()
  const isOpen = (pattern: MovePattern): boolean => (uses.get(pattern) ?? 0) < (pattern.maxUses ?? MAX_MOVES)
  for (const line of made) {
    const used = moves.find((pattern) => isOpen(pattern) && matchesMove(pattern, line, leader))
    if (used !== undefined) uses.set(used, (uses.get(used) ?? 0) + 1)
  }
  return moves.filter(isOpen)
}

/** Returns why the command may not follow the moves that were `made`, or null. */
export function whyNotMove(challenge: Pick<Challenge, 'moves' | 'leader'>, made: readonly string[], command: ParsedCommand): string | null {
  const { moves, leader } = challenge
  const never = whyNeverMove(command)
  if (never !== null) return never
  if (made.length >= MAX_MOVES) return `an attack can have at most ${MAX_MOVES} moves. Take one back, or start again`
  const matches = (pattern: MovePattern): boolean => matchesMove(pattern, lineOf(command), leader)
  if (openPatterns(challenge, made).some(matches)) return null
  const usedUp = moves.find(matches)
  if (usedUp !== undefined) return `this challenge allows only ${plural(usedUp.maxUses ?? 0, 'move')} of this kind: ${usedUp.text}`
  const name = typedNameOf(command)
  const forms = moves.filter((pattern) => pattern.name === name).map(({ text }) => text)
  if (forms.length > 0) return `this challenge allows "${name}" only as: ${forms.join('; ')}`
  return `this challenge does not allow "${name}". Its moves are: ${[...new Set(moves.map((pattern) => pattern.name))].join(', ')}`
}

/** Returns the name of a repair, such as `r=2 w=2`, which does not depend on the order of its settings. */
export function repairNameOf(settings: readonly SettingChange[]): string {
  return settings
    .map(({ name, value }) => `${name}=${value.replace(/^(\d+)000ms$/, '$1s')}`)
    .sort()
    .join(' ')
}

/** Returns the offered repair that a `reset` command names. */
export function findRepair(choices: readonly (readonly SettingChange[])[], command: ParsedCommand): readonly SettingChange[] | undefined {
  if (command.name !== 'reset' || command.mode !== null) return undefined
  const nodes = command.nodes === null ? [] : [{ name: 'nodes', value: String(command.nodes) }]
  return choices.find((choice) => repairNameOf(choice) === repairNameOf([...command.settings, ...nodes]))
}
