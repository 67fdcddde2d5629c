import { describe, expect, it } from 'vitest'
import { helpFor } from '../../src/language/help-text.ts'
import { parseLab } from '../../src/language/lab-file/lab-file-parser.ts'
import type { LanguageContext } from '../../src/language/parse-context.ts'
import { complete } from '../../src/language/tab-completion.ts'
import type { Mode } from '../../src/protocol/mode.ts'
import { five, parsed, refused } from './mode-syntax-fixtures.ts'

/** A mode under the name of an on-demand mode, with nodes from n0, a service, refused faults, and operations that depend on a setting. */
const foreign: Mode = {
  name: 'maelstrom',
  settings: [{ name: 'workload', kind: 'choice', choices: ['put', 'get'], defaultValue: 'put', live: false, help: 'the operation' }],
  presets: {},
  bugs: [],
  operations: [],
  subjects: [],
  checks: [],
  forSettings: ({ workload = '' }) => ({ ...foreign, operations: [workload] }),
  topology: { nodeIds: (count) => Array.from({ length: count }, (_, i) => `n${i}`), services: ['lin-kv'] },
  faults: { refused: { clock: 'no clock hook', powercut: 'no disk hook', corrupt: 'no checksums', loss: 'a stream' } },
}
const context: LanguageContext = { ...five, mode: foreign, nodes: ['n0', 'n1', 'n2', 'n3'] }

function completions(line: string, within = context): readonly string[] {
  return complete(line, line.length, within, { nodes: within.nodes ?? [], keys: [], clients: [] }).candidates
}

function labProblems(frontMatter: string, ...lines: string[]): string[] {
  const text = `---\n${frontMatter}\n---\n\`\`\`lab\n${lines.map((line) => `> ${line}\n`).join('')}\`\`\`\n`
  const result = parseLab(text, 'a.md', { modes: [five.mode], protocolAt: () => foreign })
  return result.ok ? [] : result.problems.map(({ message }) => message)
}

describe('n0 and services', () => {
  it.each(['kill n0', 'kill 0', 'isolate lin-kv n0', 'cut n0 -> lin-kv', 'partition n0 lin-kv | rest', 'link all | lin-kv delay=5ms'])(
    'parses %s',
    (line) => expect(parsed(line, context).text).toBe(line),
  )

  it.each([
    ['kill lin-kv', 'lin-kv is a service of the lab and has no process; to cut it off, type: isolate lin-kv'],
    ['kill n4', 'unknown node n4; the nodes are n0 … n3'],
    ['cut n0 | lin-vk', 'Did you mean cut n0 | lin-kv?'],
    ['partition n0 lin-kv | rest lin-kv', 'lin-kv is in two groups'],
    ['partition n0 lin-kv | n1', 'n2, n3 are in no group'],
  ])('refuses %s', (line, message) => expect(refused(line, context)).toContain(message))

  it('does not know n0 or a service in Raft mode', () => {
    expect(refused('kill n0')).toBe('column 6: unknown node or set "n0"')
    expect(refused('isolate lin-kv')).toBe('column 9: unknown node or set "lin-kv"')
  })

  it('completes a service only in network commands', () => {
    expect(['cut n0 | lin', 'isolate lin', 'kill lin'].map((line) => completions(line))).toEqual([['lin-kv'], ['lin-kv'], []])
  })
})

describe('refused faults', () => {
  it.each([
    ['clock n0 +5s', 'clock does not work in maelstrom mode: no clock hook'],
    ['after 1s powercut n0', 'powercut does not work in maelstrom mode: no disk hook'],
    ['link n0 | n1 corrupt=1%', 'corrupt does not work in maelstrom mode: no checksums'],
    ['chaos start faults=kill,clock', 'clock does not work in maelstrom mode: no clock hook'],
  ])('refuses %s with the reason', (line, message) => expect(refused(line, context)).toContain(message))

  it('leaves them out of the default faults of chaos', () => {
    expect(parsed('chaos start', context)).toMatchObject({ change: { faults: ['kill', 'sleep', 'cut', 'one-way', 'delay'] } })
  })

  it('does not offer them in help or completion', () => {
    const help = ['faults', 'link', 'chaos'].map((topic) => JSON.stringify(helpFor(topic, context)))
    const offered = [...help, ...['', 'link n0 | n1 ', 'chaos start faults='].flatMap((line) => completions(line))].join(' ')
    expect(offered).not.toMatch(/clock|powercut|corrupt|loss\b/)
    expect(offered).toContain('reorder=')
  })
})

describe('modes that are loaded on demand', () => {
  it('knows their names before they are loaded', () => {
    expect(completions('reset mode=mae', five)).toEqual(['maelstrom'])
    expect(refused('reset mode=malestrom')).toContain('Did you mean reset mode=maelstrom?')
    expect(parsed('reset mode=maelstrom workload=get')).toMatchObject({ mode: 'maelstrom', settings: [{ name: 'workload', value: 'get' }] })
  })

  it('parses a lab with the commands and nodes that its settings select, also after a reset', () => {
    expect(labProblems('mode: maelstrom\nworkload: get', 'get x', 'kill n0', 'reset workload=put nodes=6', 'put x 1', 'kill n5')).toEqual(
      [],
    )
    expect(labProblems('mode: raft', 'reset mode=maelstrom workload=get', 'get x', 'reset', 'get x', 'kill n0')).toEqual([])
    expect(labProblems('mode: maelstrom\nworkload: get', 'put x 1', 'kill n5')).toEqual([
      expect.stringContaining('"put" needs another mode (raft)'),
      expect.stringContaining('unknown node n5'),
    ])
  })

  it('refuses them in a lab that may run no code of the user', () => {
    const result = parseLab('---\nmode: maelstrom\n---\n', 'a.md', { modes: [five.mode] })
    expect(result).toMatchObject({ ok: false, problems: [{ message: 'the mode maelstrom works only with splitbrain run' }] })
  })
})
