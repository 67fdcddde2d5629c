/** What a student's block may not say: words that change what is judged, instead of what the cluster does. */
import type { ParsedCommand } from '../language/ast.ts'
import type { LabBlock } from '../language/lab-types.ts'
import { isData, wordOf as typedWordOf } from '../language/which-command.ts'

/** Words that the key's own block uses are the student's too. */
export interface Allowance {
  readonly words: ReadonlySet<string>
  /** Names that the key gives outside the student's blocks. */
  readonly names: ReadonlySet<string>
}

const RESERVED: Readonly<Record<string, string>> = {
  reset: 'the cluster, its settings and its seed are given',
  set: 'the settings are given',
  mark: 'where counting begins is given',
  after: 'it would go on beyond this block; "at" waits inside it',
  'chaos start': 'it would go on beyond this block',
  'load start': 'it would go on beyond this block',
  run: 'it runs another lab',
  save: 'it writes a file',
  quit: 'the lab ends by itself',
}

/** What is wrong with the command, or null. */
export function objection(command: ParsedCommand, allowance: Allowance): string | null {
  const chain = chainOf(command)
  for (const each of chain) {
    const word = wordOf(each)
    const why = Object.hasOwn(RESERVED, word) ? RESERVED[word] : undefined
    if (why !== undefined && !allowance.words.has(word)) return `${word} does not belong in this block: ${why}`
    if (each.name === 'let' && allowance.names.has(each.variable)) return `$${each.variable} is named by the lab; take another name`
    if (wantsViolation(each) && !allowance.words.has(VIOLATION)) return 'a solution may not expect a check to fail'
  }
  const last = chain.at(-1) ?? command
  // Data may go on after its block has ended: its answer is judged all the same.
  if (command.background && !isData(last) && !allowance.words.has('&'))
    return `${typedWordOf(last)} & would go on beyond this block; only data commands may`
  return null
}

/** What a block of the key uses, for `Allowance`. */
export function wordsOf({ steps }: LabBlock): string[] {
  return steps.flatMap(({ command }) => {
    const chain = chainOf(command)
    return [...chain.map(wordOf), ...(command.background ? ['&'] : []), ...(chain.some(wantsViolation) ? [VIOLATION] : [])]
  })
}

/** To stop is another word than to start. */
function wordOf(command: ParsedCommand): string {
  return command.name === 'chaos' || command.name === 'load' ? `${command.name} ${command.change.kind}` : command.name
}

export function namesOf({ steps }: LabBlock): string[] {
  return steps.flatMap(({ command }) => chainOf(command).flatMap((each) => (each.name === 'let' ? [each.variable] : [])))
}

const VIOLATION = 'expect not'

/** A lab that expects a broken promise passes by it (see `suite-checks.ts`), so a student must not be able to say so. */
function wantsViolation(command: ParsedCommand): boolean {
  if (command.name !== 'expect' && command.name !== 'always') return false
  const { not, claim } = command.expectation
  return not && claim.kind === 'statement' && (claim.statement.kind === 'verdict' || claim.statement.kind === 'live')
}

/** `at 3s kill n1` is both. */
function chainOf(command: ParsedCommand): readonly ParsedCommand[] {
  return 'command' in command && (command.name === 'at' || command.name === 'after' || command.name === 'every')
    ? [command, ...chainOf(command.command)]
    : [command]
}
