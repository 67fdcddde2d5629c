/** From a student's text to a lab that runs, with the reason for each block that cannot be taken. */

import { nodeIds } from '../../machine/ids.ts'
import { lookCommands } from '../language/commands/look.ts'
import { parseLab } from '../language/lab-file.ts'
import { describeLabProblem, type Lab, type LabBlock } from '../language/lab-types.ts'
import { lostBlocks } from '../language/lost-blocks.ts'
import { blocksInside, type Fence, readMarkdown, readSteps } from '../language/markdown.ts'
import { nearest } from '../language/nearest.ts'
import { parseLine } from '../language/parse.ts'
import { commandWord } from '../language/which-command.ts'
import { labContext } from '../suites/lab-files.ts'
import { type Allowance, namesOf, objection, wordsOf } from './allowed.ts'
import { type Combined, combine } from './combine.ts'
import { type ExerciseFence, todoFences } from './exercise-fences.ts'
import type { Key } from './key.ts'
import { placeText } from './types.ts'

export interface Taken extends Combined {
  /** Null when there is nothing to run. */
  readonly lab: Lab | null
  /** Names of the key's todos that get no points, and why. */
  readonly refused: ReadonlyMap<string, string>
  /** A student's command names a server, so it hangs on who leads. */
  readonly namesServers: boolean
  /** Blocks that the key does not know, and why they count for nothing. */
  readonly unknown: ReadonlyMap<string, string>
}

interface Objection {
  /** The todo that is at fault, or the check that cannot be read without what a todo should have said; null: the lab as a whole. */
  readonly block: ExerciseFence | null
  readonly text: string
}

/** A block that cannot be taken stays empty, and the others still count; each round refuses one more at least, so it ends. */
export function takeBlocks(key: Key, file: string, text: string): Taken {
  const own = todoFences(text)
  const [lost] = lostBlocks(text)
  const elsewhere = lost !== undefined ? `; line ${lost.line}: ${lost.why}` : own.length === 0 ? commandsElsewhere(text) : ''
  const bodies = new Map<string, ExerciseFence>()
  const refused = new Map<string, string>()
  const refuse = (name: string, why: string): void => {
    if (!refused.has(name)) refused.set(name, why)
  }
  for (const { id, name } of key.todos) {
    const found = ownBlock(own, id, file, elsewhere)
    const why = typeof found === 'string' ? found : plainObjection(key, found, file)
    if (why !== null) refuse(name, why)
    else if (typeof found !== 'string') bodies.set(id, found)
  }
  for (;;) {
    const combined = combine(key, { file, bodies, refused })
    const { lab, objections } = readCombined(key, combined)
    const before = refused.size
    for (const { block, text: why } of objections) if (block !== null) refuse(block.name, why)
    if (refused.size > before) continue
    for (const { text: why } of objections) for (const { name } of key.todos) refuse(name, why)
    const nothing = key.todos.every(({ name }) => refused.has(name))
    return { ...combined, lab: nothing ? null : lab, refused, namesServers: namesServers(lab), unknown: unknownBlocks(key, file, own) }
  }
}

/** The student's block, or why there is none. */
function ownBlock(own: readonly ExerciseFence[], id: string, file: string, elsewhere: string): ExerciseFence | string {
  const found = own.filter((todo) => todo.id === id)
  const [first] = found
  if (first === undefined) return `${file} has no block lab todo ${id}${elsewhere}`
  const lines = found.map(({ fence }) => fence.line).join(', ')
  if (found.length > 1) return `${file} has ${found.length} blocks lab todo ${id} (lines ${lines})`
  const at = placeText({ file, line: first.fence.line })
  if (!first.fence.closed) return `${at}: this block is never closed`
  const [inside] = blocksInside(first.fence)
  if (inside !== undefined) return `${at}: this block is not closed before the next one, in line ${inside}`
  return unsignedCommand(first.fence, file) ?? (isEmpty(first.fence) ? `${at}: nothing is filled in` : first)
}

/** What `save` writes, and who did not start from the handout, has commands that nobody can tell the blocks of. */
function commandsElsewhere(text: string): string {
  const fence = readMarkdown(text).find((piece) => piece.kind === 'fence' && /^lab(?:\s|$)/i.test(piece.info))
  if (fence !== undefined) return `; the commands in the block of line ${fence.line} count where they stand in the blocks of the handout`
  const [first = ''] = text.trim().split('\n', 1)
  return isCommand(first) ? '; write each command into its block of the handout, behind "> "' : ''
}

