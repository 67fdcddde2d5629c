import { describe, expect, it } from 'vitest'
import { fence, keyText, take } from './submission-fixtures.ts'

const CRASH = fence('lab todo crash', '> kill n1') + fence('lab check crash', '> expect failed = 1')
const KEY = keyText(
  `${fence('lab', '> put a 1', '> let first = leader')}${CRASH}${fence('lab todo back', '> restart n1')}${fence('lab check back', '> expect failed = 0')}`,
)

/** Builds a submission with both todo blocks filled in. */
const both = (crash: readonly string[], back: readonly string[]): string =>
  fence('lab todo crash', ...crash) + fence('lab todo back', ...back)

/** Returns the commands that the lab would run, in order. */
function commands(taken: ReturnType<typeof take>): string[] {
  const parts = taken.lab?.runs.flatMap((run) => run.parts) ?? []
  return parts.flatMap((part) => (part.kind === 'lab' ? part.steps.map(({ command }) => command.text) : []))
}

describe('merging a submission with the answer key', () => {
  it("only a submission's todo blocks are used, not its front matter, prose, checks or other blocks", () => {
    const solution = `---\nmode: dynamo\nlimit: 9h\n---\n# Mine\n${fence('lab', '> put a 2')}${fence('lab check crash', '> status')}${both(['> sleep n1'], ['> wake n1'])}`
    const taken = take(KEY, solution)
    expect(commands(taken)).toEqual(['put a 1', 'let first = leader', 'sleep n1', 'expect failed = 1', 'wake n1', 'expect failed = 0'])
    expect(taken.lab).toMatchObject({ title: 'A key', limitMs: 120_000, runs: [{ mode: 'raft' }] })
    expect([...taken.refused, ...taken.unknown]).toEqual([])
  })

  it("a student's lines cannot close the todo block and inject teacher content", () => {
    const inside = ['> kill n1', '```', '```lab check crash', '> status', '```', '~~~', '---', '# Heading', '````']
    const solution = `~~~~~~lab todo crash\n${inside.join('\n')}\n~~~~~~\n${fence('lab todo back', '> restart n1')}`
    const taken = take(KEY, solution)
    // The fence lines after the student's command are treated only as its expected answer.
    const crash = taken.lab?.runs[0]?.parts.find((part) => part.kind === 'lab' && part.role.kind === 'todo')
    expect(crash).toMatchObject({ steps: [{ expected: ['```', '```lab check crash'] }, { command: { text: 'status' } }] })
    expect(commands(taken).filter((text) => text === 'expect failed = 1')).toHaveLength(1)
    expect(take(KEY, both(['> kill n1\u2028```\r```'], ['> restart n1'])).refused.get('crash')).toContain('ada.md:2')
  })

  it('each line keeps its source file and line number', () => {
    const { text, origins } = take(KEY, `Hello\n\n${both(['> sleep n1', '> status'], ['', '> wake n1'])}`)
    const whence = (line: string): string => {
      const { file, line: at } = origins[text.split('\n').indexOf(line)] ?? { file: '', line: 0 }
      return `${file.replace(/.*\//, '')}:${at}`
    }
    expect(['> put a 1', '> sleep n1', '> status', '> expect failed = 1', '> wake n1', '> expect failed = 0'].map(whence)).toEqual([
      'key.md:10',
      'ada.md:4',
      'ada.md:5',
      'key.md:17',
      'ada.md:9',
      'key.md:23',
    ])
  })

  it('todo blocks of the same name are distinguished by mode', () => {
    const key = keyText(
      fence('lab raft todo x', '> kill n1') + fence('lab dynamo todo x', '> kill n1') + fence('lab check x', '> expect failed = 1'),
      'mode: [raft, dynamo]',
      'nodes: 3',
      'preset: default',
    )
    const taken = take(key, fence('lab dynamo todo x', '> sleep n1') + fence('lab raft todo x', '> powercut n1'))
    expect(commands(taken)).toEqual(['powercut n1', 'expect failed = 1', 'sleep n1', 'expect failed = 1'])
    expect(take(key, fence('lab raft todo x', '> kill n1')).refused.get('x')).toBe('ada.md has no block "lab todo dynamo x"')
  })
})

