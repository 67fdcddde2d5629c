import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { isLabText, parseLab } from '../../src/language/lab-file/lab-file-parser.ts'
import { describeLabProblem, type ParsedLab } from '../../src/language/lab-file/lab-file-types.ts'
import { joinWithOr } from '../../src/language/setting-parser.ts'
import { MODE_NAMES } from '../../src/modes/mode-table.ts'
import { dynamo, raft } from './mode-syntax-fixtures.ts'

const context = { modes: [raft, dynamo] }

function lab(text: string): ParsedLab {
  const result = parseLab(text, 'a.md', context)
  if (!result.ok) throw new Error(result.problems.map(describeLabProblem).join('\n'))
  return result.lab
}

function problems(text: string): string[] {
  const result = parseLab(text, 'a.md', context)
  return result.ok ? [] : result.problems.map(describeLabProblem)
}

const front = (...lines: string[]): string => ['---', ...lines, '---', ''].join('\n')
const block = (...lines: string[]): string => ['```lab', ...lines, '```', ''].join('\n')

/** The sample lab file from the language reference. */
const SAMPLE = `---
title: How many crashes does a majority survive?
mode: raft
nodes: 5
preset: paper
---
# How many crashes does a majority survive?
Five servers, so f = 2. One follower crashes every three seconds.
\`\`\`predict
After which crash do writes stop?
- [ ] the second
- [x] the third
because: two of five are no majority.
\`\`\`
## One crash every three seconds
\`\`\`lab
> put city Oslo
> kill follower
> expect degraded
> at 3s kill follower
> expect failed = 2
> expect degraded for 2s
> get city
Oslo
> at 6s kill follower
> expect unhealthy within 3s
\`\`\`
## The logs grow, nothing commits
\`\`\`lab
> let c = commit(leader)
> put city Bergen timeout=2s
unknown timeout: *
> expect uncommitted(follower) > 0
> expect commit(leader) = $c for 2s
\`\`\`
## One back is enough
\`\`\`lab
> restart last
> expect degraded within 5s
> get city
Oslo OR Bergen
> expect ribbon = healthy degraded unhealthy degraded
\`\`\`
`

