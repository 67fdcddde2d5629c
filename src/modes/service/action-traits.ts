/** Derives from a service file what its actions, `leave` and `join` need from the lab. */
import type { ActionTraits } from '../../protocol/mode-capabilities.ts'
import { placeholdersIn } from '../../util/placeholders.ts'
import { type ActionSpec, type CommandTemplate, type RoleSpec, rolesOf, type ServiceNodes } from './service-spec.ts'

/** An action that several roles have gets the stricter needs and the more lenient promises of them. */
export function actionTraitsOf(spec: ServiceNodes): Record<string, ActionTraits> {
  const entries = rolesOf(spec).flatMap(({ actions = {} }) => Object.entries(actions))
  const specsOf = (name: string): ActionSpec[] => entries.flatMap(([own, action]) => (own === name ? action : []))
  return Object.fromEntries(entries.map(([name]) => [name, combinedTraits(specsOf(name))]))
}

function combinedTraits(specs: readonly ActionSpec[]): ActionTraits {
  const subjects = specs.flatMap(({ command }) => subjectsOf(command))
  const statedMs = specs.flatMap(({ recovers }) => (typeof recovers === 'number' ? recovers : []))
  return {
    takesOther: subjects.includes('other'),
    takesKey: subjects.includes('key'),
    overlaps: specs.every(({ overlaps }) => overlaps !== false),
    mustRecover: specs.every(({ recovers }) => recovers !== false),
    ...(statedMs.length > 0 && { recoversWithinMs: Math.max(...statedMs) }),
    withinMs: Math.max(...specs.map(({ withinMs }) => withinMs)),
  }
}

/** Returns the first part of each placeholder of a command, such as `leader` for `{leader.real}`. */
export function subjectsOf(command: CommandTemplate): string[] {
  return command.flatMap(placeholdersIn).map(({ name }) => name.split('.')[0] ?? '')
}

/** Returns the commands of a role's actions, `leave` and `join`. */
export function operatorCommandsOf({ actions, memberChanges }: RoleSpec): CommandTemplate[] {
  const specs = [...Object.values({ ...actions, ...memberChanges }), memberChanges?.join.afterStart]
  return specs.flatMap((spec) => (spec === undefined ? [] : [spec.command]))
}

/** Returns the highest number of a node that such a command names, as `{n2.real}` does; 0 if none does. */
export function highestFixedNode(spec: ServiceNodes): number {
  const subjects = rolesOf(spec).flatMap(operatorCommandsOf).flatMap(subjectsOf)
  return Math.max(0, ...subjects.map((subject) => Number(/^n(\d+)$/.exec(subject)?.[1] ?? 0)))
}
