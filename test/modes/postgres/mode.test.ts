import { describe, expect, it } from 'vitest'
import { validatePayment } from '../../../src/modes/postgres/bank.ts'
import { classifyError } from '../../../src/modes/postgres/error-table.ts'
import { validatePostgresSettings } from '../../../src/modes/postgres/settings.ts'

describe('PostgreSQL mode', () => {
  it.each([
    ['FATAL', '57P01'],
    ['PANIC', '53100'],
    ['ERROR', '40003'],
    ['ERROR', 'XX000'],
    [undefined, 'ECONNRESET'],
  ])('counts %s %s as unknown after COMMIT was sent, and as failed before', (severity, code) => {
    expect(classifyError({ message: 'x', severity, code }, true).outcome).toBe('info')
    expect(classifyError({ message: 'x', severity, code }, false).outcome).toBe('fail')
  })

  it('refuses settings that cannot work', () => {
    expect(validatePostgresSettings({ 'sync-standbys': '2' }, 3)).toBeNull()
    expect(validatePostgresSettings({ 'sync-standbys': '3' }, 3)).toBe('sync-standbys=3 needs 4 servers, but there are only 3')
    expect(validatePostgresSettings({ reads: 'standby' }, 1)).toMatch(/needs 2 servers/)
    expect(validatePostgresSettings({ 'apply-delay': '11s' }, 3)).toMatch(/at most 10s/)
  })

  it('refuses a payment with an unknown name or an amount that is no positive whole number', () => {
    const payment = { from: 'alice', account: 'savings', to: 'bob', amount: 8 }
    expect(validatePayment(payment)).toBeNull()
    expect(validatePayment({ ...payment, to: 'eve' })).toMatch(/no customer eve/)
    expect(validatePayment({ ...payment, account: 'gold' })).toMatch(/no account gold/)
    for (const amount of [0, -1, 0.5, 1e30]) expect(validatePayment({ ...payment, amount })).toMatch(/whole number/)
  })
})