describe('a lab file', () => {
  it('reads the sample', () => {
    const read = lab(SAMPLE)
    expect(read).toMatchObject({
      file: 'a.md',
      title: 'How many crashes does a majority survive?',
      limitMs: 120_000,
      checks: true,
      language: 'en',
      tags: [],
    })
    const [run, ...others] = read.runs
    expect(others).toEqual([])
    expect(run).toMatchObject({ mode: 'raft', nodes: 5, seed: null, settings: { preset: 'paper', 'pre-vote': 'off', nodes: '5' } })
    const shape = run?.parts.map((part) =>
      part.kind === 'lab' ? `lab ${part.line} ${part.heading}: ${part.steps.length}` : `${part.kind} ${part.line}`,
    )
    expect(shape).toEqual([
      'heading 7',
      'prose 8',
      'predict 9',
      'heading 15',
      'lab 16 One crash every three seconds: 9',
      'heading 28',
      'lab 29 The logs grow, nothing commits: 4',
      'heading 36',
      'lab 37 One back is enough: 4',
    ])
    const predict = run?.parts[2]
    expect(predict).toMatchObject({
      question: 'After which crash do writes stop?',
      choices: [
        { text: 'the second', right: false },
        { text: 'the third', right: true },
      ],
      because: 'two of five are no majority.',
    })
    const last = run?.parts.at(-1)
    expect(last?.kind === 'lab' ? last.steps[2] : null).toMatchObject({ line: 40, command: { name: 'get' }, expected: ['Oslo OR Bergen'] })
  })

  it('reads the sample with CRLF line endings and a byte order mark', () => {
    const plain = JSON.stringify(lab(SAMPLE))
    expect(JSON.stringify(lab(`\uFEFF${SAMPLE.replaceAll('\n', '\r\n')}`))).toBe(plain)
  })

  it('keeps front matter values as written', () => {
    const text = `${front('title: "A: b"', 'mode: raft', 'seed: 007', 'limit: 45s', 'tags: [smoke, raft]', 'language: de', 'checks: none', 'election: 200-200', 'pre-vote: false')}${block('> mark')}`
    expect(lab(text)).toMatchObject({
      title: 'A: b',
      limitMs: 45_000,
      tags: ['smoke', 'raft'],
      language: 'de',
      checks: false,
      runs: [
        {
          seed: '7',
          settings: { election: '200-200ms', 'pre-vote': 'off' },
          given: [
            { name: 'seed', value: '7' },
            { name: 'election', value: '200-200ms' },
            { name: 'pre-vote', value: 'off' },
          ],
        },
      ],
    })
    expect(lab(`${front('mode: raft', 'tags: smoke, raft')}${block('> mark')}`).tags).toEqual(['smoke', 'raft'])
  })

  it('has one run per mode, each with its own settings and blocks', () => {
    const text = `${front('mode: [raft, dynamo]', 'nodes: 3', 'heartbeat: 50ms', 'dynamo: {n: 3, w: 1, nodes: 4}')}${block('> put x 1')}\`\`\`lab dynamo\n> ring\n\`\`\`\n\`\`\`lab raft\n> expect leader != none\n\`\`\``
    const [first, second] = lab(text).runs
    const steps = (parts: NonNullable<typeof first>['parts'] | undefined): string[] =>
      (parts ?? []).flatMap((part) => (part.kind === 'lab' ? part.steps.map((step) => step.command.text) : []))
    expect(first).toMatchObject({ mode: 'raft', nodes: 3, settings: { heartbeat: '50ms' } })
    expect(second).toMatchObject({ mode: 'dynamo', nodes: 4, settings: { n: '3', w: '1' } })
    expect(steps(first?.parts)).toEqual(['put x 1', 'expect leader != none'])
    expect(steps(second?.parts)).toEqual(['put x 1', 'ring'])
  })

  it('parses todo blocks for students and their check blocks', () => {
    const text = `${front('mode: raft')}\`\`\`lab todo crash\n\`\`\`\n\`\`\`lab check crash\n> expect faults <= 3\n> expect not used restart\n\`\`\``
    expect(lab(text).runs[0]?.parts.map((part) => (part.kind === 'lab' ? part.role : null))).toEqual([
      { kind: 'todo', name: 'crash' },
      { kind: 'check', name: 'crash', points: 1 },
    ])
  })

  it('can show a lab inside a longer fence, and other code, without running it', () => {
    const text = `${front('mode: raft')}\`\`\`\`markdown\n\`\`\`lab\n> nonsense\n\`\`\`\n\`\`\`\`\n~~~sh\n# no heading\n~~~\n${block('# > not this', '> # a comment', '> mark')}`
    expect(problems(text)).toEqual(['a.md:13: this line is neither a command ("> …") nor the answer to one'])
    const good = lab(text.replace('# > not this\n', ''))
    expect(good.runs[0]?.parts.map(({ kind }) => kind)).toEqual(['prose', 'prose', 'lab'])
  })

  it('validates each line against the nodes and variables defined by earlier lines', () => {
    expect(
      problems(
        `${front('mode: raft', 'nodes: 3')}${block('> kill n4', '> reset nodes=9', '> kill n9', '> kill $old', '> let old = leader', '> at 1s let oldest = n1', '> kill $old $oldest')}`,
      ),
    ).toEqual([
      'a.md:6: unknown node n4; the nodes are n1, n2, n3 (column 8)',
      'a.md:9: there is no variable $old yet; define it with let old = VALUE (column 8)',
    ])
  })

  it('only files whose front matter has a mode count as labs', () => {
    expect(isLabText(SAMPLE)).toBe(true)
    expect(isLabText('# The guide\nmode: raft')).toBe(false)
    expect(isLabText(front('title: no lab'))).toBe(false)
    expect(isLabText(front('mode: flurble'))).toBe(true)
  })
})

