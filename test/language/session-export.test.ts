import { describe, expect, it } from 'vitest'
import { type SessionToSave, saveLab, type TranscriptEntry } from '../../src/language/lab-file/session-export.ts'
import { dynamo, raft } from './mode-syntax-fixtures.ts'

const context = { modes: [raft, dynamo] }

function session(...transcript: TranscriptEntry[]): SessionToSave {
  return { title: 'What I "typed"', mode: 'raft', nodes: 3, seed: '42', settings: [{ name: 'preset', value: 'fast' }], transcript }
}

function entry(
  text: string,
  startMs: number,
  endMs: number,
  status: 'ok' | 'fail' | 'unknown' | 'refused' = 'ok',
  answer: string[] = ['ok'],
): TranscriptEntry {
  return { text, startMs, endMs, printed: { answer: status === 'ok' ? { status, value: answer.join('\n') } : { status }, lines: answer } }
}

function saved(...transcript: TranscriptEntry[]): string[] {
  const result = saveLab(session(...transcript), context)
  if (!result.ok) throw new Error(result.why)
  const lines = result.text.split('\n')
  return lines.slice(lines.indexOf('```lab') + 1, lines.lastIndexOf('```'))
}

describe('save', () => {
  it.each([
    [1 / 20, 452, ['> wait 450ms']],
    [1 / 100, 23.2, ['> wait 23ms']],
    [1 / 20, 20, []],
    [0, 900, []],
  ])('at speed %d, saves a pause of %d ms as %j', (speed, ms, waits) => {
    expect(saved(entry('isolate n1', 0, 0), { ...entry('heal', ms, ms), speed })).toEqual(['> isolate n1', ...waits, '> heal'])
  })

  it('writes the seed in use and the settings', () => {
    const result = saveLab(session(entry('put x 1', 0, 10)), context)
    expect(result).toEqual({
      ok: true,
      text: '---\ntitle: "What I \\"typed\\""\nmode: raft\nnodes: 3\nseed: 42\npreset: fast\n---\n# What I "typed"\n\n```lab\n> put x 1\n```\n'
        .replace('---\n\n#', '---\n# ')
        .replace('#  ', '# '),
    })
  })

  it('keeps sets as typed, pauses over half a second, and the values of answers that were ok', () => {
    expect(
      saved(
        entry('put city "New York"  # first', 0, 20),
        entry('kill leader', 300, 310, 'ok', ['ok killed n1 (leader, term 2); undo: restart n1']),
        entry('get city', 3510, 3600, 'ok', ['New York']),
        entry('add n 2', 3700, 3720, 'ok', ['ok 2']),
        entry('append s *', 3800, 3820, 'ok', ['ok *']),
      ),
    ).toEqual([
      '> put city "New York"',
      '> kill leader',
      '> wait 3.2s',
      '> get city',
      'New York',
      '> add n 2',
      'ok 2',
      '> append s *',
      'ok \\*',
    ])
  })

  it('writes the status and the code of an answer that was not ok', () => {
    expect(
      saved(
        entry('put x 1 timeout=1s', 0, 1000, 'unknown', ['unknown timeout: no answer in 1s']),
        entry('wake n1', 1100, 1110, 'refused', ['refused: n1 is not asleep']),
      ),
    ).toEqual(['> put x 1 timeout=1s', 'unknown timeout', '> wake n1', 'refused: *'])
  })

  it('writes an overlapping command with &, and measures the pause from its start', () => {
    expect(saved(entry('put x 1', 0, 2500), entry('kill leader', 1000, 1010), entry('get x', 2600, 2610, 'ok', ['1']))).toEqual([
      '> put x 1 &',
      '> wait 1s',
      '> kill leader',
      '> wait 1.6s',
      '> get x',
      '1',
    ])
    expect(saved(entry('put x 1 &', 0, 10), entry('put y 1', 20, 30))).toEqual(['> put x 1 &', '> put y 1'])
  })

  it('a session longer than the default limit gets its own limit, and long idle pauses are shortened', () => {
    const withPause = (ms: number) => {
      const result = saveLab(session(entry('put x 1', 0, 10), entry('get x', 10 + ms, 20 + ms, 'ok', ['1'])), context)
      return result.ok ? [/^limit: .*$/m.exec(result.text)?.[0], /^> wait .*$/m.exec(result.text)?.[0]] : result.why
    }
    expect(withPause(30_000)).toEqual([undefined, '> wait 30s'])
    expect(withPause(125_000)).toEqual(['limit: 4m', '> wait 125s'])
    expect(withPause(90_000_000)).toEqual(['limit: 62m', '> wait 60m'])
  })

  it('a numeric variable from before the last reset is inlined, or reported where only a variable is allowed', () => {
    const measured = new Map([['c', 5]])
    const typedAfter = (...lines: string[]) => saveLab({ ...session(...lines.map((line, i) => entry(line, i, i))), measured }, context)
    const written = typedAfter('expect commit(leader) <= $c within 5s', 'at 1s expect term != $c', 'let c = term', 'expect term = $c')
    expect(written.ok && written.text).toContain(
      '> expect commit(leader) <= 5 within 5s\n> at 1s expect term != 5\n> let c = term\n> expect term = $c\n',
    )
    expect(typedAfter('let d = term', 'expect ratio($d, $c) > 1')).toEqual({
      ok: false,
      why: '$c was measured before the last reset, but only commands after that reset are saved, so the lab would use an undefined variable',
    })
  })

  it('omits help, save and empty lines', () => {
    expect(saved(entry('help', 0, 1), entry('', 12, 12), entry('mark', 20, 21), entry('save x.md', 30, 31))).toEqual(['> mark'])
  })

  it('keeps checks of other modes, and fails instead of dropping a line that it cannot parse', () => {
    const typed = session(entry('expect not sessions', 0, 10), entry('check sessions', 20, 30))
    const result = saveLab(typed, { ...context, checkers: [{ name: 'sessions', help: '' }] })
    expect(result.ok && result.text).toContain('> expect not sessions\n> check sessions\n')
    expect(saveLab(typed, context)).toEqual({
      ok: false,
      why: expect.stringMatching(/^an earlier command can no longer be parsed: expect not sessions: column 12: unknown subject sessions/),
    })
  })

  it('fails when there is nothing to save, or when the output would not parse', () => {
    expect(saveLab(session(), context)).toEqual({ ok: false, why: 'there is nothing to save yet' })
    expect(saveLab({ ...session(), mode: 'flurble' }, context)).toEqual({ ok: false, why: 'there is no mode flurble' })
    expect(saveLab(session(entry('kill n9', 0, 1)), context)).toEqual({
      ok: false,
      why: 'the saved lab would not be valid: saved:11: unknown node n9; the nodes are n1, n2, n3 (column 8)',
    })
  })
})
