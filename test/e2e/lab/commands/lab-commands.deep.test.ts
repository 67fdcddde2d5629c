/** Tests these lab commands on a real cluster: clock, disk, chaos, load, recover, reset, let, mark, set, save, run, and the views. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { parseLine } from '../../../../src/language/parser/command-parser.ts'
import { runLabs } from '../../../../src/runner/run-labs.ts'
import { freshFolder, must, openSmall, say as sayTo, sharedLab } from '../../../lab/real-lab.ts'
import { block, labText } from '../../../runner/run-labs-fixture.ts'
import { until } from '../../../wait.ts'

describe('on three nodes', () => {
  const shared = sharedLab()
  const { say, must, events } = shared

  test('clock and disk faults are listed, make the prediction uncertain and are undone by the suggested commands', async () => {
    expect(await say('clock n1 +60s')).toBe('ok changed the clock of n1; undo: clock n1 ok')
    expect(await say('clock n1 drift=1%')).toBe('ok changed the clock of n1; undo: clock n1 ok')
    expect(await say('disk n2 slow=5ms')).toBe('ok disk of n2: slow; undo: disk n2 ok')
    expect(shared.lab.run.faults()).toEqual(['n1 clock +60000 ms', 'n1 clock drift 1.00 %', 'n2 disk slow 5 ms'])
    expect(shared.lab.run.health.predicted.uncertain).toBe(true)
    expect(await say('clock last ok')).toBe('ok the clocks of n2 are correct again')
    expect(await say('clock n1 ok')).toBe('ok the clocks of n1 are correct again')
    expect(await say('disk n2 ok')).toBe('ok the disks of n2 work normally again')
    expect(shared.lab.run.faults()).toEqual([])
  })

  test('disk ok does not claim to repair a flipped bit', async () => {
    await must('join n4', 'disk n4 flip')
    expect(await say('disk n4 ok')).toMatch(/the log of n4 still has a flipped bit\. Only "wipe n4" removes it$/)
    await must('wipe n4')
    expect(await say('disk n4 ok')).toBe('ok the disks of n4 work normally again')
    await must('leave n4')
  })

  test('a full disk halts its node with a reason; recover brings it back', async () => {
    await must('let victim = follower')
    expect(await say('disk $victim full')).toMatch(/^ok disk of n\d: full; undo: disk n\d ok, then restart n\d$/)
    await must('put city Bergen timeout=10s', 'expect failed = 1 within 10s')
    expect(events.find(({ type }) => type === 'exit')?.text).toMatch(/^n\d halted: /)
    expect(await say('recover')).toMatch(/^ok restarted n\d, repaired the disks of n\d; healthy$/)
    expect(await say('recover')).toBe('ok nothing is broken')
    await must('expect healthy')
  })

  test('recover undoes every kind of fault at once and reports the actions it took', async () => {
    await must('kill n1', 'sleep n2', 'cut n1 | n3', 'hold n3 -> n2', 'link all | all loss=1%', 'clock n3 +1s', 'disk n3 slow=1ms')
    expect(shared.lab.run.faults()).toHaveLength(7)
    expect(await say('recover')).toBe(
      'ok restarted n1, woke n2, healed the network, corrected the clocks of n3, repaired the disks of n3; healthy',
    )
    expect(shared.lab.run.faults()).toEqual([])
    await must('every 60s kill follower', 'chaos start faults=loss every=60s')
    expect(await say('recover')).toBe('ok stopped repeating, stopped chaos; healthy')
    expect(await say('every stop')).toBe('ok stopped 0')
  })

  test('recover cancels faults scheduled with after, but no other scheduled command', async () => {
    await must('after 60s kill all', 'after 60s chaos start', 'after 300ms put later 1')
    expect(await say('recover')).toBe('ok cancelled 2 scheduled faults; healthy')
    expect(await say('recover')).toBe('ok nothing is broken')
    await until('the write came', async () => (await say('get later')) === '1')
  })

  test('ops shows no result for failed or unknown operations', async () => {
    await must('put number 5', 'cas number 5 6')
    expect(await say('cas number 5 77')).toMatch(/^fail conflict/)
    expect(await say('ops')).toMatch(/"77"\] +fail +- /)
  })

  test('chaos keeps a majority and logs each fault as its own, and chaos stop undoes active faults', async () => {
    events.length = 0
    shared.lab.session.beginBlock(shared.lab.run.clock.nowNs(), 0)
    expect(await say('chaos start faults=kill,sleep,cut,loss every=50ms hold=300ms')).toBe(
      'ok a fault every 0.05 s, each for 0.3 s; undo: chaos stop',
    )
    expect(await say('chaos start')).toMatch(/^refused: chaos is already running/)
    await until('it made four faults', () => {
      const down = shared.lab.run.views().filter((view) => view.state !== 'live').length
      expect(down).toBeLessThanOrEqual(1)
      return events.filter(({ type, text }) => type === 'fault' && text?.startsWith('chaos: ') === true).length >= 4
    })
    expect(await say('chaos stop')).toMatch(/^ok \d+ faults? injected and undone$/)
    expect(shared.lab.run.faults()).toEqual([])
    expect(await say('chaos stop')).toBe('refused: chaos is not running')
    expect(await say('expect not used kill')).toBe('ok')
    await must('expect faults >= 4', 'expect healthy within 20s')
  })

  test('a load runs in the background, is recorded in the history and prints a summary on stop', async () => {
    await must('mark')
    expect(await say('load start clients=2 keys=3 rate=200/s')).toBe('ok 2 clients on 3 keys; undo: load stop')
    expect(await say('load start')).toMatch(/^refused: a load is already running/)
    await must('partition n1 l1 | n2 n3 l2', 'heal', 'expect acked(l1) > 5 within 20s', 'expect acked > 10 within 20s')
    expect(await say('load stop')).toMatch(/^ok \d+ ok, \d+ fail, \d+ unknown(?:, \d+ conflicts?)?; p50 .*\d ms, p99 .*\d ms(?:;|$)/)
    expect(await say('load stop')).toBe('refused: no load is running')
    expect(await say('expect linearizable')).toBe('ok')
    expect(await say('load start clients=1 rate=50/s')).toMatch(/^ok/)
    await must('load stop')
  })

  test('let binds nodes and facts, and rejects expressions without a single value', async () => {
    expect(await say('let pair = n1, n2')).toBe('ok $pair is n1 n2')
    expect(await say('let c = commit(leader)')).toMatch(/^ok \$c is \d+$/)
    expect(await say('let c = commit(all)')).toMatch(/^refused: "let" stores exactly one value/)
    expect(await say('kill $c')).toMatch(/^refused: \$c is \d+, not a node$/)
    await must('kill n1')
    expect(await say('let copy = local(city, n1)')).toBe('refused: local(city, n1) cannot be determined: n1 is dead')
    await must('recover')
  })

  test('a live setting takes effect at once and also applies to restarted nodes', async () => {
    await must('set election=5s-5s heartbeat=60ms', 'restart followers', 'mark', 'kill leader')
    expect(await say('expect leader = none for 1s')).toBe('ok')
    await must('set election=150ms-300ms', 'restart dead', 'expect healthy within 20s')
    await expect(say('set sessions=7')).rejects.toMatchObject({ code: 'usage' })
  })

  test('views such as status, nodes and log show the cluster state', async () => {
    await must('put city Oslo timeout=10s', 'kill n3')
    expect(await say('status')).toMatch(/^observed .*\npredicted degraded.*\nleader .*\nfailed {4}1 of 3\nfaults {4}n3 dead$/)
    expect(await say('nodes')).toMatch(/^node +state .*role/)
    expect(await say('log leader')).toMatch(/put +city +Oslo/)
    expect(await say('log n3')).toBe('n3 does not answer')
    expect(await say('peek city')).toMatch(/^n1 Oslo\nn2 Oslo\nn3 is dead$/)
    expect(await say('peek nothing n1')).toBe('n1 none')
    await say('put note "one\\ntwo"')
    await expect.poll(() => say('peek note n1'), { timeout: 10_000 }).toBe('n1 "one\\ntwo"')
    expect(await say('ops')).toMatch(/^\d+ operations: \d+ ok, \d+ fail, \d+ info\nclient +f +key/)
    expect(await say('events')).toMatch(/^\+\d+\.\d{3}s /)
    expect(await say('metrics')).toMatch(/^datagrams-in +\d+ +\d+/m)
    expect(await say('links')).toMatch(/^all links open\nlink/)
    expect(await say('stderr n1')).toBe('n1: nothing')
    expect(await say('check')).toMatch(/^nothing-lost: valid[\s\S]*\nlinearizable: valid/)
    await must('restart n3')
  })

  test('reset starts a fresh cluster with the same seed and settings, applies overrides, clears history and names', async () => {
    await must('let old = leader', 'set heartbeat=40ms')
    const { seed } = shared.lab.run.options
    const { folder } = shared.lab
    expect(await say('reset nodes=4')).toBe(`ok 4 fresh nodes, seed ${seed}`)
    expect(shared.lab.run.options.settings).toMatchObject({ heartbeat: '40ms', preset: 'fast' })
    expect(shared.lab.folder).not.toBe(folder)
    await expect(say('kill $old')).rejects.toThrow('old')
    const forgotten = { ...shared.lab.language, variables: ['old'] }
    const read = parseLine('expect leader != $old', forgotten)
    expect(read.ok && (await shared.lab.execute(read.command)), 'a lab file was read before the reset').toMatchObject({
      status: 'refused',
      text: 'there is no variable $old',
    })
    expect(await say('get city timeout=10s')).toBe('none')
    expect(await say('expect acked = 1')).toBe('ok')
    expect(await say('expect messages > 0')).toBe('ok')
    expect(await say('reset bug=double-vote bug-on=n4 nodes=3')).toBe(
      'refused: the setting "bug-on" includes n4, but the cluster has only the nodes n1 to n3',
    )
    expect(await say('reset preset=paper nodes=1')).toMatch(/^ok 1 fresh nodes/)
    const saved = join(freshFolder(), 'again.md')
    await must('put x 1 timeout=10s', `save ${saved}`)
    expect(readFileSync(saved, 'utf8').match(/^preset: .*$/gm), 'the last word alone').toEqual(['preset: paper'])
    expect(shared.lab.run.options.settings).toMatchObject({ 'pre-vote': 'off', heartbeat: '40ms' })
  })
})

test('ten typed commands are saved as a lab that passes repeatedly', async () => {
  const folder = freshFolder()
  const file = join(folder, 'mine.md')
  const lab = await openSmall({ seed: 11, baseDir: folder })
  await must(lab, 'expect healthy within 20s', 'put city Oslo timeout=10s', 'add visits 1', 'let f = follower', 'kill $f', 'get city')
  await must(lab, 'expect failed = 1', 'restart last', 'expect healthy within 20s', 'cas city Oslo Bergen timeout=10s')
  expect(await sayTo(lab, `save ${file}`)).toBe(`ok wrote ${file}; splitbrain run ${file} plays it again`)
  expect(await sayTo(lab, `save ${file}`)).toMatch(/^refused: .* already exists. To overwrite it, type: save .* force$/)
  await must(lab, `save ${file} force`)
  expect(await sayTo(lab, 'save /nowhere/at/all.md')).toBe('fail file: cannot write /nowhere/at/all.md: ENOENT (no such file or directory)')
  expect(readFileSync(file, 'utf8')).toContain('seed: 11')
  expect(await sayTo(lab, `run ${file}`)).toBe(`ok ${file} passed`)
  writeFileSync(join(folder, 'wrong.md'), readFileSync(file, 'utf8').replace(/^Oslo$/m, 'Turku'))
  expect(await sayTo(lab, `run ${join(folder, 'wrong.md')}`)).toMatch(/^fail lab: .*wrong\.md: get city: expected Turku, got Oslo/)
  await expect(lab.do(`run ${join(folder, 'none.md')}`)).rejects.toMatchObject({ code: 'usage' })
  await lab.close()
  const request = { paths: [file], stdin: null, tags: [], jobs: 1, untilFail: false, bail: false, patience: 2, seed: null, update: false }
  const result = await runLabs({ ...request, repeat: 2, baseDir: folder }, () => {}, new AbortController().signal)
  expect(result.suites.map((suite) => suite.cases.map(({ status, why }) => why ?? status))).toEqual([['passed'], ['passed']])
  expect(existsSync(join(folder, '.splitbrain', 'latest', 'result.json'))).toBe(true)
})

test('run FILE fails when an always rule is violated, even if every answer was right', async () => {
  const folder = freshFolder()
  const file = join(folder, 'broken.md')
  writeFileSync(file, labText(block('Every answer is right', ['> put x 1 timeout=10s', '> always leader = none']), 'checks: none'))
  const lab = await openSmall({ nodes: 1, baseDir: folder })
  expect(await sayTo(lab, `run ${file}`)).toMatch(/^fail lab: .*broken\.md: always leader = none is invalid/)
  await lab.close()
})
