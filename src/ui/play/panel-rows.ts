/** What stands below the lesson: what Enter does now, what went wrong, what is being put back, and the verdicts at the end. */
import { witnessTable } from '../../check/explain.ts'
import { printable } from '../../lab/execute/text-width.ts'
import type { LabBlock } from '../../lab/language/lab-types.ts'
import { PACE_MS } from '../../lab/play/estimate.ts'
import { countsOf, playCommand } from '../../lab/play/lesson.ts'
import { playLine } from '../../lab/play/lessons.ts'
import { knowsAnswers } from '../../lab/play/questions.ts'
import { retryFrom } from '../../lab/play/reduce.ts'
import { holdsTodo } from '../../lab/play/solution.ts'
import type { Outcome, Phase, PlayState } from '../../lab/play/types.ts'
import { duration, eventLines, failedCommand, stallLines, verdictWords } from '../../report/format.ts'
import { statusOfCheck, unexplained } from '../../report/outcome.ts'
import { fieldsOf } from '../../report/recording/json-lines.ts'
import { historyEventOf } from '../../report/recording/operations.ts'
import type { CaseResult } from '../../report/result.ts'
import { toType } from '../../to-type.ts'
import { barSpans } from '../screen/draw/bar.ts'
import { fitRow, type Row, type Style, span, type Tone } from '../style.ts'
import { hang, inlineRows } from './markdown-rows.ts'
import { playSign, wordsIn } from './play-signs.ts'
import { againRows } from './question-rows.ts'

/** From here on it is worth saying how long a step takes. */
const LONG_MS = 4_000
const MOST_EVENTS = 8
const MOST_WITNESS = 12
const TASK = 'Type the command. Enter shows it.'

export function panelRows(state: PlayState, columns: number, style: Style): readonly Row[] {
  const { notice, phase } = state
  if (phase.kind === 'asking' && phase.again !== undefined)
    return [
      ...againRows(state, phase, columns, style),
      [],
      ...inlineRows(`Press ${choicesOf(state, phase.at)}. Enter leaves it open.`, columns, { ...style, colour: true }, 'accent'),
    ]
  if (phase.kind === 'asking' && notice !== null)
    return inlineRows(`${notice.lines.join(' ')} Press ${choicesOf(state, phase.at)}.`, columns, { ...style, colour: true }, notice.tone)
  const told = notice === null ? [] : notice.lines.flatMap((line) => inlineRows(line, columns, style, notice.tone))
  const rows = phaseRows(state, columns, style)
  return told.length > 0 && rows.length > 0 ? [...told, [], ...rows] : [...told, ...rows]
}

function phaseRows(state: PlayState, columns: number, style: Style): readonly Row[] {
  const { phase } = state
  const say = (text: string, tone: Tone = 'accent'): readonly Row[] =>
    inlineRows(wordsIn(text, style), columns, { ...style, colour: true }, tone)
  switch (phase.kind) {
    case 'opening':
      return say('The cluster starts …', 'dim')
    case 'asking':
      return say(`What do you expect? Press ${choicesOf(state, phase.at)}.`)
    case 'ready':
      return say(readyText(state, phase.at))
    case 'changed':
      return [
        ...say(`You ${listed(phase.changes.words)}.`, 'warn'),
        ...say(
          phase.changes.commands === null
            ? 'Only a fresh cluster undoes that. Start one and go on (Enter), or keep it as it is (g Enter).'
            : 'Undo that and go on (Enter), or keep it (g Enter).',
        ),
      ]
    case 'mending':
      return say('Undoing your changes …', 'dim')
    case 'running':
      return []
    case 'turn':
      return say(phase.shown ? 'Type it, or press Enter: then the lesson does it.' : TASK)
    case 'doing':
      return phase.told
        ? say('You have typed nothing yet: Enter again judges it as it is.', 'warn')
        : say('Type the commands; Enter on an empty line says that you are done.')
    case 'failed':
      return failedRows(state, phase, columns, style)
    case 'rebuilding':
      return barRows(phase.what, phase.done / phase.of, `about ${seconds(phase.leftMs)} left`, columns, style)
    case 'judging':
      return barRows(phase.what, phase.done / phase.of, `${phase.of - phase.done} of ${phase.of} left`, columns, style)
    case 'done':
      return doneRows(state, phase.outcome, columns, style)
    case 'broken':
      return say(`The lab cannot go on: ${printable(phase.why)}`, 'bad')
  }
}

function readyText({ lesson }: PlayState, at: number): string {
  if (at >= lesson.parts.length)
    return 'That was the last step. One more Enter: the lab repairs everything and checks the run. Then the lesson counts as done.'
  if (beginsWithTask({ lesson }, at)) return TASK
  const part = lesson.parts[at]
  const ms = (lesson.blockMs.get(at) ?? 0) + (part?.kind === 'lab' ? part.steps.length * PACE_MS : 0)
  return ms < LONG_MS ? 'Enter runs this step.' : `Enter runs this step, about ${seconds(ms)}.`
}

/** What the student types first is the step's first command. */
export function beginsWithTask({ lesson }: Pick<PlayState, 'lesson'>, at: number): boolean {
  const part = lesson.parts[at]
  return part?.kind === 'lab' && part.steps[0]?.yours === true
}

export function choicesOf({ lesson }: PlayState, at: number): string {
  const part = lesson.parts[at]
  const count = part?.kind === 'predict' ? part.choices.length : 0
  const digits = Array.from({ length: count }, (_, i) => String(i + 1))
  return count < 2 ? digits.join('') : `${digits.slice(0, -1).join(', ')} or ${digits.at(-1)}`
}

