import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { sampled } from '../../depth.ts'
import { withChallenge } from './challenge-student.ts'

const faultsAround = (request) => [request, 'kill n1', request, 'restart n1', 'partition n2 | rest', request, 'heal', request]
const REQUESTS = { raft: 'put x 1', dynamo: 'put x 1', primary: 'put x 1', sharded: 'put x 1', memcache: 'put x 1', bitcoin: 'wait 2s' }

test.each(sampled(6, Object.entries(REQUESTS)))(
  'in %s mode, looking and undoing change no event by a microsecond',
  async (mode, request) => {
    const moves = faultsAround(request)
    const file = join(mkdtempSync(join(tmpdir(), 'level-')), 'level.md')
    const rules = ['goal: none', 'best: 1', ...moves.map((move) => `move: ${move}`)].join('\n')
    const blocks = [`challenge\n${rules}`, 'todo attack', 'check attack\n> expect faults > 9\n> expect available']
    writeFileSync(file, `---\nmode: ${mode}\nseed: 3\n---\n${blocks.map((block) => `\`\`\`lab ${block}\n\`\`\`\n`).join('')}`)
    await withChallenge(file, async ({ type, trace, game }) => {
      await type(...moves)
      const straight = trace()
      expect(game().moves).toHaveLength(moves.length)
      await type('reset', ...moves.slice(0, 3), 'status', 'restart n1', 'heal', 'undo', 'wipe all', ...moves.slice(4))
      expect(trace()).toEqual(straight)
      await type('undo', request)
      expect(trace()).toEqual(straight)
    })
  },
)
