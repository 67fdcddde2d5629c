/** Extracts a student's todo blocks into a runnable lab, and gives a reason for each block that is rejected. */

import { type ExerciseFence, todoFences } from '../../course/exercise-block-finder.ts'
import { labContext } from '../../lab/context/lab-file-context.ts'
import { namesNode } from '../../language/command-ast-queries.ts'
import { commandNameOfLine } from '../../language/command-classification.ts'
import { inspectionCommands } from '../../language/commands/inspection-syntax.ts'
import { type CommandPolicy, commandKeysOf, policyViolation, variablesDefinedIn } from '../../language/forbidden-commands.ts'
import { parseLab } from '../../language/lab-file/lab-file-parser.ts'
import { type Fence, readMarkdown, readSteps, swallowedBlockLines } from '../../language/lab-file/lab-file-splitter.ts'
import { describeLabProblem, type LabBlock, type ParsedLab } from '../../language/lab-file/lab-file-types.ts'
import { findSkippedBlocks } from '../../language/lab-file/malformed-block-finder.ts'
import { parseLine } from '../../language/parser/command-parser.ts'
import { nearestWord } from '../../language/spelling-suggestions.ts'
import { nodeIds } from '../../protocol/endpoint-ids.ts'
import type { AnswerKey } from '../answer-key.ts'
import { formatSourceLocation } from '../mark-row.ts'
import { type MergedLab, mergeIntoKey } from './answer-key-merge.ts'

export interface ExtractedLab extends MergedLab {
  /** The answer key with the student's blocks merged in, parsed; null if there is nothing to run. */
  readonly lab: ParsedLab | null
  /** Rejection reasons by todo name. A rejected todo earns no points. */
  readonly refused: ReadonlyMap<string, string>
  /** Whether a student command names a node, so that the result depends on which node leads. */
  readonly namesServers: boolean
  readonly unknown: ReadonlyMap<string, string>
}

interface BlockProblem {
  /**
   * The block that caused the error: a student's `todo` block, or a `check` block that cannot be parsed without that todo. Null if the
   * error concerns the whole lab.
   */
  readonly block: ExerciseFence | null
  readonly text: string
}

/**
 * Builds a lab from the student's blocks, leaving rejected blocks empty. Each failed attempt rejects one more block, so the retry loop
 * terminates.
 */
export function extractBlocks(key: AnswerKey, file: string, text: string): ExtractedLab {
  const studentBlocks = todoFences(text)
  const [lost] = findSkippedBlocks(text)
  const hint = lost !== undefined ? `; line ${lost.line}: ${lost.why}` : studentBlocks.length === 0 ? misplacedCommandsHint(text) : ''
  const bodies = new Map<string, ExerciseFence>()
  const refused = new Map<string, string>()
  const reject = (name: string, why: string): void => {
    if (!refused.has(name)) refused.set(name, why)
  }
  for (const { id, name } of key.todos) {
    const found = findStudentBlock(studentBlocks, id, file, hint)
    const why = typeof found === 'string' ? found : firstPolicyViolation(key, found, file)
    if (why !== null) reject(name, why)
    else if (typeof found !== 'string') bodies.set(id, found)
  }
  for (;;) {
    const merged = mergeIntoKey(key, { file, bodies, refused })
    const { lab, objections } = parseMerged(key, merged)
    const before = refused.size
    for (const { block, text: why } of objections) if (block !== null) reject(block.name, why)
    if (refused.size > before) continue
    for (const { text: why } of objections) for (const { name } of key.todos) reject(name, why)
    const allRejected = key.todos.every(({ name }) => refused.has(name))
    return {
      ...merged,
      lab: allRejected ? null : lab,
      refused,
      namesServers: namesServers(lab),
      unknown: unknownBlocks(key, file, studentBlocks),
    }
  }
}

/** Returns the block, or why it cannot be used. */
export function findStudentBlock(studentBlocks: readonly ExerciseFence[], id: string, file: string, hint: string): ExerciseFence | string {
  const found = studentBlocks.filter((todo) => todo.id === id)
  const [first] = found
  if (first === undefined) return `${file} has no block "lab todo ${id}"${hint}`
  const lines = found.map(({ fence }) => fence.line).join(', ')
  if (found.length > 1) return `${file} has ${found.length} blocks "lab todo ${id}" (lines ${lines}). Keep only one`
  const at = formatSourceLocation({ file, line: first.fence.line })
  if (!first.fence.closed) return `${at}: this block is never closed`
  const [inside] = swallowedBlockLines(first.fence)
  if (inside !== undefined) return `${at}: this block is not closed before the next one, in line ${inside}`
  return missingPromptError(first.fence, file) ?? (isEmpty(first.fence) ? `${at}: nothing is filled in` : first)
}

/** Returns a hint for a file that has commands but no todo blocks, such as the output of `save`. */
function misplacedCommandsHint(text: string): string {
  const fence = readMarkdown(text).find((piece) => piece.kind === 'fence' && /^lab(?:\s|$)/i.test(piece.info))
  if (fence !== undefined) return `; the commands in the block of line ${fence.line} count only inside the blocks of the handout`
  const [first = ''] = text.trim().split('\n', 1)
  return isCommand(first) ? '; write each command into its block of the handout, after "> "' : ''
}

