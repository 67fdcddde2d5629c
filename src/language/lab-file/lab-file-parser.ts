/** Parses a lab file: Markdown with front matter and `lab` and `predict` blocks. All problems are reported together, each with its line. */

import { isModePath } from '../../modes/mode-path.ts'
import { MODE_NAMES, modeTable } from '../../modes/mode-table.ts'
import { whyNotSimulated } from '../../protocol/machine-mode.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import { findModeCommand } from '../../protocol/mode-commands.ts'
import { specialiseMode } from '../../protocol/specialise-mode.ts'
import { findFrontMatter, findMisplacedFrontMatter, splitLines } from '../../util/markdown/front-matter.ts'
import { challengeOf, withChallengeHeading } from '../challenge/challenge-blocks.ts'
import { isRulesFence, readRules } from '../challenge/rules-parser.ts'
import type { ParsedCommand } from '../command-ast.ts'
import { innermostCommand } from '../command-classification.ts'
import type { CheckDescription, LanguageContext, ProtocolLookup } from '../parse-context.ts'
import { parseLine } from '../parser/command-parser.ts'
import { normalizeForComparison } from '../parser/unicode-normalizer.ts'
import { clusterSetupOf, requireMode } from '../setting-parser.ts'
import { nearestWord } from '../spelling-suggestions.ts'
import { isZoneSetting } from '../zone-settings.ts'
import { whyUnknownCheck } from './added-checks.ts'
import { CHECKS_USAGE, type FrontMatter, type FrontMatterContext, type ProblemReporter, readFrontMatter } from './front-matter.ts'
import { type Fence, type MarkdownPiece, readMarkdown, readSteps } from './lab-file-splitter.ts'
import type {
  BlockRole,
  ChallengeRules,
  LabBlock,
  LabConfiguration,
  LabPart,
  LabProblem,
  LabRun,
  LabStep,
  ParsedLab,
} from './lab-file-types.ts'
import { findSkippedBlocks } from './malformed-block-finder.ts'
import { readPrediction } from './prediction-parser.ts'
import { parseViewDirective, type ViewName } from './view-directive.ts'

export interface LabContext extends FrontMatterContext {
  /** History checkers that the lab may name, in addition to those that the modes define. */
  readonly checkers?: readonly CheckDescription[]
}

const NO_PROTOCOLS: ProtocolLookup = (name) =>
  isModePath(name)
    ? `the mode ${name} is a protocol file, which cannot be loaded here. Run this lab with "splitbrain run"`
    : `the mode ${name} works only with splitbrain run`

export type LabParseResult =
  { readonly ok: true; readonly lab: ParsedLab } | { readonly ok: false; readonly problems: readonly LabProblem[] }

const MAX_FILE_LENGTH = 2_000_000

