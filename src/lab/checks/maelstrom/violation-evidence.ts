/** Takes the messages that matter for a violation from the router's journal, which has far more than the run's samples. */
import type { Verdict } from '../../../checkers/checker.ts'
import { AFTERMATH_NS, EARLY_REQUEST_NS, messagesOfOperation, writtenValueOf } from '../../../events/causality/operation-messages.ts'
import type { TracedMessage } from '../../../events/causality/traced-message.ts'
import { pathOfLostValue, type ValuePath } from '../../../events/causality/value-path.ts'
import type { MessageRecord, SampleEvent } from '../../../events/event-types.ts'
import { pairOperations } from '../../../history/operation-pairing.ts'
import type { MessageJournal } from '../../../network/stdio/message-journal.ts'
import { PROBE } from '../../../protocol/endpoint-ids.ts'
import { shortenBody } from '../../run/sampling/message-record.ts'

export const MAX_OPERATIONS = 12
const MAX_SERVER_MESSAGES = 6

export type Journal = Pick<MessageJournal, 'between'>

export interface ViolationEvidence {
  /** In the order of their sending. */
  readonly messages: readonly TracedMessage[]
  readonly path: ValuePath | null
}

export function findEvidence({ witness, lostValue }: Verdict, journal: Journal): ViolationEvidence {
  const between = (fromNs: number, toNs: number): TracedMessage[] =>
    journal.between(fromNs, toNs).filter(({ from, to }) => from !== PROBE && to !== PROBE)
  const operations = pairOperations(witness).slice(0, MAX_OPERATIONS)
  const read = operations.findLast(({ f }) => f === 'read')
  const node = read?.completion?.node
  const path =
    lostValue === undefined || read === undefined || node === undefined
      ? null
      : pathOfLostValue({ value: lostValue, node, readNs: read.invoke.time }, between(0, read.invoke.time))
  const related = operations.flatMap(({ invoke, completion, outcome }) => {
    const { client = '', time: beginNs, key } = invoke
    const endNs = completion?.time ?? null
    const around = between(beginNs - EARLY_REQUEST_NS, (endNs ?? beginNs) + AFTERMATH_NS).sort((a, b) => a.time - b.time)
    const found = [...messagesOfOperation({ client, beginNs, endNs, outcome, key, ...writtenValueOf(invoke) }, around)]
    const own = found.filter(([, relation]) => relation === 'client')
    const others = found.filter(([, relation]) => relation !== 'client' && path === null)
    others.sort(([a], [b]) => Number(a.fate === 'passed') - Number(b.fate === 'passed'))
    return [...own, ...others.slice(0, MAX_SERVER_MESSAGES)].map(([message]) => message)
  })
  // The path's own objects come last, so that they replace their equals and its hops can be found among the messages.
  const all = [...related, ...(path?.hops.flatMap(({ message }) => message ?? []) ?? [])]
  return { messages: [...new Map(all.map((message) => [JSON.stringify(message), message])).values()].sort((a, b) => a.time - b.time), path }
}

export function evidenceEvent(check: string, { messages, path }: ViolationEvidence): Extract<SampleEvent, { type: 'evidence' }> {
  const records = messages.map(
    ({ time, left, from, to, type, fate, body }): MessageRecord => [
      Math.round(time / 1e3),
      from,
      to,
      type,
      fate,
      Math.round(left / 1e3) - Math.round(time / 1e3),
      '',
      shortenBody(body),
    ],
  )
  if (path === null) return { type: 'evidence', check, records }
  const hops = path.hops.map(({ text, message }) => ({ text, record: message === null ? null : messages.indexOf(message) }))
  return { type: 'evidence', check, records, path: { summary: path.summary, hops } }
}
