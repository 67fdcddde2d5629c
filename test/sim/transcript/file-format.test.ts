/** Tests the transcript file format as users' editors save it, and the error messages for invalid transcripts. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { MODE_NAMES } from '../../../src/modes/mode-table.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { runTranscriptCommand } from '../../../src/sim/cli/transcript-command.ts'
import { readTranscript, writeTranscript } from '../../../src/sim/transcript/file-format.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-transcript-'))
afterAll(() => rmSync(folder, { recursive: true }))

async function played(text: string): Promise<{ readonly code: number; readonly lines: readonly string[] }> {
  const file = join(folder, 'one.txt')
  writeFileSync(file, text)
  const lines: string[] = []
  const code = await runTranscriptCommand(file, loadSimulatedMode, (line) => lines.push(line))
  return { code, lines: lines.map((line) => line.replaceAll(file, 'one.txt')) }
}

describe('transcript file format', () => {
  test('round-trips through read and write for any content', () => {
    const random = seededRandom('transcripts')
    const parts = ['# a remark', '', 'wait 1ms', 'log\n----\nn1  1.1 noop', 'status\n----', '# two\n# lines']
    for (let round = 0; round < 300; round++) {
      const text = writeTranscript(readTranscript(Array.from({ length: random.between(1, 8) }, () => random.pick(parts)).join('\n\n')))
      expect(writeTranscript(readTranscript(text))).toBe(text)
    }
  })

  test('parses the same with CRLF line endings and a BOM', () => {
    const text = '# a remark\n\ncluster nodes=3\n----\nrow\n'
    expect(readTranscript(`\uFEFF${text.replaceAll('\n', '\r\n')}`)).toEqual(readTranscript(text))
  })
})

describe('the command', () => {
  const good = 'cluster nodes=1\nwait 300ms\n----\nn1 asked for votes in term 1\nn1 became leader, term 1\n'

  test('prints the transcript and exits 0 when the file matches', async () => {
    expect(await played(good)).toEqual({ code: 0, lines: [good.trimEnd()] })
  })

  test('shows a message that is too large for one datagram', async () => {
    const { lines } = await played(`cluster nodes=3\nelect n1\nwait 100ms\nmessages on\nput big ${'x'.repeat(20_000)}\n`)
    expect(lines.join('\n')).toMatch(/^n1 > n2 {2}append .*entries=1$/m)
  })

  test('reports the first mismatching row', async () => {
    const { code, lines } = await played(good.replace('became leader', 'becomes king'))
    expect(code).toBe(1)
    expect(lines.at(-1)).toBe('\none.txt:1 does not match the run: expected "n1 becomes king, term 1", got "n1 became leader, term 1"')
  })

  test.each([
    ['wait 3\n', 'one.txt: line 1: a transcript begins with "cluster", not with "wait"'],
    ['cluster nodes=3\ndance n1\n', 'one.txt: line 2: there is no command dance'],
    ['cluster nodes=3\n\nkill n7\n', 'one.txt: line 3: there is no server n7'],
    ['cluster nodes=many\n', 'one.txt: line 1: nodes=many: the cluster of a transcript must have 1 to 9 servers'],
    ['cluster mode=paxos\n', `one.txt: line 1: unknown mode paxos; available: ${MODE_NAMES.join(', ')}`],
    ['cluster speed=9\n', 'one.txt: line 1: raft has no setting speed'],
    ['cluster heartbeat=soon\n', /^one.txt: line 1: heartbeat/],
  ])('reports the error in %j', async (text, why) => {
    expect(await played(text)).toEqual({ code: 2, lines: [typeof why === 'string' ? why : expect.stringMatching(why)] })
  })
})
