import { expect, test } from 'vitest'
import { judgeHealth, withFailureFirst } from '../../../src/cluster/health/health-rules.ts'

const STATES = ['healthy', 'degraded', 'unhealthy']
const CALM = { failure: null, clients: null, readsSucceed: false, probe: { state: 'healthy', why: 'probe' }, previous: 'healthy' }

test.each(STATES)('a known failure rules out healthy after %s', (previous) => {
  expect(judgeHealth({ ...CALM, previous, failure: { why: 'failure', ids: ['n1'] } })).toEqual({ state: 'degraded', why: 'failure' })
})

test.each(['degraded', 'unhealthy'])('clients that are %s lower the health of an answered probe', (state) => {
  expect(judgeHealth({ ...CALM, clients: { state, why: 'clients' } })).toEqual({ state, why: 'clients' })
})

test('a silent probe is not the reason for an outage in which clients read', () => {
  const outage = { ...CALM, probe: { state: 'unhealthy', why: 'probe' }, clients: { state: 'unhealthy', why: 'clients' } }
  expect([false, true].map((readsSucceed) => judgeHealth({ ...outage, readsSucceed }).why)).toEqual(['probe', 'clients'])
})

test("beside a known failure, the clients' failures are the reason, and not that the probe is answered", () => {
  const failing = { ...CALM, failure: { why: 'failure', ids: ['n1'] }, probe: { ...CALM.probe, note: 'answered' } }
  const whyWith = (clients) => judgeHealth({ ...failing, clients }).why
  expect([null, { state: 'degraded', why: 'clients' }].map(whyWith)).toEqual(['answered', 'clients'])
})

test("a report of the processes does not hide the clients' failures", () => {
  const probe = { state: 'degraded', why: 'report', isSelfReport: true }
  const whyWith = (clients) => judgeHealth({ ...CALM, probe, clients }).why
  expect([null, { state: 'degraded', why: 'clients' }].map(whyWith)).toEqual(['report', 'report; clients'])
})

test('a doubt delays the return to healthy, but does not end it', () => {
  const probe = { ...CALM.probe, doubt: 'doubt' }
  expect(STATES.map((previous) => judgeHealth({ ...CALM, probe, previous }).state)).toEqual(['healthy', 'degraded', 'degraded'])
})

test('a failure is the reason for silent nodes only if it explains them all', () => {
  const whyWith = (silent) =>
    judgeHealth({ ...CALM, failure: { why: 'failure', ids: ['n1'] }, probe: { state: 'degraded', why: 'probe', silent } }).why
  expect([['n1'], ['n1', 'n2']].map(whyWith)).toEqual(['failure', 'probe'])
})

test('a reason names the known failure first, and only once', () => {
  const whyOf = (why) => withFailureFirst({ state: 'degraded', why }, { why: 'n1 is down', ids: ['n1'] }).why
  expect(['there is no leader now', 'n1 is down'].map(whyOf)).toEqual(['n1 is down; there is no leader now', 'n1 is down'])
})