describe('lab file errors are reported with their line numbers', () => {
  it('reports all errors in one pass', () => {
    const text = `${front('mode: raft', 'nods: 5', 'limit: soon', 'heartbeat: fast')}# A\n${block('> kil n1', '>kill n1', '> kill n9', '> get x timeout=1')}\`\`\`lab todoo x\n> mark\n\`\`\``
    expect(problems(text)).toEqual([
      'a.md:3: unknown key nods. Did you mean nodes?',
      'a.md:4: the field "limit" takes a duration like 60s or 2m, not "soon"',
      'a.md:5: heartbeat takes a duration like 250ms or 3s, not "fast"',
      'a.md:9: unknown command kil (column 3). Did you mean kill n1?',
      'a.md:10: a command line must begin with "> ", including the space',
      'a.md:11: unknown node n9; the nodes are n1 … n5 (column 8)',
      'a.md:12: timeout= takes a duration like 250ms or 3s, not "1" (column 17). Did you mean get x timeout=1s?',
      'a.md:14: in the first line of a block, "lab" can be followed by a mode, "todo NAME" or "check NAME", but not by todoo. Did you mean todo?',
    ])
  })

  it.each([
    [
      '# no front matter',
      ['a.md:1: missing front matter: begin the file with a line "---", then settings such as "mode: raft", then another line "---"'],
    ],
    ['', ['a.md:1: missing front matter: begin the file with a line "---", then settings such as "mode: raft", then another line "---"']],
    ['---\nmode: raft\n', ['a.md:1: the front matter is never closed with a line ---']],
    [front('title: x'), ['a.md:2: front matter needs a mode, for example mode: raft']],
    [front('just text'), ['a.md:2: the front matter (the header between the --- lines) must have lines like "mode: raft"']],
    [front('mode: rfat'), [`a.md:2: unknown mode rfat; available: ${joinWithOr(MODE_NAMES)}. Did you mean raft?`]],
    [front('mode: sharding'), ['a.md:2: sharding is called sharded here: write mode=sharded']],
    [front('mode: [raft, raft]') + block('> mark'), ['a.md:2: mode raft is named twice']],
    [front('mode: raft', 'nodes: [1, 2]') + block('> mark'), ['a.md:3: the field "nodes" takes one value']],
    [front('mode: raft', 'nodes: 0') + block('> mark'), ['a.md:3: nodes must be at least 1, not 0']],
    [front('mode: raft', 'dynamo: {n: 3}') + block('> mark'), ["a.md:3: unknown key dynamo; this lab's mode is raft"]],
    [front('mode: raft', 'raft: {hartbeat: 50ms}') + block('> mark'), ['a.md:3: unknown setting hartbeat. Did you mean heartbeat?']],
    [
      front('mode: raft', 'raft: fast') + block('> mark'),
      ['a.md:3: the field "raft" must list settings of that mode, as in {NAME: VALUE}'],
    ],
    [front('mode: raft', 'checks: linearisble') + block('> mark'), [expect.stringMatching(/^a.md:3: .*linearizable/)]],
    [front('mode: raft', 'title: [1]') + block('> mark'), ['a.md:3: title takes a text']],
    [front('mode: raft'), ['a.md:2: a lab needs a ```lab block with commands']],
    [`${front('mode: raft')}\`\`\`lab\n> mark\n`, ['a.md:4: this lab block is never closed']],
    [
      `${front('mode: raft')}${block('> mark')}\`\`\`text\nforgotten\n\n${block('> expect healthy')}`,
      ['a.md:10: this block begins inside the block of line 7; close that block first'],
    ],
    [`${front('mode: raft')}${block('> mark')}${block('> mark').replace('lab', 'Lab')}`, ['a.md:7: this block must be named lab, not Lab']],
    [front('mode: raft') + block(), ['a.md:4: this lab block holds no command; commands begin with "> "']],
    [front('mode: raft') + block('ok', '> mark'), ['a.md:5: this line is neither a command ("> …") nor the answer to one']],
    [front('mode: raft') + block('> # only a comment', 'ok'), ['a.md:5: an answer cannot follow a comment; a command begins with "> "']],
    [
      `${front('mode: raft')}\`\`\`lab dynamo\n> ring\n\`\`\`\n${block('> mark')}`,
      ["a.md:4: this block is for dynamo mode, which is not among the lab's modes (raft)"],
    ],
    [`${front('mode: raft')}\`\`\`lab check x\n> mark\n\`\`\``, ['a.md:4: the block "lab check x" needs a block "lab todo x" above it']],
    [`${front('mode: raft')}\`\`\`lab todo\n> mark\n\`\`\``, ['a.md:4: a "lab todo" block needs exactly one name: write lab todo NAME']],
    [`${front('mode: raft')}\`\`\`lab todo x\n\`\`\`\n\`\`\`lab todo x\n\`\`\``, ['a.md:6: two "lab todo" blocks have the name "x"']],
  ])('%j', (text, said) => {
    expect(problems(text)).toEqual(said)
  })

  it('a duplicate key in front matter is a YAML error with its line number', () => {
    expect(problems(front('mode: raft', 'nodes: 3', 'nodes: 5') + block('> mark'))).toEqual([
      expect.stringMatching(/^a\.md:4: front matter: .*unique/i),
    ])
  })

  it('an incomplete predict block is rejected', () => {
    const predict = (...lines: string[]): string => `${front('mode: raft')}\`\`\`predict\n${lines.join('\n')}\n\`\`\`\n${block('> mark')}`
    expect(problems(predict('Who?', '- [ ] a', '- [x] b', 'because: so', 'it is'))).toEqual([])
    expect(problems(predict('- [ ] a', '- [ ] b', 'because: so'))).toEqual([
      'a.md:4: this predict block has no question. Write one above the choices',
      'a.md:4: no choice is marked as correct; mark one with - [x]',
    ])
    expect(problems(predict('Who?', '- [x] a'))).toEqual([
      'a.md:4: a prediction needs at least two choices, each on a line like - [ ] TEXT',
      'a.md:4: a prediction must end with a line like "because: EXPLANATION"',
    ])
    expect(problems(predict('Who?', '- [x] a', '- [ ] b', 'so it is', 'because: x'))).toEqual([
      'a.md:8: expected "because:" and an explanation after the choices',
    ])
    expect(problems(predict('Who?', '- [ ] a', 'no: that is', 'the old one', '- [x] b', 'because: so'))).toEqual([])
    expect(problems(predict('Who?', '- [ ] a', '- [x] b', 'no: not this', 'because: so'))).toEqual([
      'a.md:8: "no:" explains a wrong choice, but this choice is marked correct',
    ])
  })

  it('a wrong choice can have an explanation', () => {
    const text = `${front('mode: raft')}\`\`\`predict\nWho?\n- [ ] a\n  no: that is\n  the old one\n- [x] b\nbecause: so\n\`\`\`\n${block('> mark')}`
    const predict = lab(text).runs[0]?.parts.find(({ kind }) => kind === 'predict')
    expect(predict).toMatchObject({ choices: [{ text: 'a', why: 'that is the old one' }, { text: 'b' }] })
  })

  it('a handout may have a question without its answer, and a check may set its points', () => {
    const open = '```predict\nWho?\n- [ ] a\n- [ ] b\n```\n'
    const exercise = (check: string): string =>
      `${front('mode: raft')}${open}\`\`\`lab todo x\n\`\`\`\n\`\`\`lab check x${check}\n> mark\n\`\`\``
    const roles = (text: string): unknown => lab(text).runs[0]?.parts.flatMap((part) => (part.kind === 'lab' ? [part.role] : []))
    expect(roles(exercise(''))).toEqual([
      { kind: 'todo', name: 'x' },
      { kind: 'check', name: 'x', points: 1 },
    ])
    expect(roles(exercise(' points=1000'))).toMatchObject([{}, { points: 1000 }])
    for (const bad of [' points=0', ' points=1001', ' points=1.5', ' points', ' y', ' points=2 points=3'])
      expect(problems(exercise(bad))).toEqual([
        'a.md:11: a "lab check" block needs exactly one name. After it, only points=N (1 to 1000) and "hidden" are allowed',
      ])
    expect(problems(exercise('').replace('todo x', 'todo x points=2'))).toEqual([
      'a.md:9: a "lab todo" block needs exactly one name: write lab todo NAME',
    ])
  })

  it('never throws on arbitrary text', async () => {
    const line = fc.constantFrom(
      '---',
      'mode: raft',
      'mode: [raft, {}]',
      'nodes: 3',
      ': :',
      '&a *a',
      '```lab',
      '```',
      '~~~',
      '```predict',
      '- [x] a',
      'because:',
      '> put x 1',
      '> kill "',
      '# h',
      '*',
      'raft: {a: [}',
      '? x',
      '\t',
      '<<: *a',
    )
    const start = fc.constantFrom('', '---\n', '---\nmode: raft\n---\n')
    await fc.assert(
      fc.property(start, fc.array(fc.oneof(line, fc.string({ maxLength: 20 })), { maxLength: 14 }), (head, lines) => {
        const result = parseLab(head + lines.join('\n'), 'a.md', context)
        for (const problem of result.ok ? [] : result.problems) {
          expect(problem.line).toBeGreaterThanOrEqual(1)
          expect(problem.line).toBeLessThanOrEqual(lines.join('\n').split('\n').length + 4)
        }
      }),
      { numRuns: 500 },
    )
  })
})