/** Commands whose output is arbitrary data, and so may legitimately look like a command. */
const READ_COMMANDS = new Set(['get', ...inspectionCommands.map(({ name }) => name)])

/** Detects a command that lacks its `> ` prompt, which would be parsed as the expected output of the previous command. */
function missingPromptError(fence: Fence, file: string): string | null {
  const { steps, stray } = readSteps(fence)
  const answers = steps.flatMap(({ source, expected }) => (READ_COMMANDS.has(commandNameOfLine(source)) ? [] : expected))
  const found = [...stray, ...answers].find(({ text }) => isCommand(text))
  return found === undefined
    ? null
    : `${formatSourceLocation({ file, line: found.line })}: a command must begin with "> ". Write > ${found.text.trim().replace(/^[>❯$]\s*/, '')}`
}

function isCommand(text: string): boolean {
  return labContext.modes.some((mode) => {
    const parsed = parseLine(text.replace(/^>/, ''), { ...labContext, mode })
    return parsed.ok && parsed.command.name !== 'nothing'
  })
}

/** Whether the block has no commands. Such a block is rejected, or it would trivially pass a check like `expect faults <= 3`. */
export function isEmpty(fence: Fence): boolean {
  const { steps, stray } = readSteps(fence)
  return stray.length === 0 && steps.every(({ source, expected }) => /^\s*(?:#|$)/.test(source) && expected.length === 0)
}

/**
 * Returns an error for the block's first forbidden command, or null. It runs before the whole lab is parsed, where a forbidden command such
 * as `reset nodes=3` would cause misleading errors.
 */
function firstPolicyViolation(key: AnswerKey, { name, fence }: ExerciseFence, file: string): string | null {
  const policy = policyFor(key, name)
  const language = key.source.lab.runs.flatMap(({ mode, nodes }) => {
    const modeSyntax = key.context.modes.find((one) => one.name === mode)
    return modeSyntax === undefined ? [] : [{ ...key.context, mode: modeSyntax, nodes: nodeIds(nodes), variables: [] }]
  })[0]
  if (language === undefined) return null
  for (const { line, source } of readSteps(fence).steps) {
    const parsed = parseLine(source, language)
    const message = parsed.ok ? policyViolation(parsed.command, policy) : null
    if (parsed.ok && message !== null) return describeLabProblem({ file, line, message: `${parsed.command.text}: ${message}` })
  }
  return null
}

function parseMerged(
  key: AnswerKey,
  { text, origins }: MergedLab,
): { readonly lab: ParsedLab | null; readonly objections: readonly BlockProblem[] } {
  const { source } = key
  const problemAt = (line: number, message: string, near?: string): BlockProblem => {
    const { block, ...place } = origins[line - 1] ?? { file: source.file, line, block: null }
    return { block, text: describeLabProblem({ ...place, message, ...(near === undefined ? {} : { nearest: near }) }) }
  }
  const parsed = parseLab(text, source.file, key.context)
  if (!parsed.ok) return { lab: null, objections: parsed.problems.map((one) => problemAt(one.line, one.message, one.nearest)) }
  const objections = blocksOf(parsed.lab).flatMap((block) => {
    if (block.role.kind !== 'todo') return []
    const policy = policyFor(key, block.role.name)
    return block.steps.flatMap(({ line, command }) => {
      const message = policyViolation(command, policy)
      return message === null ? [] : [problemAt(line, `${command.text}: ${message}`)]
    })
  })
  return { lab: parsed.lab, objections }
}

function policyFor({ source: { lab } }: AnswerKey, name: string): CommandPolicy {
  const blocks = blocksOf(lab)
  const studentBlocks = blocks.filter(({ role }) => role.kind === 'todo' && role.name === name)
  return {
    allowedCommands: new Set(studentBlocks.flatMap(commandKeysOf)),
    reservedVariables: new Set(blocks.filter(({ role }) => role.kind !== 'todo').flatMap(variablesDefinedIn)),
  }
}

function namesServers(lab: ParsedLab | null): boolean {
  const steps = lab === null ? [] : blocksOf(lab).flatMap(({ role, steps }) => (role.kind === 'todo' ? steps : []))
  return steps.some(({ command }) => namesNode(command))
}

function blocksOf({ runs }: ParsedLab): LabBlock[] {
  return runs.flatMap(({ parts }) => parts.filter((part): part is LabBlock => part.kind === 'lab'))
}

function unknownBlocks({ todos }: AnswerKey, file: string, studentBlocks: readonly ExerciseFence[]): Map<string, string> {
  const known = todos.map(({ id }) => id)
  const others = studentBlocks.filter(({ id }) => !known.includes(id))
  return new Map(
    others.map(({ id, fence }) => {
      const close = nearestWord(id, known)
      const hint = close === undefined ? '' : `. Did you mean ${close}?`
      return [id, `${formatSourceLocation({ file, line: fence.line })}: the answer key has no block "lab todo ${id}"${hint}`]
    }),
  )
}
