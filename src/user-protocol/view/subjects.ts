/** Turns a protocol's `subjects` into values that `expect` can test and that select processes in commands. */

import type { SubjectSpec } from '../../protocol/mode.ts'
import { messageOf } from '../../util/error-message.ts'
import { runUserCallback } from '../../util/user-callbacks.ts'
import { callExplained } from '../protocol-errors.ts'
import type { Program } from '../resolved-definition.ts'
import { sampleWorld } from './sampled-world.ts'

export function declaredSubjectsOf(program: Program): SubjectSpec[] {
  return Object.entries(program.definition.subjects ?? {}).map(([name, { help, args = [], selects = false, read, whyNone }]) => ({
    name,
    help,
    args,
    selects,
    async read(cluster, ...given) {
      const { world, tooLarge } = await sampleWorld(program, cluster)
      if (tooLarge !== null) return { why: tooLarge }
      try {
        const value: unknown = callExplained(`in the subject "${name}"`, (texts: readonly string[]) => read(world, ...texts), given) ?? null
        if (value === null || (Array.isArray(value) && value.length === 0))
          return whyNone === undefined ? null : { whyNone: String(runUserCallback(() => whyNone(world, ...given))) }
        if (typeof value === 'string' || (typeof value === 'number' && !Number.isNaN(value))) return value
        if (Array.isArray(value) && value.every((id) => typeof id === 'string')) return value
        const { error } = value as { readonly error?: unknown }
        if (typeof error === 'string') return { why: error }
        return { why: `the subject "${name}" must return a string, a number, a list of ids or null` }
      } catch (error) {
        return { why: messageOf(error) }
      }
    },
  }))
}
