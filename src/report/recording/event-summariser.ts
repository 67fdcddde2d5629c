/** Summarises `events.jsonl` in bounded memory: everything that a report shows except the messages. */

import type { EventOf, KnownEvent, LabEvent } from '../../events/event-types.ts'
import { isSmallStall, mergeStalls } from '../../events/folded-stalls.ts'
import { withoutStartup } from '../../events/health-intervals.ts'
import type { SceneFaultMark } from '../../events/scene/scene.ts'
import { DEFAULT_LEADER_LABELS } from '../../protocol/leader-labels.ts'
import { asArray, asJsonObject, asString } from '../../util/io/json-lines.ts'
import { mergeByTime, TailBuffer } from '../../util/tail-buffer.ts'
import { formatRecordedAnswer } from './command-answer-format.ts'
import { InterimChecks } from './latest-verdicts.ts'
import type { BlockMark, EventSummary, HealthInterval, LeaderInterval, LogEvent, RecordedCommand } from './model.ts'
import { NodeLanes } from './node-state-timelines.ts'
import { isVerdict } from './saved-result-schema.ts'
import { StateTimeline } from './state-timeline.ts'
import { isSameHealth } from './timeline-overview.ts'
import { ViewSnapshots } from './view-snapshots.ts'

/** Maximum number of a lab's command blocks to keep. No real lab comes close to it. */
const MAX_BLOCKS = 1_000
/** Limit on the state changes kept in each timeline: health, leader and every node. */
const MAX_CHANGES = 4_000
/** These event types get their own buffers, so that a flood of other events cannot evict them. */
const PRIORITY_EVENT_TYPES = ['exit', 'finding', 'check', 'broken'] as const

interface CommandEntry {
  readonly atNs: number
  line: RecordedCommand
}

export class EventSummariser {
  readonly #maxLines: number
  readonly #lanes = new NodeLanes(MAX_CHANGES)
  readonly #leaders = new StateTimeline<LeaderInterval>((a, b) => a.leader === b.leader && a.term === b.term, MAX_CHANGES)
  readonly #observed = new StateTimeline<HealthInterval>(isSameHealth, MAX_CHANGES)
  readonly #predicted = new StateTimeline<HealthInterval>(isSameHealth, MAX_CHANGES)
  readonly #marks: TailBuffer<SceneFaultMark>
  readonly #logEvents: TailBuffer<LogEvent>
  readonly #priorityEvents: Readonly<Record<(typeof PRIORITY_EVENT_TYPES)[number], TailBuffer<LogEvent>>>
  /** The recorded commands. The user's (`typed`) have their own buffer, so that automatic chaos commands cannot evict them. */
  readonly #commands: { readonly typed: TailBuffer<CommandEntry>; readonly others: TailBuffer<CommandEntry> }
  readonly #unanswered = new Map<string, CommandEntry>()
  readonly #blocks = new TailBuffer<BlockMark>(MAX_BLOCKS)
  readonly #checks = new InterimChecks()
  readonly #views = new ViewSnapshots()
  #started: EventOf<'started'> | null = null
  #shortfall: EventSummary['shortfall'] = null
  #live: EventSummary['live'] = { verdicts: [], invariants: [] }
  /** One event that stands for all small stalls. */
  #smallStalls: LabEvent | null = null
  #faults = 0
  #lastNs = 0

