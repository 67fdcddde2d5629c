/** The option `for=`, on the simulated computer. The faults in force are read from the report of `status`. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import type { Lab } from '../../../src/api-types.ts'
import { freshFolder } from '../built-cli-runner.ts'

let lab: Lab

beforeAll(async () => {
  const { openLab } = await import(new URL('../../../dist/api.js', import.meta.url).href)
  // These tests are about when a fault ends. They send nothing that it could strike, and leave no data to check.
  lab = await openLab({ nodes: 3, simulated: true, strict: false, checks: 'none', baseDir: freshFolder() })
})
beforeEach(() => type('reset', 'put a 1'))
afterAll(() => lab.close())

async function type(...lines: readonly string[]): Promise<void> {
  for (const line of lines) expect((await lab.do(line)).status, line).toBe('ok')
}

async function faults(): Promise<readonly string[]> {
  const listed = /^faults +(.*(?:\n .*)*)/m.exec(String((await lab.do('status')).value))?.[1] ?? 'none'
  return listed === 'none' ? [] : listed.split('\n').map((line) => line.trim())
}

async function timers(): Promise<readonly string[]> {
  return String((await lab.do('status')).value).match(/(?<=^timer +)\S.*/gm) ?? []
}

test('status counts down to the end of each fault that is still in force', async () => {
  await type('kill n1 for=30s', 'cut n2 -> n1 for=20s')
  expect(await timers()).toEqual(['cut n2 -> n1 ends in 20 s', 'kill n1 ends in 30 s'])
  await type('wait 5s', 'heal')
  expect(await timers()).toEqual(['kill n1 ends in 25 s'])
  await type('restart n1', 'kill n1')
  expect(await timers()).toEqual([])
})

test.each([
  'kill n1',
  'sleep n1',
  'powercut n1 torn',
  'partition n1 | rest',
  'partition halves',
  'isolate n1',
  'cut n1 -> n2',
  'hold n1 | n2',
  'link n1 | n2 loss=50%',
  'clock n1 +5s',
  'clock n1 drift=1%',
  'disk n1 slow=5ms',
  'disk n1 full',
  'disk n1 fail',
])('"%s" ends after its time', async (fault) => {
  await type(`${fault} for=2s`, 'put b 2 timeout=10s', 'wait 100ms')
  expect(await faults()).not.toEqual([])
  await type('wait 3s')
  expect(await faults()).toEqual([])
})

test.each([
  [['isolate n1 for=1s', 'cut n2 | n3'], ['cut n2 | n3']],
  [['isolate n1', 'isolate n1 for=1s'], ['isolate n1']],
  [['isolate n1 for=1s', 'heal', 'isolate n1'], ['isolate n1']],
  [['isolate n1 for=1s', 'undo', 'isolate n1'], ['isolate n1']],
  [['isolate n1 for=1s', 'recover', 'isolate n1'], ['isolate n1']],
  [['isolate n1 for=1s', 'reset', 'isolate n1'], ['isolate n1']],
  [['isolate n1', 'link n1 | n2 delay=5ms for=1s', 'heal'], []],
  [['partition n1 | rest for=1s', 'partition n2 | rest'], ['partition n2 | n1 n3']],
  [['partition n1 | rest for=1s', 'partition n2 | rest for=2s'], []],
  [['partition n1 | rest', 'link n1 | n2 loss=1% for=2s', 'heal', 'join n4', 'cut n1 | n4'], ['cut n1 | n4']],
  [['link n1 | n2 delay=5ms', 'link n1 | n2 delay=9ms loss=1% for=1s'], ['link n1 | n2 delay=5ms']],
  [['kill n1 for=1s', 'restart n1', 'kill n1'], ['n1 dead']],
  [['sleep n1 for=1s', 'kill n1'], ['n1 dead']],
  [['clock n1 +5s for=1s', 'clock n1 +9s for=2s'], []],
  [['clock n1 +5s for=1s', 'clock n1 ok', 'clock n1 +5s'], ['n1 clock +5000 ms']],
  [['clock n1 +5s for=1s', 'clock n1 drift=1%'], ['n1 clock drift 1.00 %']],
  [['disk n1 full for=1s', 'kill n1'], ['n1 dead']],
  [['disk n1 full for=1s', 'disk n1 fail for=2s', 'put b 2 timeout=10s'], []],
  [['isolate n1', 'isolate n1', 'undo'], []],
])('after %j, only %j remains', async (lines, remaining) => {
  await type(...lines, 'wait 3s')
  expect(await faults()).toEqual(remaining)
})

test.each(['load', 'chaos'])('%s stops after its time, but a later one goes on', async (name) => {
  await type(`${name} start for=1s`, 'wait 3s', `${name} start for=1s`, `${name} stop`, `${name} start`, 'wait 2s', `${name} stop`)
})

test.each(['clock n1 ok', 'disk n1 flip', 'link clear', 'link n1 | n2 loss=0%', 'wipe n1', 'load stop'])(
  '"%s" takes no time limit',
  async (line) => {
    await expect(lab.do(`${line} for=1s`)).rejects.toMatchObject({ code: 'usage' })
  },
)
