/** The lesson player's pure reducer: maps a state and an input to the next state and a list of effects. */
import type { LabPart, Prediction } from '../../../language/lab-file/lab-file-types.ts'
import { unreachable } from '../../../protocol/assert.ts'
import type { CaseResult } from '../../../report/result.ts'
import type { StudentChanges } from '../student-changes/fault-state-diff.ts'
import { lateArrivalOf } from './late-answers.ts'
import { isCorrectChoice, nextReviewQuestion, openQuestion } from './questions.ts'
import type { BlockProgress, Lesson, PlayEffect, PlayInput, PlayNotice, PlayPhase, PlayState, RebuildPlan, StepProgress } from './state.ts'

export interface PlayTransition {
  readonly state: PlayState
  readonly effects: readonly PlayEffect[]
}

/** Returns a lesson's initial state. `until` is the index of the heading to fast-forward to; `shuffle` seeds the order of the choices. */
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
    variables: new Map(),
  }
}

/** Recorded for a question that was skipped without ever being answered. */
const NO_CHOICE = -1
const MAX_DATA_CHANGES = 3

export function reducePlay(state: PlayState, input: PlayInput): PlayTransition {
  const { phase } = state
  if (state.game !== undefined && input.type !== 'game' && input.type !== 'broke') return withoutEffects(state)
  switch (input.type) {
    case 'game':
      return followGame(state, input)
    case 'opened':
      return onOpened(state)
    case 'go-on':
      return onContinue(state, input.changes)
    case 'typed':
      if (phase.kind === 'doing') return enterPhase(state, { ...phase, typed: true, warned: false })
      return withoutEffects(input.writes === undefined ? state : withDataChange(state, `typed \`${input.writes}\``))
    case 'as-it-is':
      return phase.kind === 'changed' ? startBlock(withAcceptedChanges(state, phase.changes), phase.at) : withoutEffects(state)
    case 'retry':
      return retry(state)
    case 'explain':
      return phase.kind === 'failed' ? enterPhase(state, { ...phase, explained: !phase.explained }) : withoutEffects(state)
    case 'stop':
      return phase.kind === 'running' || phase.kind === 'turn'
        ? enterPhase(state, { kind: 'running', at: phase.at }, { type: 'stop', at: phase.at })
        : withoutEffects(state)
    case 'choose':
      return choose(state, input.choice)
    case 'pass':
      return phase.kind === 'asking' && phase.again === undefined ? advanceTo(withNotice(state, []), phase.at + 1) : withoutEffects(state)
    case 'turn-begun':
      return enterPhase(state, { kind: 'turn', at: input.at, line: input.line, shown: isFirstStep(state, input) })
    case 'turn-missed':
      return phase.kind === 'turn' || phase.kind === 'ready'
        ? withoutEffects(withNotice(state, [missedTaskMessage(input.held)], 'warn'))
        : withoutEffects(state)
    case 'step-begun':
      return withoutEffects(onStepBegun(state, input))
    case 'step-ended':
      return withoutEffects(onStepEnded(state, input))
    case 'variables':
      return withoutEffects({ ...state, variables: new Map([...state.variables, ...input.variables]) })
    case 'block-ended':
      return onBlockEnded(withResult(state, input.at, input.result), input)
    case 'block-over':
      return onBackgroundEnded(state, input.at, input.result)
    case 'mended':
      return onRepaired(state, input.lines, input.whole)
    case 'rebuild-step':
      return phase.kind === 'rebuilding' ? enterPhase(state, { ...phase, ...progressFields(input) }) : withoutEffects(state)
    case 'rebuilt':
      return onRebuilt(state, input.failed)
    case 'judge-step':
      return phase.kind === 'judging' ? enterPhase(state, { kind: 'judging', ...progressFields(input) }) : withoutEffects(state)
    case 'judged':
      return { state: { ...state, phase: { kind: 'done', outcome: input.outcome }, notice: null }, effects: [{ type: 'keep' }] }
    case 'broke':
      return enterPhase(state, { kind: 'broken', why: input.why })
    default:
      return unreachable(input)
  }
}