describe('block placement', () => {
  const steps = (text: string): unknown =>
    lab(text).runs[0]?.parts.flatMap((part) =>
      part.kind === 'lab' ? part.steps.map(({ line, command }) => `${line} ${command.text}`) : [],
    )

  it.each([
    ['in a list', '1. Write.\n\n   ```lab\n   > put a 1\n   > get a\n   1\n   ```\n2. Done.', ['7 put a 1', '8 get a']],
    ['in a quote', '> Write.\n> ```lab\n> > put a 1\n> ```', ['6 put a 1']],
    ['a little further in', '  ~~~~lab\n  > put a 1\n   > put b 1\n  ~~~~', ['5 put a 1', '6 put b 1']],
    ['below a tag', '<details>\n```lab\n> put a 1\n```\n</details>', ['6 put a 1']],
    ['not in a comment', '<!--\n```lab\n> put a 1\n```\n-->\n```lab\n> put b 1\n```', ['10 put b 1']],
    [
      'not where one is only shown',
      '````md\n```lab\n> put a 1\n```\n````\n\n    ```lab\n    > x\n    ```\n```lab\n> put b 1\n```',
      ['14 put b 1'],
    ],
  ])('%s', (_, text, expected) => {
    expect(steps(`---\nmode: raft\n---\n${text}\n`)).toEqual(expected)
  })

  it('a block hidden by a Markdown mistake is reported, not skipped', () => {
    const ok = block('> put a 1')
    expect(problems(`${front('mode: raft')}${ok}<!-- later\n${ok}`)).toEqual([
      'a.md:7: this comment is never closed with -->, so the rest of the file is part of it',
    ])
    expect(problems(`${front('mode: raft')}${ok}Now write.\n      \`\`\`lab\n      > put b 1\n      \`\`\`\n`)).toEqual([
      'a.md:8: this block is indented too far, so it is read as a part of the text above it; put an empty line before it and begin it at the margin',
    ])
  })
})

