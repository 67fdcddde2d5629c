/** Tests primary mode on real processes, including its failover monitor. */
import { describe, expect, it } from 'vitest'
import { sharedLab } from '../../../lab/real-lab.ts'

const shared = sharedLab({ mode: 'primary' })
const { say, must } = shared

describe('failover', () => {
  it('a backup takes over, and the old primary rejoins as a backup', async () => {
    await must('let old = primary', 'kill $old', 'expect primary != $old within 10s')
    expect(await say('get city timeout=10s')).toBe('Oslo')
    await must('restart $old', 'expect role($old) = backup within 10s', 'expect healthy within 10s')
  })

  it('promote switches the primary without data loss', async () => {
    await must('let next = backup')
    const [next] = [shared.lab.session.variables.get('next')].flat()
    expect(await say('promote $next')).toBe(`ok ${next} is the primary`)
    expect(await say('put city Bergen timeout=10s')).toBe('ok')
    // The client that sent `promote` to the monitor must send its next write to the new primary only.
    expect(await say('put city Bergen')).toBe('ok')
  })

  it('a read through the monitor is refused', async () => {
    expect(await say('get city via=v0')).toBe('refused: v0 is a monitor and stores no data. Name a server instead')
  })

  it('without the monitor the primary loses its lease, and regains it when the monitor restarts', async () => {
    await must('kill v0', 'expect primaries = 0 within 10s')
    expect(await say('put city Voss timeout=300ms')).toMatch(/^fail no-primary: .*nothing was written$/)
    await must('restart v0', 'expect primaries = 1 within 10s', 'put city Voss timeout=10s')
  })
})

it('async replication loses acknowledged writes on failover, and the old primary reports how many', async () => {
  await must('set replication=async', 'expect healthy within 10s', 'let old = primary', 'put n 0 timeout=10s')
  await must('cut $old | backups', 'add n 1', 'add n 1', 'kill $old', 'expect primary != $old within 10s')
  expect(await say('get n timeout=10s')).toBe('0')
  await must('heal', 'restart $old', 'expect role($old) = backup within 10s', 'expect discarded($old) >= 2')
  expect(await say('check nothing-lost')).toMatch(/^fail check: nothing-lost: invalid/)
})