export function nextStopIndex({ parts }: Lesson, from: number): number {
  const at = parts.findIndex((part, i) => i >= from && (part.kind === 'predict' || part.kind === 'lab'))
  return at < 0 ? parts.length : at
}

/**
 * Returns the index at which a retry of block `at` starts: the first command block under the same heading. If `at` checks an exercise that
 * lies before that block, the retry starts at the exercise.
 */
export function retryStartIndex({ parts }: Lesson, at: number): number {
  const part = parts[at]
  const heading = parts.findLastIndex((one, i) => i <= at && one.kind === 'heading')
  const first = parts.findIndex((one, i) => i > heading && one.kind === 'lab')
  return part?.kind === 'lab' && part.role.kind === 'check' ? Math.min(first, findTodoIndex(parts, part.role.name)) : first
}

/** Returns the index of the exercise (todo) block with this name. Every check block is guaranteed to have one. */
export function findTodoIndex(parts: Lesson['parts'], name: string): number {
  return parts.findIndex((part) => part.kind === 'lab' && part.role.kind === 'todo' && part.role.name === name)
}

const withoutEffects = (state: PlayState): PlayTransition => ({ state, effects: [] })

function enterPhase(state: PlayState, phase: PlayPhase, ...effects: readonly PlayEffect[]): PlayTransition {
  return { state: { ...state, phase }, effects }
}

function withNotice(state: PlayState, lines: readonly string[], tone: PlayNotice['tone'] = 'dim'): PlayState {
  return { ...state, notice: lines.length === 0 ? null : { lines, tone } }
}

function progressFields({ type: _, ...rest }: Extract<PlayInput, { done: number }>): Omit<typeof rest, 'type'> {
  return rest
}

function missedTaskMessage(held: string | undefined): string {
  if (held === undefined) return 'The task asks for another command.'
  return `The task asks for another command, so \`${held}\` did not run. To run it anyway, type it again.`
}

function followGame(before: PlayState, { game, next }: Extract<PlayInput, { type: 'game' }>): PlayTransition {
  const state = { ...before, game, next }
  if (before.phase.kind === 'broken') return withoutEffects(state)
  const at = state.lesson.parts.indexOf(game.challenge.attack)
  if (game.activity === 'replaying') return enterPhase(state, { kind: 'opening' })
  if (game.activity === 'waiting') return enterPhase(state, { kind: 'doing', at, typed: true, warned: false })
  const isNewResult = game.goal.status === 'met' && (game.goal !== before.game?.goal || game.repair !== before.game.repair)
  const isSolutionNew = game.solutionShown.length > (before.game?.solutionShown.length ?? 0)
  return { state: { ...state, phase: { kind: 'running', at } }, effects: isNewResult || isSolutionNew ? [{ type: 'keep' }] : [] }
}

function onOpened(state: PlayState): PlayTransition {
  if (state.phase.kind !== 'opening') return withoutEffects(state)
  const { until } = state
  if (until === null || nextBlock(state.lesson, 0) >= until) return advanceTo(state, until ?? 0)
  return rebuild(state, { to: until, follow: 'show', fresh: false })
}

function nextBlock({ parts }: Lesson, from: number): number {
  const at = parts.findIndex((part, i) => i >= from && part.kind === 'lab')
  return at < 0 ? parts.length : at
}

function advanceTo(state: PlayState, from: number): PlayTransition {
  const at = nextStopIndex(state.lesson, from)
  const part = state.lesson.parts[at]
  if (part?.kind === 'predict') return state.predictions.has(at) ? advanceTo(state, at + 1) : enterPhase(state, { kind: 'asking', at })
  if (part?.kind === 'lab' && part.role.kind === 'todo')
    return enterPhase(state, { kind: 'doing', at, typed: false, warned: false }, { type: 'begin-todo', at })
  return enterPhase(state, { kind: 'ready', at })
}

