import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { readAnswerKey } from '../../src/marking/answer-key.ts'
import { makeHandout } from '../../src/marking/handout.ts'
import { extractBlocks } from '../../src/marking/submissions/block-extraction.ts'
import { exercises } from './exercise-fixtures.ts'

describe.each(exercises())('$name', ({ key, solutions }) => {
  const text = (name: string): string => readFileSync(join(solutions, name), 'utf8')
  const read = readAnswerKey(key)

  it('has right, wrong, empty and trick solutions; the empty one equals its handout', () => {
    expect(readdirSync(solutions).sort()).toEqual(['empty.md', 'right.md', 'trick.md', 'wrong.md'])
    expect(text('empty.md')).toBe(makeHandout(read.source.text))
  })

  it('accepts every block of the right solution and none of the empty one', () => {
    expect(extractBlocks(read, 'right.md', text('right.md'))).toMatchObject({ refused: new Map(), unknown: new Map() })
    const empty = extractBlocks(read, 'empty.md', text('empty.md'))
    expect([empty.lab, [...empty.refused.keys()]]).toEqual([null, [...read.maxPoints.keys()]])
  })

  it('does not reveal the solution in its handout', () => {
    const own = read.todos.flatMap(({ fence }) => fence.body).filter((line) => line.startsWith('> ') && !line.startsWith('> #'))
    expect(own.length).toBeGreaterThan(0)
    expect(text('empty.md')).not.toContain('[x]')
    expect(text('empty.md')).not.toContain('because:')
    expect(own.filter((line) => text('empty.md').split('\n').includes(line))).toEqual([])
  })
})
