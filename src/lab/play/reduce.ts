/** Playing a lab as a function: what happened, and the state before it, give the next state and what is to be done. Knows no cluster. */
import { unreachable } from '../../machine/assert.ts'
import type { CaseResult } from '../../report/result.ts'
import type { LabPart } from '../language/lab-types.ts'
import { dueAgain, isRight } from './questions.ts'
import type { Changes } from './standing.ts'
import type { BlockProgress, Lesson, Notice, Phase, PlayEffect, PlayInput, PlayState, Rebuild, StepProgress } from './types.ts'

export interface Move {
  readonly state: PlayState
  readonly effects: readonly PlayEffect[]
}

/** `until`: the place of the heading at which the set-up ends. `shuffle`: any number, for another order of the choices each time. */
export function startPlay(lesson: Lesson, until: number | null = null, shuffle: number | null = null): PlayState {
  return {
    lesson,
    phase: { kind: 'opening' },
    blocks: new Map(),
    predictions: new Map(),
    atLast: new Map(),
    shuffle,
    revealed: new Set(),
    notice: null,
    meddled: [],
    dataChanges: [],
    until,
  }
}

/** A question that was left open, and never answered before. */
const NO_CHOICE = -1
const MOST_DATA_CHANGES = 3

export function reducePlay(state: PlayState, input: PlayInput): Move {
  const { phase } = state
  switch (input.type) {
    case 'opened':
      return opened(state)
    case 'go-on':
      return goOn(state, input.changes)
    case 'typed':
      if (phase.kind === 'doing') return within(state, { ...phase, typed: true, told: false })
      return still(input.writes === undefined ? state : withDataChange(state, `typed \`${input.writes}\``))
    case 'as-it-is':
      return phase.kind === 'changed' ? run(keptChanges(state, phase.changes), phase.at) : still(state)
    case 'retry':
      return retry(state)
    case 'explain':
      return phase.kind === 'failed' ? within(state, { ...phase, explained: !phase.explained }) : still(state)
    case 'stop':
      return phase.kind === 'running' || phase.kind === 'turn'
        ? within(state, { kind: 'running', at: phase.at }, { type: 'stop', at: phase.at })
        : still(state)
    case 'choose':
      return choose(state, input.choice)
    case 'turn-begun':
      return within(state, { kind: 'turn', at: input.at, line: input.line, shown: isFirst(state, input) })
    case 'turn-missed':
      return phase.kind === 'turn' || phase.kind === 'ready' ? still(noted(state, [missedWords(input.held)], 'warn')) : still(state)
    case 'step-begun':
      return still(begun(state, input))
    case 'step-ended':
      return still(withStep(state, input.at, input.line, { status: input.passed ? 'passed' : 'failed', answer: input.answer }))
    case 'block-ended':
      return ended(withResult(state, input.at, input.result), input)
    case 'block-over':
      return over(state, input.at, input.result)
    case 'mended':
      return mended(state, input.lines, input.whole)
    case 'rebuild-step':
      return phase.kind === 'rebuilding' ? within(state, { ...phase, ...counted(input) }) : still(state)
    case 'rebuilt':
      return rebuilt(state, input.failed)
    case 'judge-step':
      return phase.kind === 'judging' ? within(state, { kind: 'judging', ...counted(input) }) : still(state)
    case 'judged':
      return { state: { ...state, phase: { kind: 'done', outcome: input.outcome }, notice: null }, effects: [{ type: 'keep' }] }
    case 'broke':
      return within(state, { kind: 'broken', why: input.why })
    default:
      return unreachable(input)
  }
}

/** The next block or prediction from there on; the number of parts where none follows. */
export function nextStop({ parts }: Lesson, from: number): number {
  const at = parts.findIndex((part, i) => i >= from && (part.kind === 'predict' || part.kind === 'lab'))
  return at < 0 ? parts.length : at
}