function onContinue(before: PlayState, changes: StudentChanges | null): PlayTransition {
  const state = withNotice(before, [])
  const { phase } = state
  switch (phase.kind) {
    case 'asking':
      // In the final review of wrong answers, Enter skips the question, which then still counts as wrong.
      if (phase.again !== undefined)
        return finish(withReviewAnswer(state, phase.at, phase.again.wrong ?? state.predictions.get(phase.at) ?? NO_CHOICE))
      return withoutEffects(withNotice(state, ['A guess is enough.'], 'warn'))
    case 'ready':
      if (phase.at >= state.lesson.parts.length) return finish(state)
      return changes === null ? startBlock(state, phase.at) : enterPhase(state, { kind: 'changed', at: phase.at, changes })
    case 'changed':
      if (phase.changes.commands === null) return rebuild(state, { to: phase.at, follow: 'run', fresh: true })
      return enterPhase(state, { kind: 'mending', at: phase.at }, { type: 'mend', changes: phase.changes })
    case 'doing':
      if (!phase.typed && !phase.warned) return enterPhase(state, { ...phase, warned: true })
      return endTodo(withAcceptedChanges(state, changes), phase)
    case 'failed':
      return leaveBlock(noteUnfinishedBlock(state, phase.at), phase.at)
    case 'turn':
      return phase.shown ? enterPhase(state, phase, { type: 'do-turn' }) : enterPhase(state, { ...phase, shown: true })
    case 'opening':
    case 'mending':
    case 'running':
    case 'rebuilding':
    case 'judging':
    case 'done':
    case 'broken':
      return withoutEffects(before)
    default:
      return unreachable(phase)
  }
}

function finish(state: PlayState): PlayTransition {
  const due = nextReviewQuestion(state)
  if (due !== null) return enterPhase(state, { kind: 'asking', at: due, again: { wrong: null } })
  return enterPhase(state, { kind: 'judging', what: 'the last checks', done: 0, of: 1 }, { type: 'judge' })
}

function withReviewAnswer(state: PlayState, at: number, choice: number): PlayState {
  return { ...state, atLast: new Map(state.atLast).set(at, choice) }
}

function endTodo(state: PlayState, { at, typed }: Extract<PlayPhase, { kind: 'doing' }>): PlayTransition {
  const blocks = typed ? state.blocks : new Map(state.blocks).set(at, { status: 'skipped', steps: [], result: null })
  return enterPhase({ ...state, blocks }, { kind: 'running', at }, { type: 'end-todo', at })
}

/** Records the student's changes to the cluster, as possible causes of a later failure. */
function withAcceptedChanges(state: PlayState, changes: StudentChanges | null): PlayState {
  return changes === null ? state : { ...state, meddled: [...new Set([...state.meddled, ...changes.words])] }
}

function withDataChange(state: PlayState, description: string): PlayState {
  return { ...state, dataChanges: [...state.dataChanges.filter((one) => one !== description), description].slice(-MAX_DATA_CHANGES) }
}

/**
 * If the student moves on from a block with commands left unrun, records this as a possible cause of later failures: later blocks may
 * depend on those commands.
 */
function noteUnfinishedBlock(state: PlayState, at: number): PlayState {
  const part = state.lesson.parts[at]
  const isCutShort = state.blocks.get(at)?.steps.some(({ status }) => status === 'waiting') === true
  return isCutShort && part?.kind === 'lab' ? withDataChange(state, `skipped the rest of "${part.heading}"`) : state
}

function startBlock(state: PlayState, at: number): PlayTransition {
  const blocks = new Map(state.blocks).set(at, { status: 'running', steps: initialSteps(state.lesson.parts[at]), result: null })
  return enterPhase({ ...withNotice(state, []), blocks }, { kind: 'running', at }, { type: 'run', at })
}

export function initialSteps(part: LabPart | undefined): readonly StepProgress[] {
  if (part?.kind !== 'lab') return []
  return part.steps.map(({ line, command, says, yours }) => ({
    line,
    command: command.text,
    status: 'waiting',
    answer: [],
    ...(command.background && { isBackground: true }),
    ...(says !== undefined && { says }),
    ...(yours !== undefined && { yours }),
  }))
}

