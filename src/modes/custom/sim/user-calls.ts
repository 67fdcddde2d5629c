/** Calls a user's rules and workload so that an error in them reads like one in a handler. */
import type { Rule } from '../../../protocol/public/types.ts'
import { explainError } from '../mistake.ts'
import type { Program } from '../program.ts'
import { type BrokenRule, evaluateRule } from '../world.ts'

/** `call` runs the user's function `target`. `what` names it: `the rule "one leader"`. */
export function callUser<T>({ locate, name }: Program, what: string, target: object, call: () => T): T {
  try {
    return call()
  } catch (error) {
    throw explainError(error, `in ${what}`, () => locate(target) ?? name)
  }
}

export function findBrokenRule<T>(program: Program, rules: Readonly<Record<string, Rule<T>>> | undefined, subject: T): BrokenRule | null {
  for (const [name, rule] of Object.entries(rules ?? {})) {
    const why = callUser(program, `the rule "${name}"`, rule, () => evaluateRule(name, rule, subject))
    if (why !== null) return { name, why }
  }
  return null
}