/** Matches the `mode` key in any YAML form: bare, quoted, or inside a `{…}` map. */
const MODE_KEY = /^\s*(?:\{(?:[^,]*,)*\s*)?["']?mode["']?\s*:/i

/** Whether the front matter has a `mode` key. When a whole folder is run, that key is what marks a file as a lab. */
export function isLabText(text: string): boolean {
  const lines = splitLines(text.slice(0, MAX_FILE_LENGTH))
  const front = findFrontMatter(lines)
  // A file with misplaced front matter counts as a lab, so that the mistake is reported instead of skipped.
  return front === null
    ? findMisplacedFrontMatter(lines) !== null
    : front.lines.some((line) => MODE_KEY.test(normalizeForComparison(line).normalize('NFKC')))
}

export function parseLab(text: string, file: string, context: LabContext): LabParseResult {
  const problems: LabProblem[] = []
  const reported = new Set<string>()
  const report: ProblemReporter = (line, message, near) => {
    if (reported.has(`${line} ${message}`)) return
    reported.add(`${line} ${message}`)
    problems.push(near === undefined ? { file, line, message } : { file, line, message, nearest: near })
  }
  if (text.length > MAX_FILE_LENGTH) report(1, `the file has ${text.length} characters; the limit is ${MAX_FILE_LENGTH}`)
  const lab = problems.length > 0 ? null : readLab(text, file, context, report)
  if (lab !== null && problems.length === 0) return { ok: true, lab }
  return { ok: false, problems: problems.sort((a, b) => a.line - b.line) }
}

/**
 * Reads a lab whose protocol is not loaded, for its title, tags and configurations. Only the protocol knows its settings and commands, so
 * problems are ignored, and the result must never run. Returns null if the front matter cannot be read.
 */
export function outlineLab(text: string, file: string, context: LabContext): ParsedLab | null {
  return readLab(text, file, { ...context, isOutline: true }, () => {})
}

function readLab(text: string, file: string, context: LabContext, report: ProblemReporter): ParsedLab | null {
  const pieces = readMarkdown(text)
  const first = pieces[0]
  if (first?.kind !== 'front') {
    const hidden = findMisplacedFrontMatter(splitLines(text))
    const front = 'missing front matter: begin the file with a line "---", then settings such as "mode: raft", then another line "---"'
    if (hidden === null) report(1, front)
    else report(hidden, 'front matter must be at the very top of the file; move the text above it further down')
    return null
  }
  if (!first.closed) {
    report(first.line - 1, 'the front matter is never closed with a line ---')
    return null
  }
  const front = readFrontMatter(first.text, first.line, { ...context, protocolAt: context.protocolAt ?? NO_PROTOCOLS }, report)
  if (front === null) return null
  for (const { line, why, shown } of findSkippedBlocks(text)) if (!shown) report(line, why)
  const title = front.title ?? headingOf(pieces) ?? file
  const runs = front.runs.map((run) => readRun(run, front, title, pieces, context, report))
  if (runs.length > 0 && !runs.some(({ parts }) => parts.some(({ kind }) => kind === 'lab')))
    report(first.line, 'a lab needs a ```lab block with commands')
  const challenge = runs[0]?.challenge
  if (challenge !== undefined) reportUnfitFrontMatter(front, challenge.line, report)
  const { tags, language, limitMs, checks, strict, realTime, prerequisite, simulated, cure, latencies } = front
  return {
    file,
    title,
    tags,
    language,
    limitMs,
    checks: checks && challenge === undefined,
    strict,
    realTime,
    ...(prerequisite && { prerequisite }),
    ...((simulated || challenge !== undefined) && { simulated: true }),
    ...(cure !== null && { cure }),
    ...(latencies !== null && { latencies }),
    runs,
  }
}

/** All students of a challenge must get the same run, and only its goal is judged. */
function reportUnfitFrontMatter({ modes, runs, addedChecks }: FrontMatter, line: number, report: ProblemReporter): void {
  if (modes.length > 1) report(line, 'a challenge has only one mode. Write a file for each')
  if (addedChecks.names.length > 0) report(addedChecks.line, 'a challenge has no final checks. Name a check in its goal instead')
  for (const { mode, settings } of runs) {
    const why = whyNotSimulated(mode)
    if (why !== null) report(line, `a challenge runs on the simulated computer, but ${why}`)
    if (settings.seed === 'random') report(line, 'a challenge needs a fixed seed. Add "seed: 1" to the front matter')
  }
}

function headingOf(pieces: readonly MarkdownPiece[]): string | undefined {
  const heading = pieces.find(({ kind }) => kind === 'heading')
  return heading?.kind === 'heading' ? heading.text : undefined
}

function readRun(
  run: FrontMatter['runs'][number],
  front: FrontMatter,
  title: string,
  pieces: readonly MarkdownPiece[],
  context: LabContext,
  reportProblem: ProblemReporter,
): LabRun {
  let hasProblems = false
  const report: ProblemReporter = (...problem) => {
    hasProblems = true
    reportProblem(...problem)
  }
  const { configuration } = run
  const { modes, addedChecks, excusesBug, isSavedAttack } = front
  const reader = new BlockParser(run.mode, run.settings, context, report)
  const parts: LabPart[] = []
  const exercise = pieces.some(isTodo)
  const isChallenge = pieces.some((piece) => piece.kind === 'fence' && isRulesFence(piece))
  let heading = title
  let rules: ChallengeRules | undefined
  for (const piece of pieces) {
    if (piece.kind === 'heading') heading = piece.text
    if (piece.kind === 'heading' || piece.kind === 'prose') parts.push(piece)
    if (piece.kind !== 'fence') continue
    const word = piece.info.split(/\s+/)[0]
    if ((word === 'lab' || word === 'predict') && !piece.closed) report(piece.line, `this ${word} block is never closed`)
    if (word !== 'predict' && word !== 'lab') parts.push(fenceAsProse(piece))
    if (word === 'predict') parts.push(readPrediction(piece, heading, report, exercise))
    if (isRulesFence(piece)) {
      if (rules !== undefined) report(piece.line, 'a lab can have only one block "lab challenge"')
      rules ??= readRules(piece, reader.language(), run.given, report)
    } else if (word === 'lab') {
      const block = reader.block(piece, heading, modes)
      if (block !== null) parts.push(isChallenge ? withChallengeHeading(block) : block)
    }
  }
  reportUnmatchedChecks(parts, report)
  // A line that could not be read is missing from its block, and would cause further messages.
  const challenge = rules === undefined || hasProblems ? undefined : challengeOf(rules, parts, report)
  if (!isChallenge && configuration !== undefined && (configuration.settings.length > 0 || !modes.includes(run.mode.name)))
    reportOverridingResets(parts, run.mode, configuration, report)
  for (const name of addedChecks.names) {
    const why = whyUnknownCheck(name, specialiseMode(run.mode, run.settings), context.checkers ?? [])
    if (why !== null) report(addedChecks.line, `${CHECKS_USAGE}: ${why}`)
  }
  const { seed } = run.settings
  return {
    ...(addedChecks.names.length > 0 && { addedChecks: addedChecks.names }),
    ...(excusesBug !== undefined && { excusesBug }),
    mode: run.mode.name,
    ...(configuration !== undefined && { configuration }),
    ...(modes.length > 1 && { hasOtherModes: true }),
    ...(run.mode.source !== undefined && { protocolPath: run.mode.source.path }),
    nodes: Number(run.settings.nodes ?? 5),
    seed: seed === undefined || seed === 'random' ? null : seed,
    settings: run.settings,
    given: run.given,
    parts,
    ...(challenge !== undefined && { challenge }),
    ...(isSavedAttack && { isSavedAttack }),
  }
}

/** A `reset` keeps the configuration. One that replaced it would put the results of other settings under its name. */
function reportOverridingResets(parts: readonly LabPart[], mode: Mode, { settings }: LabConfiguration, report: ProblemReporter): void {
  for (const step of parts.flatMap((part) => (part.kind === 'lab' ? part.steps : []))) {
    const command = innermostCommand(step.command)
    if (command.name !== 'reset') continue
    const changed = [...command.settings.map(({ name }) => name), ...(command.nodes === null ? [] : ['nodes'])]
    const clash = (command.mode ?? mode.name) === mode.name ? settings.find(({ name }) => changed.includes(name))?.name : 'mode'
    if (clash !== undefined) report(step.line, `this reset replaces "${clash}" of the chosen configuration. Set it in only one place`)
  }
}

/** Converts a fenced block that is neither `lab` nor `predict` to prose. */
function fenceAsProse({ info, line, body }: Fence): LabPart {
  return { kind: 'prose', text: [`~~~~~~${info}`, ...body, '~~~~~~'].join('\n'), line }
}

function isTodo(piece: MarkdownPiece): boolean {
  return piece.kind === 'fence' && /^lab\s(?:\S+\s+)?todo\b/.test(piece.info)
}

function reportUnmatchedChecks(parts: readonly LabPart[], report: ProblemReporter): void {
  const todos: string[] = []
  for (const part of parts) {
    if (part.kind !== 'lab' || part.role.kind === 'steps') continue
    const { kind, name } = part.role
    if (kind === 'todo' && todos.includes(name)) report(part.line, `two "lab todo" blocks have the name "${name}"`)
    if (kind === 'todo') todos.push(name)
    else if (!todos.includes(name))
      report(part.line, `the block "lab check ${name}" needs a block "lab todo ${name}" above it`, nearestWord(name, todos))
  }
}

interface StepComment {
  readonly line: number
  readonly words: string
  readonly yours: boolean
  readonly view?: ViewName
  readonly rests?: true
  readonly unprepared?: string
  readonly mayHaveNoEffect?: true
}

/**
 * Parses a comment line in a lab block. `# you: …` is a student's task, `# view: log` selects a view, `# rest` names the moment
 * that the page shows afterwards, `# may have no effect` marks a fault that need not strike, and `# no verdict if this fails: …` marks a
 * step that only prepares the test. Any other text is appended to the comment so far.
 */
function parseStepComment(source: string, line: number, before: StepComment | null, modes: readonly Mode[]): StepComment | null {
  const words = source.replace(/^[\s#]+/, '').trim()
  if (words === '') return before
  const current = before ?? { line, words: '', yours: false }
  const view = parseViewDirective(words, modes)
  if (view !== null) return { ...current, view }
  if (words.toLowerCase() === 'rest') return { ...current, rests: true }
  if (words.toLowerCase() === 'may have no effect') return { ...current, mayHaveNoEffect: true }
  const preparation = /^no verdict if this fails(?::\s*(.*))?$/i.exec(words)
  if (preparation !== null) return { ...current, unprepared: preparation[1] ?? '' }
  const task = /^you:\s*/i.exec(words)
  if (task !== null) return { ...current, line, words: words.slice(task[0].length), yours: true }
  return { ...current, words: `${current.words} ${words}`.trimStart() }
}

function commentFields(pendingComment: StepComment | null): Omit<LabStep, 'line' | 'command' | 'expected'> {
  if (pendingComment === null) return {}
  const { words, yours, view, rests, unprepared, mayHaveNoEffect } = pendingComment
  return {
    ...((words !== '' || yours) && { says: words }),
    ...(yours && { yours }),
    ...(view !== undefined && { view }),
    ...(rests && { rests }),
    ...(unprepared !== undefined && { unprepared }),
    ...(mayHaveNoEffect && { mayHaveNoEffect }),
  }
}

const MAX_POINTS = 1000

function pointsOf(words: readonly string[]): number | null {
  const points = Number(/^points=([1-9]\d{0,3})$/.exec(words[0] ?? '')?.[1] ?? 0)
  return points >= 1 && points <= MAX_POINTS ? points : null
}

/** Parses the blocks for one mode in order, because `let`, `join` and `reset` change what later lines may name. */
class BlockParser {
  readonly #mode: Mode
  /** The mode whose syntax currently applies; `reset mode=` changes it. */
  #currentMode: Mode
  readonly #context: LabContext
  readonly #report: ProblemReporter
  readonly #variables: string[] = []
  #nodes: readonly string[] = []
  #zones: readonly string[] | undefined
  #settings: Settings

  constructor(mode: Mode, settings: Settings, context: LabContext, report: ProblemReporter) {
    this.#settings = settings
    this.#mode = mode
    this.#currentMode = mode
    this.#context = context
    this.#report = report
    this.#startCluster(mode)
  }

  /** Takes the syntax and the node names from a new cluster of this mode with the current settings. */
  #startCluster(mode: Mode): void {
    const setup = clusterSetupOf(
      mode,
      Object.entries(this.#settings).map(([name, value]) => ({ name, value })),
    )
    this.#currentMode = setup.mode
    this.#nodes = setup.nodes
    this.#zones = setup.zones
  }

  /** Parses one lab block. Returns null if it is restricted to another mode. */
  block(fence: Fence, heading: string, modes: readonly string[]): LabBlock | null {
    const [, ...words] = fence.info.split(/\s+/)
    const all = modeTable.flatMap(({ name, synonyms = [] }) => [name, ...synonyms])
    const blockMode = words[0] !== undefined && [...all, ...modes].includes(words[0]) ? words.shift() : undefined
    if (blockMode !== undefined && !modes.includes(blockMode))
      this.#report(fence.line, `this block is for ${blockMode} mode, which is not among the lab's modes (${modes.join(', ')})`)
    if (blockMode !== undefined && !modes.includes(this.#mode.name))
      this.#report(1, `${this.#mode.name} would skip the blocks for ${modes.join(' and ')}. Add it to the lab's modes, with its own blocks`)
    const role = this.#role(words, fence.line)
    if (blockMode !== undefined && blockMode !== this.#mode.name) return null
    const steps = this.#steps(fence, role.kind === 'todo')
    return { kind: 'lab', line: fence.line, heading, role, steps }
  }

  #role(words: readonly string[], line: number): BlockRole {
    const [kind, name, ...more] = words
    if (kind === undefined) return { kind: 'steps' }
    if (kind !== 'todo' && kind !== 'check') {
      this.#report(
        line,
        `in the first line of a block, "lab" can be followed by a mode, "todo NAME" or "check NAME", but not by ${kind}`,
        nearestWord(kind, ['todo', 'check', 'challenge', ...MODE_NAMES]),
      )
      return { kind: 'steps' }
    }
    const hidden = kind === 'check' && more.includes('hidden')
    const others = hidden ? more.filter((word) => word !== 'hidden') : more
    const points = kind === 'check' ? pointsOf(others) : null
    if (name === undefined || others.length > (points === null ? 0 : 1))
      this.#report(
        line,
        kind === 'check'
          ? `a "lab check" block needs exactly one name. After it, only points=N (1 to ${MAX_POINTS}) and "hidden" are allowed`
          : 'a "lab todo" block needs exactly one name: write lab todo NAME',
      )
    if (kind === 'todo') return { kind, name: name ?? '' }
    return { kind, name: name ?? '', points: points ?? 1, ...(hidden ? { hidden } : {}) }
  }

  #steps(fence: Fence, mayBeEmpty: boolean): LabStep[] {
    const { steps: raw, stray } = readSteps(fence)
    for (const { line, text } of stray) {
      const message = text.startsWith('>')
        ? 'a command line must begin with "> ", including the space'
        : 'this line is neither a command ("> …") nor the answer to one'
      this.#report(line, message)
    }
    const steps: LabStep[] = []
    let pendingComment: StepComment | null = null
    for (const { line, source, before, expected } of raw) {
      const parsed = parseLine(source, this.language())
      if (!parsed.ok) {
        this.#report(line, `${parsed.error.message} (column ${parsed.error.column + before})`, parsed.error.nearest)
        continue
      }
      if (parsed.command.name === 'nothing') {
        if (expected.length > 0) this.#report(line, 'an answer cannot follow a comment; a command begins with "> "')
        pendingComment = parseStepComment(source, line, pendingComment, this.#context.modes)
        continue
      }
      if (pendingComment?.unprepared === '')
        this.#report(line, 'the comment above this command needs a reason, as in "# no verdict if this fails: no standby took over"')
      this.#trackEffects(parsed.command)
      steps.push({ line, command: parsed.command, expected: expected.map(({ text }) => text), ...commentFields(pendingComment) })
      pendingComment = null
    }
    if (pendingComment?.yours === true)
      this.#report(pendingComment.line, 'this task for the student has no command below it. Add the command that solves the task')
    if (pendingComment?.unprepared !== undefined)
      this.#report(pendingComment.line, '"no verdict if this fails" has no command below it. Put it above the command that it is about')
    if (raw.length === 0 && stray.length === 0 && !mayBeEmpty)
      this.#report(fence.line, 'this lab block holds no command; commands begin with "> "')
    return steps
  }

  language(): LanguageContext {
    const { checkers, modes, protocolAt = NO_PROTOCOLS } = this.#context
    const base = { mode: this.#currentMode, modes, protocolAt, nodes: this.#nodes, zones: this.#zones, variables: this.#variables }
    return checkers === undefined ? base : { ...base, checkers }
  }

  #trackEffects(command: ParsedCommand): void {
    if (command.name === 'let') this.#variables.push(command.variable)
    if (command.name === 'reset') {
      const { modes, protocolAt } = this.#context
      const mode = command.mode === null ? this.#currentMode : requireMode(modes, command.mode, 1, protocolAt)
      const ofNetwork = Object.entries(this.#settings).filter(([name]) => name === 'nodes' || isZoneSetting(name))
      const kept = mode.name === this.#currentMode.name ? this.#settings : { nodes: '5', ...Object.fromEntries(ofNetwork) }
      this.#settings = {
        ...kept,
        ...Object.fromEntries(command.settings.map(({ name, value }) => [name, value])),
        ...(command.nodes !== null && { nodes: String(command.nodes) }),
      }
      this.#startCluster(mode)
    }
    // Whether a join succeeds is known only at run time, so accept the node's name from here on.
    if (command.name === 'join' && typeof command.node === 'string' && !this.#nodes.includes(command.node))
      this.#nodes = [...this.#nodes, command.node]
    if (command.name === 'mode-command') {
      const spec = findModeCommand(this.#currentMode, 'administration', command.word)
      const [first = ''] = Object.values(command.typed.values).map(String)
      this.#nodes = [...this.#nodes, ...(spec?.nodesToStart?.(first, this.#nodes, this.#settings) ?? [])]
    }
    if (command.name === 'at') this.#trackEffects(command.command)
  }
}
