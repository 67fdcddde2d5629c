import { describe, expect, it } from 'vitest'
import { ascii, drawn, raft, withLogs } from './scene-fixtures.ts'

describe('the shards', () => {
  const log = (name: string, last: number) => ({ from: 1, runs: [[1, last]] as const, last, commit: last, name })
  const scene = {
    ...withLogs(raft(4), [log('g1', 12), log('g1', 12), log('g2', 5), log('g2', 5)]),
    parts: {
      groups: [
        { name: 'g1', nodes: ['n1', 'n2'] },
        { name: 'g2', nodes: ['n3', 'n4'] },
      ],
      owners: [0, 0, 0, 1],
      moving: [[1, 1]] as const,
    },
  }

  it('are shown by group, with those still to migrate marked', () => {
    expect(drawn('ring or log', scene, { columns: 70, rows: 12 })).toMatchInlineSnapshot(`
      [
        " shards  4 in 2 groups · » still to move: 1",
        " 1───»───1───2───",
        "",
        " group share      shards  leader    entries  servers",
        " g1    ██████████      3  none           12  n1 n2",
        " g2    ███▍            1  none            5  n3 n4",
      ]
    `)
  })

  it('have the table of transactions below them, and nothing once it is empty', () => {
    const rowsWith = (lines: readonly string[]) => drawn('ring or log', { ...scene, drawn: lines }, { columns: 70, rows: 12 })
    expect(rowsWith([])).toEqual(drawn('ring or log', scene, { columns: 70, rows: 12 }))
    expect(rowsWith(['c1  prepared'])).toEqual([...rowsWith([]), '', ' c1  prepared'])
  })

  it('mark a pending migration in ASCII without colour', () => {
    expect(drawn('ring or log', scene, { columns: 70, rows: 3 }, {}, ascii).join('\n')).toContain('>')
  })
})