/** Where `r` begins again: the first stop under the block's heading, or the todo that the block judges. */
export function retryFrom({ parts }: Lesson, at: number): number {
  const part = parts[at]
  const heading = parts.findLastIndex((one, i) => i <= at && one.kind === 'heading')
  const first = parts.findIndex((one, i) => i > heading && one.kind === 'lab')
  return part?.kind === 'lab' && part.role.kind === 'check' ? Math.min(first, todoOf(parts, part.role.name)) : first
}

/** The place of the todo of this name; whoever wrote a check was held to write it too. */
export function todoOf(parts: Lesson['parts'], name: string): number {
  return parts.findIndex((part) => part.kind === 'lab' && part.role.kind === 'todo' && part.role.name === name)
}

const still = (state: PlayState): Move => ({ state, effects: [] })

function within(state: PlayState, phase: Phase, ...effects: readonly PlayEffect[]): Move {
  return { state: { ...state, phase }, effects }
}

function noted(state: PlayState, lines: readonly string[], tone: Notice['tone'] = 'dim'): PlayState {
  return { ...state, notice: lines.length === 0 ? null : { lines, tone } }
}

function counted({ type: _, ...rest }: Extract<PlayInput, { done: number }>): Omit<typeof rest, 'type'> {
  return rest
}

function missedWords(held: string | undefined): string {
  if (held === undefined) return 'The task asks for another command.'
  return `The task asks for another command, so \`${held}\` did not run. To run it anyway, type it again.`
}

function opened(state: PlayState): Move {
  if (state.phase.kind !== 'opening') return still(state)
  const { until } = state
  if (until === null || nextBlock(state.lesson, 0) >= until) return arrive(state, until ?? 0)
  return rebuild(state, { to: until, follow: 'show', fresh: false })
}

function nextBlock({ parts }: Lesson, from: number): number {
  const at = parts.findIndex((part, i) => i >= from && part.kind === 'lab')
  return at < 0 ? parts.length : at
}

/** Stands before the next stop; a prediction that was answered before is passed by. */
function arrive(state: PlayState, from: number): Move {
  const at = nextStop(state.lesson, from)
  const part = state.lesson.parts[at]
  if (part?.kind === 'predict') return state.predictions.has(at) ? arrive(state, at + 1) : within(state, { kind: 'asking', at })
  if (part?.kind === 'lab' && part.role.kind === 'todo')
    return within(state, { kind: 'doing', at, typed: false, told: false }, { type: 'begin-todo', at })
  return within(state, { kind: 'ready', at })
}

function goOn(before: PlayState, changes: Changes | null): Move {
  const state = noted(before, [])
  const { phase } = state
  switch (phase.kind) {
    case 'asking':
      // At the end nobody is held up: the question stays open.
      if (phase.again !== undefined)
        return finish(answeredAtLast(state, phase.at, phase.again.wrong ?? state.predictions.get(phase.at) ?? NO_CHOICE))
      return still(noted(state, ['A guess is enough.'], 'warn'))
    case 'ready':
      if (phase.at >= state.lesson.parts.length) return finish(state)
      return changes === null ? run(state, phase.at) : within(state, { kind: 'changed', at: phase.at, changes })
    case 'changed':
      if (phase.changes.commands === null) return rebuild(state, { to: phase.at, follow: 'run', fresh: true })
      return within(state, { kind: 'mending', at: phase.at }, { type: 'mend', changes: phase.changes })
    case 'doing':
      if (!phase.typed && !phase.told) return within(state, { ...phase, told: true })
      return endTodo(keptChanges(state, changes), phase)
    case 'failed':
      return leave(unfinished(state, phase.at), phase.at)
    case 'turn':
      return phase.shown ? within(state, phase, { type: 'do-turn' }) : within(state, { ...phase, shown: true })
    case 'opening':
    case 'mending':
    case 'running':
    case 'rebuilding':
    case 'judging':
    case 'done':
    case 'broken':
      return still(before)
    default:
      return unreachable(phase)
  }
}

/** What was answered wrongly, or never asked, comes first. */
function finish(state: PlayState): Move {
  const due = dueAgain(state)
  if (due !== null) return within(state, { kind: 'asking', at: due, again: { wrong: null } })
  return within(state, { kind: 'judging', what: 'the last checks', done: 0, of: 1 }, { type: 'judge' })
}

