/** Finds the clients that a stuck run does not serve. */

import type { HistoryEvent } from '../../history/event-types.ts'
import { ABANDONED } from '../../protocol/abandoned-result.ts'
import { MS } from '../../protocol/time.ts'
import { formatValue } from '../../user-protocol/step-text.ts'
import { WINDOW_US } from './repetitions.ts'

export interface WaitingClient {
  readonly client: HistoryEvent['client']
  /** When it began its last operation. */
  readonly askedUs: number
  /** The code with which that operation was refused. */
  readonly code?: string
  /** One sentence on what it waits for. */
  readonly text: string
}

/** Names each client whose operations have not succeeded in the last seconds before `endUs`, though it tried. */
export function waitingClients(history: readonly HistoryEvent[], endUs: number): WaitingClient[] {
  const usOf = ({ time }: HistoryEvent): number => (time ?? 0) / 1000
  const earlier = history.filter((event) => usOf(event) < endUs || (usOf(event) === endUs && event.type !== 'invoke'))
  return [...Map.groupBy(earlier, ({ client }) => client)].flatMap(([client, events]) => {
    const since = events.slice(events.findLastIndex(({ type }) => type === 'ok') + 1)
    const tries = since.filter(({ type }) => type === 'invoke')
    const [first, newest, last] = [tries[0], tries.at(-1), since.at(-1)]
    if (first === undefined || newest === undefined || last === undefined) return []
    if (last.type !== 'invoke' && usOf(last) < endUs - WINDOW_US) return []
    const operation = [newest.f, newest.key, newest.value === null ? '' : formatValue(newest.value)].filter(Boolean).join(' ')
    const end = last.type === 'fail' ? `fails with ${last.error}` : last.error === ABANDONED.code ? 'ends as unknown' : 'gets no answer'
    const from = `${Math.round(usOf(first) / MS)} ms`
    const span = tries.length === 1 ? ` since ${from}` : `. None of its ${tries.length} operations since ${from} has succeeded`
    const refusal = last.type === 'fail' && last.error !== undefined && { code: last.error }
    return [{ client, askedUs: usOf(newest), ...refusal, text: `${client}: ${operation} ${end}${span}` }]
  })
}
