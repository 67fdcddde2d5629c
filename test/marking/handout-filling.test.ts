import { expect, it } from 'vitest'
import { fillHandout } from '../../src/course/lessons/handout-filling.ts'
import { makeHandout } from '../../src/marking/handout.ts'
import { take } from './submission-fixtures.ts'

const HANDOUT =
  '- First\n  ```lab todo a\n  > # how?\n  ```\n\n> ```predict\n> Who?\n> - [ ] one\n> - [ ] two\n> ```\n\n```lab todo b\n```\n'

it('lines are inserted into their blocks with the list indentation or blockquote prefix', () => {
  const filled = fillHandout(HANDOUT, {
    todos: new Map([
      [2, ['> kill n1', '*']],
      [12, ['> heal']],
    ]),
    ticks: new Map([[6, 0]]),
  })
  expect(filled).toBe(
    '- First\n  ```lab todo a\n  > # how?\n  > kill n1\n  *\n  ```\n\n> ```predict\n> Who?\n> - [x] one\n> - [ ] two\n> ```\n\n```lab todo b\n> heal\n```\n',
  )
  expect(makeHandout(filled)).toBe(HANDOUT)
})

it('hidden checks are omitted from the handout but applied to submissions', () => {
  const key = (hidden: string): string =>
    `---\nmode: raft\nnodes: 1\n---\n\`\`\`lab todo a\n\`\`\`\n\`\`\`lab check a\n> get a\n1\n\`\`\`\n${hidden}\nThe end\n`
  const handout = makeHandout(key('```lab check a points=2 hidden\n> expect not used cas\n```\n'))
  expect(handout).toBe(key(''))
  const { lab } = take(key('```lab check a hidden\n> expect not used cas\n```\n'), '```lab todo a\n> put a 1\n```')
  const checks = lab?.runs[0]?.parts.filter((part) => part.kind === 'lab' && part.role.kind === 'check')
  expect(checks).toHaveLength(2)
})

it('an answer key with an exercise nested in a list is marked normally', () => {
  const key = `---\nmode: raft\nnodes: 1\n---\n- Do it:\n  \`\`\`lab todo a\n  > kill n1\n  \`\`\`\n\n> \`\`\`lab check a\n> > get a\n> none\n> \`\`\`\n`
  const { lab, refused } = take(key, '```lab todo a\n> sleep n1\n```')
  expect(refused.size).toBe(0)
  expect(
    lab?.runs[0]?.parts.flatMap((part) => (part.kind === 'lab' ? part.steps.map((step) => [step.command.text, ...step.expected]) : [])),
  ).toEqual([['sleep n1'], ['get a', 'none']])
})