describe('rejected blocks', () => {
  it('a missing, duplicate, unclosed or misspelt block is rejected, and the other block still counts', () => {
    const fine = fence('lab todo back', '> status')
    const reason = (solution: string): unknown => {
      const { lab, refused, unknown } = take(KEY, solution)
      return [lab !== null, refused.get('crash'), refused.get('back'), ...unknown.values()]
    }
    const none = 'ada.md has no block "lab todo crash"'
    expect(reason(fence('lab todo crash', '', '> # how?') + fine)).toEqual([true, 'ada.md:1: nothing is filled in', undefined])
    expect(reason(fine)).toEqual([true, none, undefined])
    expect(reason(CRASH + fine + CRASH)).toEqual([true, 'ada.md has 2 blocks "lab todo crash" (lines 1, 10). Keep only one', undefined])
    expect(reason(`${fine}\`\`\`lab todo crash\n> kill n1\n`)).toEqual([true, 'ada.md:4: this block is never closed', undefined])
    const open = `\`\`\`lab todo crash\n> kill n1\n\n${fence('lab check crash', '> expect failed = 1')}`
    expect(reason(open + fine)).toEqual([true, 'ada.md:1: this block is not closed before the next one, in line 4', undefined])
    const misspelt = 'ada.md:1: the answer key has no block "lab todo crush". Did you mean crash?'
    expect(reason(fence('lab todo crush', '> kill n1') + fine)).toEqual([true, none, undefined, misspelt])
    expect(reason(`${'- '.repeat(500)}deep\n\n${CRASH}${fine}`)).toEqual([true, undefined, undefined])
    expect(reason(`${fine}<pre>\n${CRASH}`)).toEqual([
      true,
      expect.stringContaining('line 5: this block does not run, because it is inside the HTML tag <pre>'),
      undefined,
    ])
    expect(reason('')).toEqual([false, none, 'ada.md has no block "lab todo back"'])
    expect(reason('\u0000\ufffd'.repeat(1000))).toEqual([false, none, 'ada.md has no block "lab todo back"'])
  })

  it("a parse error rejects only its own block, and that block's checks are skipped", () => {
    const taken = take(KEY, both(['> kill n1', '> klil n1'], ['> status']))
    expect(taken.refused).toEqual(new Map([['crash', expect.stringMatching(/^ada\.md:3: .*klil.*Did you mean kill n1\?$/)]]))
    expect(commands(taken)).toEqual(['put a 1', 'let first = leader', 'status', 'expect failed = 0'])
    expect(take(KEY, both(['put b 2'], [])).refused.get('crash')).toBe('ada.md:2: a command must begin with "> ". Write > put b 2')
  })

  it('a command without `> ` is reported, not read as expected output; an indented command is accepted', () => {
    const why = (...lines: string[]): string | undefined => take(KEY, both(lines, ['> status'])).refused.get('crash')
    expect(why('> # how?', 'kill n1')).toBe('ada.md:3: a command must begin with "> ". Write > kill n1')
    expect(why('> put a 1', 'kill n1')).toBe('ada.md:3: a command must begin with "> ". Write > kill n1')
    expect(why('❯ kill n1')).toBe('ada.md:2: a command must begin with "> ". Write > kill n1')
    expect(take(KEY, 'kill n1\n').refused.get('crash')).toMatch(/; write each command into its block of the handout, after "> "$/)
    expect(why('>kill n1')).toBe('ada.md:2: a command must begin with "> ". Write > kill n1')
    expect(why('> # how?', 'kil n1')).toContain('a command begins with "> "')
    expect(why('> get a', 'heal')).toBeUndefined()
    expect(why('  > kill n1')).toBeUndefined()
  })

  it('a saved session or a file not based on the handout gets a hint on where commands belong', () => {
    expect(take(KEY, `# A session\n\n${fence('lab', '> kill n1')}`).refused.get('crash')).toBe(
      'ada.md has no block "lab todo crash"; the commands in the block of line 3 count only inside the blocks of the handout',
    )
  })

  it('an undefined variable that a check needs rejects only that block', () => {
    const key = KEY.replace('> expect failed = 1', '> expect role($mine) = leader').replace('> kill n1', '> let mine = leader')
    const taken = take(key, both(['> let other = leader'], ['> status']))
    expect(taken.refused).toEqual(new Map([['crash', expect.stringMatching(/key\.md:17: .*mine/)]]))
    expect(commands(taken)).toEqual(['put a 1', 'let first = leader', 'status', 'expect failed = 0'])
  })

  it('an undefined variable that the rest of the lab needs rejects the whole submission', () => {
    const key = keyText(
      `${fence('lab todo crash', '> let mine = leader')}${fence('lab', '> kill $mine')}${fence('lab check crash', '> expect failed = 1')}`,
    )
    expect(take(key, fence('lab todo crash', '> status'))).toMatchObject({
      lab: null,
      refused: new Map([['crash', expect.stringMatching(/key\.md:13: .*mine/)]]),
    })
  })
})

