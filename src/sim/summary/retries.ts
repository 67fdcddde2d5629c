/** Says in one sentence which handlers the servers of a stuck run still call at its end. */
import { describeLastingFaults, type LastingFaults } from '../liveness/lasting-faults.ts'
import { WINDOW_US } from '../liveness/repetitions.ts'
import { typeInSchedule } from '../schedule/message-log.ts'
import type { ReplayedRun } from './replayed-run.ts'

export function describeRetries(lastCalls: ReplayedRun['lastCalls'], lasting: LastingFaults | null, endUs: number): string {
  const late = [...lastCalls.values()].filter(({ call, atUs }) => atUs > endUs - WINDOW_US && (call.timer ?? call.received) !== undefined)
  const namesOf = (own: typeof late): string =>
    own
      .map(({ call }) => (call.timer === undefined ? typeInSchedule(call.received ?? '') : `timer ${call.timer}`))
      .sort()
      .join(', ')
  const servers = [...Map.groupBy(late, ({ id }) => id)].sort(([a], [b]) => a.localeCompare(b))
  const alike = [...Map.groupBy(servers, ([, own]) => namesOf(own))]
  const clauses = alike.map(([names, same]) => `${names} at ${same.map(([id]) => id).join(' ')}`)
  const retries = clauses.length === 0 ? 'and the servers fall silent' : `and these repeat without end: ${clauses.join('; ')}`
  return `${lasting === null ? 'all faults end' : describeLastingFaults(lasting)}, ${retries}`
}