function answeredAtLast(state: PlayState, at: number, choice: number): PlayState {
  return { ...state, atLast: new Map(state.atLast).set(at, choice) }
}

function endTodo(state: PlayState, { at, typed }: Extract<Phase, { kind: 'doing' }>): Move {
  const blocks = typed ? state.blocks : new Map(state.blocks).set(at, { status: 'skipped', steps: [], result: null })
  return within({ ...state, blocks }, { kind: 'running', at }, { type: 'end-todo', at })
}

/** The lab goes on with what the student did: a block that fails later may fail by that. */
function keptChanges(state: PlayState, changes: Changes | null): PlayState {
  return changes === null ? state : { ...state, meddled: [...new Set([...state.meddled, ...changes.words])] }
}

/** The newest few: they have to fit above the failure. */
function withDataChange(state: PlayState, words: string): PlayState {
  return { ...state, dataChanges: [...state.dataChanges.filter((one) => one !== words), words].slice(-MOST_DATA_CHANGES) }
}

/** The student goes on after a step that failed. Later steps may miss what its other commands would have done. */
function unfinished(state: PlayState, at: number): PlayState {
  const part = state.lesson.parts[at]
  const isCutShort = state.blocks.get(at)?.steps.some(({ status }) => status === 'waiting') === true
  return isCutShort && part?.kind === 'lab' ? withDataChange(state, `went on without the rest of "${part.heading}"`) : state
}

function run(state: PlayState, at: number): Move {
  const blocks = new Map(state.blocks).set(at, { status: 'running', steps: stepsOf(state.lesson.parts[at]), result: null })
  return within({ ...noted(state, []), blocks }, { kind: 'running', at }, { type: 'run', at })
}

/** None of them has begun. */
export function stepsOf(part: LabPart | undefined): readonly StepProgress[] {
  if (part?.kind !== 'lab') return []
  return part.steps.map(({ line, command, says, yours }) => ({
    line,
    command: command.text,
    status: 'waiting',
    answer: [],
    ...(says !== undefined && { says }),
    ...(yours !== undefined && { yours }),
  }))
}

function retry(state: PlayState): Move {
  if (state.phase.kind !== 'failed') return still(state)
  return rebuild(state, { to: retryFrom(state.lesson, state.phase.at), follow: 'run', fresh: true })
}

function rebuild(state: PlayState, plan: Rebuild): Move {
  const blocks = new Map([...state.blocks].filter(([at]) => at < plan.to))
  const phase: Phase = { kind: 'rebuilding', plan, what: plan.fresh ? 'a fresh cluster' : 'the set-up', done: 0, of: 1, leftMs: 0 }
  const own = plan.fresh ? { meddled: [], dataChanges: [] } : {}
  return within({ ...noted(state, []), blocks, ...own }, phase, { type: 'rebuild', ...plan })
}

function rebuilt(state: PlayState, failed: number | null): Move {
  if (state.phase.kind !== 'rebuilding') return still(state)
  const { to, follow } = state.phase.plan
  if (failed !== null)
    return within(noted(state, ['This block ran before the one you asked for, and failed.'], 'warn'), {
      kind: 'failed',
      at: failed,
      explained: false,
    })
  const part = state.lesson.parts[to]
  if (follow === 'run' && part?.kind === 'lab' && part.role.kind !== 'todo') return run(state, to)
  return arrive(state, to)
}

function choose(state: PlayState, choice: number): Move {
  const { phase, lesson } = state
  const part = phase.kind === 'asking' ? lesson.parts[phase.at] : undefined
  if (phase.kind !== 'asking' || part?.kind !== 'predict' || part.choices[choice] === undefined) return still(state)
  if (phase.again !== undefined)
    return isRight(part, choice) ? finish(answeredAtLast(state, phase.at, choice)) : within(state, { ...phase, again: { wrong: choice } })
  const predictions = new Map(state.predictions).set(phase.at, choice)
  const move = arrive(noted({ ...state, predictions }, []), phase.at + 1)
  return { ...move, effects: [...move.effects, { type: 'keep' }] }
}