function retry(state: PlayState): PlayTransition {
  if (state.phase.kind !== 'failed') return withoutEffects(state)
  return rebuild(state, { to: retryStartIndex(state.lesson, state.phase.at), follow: 'run', fresh: true })
}

function rebuild(state: PlayState, plan: RebuildPlan): PlayTransition {
  const blocks = new Map([...state.blocks].filter(([at]) => at < plan.to))
  const phase: PlayPhase = { kind: 'rebuilding', plan, what: plan.fresh ? 'a fresh cluster' : 'the set-up', done: 0, of: 1, leftMs: 0 }
  const own = plan.fresh ? { meddled: [], dataChanges: [] } : {}
  return enterPhase({ ...withNotice(state, []), blocks, ...own }, phase, { type: 'rebuild', ...plan })
}

function onRebuilt(state: PlayState, failed: number | null): PlayTransition {
  if (state.phase.kind !== 'rebuilding') return withoutEffects(state)
  const { to, follow } = state.phase.plan
  if (failed !== null)
    return enterPhase(withNotice(state, ['Cannot reach the step that you chose: this earlier step failed.'], 'warn'), {
      kind: 'failed',
      at: failed,
      explained: false,
    })
  const part = state.lesson.parts[to]
  if (follow === 'run' && part?.kind === 'lab' && part.role.kind !== 'todo') return startBlock(state, to)
  return advanceTo(state, to)
}

function choose(state: PlayState, choice: number): PlayTransition {
  const { phase, lesson } = state
  if (phase.kind === 'done') return answerOpenQuestion(state, choice)
  const part = phase.kind === 'asking' ? lesson.parts[phase.at] : undefined
  if (phase.kind !== 'asking' || part?.kind !== 'predict' || part.choices[choice] === undefined) return withoutEffects(state)
  if (phase.again !== undefined)
    return isCorrectChoice(part, choice)
      ? finish(withReviewAnswer(state, phase.at, choice))
      : enterPhase(state, { ...phase, again: { wrong: choice } })
  const predictions = new Map(state.predictions).set(phase.at, choice)
  const transition = advanceTo(withNotice({ ...state, predictions }, []), phase.at + 1)
  return { ...transition, effects: [...transition.effects, { type: 'keep' }] }
}

function answerOpenQuestion(state: PlayState, choice: number): PlayTransition {
  const at = openQuestion(state)
  if (at === null || (state.lesson.parts[at] as Prediction).choices[choice] === undefined) return withoutEffects(state)
  return { state: withReviewAnswer(state, at, choice), effects: [{ type: 'keep' }] }
}

/**
 * Whether the command that the student must type is the first of its block. If so, the task was shown before the block began, so the Enter
 * that starts the block also reveals the command.
 */
function isFirstStep({ blocks }: PlayState, { at, line }: Extract<PlayInput, { type: 'turn-begun' }>): boolean {
  return blocks.get(at)?.steps[0]?.line === line
}

function onStepBegun(state: PlayState, { at, line, command }: Extract<PlayInput, { type: 'step-begun' }>): PlayState {
  const { phase } = state
  const resumed = phase.kind === 'turn' ? { ...state, notice: null, phase: { kind: 'running', at: phase.at } as const } : state
  const { variables } = state
  return withStep(resumed, at, line, {
    status: 'running',
    ...(variables.size > 0 && { variables }),
    ...(command !== undefined && { command }),
  })
}

function onStepEnded(before: PlayState, { at, line, passed, answer, facts }: Extract<PlayInput, { type: 'step-ended' }>): PlayState {
  const state = withStep(before, at, line, { status: passed ? 'passed' : 'failed', answer, ...(facts !== undefined && { facts }) })
  const arrival = lateArrivalOf(state, at, line)
  if (arrival === null) return state
  const marked = withStep(state, at, line, { isLate: true })
  const block = marked.blocks.get(arrival.at) as BlockProgress
  const lateAnswers = [...(block.lateAnswers ?? []), arrival.answer]
  return { ...marked, blocks: new Map(marked.blocks).set(arrival.at, { ...block, lateAnswers }) }
}

