import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { labContext } from '../../src/lab/context/lab-file-context.ts'
import { parseLab } from '../../src/language/lab-file/lab-file-parser.ts'
import { formatConfiguration, parseMatrix } from '../../src/language/lab-file/matrix.ts'
import type { ConfigurationOverrides } from '../../src/language/lab-file/run-plan.ts'

const text = fc.string({ unit: fc.constantFrom(...'ar1 ,;="\'\n\\') })

function parse(front: string, overrides?: ConfigurationOverrides, block = 'lab\n> put a 1') {
  const parsed = parseLab(`---\n${front}\n---\n\`\`\`${block}\n\`\`\`\n`, 'a.md', { ...labContext, overrides })
  return parsed.ok ? parsed.lab.runs.map((run) => run.configuration?.name) : parsed.problems.map(({ message }) => message).join('\n')
}

test("a configuration's name parses to that configuration", async () => {
  const property = fc.property(text, text, (mode, value) => {
    const settings = [{ name: 'r', value }]
    expect(parseMatrix(formatConfiguration(mode, settings))).toEqual({ ok: true, value: [{ mode, settings }] })
  })
  await fc.assert(property, { numRuns: 500 })
})

test('any text gives configurations or an error', async () => {
  const property = fc.property(text, (matrix) => {
    const parsed = parseMatrix(matrix)
    return !parsed.ok || parsed.value.length > 0
  })
  await fc.assert(property, { numRuns: 500 })
})

test.each([';', 'r=', 'r=1, 2', 'r=1,w=2', 'r=1 r=2', 'raft dynamo', 'r="1', [...'abcdefghi'].map((name) => `${name}=1,2`).join(' ')])(
  'the matrix %s is refused',
  (matrix) => expect(parseMatrix(matrix).ok).toBe(false),
)

test('a matrix is a list of products, which the command line narrows', () => {
  const front = 'mode: [raft, dynamo]\nmatrix:\n  - raft bug-on="n1,n2"\n  - dynamo r=1,2 w=1,2'
  expect(parse(front)).toEqual(['raft bug-on="n1,n2"', 'dynamo r=1 w=1', 'dynamo r=1 w=2', 'dynamo r=2 w=1', 'dynamo r=2 w=2'])
  expect(parse(front, { modes: ['dynamo'], settings: [{ name: 'r', value: '3' }] })).toEqual(['dynamo r=3 w=1', 'dynamo r=3 w=2'])
})

test('no setting, mode or block drops out unnoticed', () => {
  expect(parse('mode: [raft, dynamo]\nmatrix: r=1,2')).toContain('raft has no setting r')
  expect(parse('mode: [raft, dynamo]\nmatrix: raft')).toContain('names dynamo')
  expect(parse('mode: dynamo\nr: 1', { modes: ['raft'] })).toContain('raft has no setting r')
  expect(parse('mode: raft', { modes: ['dynamo'] }, 'lab raft\n> put a 1')).toContain('would skip')
  expect(parse('mode: dynamo\nmatrix: r=1,2', {}, 'lab\n> reset r=3')).toContain('reset replaces "r"')
})