/** Its task was there before the block began, and the Enter that began it asked for the command. */
function isFirst({ blocks }: PlayState, { at, line }: Extract<PlayInput, { type: 'turn-begun' }>): boolean {
  return blocks.get(at)?.steps[0]?.line === line
}

function begun(state: PlayState, { at, line, command }: Extract<PlayInput, { type: 'step-begun' }>): PlayState {
  const { phase } = state
  const known = phase.kind === 'turn' ? { ...state, notice: null, phase: { kind: 'running', at: phase.at } as const } : state
  return withStep(known, at, line, { status: 'running', ...(command !== undefined && { command }) })
}

function withStep(state: PlayState, at: number, line: number, change: Partial<StepProgress>): PlayState {
  const block = state.blocks.get(at)
  if (block === undefined) return state
  const steps = block.steps.map((step) => (step.line === line ? { ...step, ...change } : step))
  return { ...state, blocks: new Map(state.blocks).set(at, { ...block, steps }) }
}

function withResult(state: PlayState, at: number, result: CaseResult): PlayState {
  const known = state.blocks.get(at)
  // Nothing went wrong where nothing was done; that is no pass.
  const status = known?.status === 'skipped' && result.status === 'passed' ? 'skipped' : result.status
  const block: BlockProgress = { steps: stepsOf(state.lesson.parts[at]), ...known, status, result }
  return { ...state, blocks: new Map(state.blocks).set(at, block) }
}

function ended(state: PlayState, { at, result, changes = null }: Extract<PlayInput, { type: 'block-ended' }>): Move {
  if (state.phase.kind !== 'running' || state.phase.at !== at) return still(state)
  if (result.status !== 'passed') return within(keptChanges(state, changes), { kind: 'failed', at, explained: false })
  return leave(undoneBy(state, state.lesson.parts[at]), at)
}

/** What the student broke is whole again after a `recover`. After a `reset` the data are new, too. */
function undoneBy(state: PlayState, part: LabPart | undefined): PlayState {
  const names = part?.kind === 'lab' && part.role.kind !== 'todo' ? part.steps.map(({ command }) => command.name) : []
  if (names.includes('reset')) return { ...state, meddled: [], dataChanges: [] }
  return names.includes('recover') ? { ...state, meddled: [] } : state
}

/** Past the block: its predictions may be seen now. A todo is followed by its judgement at once. */
function leave(state: PlayState, at: number): Move {
  const due = [...state.predictions.keys()].filter((place) => place < at)
  const shown = { ...state, revealed: new Set([...state.revealed, ...due]) }
  const { parts } = state.lesson
  const [part, next] = [parts[at], parts[nextStop(state.lesson, at + 1)]]
  const judged = part?.kind === 'lab' && part.role.kind === 'todo' && next?.kind === 'lab' && next.role.kind === 'check'
  const move = judged ? run(shown, nextStop(state.lesson, at + 1)) : arrive(shown, at + 1)
  return { ...move, effects: [...move.effects, { type: 'keep' }] }
}

/** What a block left in the background ended after it, and well or not, the block is judged by that too. */
function over(before: PlayState, at: number, result: CaseResult): Move {
  const known = before.blocks.get(at)
  if (known === undefined || known.result === null) return still(before)
  const state = withResult(before, at, result)
  if (result.status === 'passed' || known.status !== 'passed') return still(state)
  return still(noted(state, [`${result.heading}: ${result.why ?? result.status}`], 'warn'))
}

function mended(state: PlayState, lines: readonly string[], whole: boolean): Move {
  const { phase } = state
  if (phase.kind !== 'mending') return still(state)
  if (whole) {
    const move = run(state, phase.at)
    return { ...move, state: noted(move.state, ['The lab undid your changes before this step:', ...lines]) }
  }
  const changes: Changes = { words: ['left something that could not be undone'], commands: null }
  return within(noted(state, lines, 'warn'), { kind: 'changed', at: phase.at, changes })
}
