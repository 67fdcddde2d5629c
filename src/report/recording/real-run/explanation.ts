/** Builds the first screen's data from the events of a run that has no saved steps: a lab, a session or a Maelstrom test. */
import type { KnownEvent } from '../../../events/event-types.ts'
import { plural } from '../../../util/plural.ts'
import type { OperationBatches } from '../model.ts'
import type { Explanation } from '../trace-model.ts'
import { chooseFocus, type Focus, type JudgedRun } from './focus.ts'
import { FocusEvents } from './focus-events.ts'
import { type SelectedMessages, selectMessages } from './message-selection.ts'
import { layOutTrace } from './trace-steps.ts'

export async function explainRealRun(
  run: JudgedRun,
  recorded: AsyncIterable<KnownEvent>,
  operations: OperationBatches,
  maxHiddenMessages: number,
): Promise<Explanation> {
  const focus = await chooseFocus(run, operations)
  const events = new FocusEvents(focus)
  for await (const event of recorded) events.onEvent(event)
  const selected = selectMessages(focus, events, maxHiddenMessages)
  const path = events.evidence?.path
  // With evidence, the shown messages are its records in their order.
  const hops = path?.hops.map(({ text, record }) => ({ text, message: selected.shown[record ?? -1] })) ?? []
  const { stepOf, ...trace } = layOutTrace(focus, events, selected, new Set(hops.flatMap(({ message }) => message ?? [])))
  const valuePath = path && {
    summary: path.summary,
    hops: hops.map(({ text, message }) => ({ text, step: message === undefined ? null : stepOf(message) })),
  }
  return {
    cause: focus.cause && { ...focus.cause, ...(valuePath && { valuePath }) },
    trace: trace.steps.length === 0 ? null : { ...trace, caption: captionOf(focus, events, selected) },
    messageCounts: events.messageCounts,
  }
}

function captionOf(focus: Focus, events: FocusEvents, { shown }: SelectedMessages): string {
  const sentences = [subjectOf(focus)]
  if (events.isTcp) sentences.push('The messages of real servers are not recorded.')
  else if (events.unrecorded > 0) {
    if (events.evidence === null)
      sentences.push(
        `The run was busy: the recording lacks ${plural(events.unrecorded, 'message')} from this period, so some may be missing here.`,
      )
    else sentences.push('The run sent too many messages to record them all, so some of the hidden messages are missing.')
  } else if (shown.length > 0 && shown.every(({ body }) => body === '')) sentences.push('The bodies of these messages were not recorded.')
  if (events.incidentsLeft > 0 && focus.cause !== null)
    sentences.push(`Left out: ${plural(events.incidentsLeft, 'fault or change of leader', 'faults or changes of leader')}.`)
  return sentences.join(' ')
}

function subjectOf({ cause, operations: { length }, witnessSize, brokenRule, showsUnserved }: Focus): string {
  if (cause === null) return length === 0 ? 'The first messages of the run.' : 'The first operations of the run.'
  if (brokenRule !== undefined) {
    const operations = cause.writes === undefined ? 'The last operations' : 'The writes concerned'
    return `${length === 0 ? 'The' : `${operations}, the`} faults, changes of leader and last reports of the nodes before the rule broke. Some may be unrelated to it.`
  }
  if (showsUnserved) return 'The last requests that were not served, and the faults before the failure.'
  if (witnessSize === 0) return 'The last operations and faults before the failure. Some may be unrelated to it.'
  const proof = witnessSize === 1 ? 'operation that proves' : `${witnessSize} operations that prove`
  return `${length < witnessSize ? `${length} of the` : 'The'} ${proof} the violation, and the faults and changes of leader in that time.`
}
