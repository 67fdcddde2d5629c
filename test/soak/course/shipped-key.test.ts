/** Marks right and wrong nodes for every challenge of the shipped key, through the built CLI. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, test } from 'vitest'
import { readGlomersKey } from '../../../src/marking/nodes/glomers-key.ts'
import { cli } from '../../e2e/course/autograder.ts'
import { papers } from '../../marking/submission-fixtures.ts'
import { needs } from '../../needs.ts'

interface Nodes {
  readonly file: string
  /** The arguments that select a mistake, each with the reason that its row must give. */
  readonly wrong: Readonly<Record<string, string>>
  /** The arguments that select another right design. */
  readonly alsoRight?: readonly string[]
}

const LOST = 'is missing from the last read|which another node has'
const NO_COMMIT = 'has no committed offset'
const NO_COPY = 'never returned a value that was written through another node'
const NODES: Readonly<Record<string, Nodes>> = {
  1: { file: 'ids.py', wrong: { 'changed-text': 'came back as' } },
  2: { file: 'ids.py', wrong: { counter: 'was handed out' } },
  '3a': { file: 'broadcast.py', wrong: { forgets: LOST } },
  '3b': { file: 'broadcast.py', wrong: { 'one-hop': LOST } },
  '3c': { file: 'broadcast.py', wrong: { 'gives-up': LOST } },
  4: { file: 'counter.py', wrong: { 'no-cas': 'the final read' } },
  '5a': { file: 'log.py', wrong: { 'no-commit': NO_COMMIT } },
  '5b': {
    file: 'log.py',
    wrong: { 'no-cas': 'inconsistent-offsets', 'no-commit': NO_COMMIT, 'local-commits': 'does not seem to learn the offsets' },
    alsoRight: ['seq-kv-commits'],
  },
  '6a': { file: 'txn.py', wrong: { 'stores-nothing': 'a newer value', 'no-lock': 'G0' } },
  '6b': { file: 'txn.py', wrong: { 'stores-nothing': NO_COPY } },
  '6c': { file: 'txn.py', wrong: { 'no-copy': NO_COPY, 'each-write': 'G1b' }, alsoRight: ['slow-copy'] },
}

const cases = readGlomersKey('exercises/gossip-glomers/challenges.yaml').challenges.flatMap(({ id, title, points }) => {
  const nodes = NODES[id]
  if (nodes === undefined) throw new Error(`add a right and a wrong node for challenge ${id}`)
  const caseOf = (variant: string, earned: number, why: string) => {
    const root = papers({ 'in/ada/node.yaml': `challenges:\n  ${id}: { run: python3 ${nodes.file} ${variant} }` })
    return { id, variant, earned, root, row: new RegExp(`^ada,${id} ${title},${earned},${points},.*(${why})`) }
  }
  return [
    ...['right', ...(nodes.alsoRight ?? [])].map((variant) => caseOf(variant, points, '')),
    ...Object.entries(nodes.wrong).map(([variant, why]) => caseOf(variant, 0, why)),
  ]
})

beforeEach((context) => {
  needs('python3', context)
})

test.concurrent.for(cases)('challenge $id gives the node $variant $earned points', async ({ id, root, row }, { expect }) => {
  cpSync('test/fixtures/marking-nodes/glomers', join(root, 'in/ada'), { recursive: true })
  const { stdout } = await cli(root, 'mark in --key gossip-glomers --csv -')
  expect(stdout.split('\n').find((line) => line.startsWith(`ada,${id} `))).toMatch(row)
})