describe('commands forbidden to students', () => {
  it.each([
    ['reset', 'a solution may not change the cluster, its settings or its seed'],
    ['at 1s reset nodes=3', '"reset" is not allowed'],
    ['every 1s set check-quorum=off', '"set" is not allowed'],
    ['set check-quorum=off', 'a solution may not change the settings'],
    ['mark', 'a solution may not reset the counters'],
    ['after 1s restart n1', 'it would continue after this block'],
    ['chaos start faults=kill', '"chaos start" is not allowed in this block: it would continue after this block'],
    ['load set rate=1/s', 'a solution may not change the rate of the load'],
    ['at 0s load start', 'it would continue after this block'],
    ['at 9s restart n1 &', 'restart & would continue after this block'],
    ['wait 10s &', 'wait & would continue after this block'],
    ['run smoke', 'it runs another lab'],
    ['save mine.md', 'it writes a file'],
    ['save ../../key.md force', 'it writes a file'],
    ['quit', 'a solution may not end the lab'],
    ['let first = n1', '$first is defined by the lab'],
    ['expect not linearizable', 'a solution may not expect a check to fail'],
    ['at 1s expect not nothing-lost', 'may not expect a check to fail'],
  ])('%s', (line, why) => {
    const { refused } = take(KEY, both(['> kill n1', `> ${line}`], ['> status']))
    expect([...refused.keys()]).toEqual(['crash'])
    expect(refused.get('crash')).toContain(`ada.md:3: ${line.replace(/ &$/, '')}: `)
    expect(refused.get('crash')).toContain(why)
  })

  it('a block rejected for reconfiguring the cluster does not affect the next block', () => {
    const key = KEY.replace('nodes: 1', 'nodes: 5')
    expect([...take(key, both(['> reset nodes=3'], ['> restart n5'])).refused.keys()]).toEqual(['crash'])
  })

  it('other commands are allowed: inspection, expect, let and concurrent commands', () => {
    const lines = [
      'let mine = n1',
      'expect healthy',
      'expect not failed = 1',
      'put a 1 &',
      'at 0s put a 2 &',
      'await all',
      'every 1s put a 3',
      'status',
      'chaos stop',
    ]
    const block = [...lines, 'recover', 'always leaders <= 1'].map((line) => `> ${line}`)
    expect(take(KEY, both(block, ['> status'])).refused.size).toBe(0)
  })

  it('a restricted command is allowed only in a block where the answer key uses it', () => {
    const key = KEY.replace('> kill n1', '> mark\n> at 0s reset\n> kill n1 &\n> load start\n> expect not linearizable')
    const lines = ['> mark', '> reset', '> restart n1 &', '> load start', '> expect not nothing-lost']
    expect(take(key, both(lines, ['> status'])).refused.size).toBe(0)
    expect([...take(key, both(['> status'], lines)).refused.keys()]).toEqual(['back'])
  })
})
