/** Tests the network commands on real datagrams: blocking, holding and impairing links, and the undo that each one reports. */
import { expect, test } from 'vitest'
import { sharedLab } from '../../../lab/real-lab.ts'

const shared = sharedLab()
const { say, must } = shared

test('a partition reports its sides and its undo, replaces the previous one, and can be healed', async () => {
  expect(await say('partition n1 | rest')).toBe('ok partition n1 | n2 n3; undo: heal')
  expect(await say('partition n2 | rest')).toBe('ok partition n2 | n1 n3; undo: heal')
  expect(shared.lab.run.faults()).toEqual(['partition n2 | n1 n3'])
  expect(await say('expect predicted = degraded')).toBe('ok')
  expect(await say('heal')).toBe('ok all links open')
  expect(shared.lab.run.faults()).toEqual([])
  for (const shape of ['halves', 'bridge']) expect(await say(`partition ${shape}`)).toMatch(/^ok partition .*; undo: heal$/)
  expect(await say('partition ring')).toBe('refused: the partition "ring" needs at least 4 nodes, but this cluster has 3')
  await must('heal')
})

test('omitting a node is an error with a suggestion; an omitted client reaches all sides, a listed one only its own', async () => {
  await expect(say('partition n1 | n2')).rejects.toThrow('Did you mean partition n1 | n2 | rest?')
  await must('expect leader != none', 'let lead = leader', 'put city Bergen as=c1 timeout=10s', 'put city Bergen as=c2 timeout=10s')
  await must('partition $lead c2 | rest')
  expect(await say('get city as=c1 timeout=10s')).toBe('Bergen')
  expect(await say('put city Turku as=c2 timeout=700ms')).toMatch(/^(fail|unknown) /)
  await must('heal', 'expect healthy within 20s')
})

test('a heal by chaos removes only its own cuts; a heal by the user removes all', async () => {
  await must('cut n1 | n2')
  await shared.lab.typeAs('chaos', 'isolate n3')
  expect(shared.lab.run.faults()).toEqual(['isolate n3', 'cut n1 | n2'])
  await shared.lab.typeAs('chaos', 'heal')
  expect(shared.lab.run.faults()).toEqual(['cut n1 | n2'])
  await must('heal')
  expect(shared.lab.run.faults()).toEqual([])
})

test('cuts accumulate, one-way or two-way; isolate cuts a node off from all others', async () => {
  expect(await say('cut n1 | n2')).toBe('ok cut n1 | n2; undo: heal')
  expect(await say('cut n3 -> n1')).toBe('ok cut n3 -> n1; undo: heal')
  expect(shared.lab.run.plan.describe()).toEqual(['cut n1 | n2', 'cut n3 -> n1'])
  expect(shared.lab.run.plan.isOpen('n1', 'n3')).toBe(true)
  await must('heal')
  expect(await say('isolate follower')).toMatch(/^ok isolated n\d; undo: heal$/)
  expect(await say('expect degraded within 10s')).toBe('ok')
  expect(await say('expect leaders = 1')).toBe('ok')
  await must('heal', 'expect healthy within 20s')
})

test('a held link delivers and counts its datagrams on release, not on heal', async () => {
  await must('expect leader != none', 'let lead = leader', 'let other = follower')
  expect(await say('hold $lead -> $other')).toMatch(/^ok holding n\d -> n\d; undo: release$/)
  await must('heal')
  expect(shared.lab.run.plan.describe()).toHaveLength(1)
  await must('expect metric(links-held) > 0')
  const released = /^ok delivered (\d+) held datagrams$/.exec(await say('release'))
  expect(Number(released?.[1])).toBeGreaterThan(0)
  await must('expect healthy within 20s')
})

test('heal lists the faults that it leaves in force', async () => {
  await must('cut n1 | n2', 'hold n1 -> n3', 'link n2 | n3 loss=1%')
  expect(await say('heal')).toBe('ok no link is cut, but these faults remain: hold n1 -> n3; link n2 | n3 loss=1%')
  await must('release', 'link clear')
  expect(await say('heal')).toBe('ok all links open')
})

test('release does not count datagrams dropped by a cut or a dead node as delivered', async () => {
  await must('expect leader != none', 'let lead = leader', 'let other = follower', 'let before = metric(links-held)')
  await must('hold $lead -> $other', 'expect metric(links-held) > $before', 'isolate $other')
  expect(await say('release')).toMatch(/^ok delivered 0 held datagrams; dropped [1-9]\d* \(cut\)$/)
  await must('heal', 'expect healthy within 20s')
})

test('link changes only the named impairments, zero or clear removes them, and the prediction becomes uncertain', async () => {
  expect(await say('link n1 | n2 delay=5ms loss=1%')).toBe('ok link fault on n1 | n2; undo: link clear')
  await must('link n1 | n2 loss=0%')
  expect(shared.lab.run.plan.rules('n1', 'n2')).toMatchObject({ delayMs: 5, loss: 0 })
  expect(shared.lab.run.health.predicted.uncertain).toBe(true)
  expect(await say('link clear')).toBe('ok all link faults cleared')
  expect(shared.lab.run.health.predicted.uncertain).toBe(false)
})

test('a cut and a link impairment count as faults; removing an impairment does not', async () => {
  await must('mark', 'link n1 | n2 loss=1%', 'link n1 | n2 loss=0%', 'cut n1 | n2', 'heal', 'link clear', 'release')
  expect(await say('expect faults = 2')).toBe('ok')
})

test('lost, duplicated and corrupted datagrams are counted in links and metrics', async () => {
  await must('link all | all loss=20% dup=20% corrupt=5%', 'expect metric(links-dropped-loss) > 0 within 10s')
  await must('expect metric(links-duplicated) > 0 within 10s', 'expect metric(dropped-crc) > 0 within 10s')
  const links = await say('links')
  expect(links).toMatch(/^n\d -> n\d .*loss \d+/m)
  const ends = [...links.matchAll(/^(\w\d+ -> \w\d+) /gm)].map(([, pair]) => pair)
  expect(ends).toEqual([...ends].sort())
  expect(links).toMatch(/^p0 -> n1 [\s\S]*\np0 is the lab: /m)
  await must('link clear')
  expect(await say('metrics')).toMatch(/^dropped-crc/m)
})

test('a network command with an empty set or an unknown endpoint is refused and changes nothing', async () => {
  expect(await say('cut asleep | n1')).toBe('refused: no node is asleep')
  expect(await say('partition n1 l9 | rest')).toMatch(/^refused: .*l9/)
  expect(shared.lab.run.faults()).toEqual([])
})