function withStep(state: PlayState, at: number, line: number, change: Partial<StepProgress>): PlayState {
  const block = state.blocks.get(at)
  if (block === undefined) return state
  const steps = block.steps.map((step) => (step.line === line ? { ...step, ...change } : step))
  return { ...state, blocks: new Map(state.blocks).set(at, { ...block, steps }) }
}

function withResult(state: PlayState, at: number, result: CaseResult): PlayState {
  const known = state.blocks.get(at)
  // An exercise (todo) that the student skipped has no failures, but does not count as passed.
  const status = known?.status === 'skipped' && result.status === 'passed' ? 'skipped' : result.status
  const block: BlockProgress = { steps: initialSteps(state.lesson.parts[at]), ...known, status, result }
  return { ...state, blocks: new Map(state.blocks).set(at, block) }
}

function onBlockEnded(state: PlayState, { at, result, changes = null }: Extract<PlayInput, { type: 'block-ended' }>): PlayTransition {
  if (state.phase.kind !== 'running' || state.phase.at !== at) return withoutEffects(state)
  if (result.status !== 'passed') return enterPhase(withAcceptedChanges(state, changes), { kind: 'failed', at, explained: false })
  return leaveBlock(clearUndoneChanges(state, state.lesson.parts[at]), at)
}

/** Forgets the student's changes that this block undoes: `recover` undoes their faults, and `reset` also their writes. */
function clearUndoneChanges(state: PlayState, part: LabPart | undefined): PlayState {
  const names = part?.kind === 'lab' && part.role.kind !== 'todo' ? part.steps.map(({ command }) => command.name) : []
  if (names.includes('reset')) return { ...state, meddled: [], dataChanges: [] }
  return names.includes('recover') ? { ...state, meddled: [] } : state
}

/** Moves past a block and reveals the answers to earlier questions. A check block that follows an exercise runs immediately. */
function leaveBlock(state: PlayState, at: number): PlayTransition {
  const due = [...state.predictions.keys()].filter((index) => index < at)
  const shown = { ...state, revealed: new Set([...state.revealed, ...due]) }
  const { parts } = state.lesson
  const [part, next] = [parts[at], parts[nextStopIndex(state.lesson, at + 1)]]
  const checkFollows = part?.kind === 'lab' && part.role.kind === 'todo' && next?.kind === 'lab' && next.role.kind === 'check'
  const transition = checkFollows ? startBlock(shown, nextStopIndex(state.lesson, at + 1)) : advanceTo(shown, at + 1)
  return { ...transition, effects: [...transition.effects, { type: 'keep' }] }
}

/** Updates a block's result when its background commands finish, and warns if they failed. */
function onBackgroundEnded(before: PlayState, at: number, result: CaseResult): PlayTransition {
  const known = before.blocks.get(at)
  if (known === undefined || known.result === null) return withoutEffects(before)
  const state = withResult(before, at, result)
  if (result.status === 'passed' || known.status !== 'passed') return withoutEffects(state)
  return withoutEffects(withNotice(state, [`${result.heading}: ${result.why ?? result.status}`], 'warn'))
}

function onRepaired(state: PlayState, lines: readonly string[], whole: boolean): PlayTransition {
  const { phase } = state
  if (phase.kind !== 'mending') return withoutEffects(state)
  if (whole) {
    const transition = startBlock(state, phase.at)
    return { ...transition, state: withNotice(transition.state, ['The lab undid your changes before this step:', ...lines]) }
  }
  const changes: StudentChanges = { words: ['made a change that could not be undone'], commands: null }
  return enterPhase(withNotice(state, lines, 'warn'), { kind: 'changed', at: phase.at, changes })
}