/** Answers that begin otherwise come only from those who read. */
const READS = new Set(['get', ...lookCommands.map(({ name }) => name)])

/** A command without its sign looks like the answer to the one above it. */
function unsignedCommand(fence: Fence, file: string): string | null {
  const { steps, stray } = readSteps(fence)
  const answers = steps.flatMap(({ source, expected }) => (READS.has(commandWord(source)) ? [] : expected))
  const found = [...stray, ...answers].find(({ text }) => isCommand(text))
  return found === undefined
    ? null
    : `${placeText({ file, line: found.line })}: a command begins with "> ": write > ${found.text.trim().replace(/^[>❯$]\s*/, '')}`
}

function isCommand(text: string): boolean {
  return labContext.modes.some((mode) => {
    const parsed = parseLine(text.replace(/^>/, ''), { ...labContext, mode })
    return parsed.ok && parsed.command.name !== 'nothing'
  })
}

/** A bound alone (`expect faults <= 3`) would hold of nothing. */
function isEmpty(fence: Fence): boolean {
  const { steps, stray } = readSteps(fence)
  return stray.length === 0 && steps.every(({ source, expected }) => /^\s*(?:#|$)/.test(source) && expected.length === 0)
}

/**
 * Against a line that says by itself what it may not, or null: before the blocks are read one after the other, since a `reset nodes=3` makes
 * the next block speak of nodes that are not there.
 */
function plainObjection(key: Key, { name, fence }: ExerciseFence, file: string): string | null {
  const allowance = allowanceOf(key, name)
  const language = key.source.lab.runs.flatMap(({ mode, nodes }) => {
    const words = labContext.modes.find((one) => one.name === mode)
    return words === undefined ? [] : [{ ...labContext, mode: words, nodes: nodeIds(nodes), variables: [] }]
  })[0]
  if (language === undefined) return null
  for (const { line, source } of readSteps(fence).steps) {
    const parsed = parseLine(source, language)
    const message = parsed.ok ? objection(parsed.command, allowance) : null
    if (parsed.ok && message !== null) return describeLabProblem({ file, line, message: `${parsed.command.text}: ${message}` })
  }
  return null
}

/** What the grammar says against it, or else what the rules for students do. */
function readCombined(key: Key, { text, origins }: Combined): { readonly lab: Lab | null; readonly objections: readonly Objection[] } {
  const { source } = key
  const about = (line: number, message: string, near?: string): Objection => {
    const { block, ...place } = origins[line - 1] ?? { file: source.file, line, block: null }
    return { block, text: describeLabProblem({ ...place, message, ...(near === undefined ? {} : { nearest: near }) }) }
  }
  const parsed = parseLab(text, source.file, labContext)
  if (!parsed.ok) return { lab: null, objections: parsed.problems.map((one) => about(one.line, one.message, one.nearest)) }
  const objections = blocksOf(parsed.lab).flatMap((block) => {
    if (block.role.kind !== 'todo') return []
    const allowance = allowanceOf(key, block.role.name)
    return block.steps.flatMap(({ line, command }) => {
      const message = objection(command, allowance)
      return message === null ? [] : [about(line, `${command.text}: ${message}`)]
    })
  })
  return { lab: parsed.lab, objections }
}

function allowanceOf({ source: { lab } }: Key, name: string): Allowance {
  const blocks = blocksOf(lab)
  const own = blocks.filter(({ role }) => role.kind === 'todo' && role.name === name)
  return {
    words: new Set(own.flatMap(wordsOf)),
    names: new Set(blocks.filter(({ role }) => role.kind !== 'todo').flatMap(namesOf)),
  }
}

function namesServers(lab: Lab | null): boolean {
  const steps = lab === null ? [] : blocksOf(lab).flatMap(({ role, steps }) => (role.kind === 'todo' ? steps : []))
  return steps.some(({ command }) => /\bn\d+\b/.test(command.text))
}

function blocksOf({ runs }: Lab): LabBlock[] {
  return runs.flatMap(({ parts }) => parts.filter((part): part is LabBlock => part.kind === 'lab'))
}

function unknownBlocks({ todos }: Key, file: string, own: readonly ExerciseFence[]): Map<string, string> {
  const known = todos.map(({ id }) => id)
  const others = own.filter(({ id }) => !known.includes(id))
  return new Map(
    others.map(({ id, fence }) => {
      const close = nearest(id, known)
      const hint = close === undefined ? '' : `. Did you mean ${close}?`
      return [id, `${placeText({ file, line: fence.line })}: the key has no block lab todo ${id}${hint}`]
    }),
  )
}
