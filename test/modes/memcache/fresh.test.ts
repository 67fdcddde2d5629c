import { describe, expect, it } from 'vitest'
import { database } from '../../../src/modes/memcache/database.ts'
import { guarantees } from '../../../src/modes/memcache/guarantees.ts'
import type { Run, Verdict } from '../../../src/protocol/public/types.ts'

/** Judges two writes of one key, the second of which ends at time 5, and one read. */
function judge(read: { result: string; facts: object; start?: number }, secondWrite = 'invalidated'): Verdict | undefined {
  const base = { client: 'c1', key: 'x', outcome: 'ok', result: null }
  const history = [
    { ...base, f: 'put', value: 'old', facts: { served: 'invalidated', version: 1 }, start: 0, end: 1 },
    { ...base, f: 'put', value: 'new', facts: { served: secondWrite, version: 2 }, start: 2, end: 5 },
    { ...base, client: 'c2', f: 'get', start: 6, end: 7, ...read },
  ]
  return guarantees.fresh?.safety?.({ history } as unknown as Run)
}

describe('the guarantee fresh', () => {
  const stale = { result: 'old', facts: { served: 'hit', cache: 'n1', version: 1 } }

  it('rejects an old value after a confirmed delete', () => {
    expect(judge(stale)).toContain('c2 read x = old')
  })

  it('accepts an old value during the write, or if the delete was not confirmed', () => {
    expect(judge({ ...stale, start: 4 })).toEqual({ valid: 'reads after a write: 1' })
    expect(judge(stale, 'database')).toEqual({ valid: 'reads after a write: 1' })
  })

  it('counts a stale hit in the gutter, but rejects a stale miss there', () => {
    expect(judge({ ...stale, facts: { served: 'hit', cache: 'g0', version: 1 } })).toEqual({
      valid: expect.stringContaining('which are allowed: 1'),
    })
    expect(judge({ ...stale, facts: { served: 'miss', cache: 'g0', version: 1 } })).toContain('c2 read x = old')
  })

  it('rejects an old value that carries a new version', () => {
    expect(judge({ ...stale, facts: { served: 'hit', cache: 'n1', version: 2 } })).toContain(
      'that version was written with a different value',
    )
  })
})

describe('the verdicts of memcache mode', () => {
  const read = {
    client: 'c1',
    f: 'get',
    key: 'x',
    outcome: 'ok',
    result: null,
    facts: { served: 'miss', cache: 'n1', version: 0 },
    start: 0,
    end: 1,
  }

  /** The database is empty, so every cached value is stale. */
  function settles(history: object[], staleAt: string | null, gutterTtl = 1000): Verdict | undefined {
    const caches = ['n1', 'g0'].map((id) => ({
      id,
      memory: { leases: {}, entries: id === staleAt ? { x: { key: 'x', value: 'old' } } : {} },
    }))
    const all = (role: unknown) => (role === database ? [{ up: true, disk: { rows: {} } }] : caches)
    return guarantees['cache-settles']?.liveness?.({ history, world: { all, settings: { gutterTtl } } } as unknown as Run)
  }

  it('are unknown if no read could have shown a fault', () => {
    expect(guarantees.fresh?.safety?.({ history: [read] } as unknown as Run)).toHaveProperty('unknown')
    expect(settles([], null)).toHaveProperty('unknown')
    expect(settles([read], null)).toHaveProperty('valid')
  })

  it('reject a value that nobody wrote', () => {
    expect(judge({ result: 'other', facts: { served: 'hit', cache: 'n1', version: 9 } })).toContain('no client wrote that value')
  })

  it('do not blame the gutter for an entry that is not due to expire yet', () => {
    expect(settles([read], 'g0', 60_000)).toHaveProperty('unknown')
    expect(settles([read], 'g0')).toContain('g0 still has x')
    expect(settles([read], 'n1', 60_000)).toContain('n1 still has x')
  })
})