describe('hand-written front matter', () => {
  const rest = block('> put a 1')
  const read = (text: string): unknown => {
    const { title, runs } = lab(`${text}\n${rest}`)
    return [title, runs[0]?.mode, runs[0]?.nodes]
  }

  it.each([
    ['---\nMode: Raft\nNodes: 3\nTitle: x\n---', ['x', 'raft', 3]],
    ['---\ntitle: Raft: the basics\nmode : raft\nnodes:3\n---', ['Raft: the basics', 'raft', 3]],
    [
      '---\ntitle: \'Unknown\' means #2 things, [two] {of} them # for me\nmode:\traft\nnodes: "3"\n---',
      ["'Unknown' means #2 things, [two] {of} them", 'raft', 3],
    ],
    ['---\ntitle: “Two: leaders”\nmode: “raft”\nnodes:\u00a03\n---', ['Two: leaders', 'raft', 3]],
    ['---\ntitle: "A: b" # c\n  mode: raft\nnodes: 3 # c\n---', ['A: b', 'raft', 3]],
    ['---\ntitle: >\n  two: lines\n  of it\nmode: raft\nnodes: 3\n---', ['two: lines of it\n', 'raft', 3]],
    ['—\ntitle: x\nmode: raft\nnodes: 3\n—-', ['x', 'raft', 3]],
    ['\n<!-- by Ann\n  2026 -->\n\n---\n# all of it\ntitle: x\nmode: raft\nnodes: 3\n-----', ['x', 'raft', 3]],
    ['---\nｍｏｄｅ：raft\ntitle: x\nnodes: ３\nelection: 200–400\n---', ['x', 'raft', 3]],
  ])('%j', (text, expected) => {
    expect(read(text)).toEqual(expected)
  })

  it('per-mode settings parse without spaces', () => {
    expect(lab(`${front('mode: [raft, dynamo]', 'dynamo: {n:3,w:1}')}${rest}`).runs[1]?.settings).toMatchObject({ n: '3', w: '1' })
  })

  it.each([
    ['---\nmode: raft\nnodes: five\n---', 'a.md:3: nodes takes a whole number, not "five"'],
    ['---\nmode: raft\nnodes 5\n---', 'a.md:3: front matter: invalid YAML: expected a line like nodes: 5'],
    ['# My lab\n\n---\nmode: raft\n---', 'a.md:3: front matter must be at the very top of the file; move the text above it further down'],
    ['<!-- x -->\n---\nmode: raft\n', 'a.md:2: the front matter is never closed with a line ---'],
  ])('%j is reported with its line number', (text, message) => {
    expect(problems(`${text}\n${rest}`)[0]).toContain(message)
    expect(isLabText(text)).toBe(true)
  })

  it('a horizontal rule at the top of a page is not front matter', () => {
    for (const text of ['-----\nHello\n\n---\n', '—\nShe said: no', 'Text\n---\ntitle: x\n---\n', '```md\n---\nmode: raft\n---\n```'])
      expect(isLabText(text)).toBe(false)
  })

  it('arbitrary front matter never makes the parser throw, and titles are read verbatim', async () => {
    const line = fc.oneof(
      fc.constantFrom('mode: raft', 'title: ', 'nodes: 3', '  x: 1', '- a', '{', ']', '"', '|', '\t', '---', 'a: &b *b'),
      fc.string({ maxLength: 8 }),
    )
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 8 }), (lines) => {
        expect(parseLab(['---', ...lines, '---', rest].join('\n'), 'a.md', context)).toHaveProperty('ok')
      }),
      { numRuns: 500 },
    )
    const title = fc.string({ minLength: 1, maxLength: 20 }).filter((text) => /^[^\s"'[{|>#]([^#]*[^\s#])?$/.test(text))
    await fc.assert(
      fc.property(title, (text) => {
        expect(lab(`${front('mode: raft', `title: ${text}`)}${rest}`).title).toBe(text)
      }),
      { numRuns: 300 },
    )
  })
})

