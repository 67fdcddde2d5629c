import { expect, it } from 'vitest'
import { lossCauses } from '../../../src/lab/application/failover-losses.ts'

const SECOND = 1e9
const FAILOVER = { oldPrimary: 'n1', fromNs: 10 * SECOND, toNs: 10.05 * SECOND }
const write = (id: string, from: number, to: number) => ({ invoke: { time: from * SECOND, value: id }, completion: { time: to * SECOND } })
const confirmed = (at: number, server = 'n1') => ({ server, confirmedNs: at * SECOND })
const UNANSWERED = { server: 'n1', confirmedNs: null }
/** The sends of a write that lasted from 1 s to 1.01 s, by the kind of application. */
const USUAL = { direct: [confirmed(1)], 'two-step': [confirmed(1), confirmed(1)], 'write-behind': [confirmed(1.5)], encoding: [] }

it.each([
  ['replication', 'direct', 'that the old primary confirmed', [9.99, 10], [confirmed(10)]],
  ['other', 'direct', 'that is older than the rpo', [8, 8.01], [confirmed(8)]],
  ['other', 'direct', 'whose request got no answer', [9.99, 10], [UNANSWERED]],
  ['other', 'direct', 'that it never sent', [9.5, 9.51], []],
  ['other', 'direct', 'that the old primary confirmed only once it woke', [10, 12], [confirmed(30)]],
  ['other', 'direct', 'that only the new primary confirmed', [10, 10.1], [UNANSWERED, confirmed(10.1, 'n2')]],
  ['unclear', 'direct', 'that it acknowledged long after the confirmation', [10, 12], [confirmed(10)]],
  ['other', 'two-step', 'whose second step never arrived', [9.99, 10], [confirmed(10)]],
  ['replication', 'write-behind', 'whose batch was confirmed', [9.5, 9.51], [confirmed(10)]],
  ['other', 'write-behind', 'whose batch got no answer', [9.5, 9.51], [UNANSWERED]],
  ['unclear', 'write-behind', 'that was never seen', [9.5, 9.51], []],
  ['replication', 'encoding', 'that it acknowledged before the fault', [9.5, 9.51], []],
  ['unclear', 'encoding', 'that was under way at the fault', [10, 10.03], []],
] as const)('names the cause %s if an application of the kind %s loses a write %s', (cause, kind, _, [from, to], sends) => {
  const lost = write('lost', from, to)
  const traffic = { sendsOf: (id: string) => (id === 'lost' ? sends : USUAL[kind]) }
  const causeOf = lossCauses({ failovers: [FAILOVER], traffic, acknowledged: [write('usual', 1, 1.01), lost] }, 1000)
  expect(causeOf(lost)).toBe(cause)
})

it('does not blame replication by the time alone if a standby is synchronous', () => {
  const lost = write('lost', 9.5, 9.51)
  const record = {
    failovers: [FAILOVER],
    traffic: { sendsOf: () => [] },
    acknowledged: [write('usual', 1, 1.01), lost],
    isSynchronous: true,
  }
  expect(lossCauses(record, 1000)(lost)).toBe('unclear')
})