  constructor(lines: number) {
    this.#maxLines = lines
    this.#marks = new TailBuffer(lines)
    this.#logEvents = new TailBuffer(lines)
    this.#priorityEvents = {
      exit: new TailBuffer(lines),
      finding: new TailBuffer(lines),
      check: new TailBuffer(lines),
      broken: new TailBuffer(lines),
    }
    this.#commands = { typed: new TailBuffer(lines), others: new TailBuffer(lines) }
  }

  /** The event must have passed `validateEvent`. */
  onEvent(event: LabEvent): void {
    const { time: atNs, type, name, verdict } = event
    this.#lastNs = Math.max(this.#lastNs, atNs)
    if (isSmallStall(event)) this.#smallStalls = this.#smallStalls === null ? event : mergeStalls(this.#smallStalls, event)
    const told = logEventOf(event)
    if (told !== null) this.#listOf(type).push(told)
    if (type === 'check' && typeof name === 'string' && isVerdict(verdict)) this.#checks.push({ ...verdict, atNs, name })
    else this.#apply(event as KnownEvent)
  }

  summary(): EventSummary {
    const { typed, others } = this.#commands
    const told = [this.#logEvents, ...Object.values(this.#priorityEvents)]
    const { mode = '', source, nodes = 0, ids, seed = null, bug = 'none', settings = {}, tolerates = null, led } = this.#started ?? {}
    const { time: atNs = 0, text } = this.#smallStalls ?? {}
    const stalls: LogEvent[] = text === undefined ? [] : [{ atNs, type: 'stall', text, node: null }]
    const { timing, serverVersion } = this.#started ?? {}
    const changes = [this.#lanes, this.#leaders, this.#observed, this.#predicted]
    return {
      started: {
        mode,
        ...(source !== undefined && { source }),
        ...(serverVersion !== undefined && { serverVersion }),
        nodes,
        seed,
        ...(timing !== undefined && { timing }),
        bug,
        settings,
      },
      tolerates,
      lanes: this.#lanes.all(nodes, ids),
      leaders: this.#leaders.all,
      termWord: (led ?? DEFAULT_LEADER_LABELS).term,
      observed: withoutStartup({ healthTimeline: this.#observed.all, marks: this.#marks.all, nowNs: this.#lastNs }),
      predicted: this.#predicted.all,
      changesLeft: totalDropped(changes),
      marks: this.#marks.all,
      marksLeft: this.#marks.left,
      faults: this.#faults,
      told: mergeByTime(...told.map(({ all }) => all), stalls),
      toldLeft: totalDropped(told),
      commands: mergeByTime(typed.all, others.all).map(({ line }) => line),
      commandsLeft: totalDropped([typed, others]),
      blocks: this.#blocks.all,
      blocksLeft: this.#blocks.left,
      checks: this.#checks.all,
      checksLeft: this.#checks.left,
      live: this.#live,
      drawn: this.#lanes.drawn,
      views: this.#views.all,
      ...(this.#shortfall && { shortfall: this.#shortfall }),
      lastNs: this.#lastNs,
    }
  }

  #listOf(type: string): TailBuffer<LogEvent> {
    const priorityType = PRIORITY_EVENT_TYPES.find((one) => one === type)
    return priorityType === undefined ? this.#logEvents : this.#priorityEvents[priorityType]
  }

  #apply(event: KnownEvent): void {
    const atNs = event.time
    switch (event.type) {
      case 'started': {
        this.#started = event
        // The `started` event carries the health observed during start-up, before recording began.
        const { observed } = event
        if (observed !== undefined && this.#observed.last === undefined)
          this.#observed.push({ fromNs: observed.since, state: observed.state, why: observed.why })
        break
      }
      case 'faces':
        this.#lanes.addStatusRows(event)
        break
      case 'cluster':
        this.#leaders.push({ fromNs: atNs, leader: event.leader, term: event.term })
        this.#predicted.push({ fromNs: atNs, state: event.predicted.state, why: event.predicted.why })
        break
      case 'shortfall':
        this.#shortfall = event.shortfall
        break
      case 'verdicts':
        this.#live = { ...this.#live, verdicts: event.rows }
        break
      case 'invariants':
        this.#live = { ...this.#live, invariants: event.rows }
        break
      case 'tasks':
        this.#views.onJobProgress(event)
        break
      case 'drawn':
        this.#views.onView(event)
        break
      case 'health': {
        const timeline = event.which === 'predicted' ? this.#predicted : this.#observed
        timeline.push({ fromNs: event.fromNs ?? atNs, state: event.state, why: event.why })
        break
      }
      case 'fault':
      case 'undone':
        this.#mark(event)
        break
      case 'command':
        this.#command(event)
        break
      case 'answer':
        this.#answer(event)
        break
      case 'block':
        this.#blocks.push({ atNs, line: event.line, heading: event.heading, status: event.status })
    }
  }

  #mark({ time: atNs, type, command, text: given, restartsLive }: EventOf<'fault' | 'undone'>): void {
    const kind = restartsLive === true ? 'fault' : type
    // Every lab ends with `recover`, also one that broke nothing.
    if (kind === 'undone' && this.#faults === 0 && command === 'recover') return
    if (kind === 'fault') this.#faults += 1
    const text = command ?? given ?? kind
    this.#marks.push({ atNs, kind, text })
    this.#views.onFaultChange(text)
  }

  #command({ time: atNs, text, author, scripted }: EventOf<'command'>): void {
    if (text === undefined) return
    const entry: CommandEntry = { atNs, line: { atNs, text, author, scripted: scripted === true, answer: null } }
    this.#commands[author === 'person' ? 'typed' : 'others'].push(entry)
    this.#unanswered.set(`${atNs} ${text}`, entry)
    const [oldest] = this.#unanswered.keys()
    if (this.#unanswered.size > 2 * this.#maxLines && oldest !== undefined) this.#unanswered.delete(oldest)
  }

  #answer({ time: atNs, command, answer, sinceNs }: EventOf<'answer'>): void {
    const entry = this.#unanswered.get(`${sinceNs} ${command}`)
    if (entry === undefined || answer === null) return
    this.#unanswered.delete(`${sinceNs} ${command}`)
    // A switchover leaves nothing to undo, so it has no event of a fault.
    if (answer.status === 'ok' && /^switchover\b/.test(command)) this.#mark({ type: 'fault', time: atNs, command })
    entry.line = { ...entry.line, answer: { atNs, text: formatRecordedAnswer(command, answer) } }
  }
}

export function logEventOf(event: LabEvent): LogEvent | null {
  const { time: atNs, type, text } = event
  // Commands and small stalls are collected separately.
  if (text === undefined || type === 'command' || isSmallStall(event)) return null
  if (type === 'broken') return { atNs, type, text, node: null, broken: event as EventOf<'broken'> }
  const stderr = asArray(asJsonObject(event.event)?.stderr).flatMap((line) => asString(line) ?? [])
  return { atNs, type, text, node: asString(event.node), ...(stderr.length > 0 && { stderr }) }
}

function totalDropped(lists: readonly { readonly left: number }[]): number {
  return lists.reduce((sum, { left }) => sum + left, 0)
}