it('a comment describes the command below it; one with "you:" leaves that command to the student', () => {
  const text =
    front('mode: raft') + block('> # The first', '> # write', '> put a 1', '> get a', '> # You: Kill the leader.', '> kill leader')
  const [part] = lab(text).runs[0]?.parts ?? []
  expect(part?.kind === 'lab' ? part.steps.map(({ says, yours }) => ({ says, yours })) : part).toEqual([
    { says: 'The first write', yours: undefined },
    { says: undefined, yours: undefined },
    { says: 'Kill the leader.', yours: true },
  ])
  expect(problems(front('mode: raft') + block('> get a', '> # you: Kill the leader.'))).toEqual([
    'a.md:6: this task for the student has no command below it. Add the command that solves the task',
  ])
})

it('takes "# rest" as a mark of the next step, and never as its caption', () => {
  const lines = ['> # rest', '> # Down.', '> kill n1', '> # Rest', '> kill n2', '> # Rest a while.', '> wait 1s']
  const steps = lab(front('mode: raft') + block(...lines)).runs[0]?.parts.flatMap((part) => (part.kind === 'lab' ? part.steps : []))
  expect(steps?.map(({ says, rests }) => [says, rests])).toEqual([
    ['Down.', true],
    [undefined, true],
    ['Rest a while.', undefined],
  ])
})

describe('a step that only prepares the test', () => {
  const MARK = '> # no verdict if this fails'

  it('takes its reason from the comment above it', () => {
    const { runs } = lab(front('mode: raft') + block('> # First.', `${MARK}: n1 runs`, '> kill n1', '> kill n2'))
    const steps = runs[0]?.parts.flatMap((part) => (part.kind === 'lab' ? part.steps : []))
    expect(steps?.map(({ says, unprepared }) => [says, unprepared])).toEqual([
      ['First.', 'n1 runs'],
      [undefined, undefined],
    ])
  })

  it.each([[[`${MARK}:`, '> kill n1']], [['> kill n1', `${MARK}: n1 runs`]]])('needs a reason and a command: %j', (lines) => {
    expect(problems(front('mode: raft') + block(...lines))).toHaveLength(1)
  })
})
