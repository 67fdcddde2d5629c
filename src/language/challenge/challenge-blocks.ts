/** Finds the blocks of a challenge among the parts of its lab, and checks them against its rules. */
import { plural } from '../../util/plural.ts'
import type { ProblemReporter } from '../lab-file/front-matter.ts'
import type { Challenge, ChallengeRules, LabBlock, LabPart } from '../lab-file/lab-file-types.ts'
import { findRepair, lineOf, repairNameOf, whyNotMove } from './challenge-rules.ts'

/** The blocks after the set-up, in order, with the headings under which `run` reports them. */
const ROUND_BLOCKS: Readonly<Record<string, string>> = {
  'lab todo attack': 'The solution runs, and waiting alone does not win',
  'lab check attack': 'The solution meets the goal',
  'lab todo repair': 'The repair stops the solution',
  'lab check repair': 'The repaired system still serves',
}

export function withChallengeHeading(block: LabBlock): LabBlock {
  return { ...block, heading: ROUND_BLOCKS[headOf(block)] ?? 'The set-up' }
}

/** Returns undefined if the blocks are not those of a challenge. */
export function challengeOf(rules: ChallengeRules, parts: readonly LabPart[], report: ProblemReporter): Challenge | undefined {
  for (const { kind, line } of parts) if (kind === 'predict') report(line, 'a challenge cannot have a predict block. Remove it')
  const blocks = parts.filter((part) => part.kind === 'lab')
  const firstRound = blocks.findIndex(({ role }) => role.kind !== 'steps')
  const setup = firstRound < 0 ? blocks : blocks.slice(0, firstRound)
  const rounds = blocks.slice(setup.length)
  const wanted = Object.keys(ROUND_BLOCKS).filter((head) => rules.repairs.length > 0 || head.endsWith('attack'))
  const misplaced = rounds.find((block, at) => headOf(block) !== wanted[at])
  const [attack, check, repair, service] = rounds
  if (misplaced !== undefined || rounds.length < wanted.length || attack === undefined || check === undefined) {
    const kind = `a challenge ${rules.repairs.length === 0 ? 'without' : 'with'} a line "repair:"`
    report(misplaced?.line ?? rules.line, `${kind} must end with exactly these blocks: ${wanted.map((head) => `"${head}"`).join(', ')}`)
    return undefined
  }
  for (const { line, command } of [...setup, ...rounds.slice(3)].flatMap(({ steps }) => steps))
    if (['reset', 'set', 'speed', 'always'].includes(command.name) || command.background)
      report(line, `a challenge cannot have ${command.background ? '&' : `"${command.name}"`} in this block. Remove it`)
  checkSolution(rules, attack, report)
  for (const { line, command, expected } of check.steps)
    if (command.name !== 'expect' || command.background || expected.length > 0)
      report(line, 'the goal is checked after each move, so this block can have only "expect" commands, without answers')
  if (repair === undefined || service === undefined) return { ...rules, setup, attack, check, repair: null }
  const [step, extra] = repair.steps
  const known = step === undefined ? null : findRepair(rules.repairs, step.command)
  if (known === undefined || extra !== undefined)
    report(repair.line, `this block takes one of the offered repairs, as in "> reset ${repairNameOf(rules.repairs[0] ?? [])}"`)
  return { ...rules, setup, attack, check, repair: { block: repair, known: known ?? null, service } }
}

function headOf({ role }: LabBlock): string {
  return role.kind === 'steps' ? 'lab' : `lab ${role.kind} ${role.name}${'hidden' in role ? ' hidden' : ''}`
}

function checkSolution(rules: ChallengeRules, { line, steps }: LabBlock, report: ProblemReporter): void {
  if (steps.length > 0 && steps.length !== rules.best)
    report(line, `this solution has ${plural(steps.length, 'move')}, but the challenge says "best: ${rules.best}". Make them agree`)
  const made: string[] = []
  for (const step of steps) {
    const why = whyNotMove(rules, made, step.command)
    if (why === null) made.push(lineOf(step.command))
    else report(step.line, `the solution breaks the rules: ${why}`)
  }
}