function failedRows(
  state: PlayState,
  { at, explained }: Extract<Phase, { kind: 'failed' }>,
  columns: number,
  style: Style,
): readonly Row[] {
  const result = state.blocks.get(at)?.result ?? null
  const why = result?.why ?? 'it did not pass'
  const from = state.lesson.parts[retryFrom(state.lesson, at)] as LabBlock | undefined
  const keys = `Enter goes on · r Enter tries again from "${from?.heading ?? ''}" on a fresh cluster · e Enter ${explained ? 'hides' : 'explains'}`
  const own = [...state.meddled, ...state.dataChanges]
  return [
    ...(own.length === 0 ? [] : inlineRows(`Before this step you ${printable(listed(own))}.`, columns, { ...style, colour: true }, 'warn')),
    ...hang(`${playSign('failed', style)} `, inlineRows(printable(why), columns - 2, { ...style, colour: true }, 'bad'), 'bad'),
    ...(explained && result !== null ? explainRows(result, columns, style) : []),
    ...inlineRows(wordsIn(keys, style), columns, { ...style, colour: true }, 'accent'),
  ]
}

/** Expected, actual, the witness where a checker was asked, and the last events. */
function explainRows(result: CaseResult, columns: number, style: Style): readonly Row[] {
  const command = failedCommand(result)
  const label = (name: string, text: string): readonly Row[] =>
    text.split('\n').flatMap((line, i) => hang(`  ${(i === 0 ? name : '').padEnd(10)}`, inlineRows(line, columns - 12, style), 'dim'))
  const witness = witnessOf(result)
  const events = eventLines(result.events, MOST_EVENTS)
  return [
    [],
    ...(command === null
      ? []
      : [...label('command', command.command), ...label('expected', command.expected ?? 'ok'), ...label('actual', command.actual)]),
    ...(witness.length === 0 ? [] : [[span('  the operations that show it', 'dim')], ...fitted(witness, columns)]),
    ...(events.length === 0 ? [] : [[span('  the last events', 'dim')], ...fitted(events, columns)]),
    ...stallLines(result.stalls).map((line): Row => [span(`  ${line}`, 'warn')]),
    [],
  ]
}

function fitted(lines: readonly string[], columns: number): readonly Row[] {
  return lines.map((line) => fitRow([span('  '), span(printable(line))], columns))
}

/** What the last checker that was asked showed. */
function witnessOf({ events }: CaseResult): readonly string[] {
  const verdict = events.findLast(({ type }) => type === 'check')?.verdict
  if (typeof verdict !== 'object' || verdict === null || !('witness' in verdict) || !Array.isArray(verdict.witness)) return []
  return witnessTable(verdict.witness.flatMap((line: unknown) => historyEventOf(fieldsOf(line)) ?? [])).slice(0, MOST_WITNESS)
}

function barRows(what: string, share: number, left: string, columns: number, style: Style): readonly Row[] {
  const cells = Math.max(4, Math.min(30, columns - 4))
  const bar = barSpans(share, cells, style)
  return [...inlineRows(what, columns, { ...style, colour: true }, 'bold'), bar, ...inlineRows(left, columns, style, 'dim')]
}

function doneRows(state: PlayState, { suite, next }: Outcome, columns: number, style: Style): readonly Row[] {
  const rows: Row[] = [[span('The verdict', 'bold')]]
  for (const check of suite.checks) {
    const status = statusOfCheck(check)
    const sign = playSign(status === 'passed' ? 'passed' : status === 'failed' ? 'failed' : 'unknown', style)
    const tone: Tone = status === 'passed' ? 'good' : status === 'failed' ? 'bad' : 'warn'
    const text = `${check.name}: ${verdictWords(check)}${check.passed && check.verdict === 'valid' ? '' : `, ${check.why}`}`
    rows.push(...hang(`${sign} `, inlineRows(printable(text), columns - 2, { ...style, colour: true }), tone))
  }
  for (const { text } of unexplained(suite))
    rows.push(...hang(`${playSign('failed', style)} `, inlineRows(printable(text), columns - 2, style), 'bad'))
  rows.push([], ...doneLines(state, next, 'prompt').flatMap((line) => inlineRows(line, columns, style)))
  return rows
}

/** How many steps and predictions, and where to go from here; also the last lines after the screen is left. `flags`: what each command line there needs. */
export function doneLines(state: PlayState, next: Outcome['next'], at: 'prompt' | 'shell', flags = ''): readonly string[] {
  const { steps, of, right, learnt, asked } = countsOf(state)
  const atLast = learnt > right ? ` at first, ${learnt} at the end` : ''
  const [other] = state.lesson.otherModes
  const judged = knowsAnswers(state) ? `, ${right} of ${asked} predictions right${atLast}` : '. Your teacher marks the predictions'
  return [
    `${steps} of ${of} steps passed${asked === 0 ? '' : judged}.`,
    ...(learnt < asked && !holdsTodo(state) ? ['Not learnt yet: a question is still open. Play the lesson again to answer it.'] : []),
    ...(other === undefined
      ? []
      : [
          `The same file also runs against ${other}${at === 'prompt' ? ', in another terminal' : ''}: ${toType(playCommand(state.lesson.file, other))}${flags}`,
        ]),
    ...(next === null ? [] : [`Next: ${next.title}: ${playLine(next, at)}${flags}`]),
  ]
}

/** `killed n3, cut n1 | n2 and set n=2`. */
function listed(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1) ?? ''}`
}

function seconds(ms: number): string {
  return duration(Math.max(1000, Math.round(ms / 1000) * 1000)).replace(/\.0s$/, ' s')
}
