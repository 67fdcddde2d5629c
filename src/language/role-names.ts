/** Translates role names between modes (leader or primary, follower or backup, term or epoch), for parsing, errors and help. */

import { DEFAULT_LEADER_LABELS } from '../protocol/leader-labels.ts'
import type { LeaderLabels, Mode } from '../protocol/mode.ts'
import { type LanguageContext, modesOf } from './parse-context.ts'
import { rejectUnavailable } from './parser/parse-errors.ts'

type Role = Exclude<keyof LeaderLabels, 'event' | 'aliases'>

const SET_ROLES = ['lead', 'follow', 'followAll'] as const satisfies readonly Role[]
const ROLES = [...SET_ROLES, 'term'] as const satisfies readonly Role[]

export function setRoleOf({ topology: { leaderLabels } = {} }: Mode, word: string): (typeof SET_ROLES)[number] | undefined {
  return leaderLabels === undefined ? undefined : (SET_ROLES.find((role) => leaderLabels[role] === word) ?? leaderLabels.aliases?.get(word))
}

export function roleNamesInOtherMode(context: LanguageContext, word: string): LeaderLabels | undefined {
  return modesOf(context).find((mode) => mode !== context.mode && setRoleOf(mode, word) !== undefined)?.topology?.leaderLabels
}

/** Rejects another mode's role name, such as `leader` in primary mode, and suggests the right one. Does nothing in a leaderless mode. */
export function rejectForeignRoleName(word: string, column: number, context: LanguageContext): void {
  const { topology: { leaderLabels } = {}, name } = context.mode
  if (leaderLabels === undefined) return
  for (const { topology: { leaderLabels: other } = {} } of modesOf(context)) {
    const role = ROLES.find((candidate) => other?.[candidate] === word)
    if (role !== undefined && leaderLabels[role] !== word)
      rejectUnavailable(`${name} mode has no ${word}; try ${leaderLabels[role]}`, column)
  }
}

/**
 * Rewrites help text with the mode's role names: `kill leader` becomes `kill primary`. Lesson names such as `election/first-leader` are
 * unchanged.
 */
export function withModeRoleNames({ topology: { leaderLabels } = {} }: Mode, text: string): string {
  if (leaderLabels === undefined) return text
  return text.replace(/(?<![\w/-])(?:leader|followers?|term)(?![\w-])/g, (word) => {
    const role = ROLES.find((candidate) => DEFAULT_LEADER_LABELS[candidate] === word)
    return role === undefined ? word : leaderLabels[role]
  })
}
