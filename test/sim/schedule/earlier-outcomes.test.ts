/** Schedule files that earlier versions saved replay without a departure, though the wording of steps has changed. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { formatSteps, TEXT_WIDTH } from '../../../src/events/step-text.ts'
import { loadSchedule } from '../../../src/modes/load-schedule.ts'
import { isSameLine } from '../../../src/sim/schedule/earlier-outcomes.ts'
import { runRegressionTest } from '../../../src/sim/schedule/regression-test.ts'
import { folderWith } from '../../loader/protocol-files.ts'

/** Each schedule is named after the commit that saved it. Never edit or regenerate one. */
const FIXTURES = 'test/fixtures/earlier-schedules'
const read = (name: string): string => readFileSync(join(FIXTURES, name), 'utf8')

describe.each(['c37567ae', '0c814b8a'])('a schedule of %s', (commit) => {
  const replay = async (edit = (source: string) => source) => {
    const folder = folderWith({ 'protocol.mjs': edit(read('protocol.mjs')), 'a.schedule': read(`${commit}.schedule`) })
    return runRegressionTest(await loadSchedule(join(folder, 'a.schedule')))
  }

  it('fails as it did, and its steps are safe to print', async () => {
    const { violation, departure, skipped, steps } = await replay()
    expect({ rule: violation?.invariant, departure, skipped }).toEqual({ rule: 'assertion', departure: null, skipped: null })
    const lines = formatSteps(steps)
    expect(lines.join('')).not.toMatch(/\p{Cc}/u)
    expect(lines.filter((line) => line.length > TEXT_WIDTH || !line.startsWith(' '))).toEqual([])
  })

  it('finds its messages by their text when the protocol sends one more', async () => {
    const { run } = await replay((source) => source.replace('[bytes(', "[bytes('other'), bytes("))
    expect(run.choices.flatMap((choice) => ('nth' in choice && choice.type === 'copy' ? [choice.nth] : []))).toEqual([
      9, 8, 7, 6, 5, 4, 3, 2,
    ])
  })

  it.each([
    ['shared: false', 'shared: true', 0],
    ["bytes('hello')", "bytes('hallo')", 1],
  ])('departs when %s becomes %s', async (from, to, at) => {
    expect((await replay((source) => source.replace(from, to))).departure?.at).toBe(at)
  })
})

it.each([
  ['x: "(2 bytes 6f6b)"', 'x: "(2 bytes 6f6c: ol)"'],
  ['x: "a b=c"', 'x: "a c"'],
  ['f 1 "1"', 'f 1 n=1'],
  ['sends a {op: <c1.1 f 1 on=true>, text: "aaa… to n2', 'sends a {op: <c1.1 f 1 on=true>, text: "aaa… to n3'],
])('%s differs from %s', (saved, now) => expect(isSameLine(saved, now)).toBe(false))

it.each([
  ['sends refused {code: "gone", why: "n1 is no member"} to c1', 'sends refused {code: "gone", why: "n1 has left"} to c1', true],
  ['sends refused {code: "gone", why: "n1 has left"} to c1', 'sends refused {code: "busy", why: "n1 has left"} to c1', false],
  ['sends sync-refused {why: "map"} to n1', 'sends sync-refused {why: "busy"} to n1', false],
  ['get a ends: failed, timeout, no node in reach', 'get a ends: failed, timeout, this client cannot reach any node', true],
  ['get a ends: failed, timeout, no node in reach', 'get a ends: failed, busy, no node in reach', false],
  ['cas a 1 2 ends: failed, conflict, found 3', 'cas a 1 2 ends: failed, conflict, found 4', false],
])('a reason counts by its code and data, not by its sentence: %s and %s', (saved, now, isSame) => {
  expect(isSameLine(saved, now)).toBe(isSame)
})

it.each([
  ['sends read {key: "y", $call: "1.1"} to n1', 'sends read {key: "y"} (call 1.1) to n1', true],
  ['n2 receives read-reply {$replyTo: "1.1"} from n1', 'n2 receives read-reply (call 1.1) from n1', true],
  ['sends read {key: "yy… to n1', 'sends read {key: "yy… (call 1.1) to n1', true],
  ['sends read {key: "y", $ca… to n1', 'sends read {key: "y"} (call 1.1) to n1', true],
  ['sends read {key: "y", $call: "1.1"} to n1', 'sends read {key: "y"} (call 1.2) to n1', false],
  ['sends read {key: "y", $ca… to n1', 'sends read {key: "x"} (call 1.1) to n1', false],
  ['sends read {key: "y", $ca… to n1', 'sends read {key: "y"} (call 1.1) to n2', false],
])('compares the call in %s with %s', (saved, now, isSame) => expect(isSameLine(saved, now)).toBe(isSame))

it.each([
  ['get x ends: ok null', 'get x ends: none', true],
  ['sends reply <c1.1 ok null> to c1', 'sends reply <c1.1 ok> to c1', true],
  ['get x ends: ok null', 'get x ends: ok "1"', false],
  ['get x ends: ok "1"', 'get x ends: none', false],
])('compares the answer in %s with %s', (saved, now, isSame) => expect(isSameLine(saved, now)).toBe(isSame))
