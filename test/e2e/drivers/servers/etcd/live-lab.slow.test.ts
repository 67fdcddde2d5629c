/** Tests etcd mode on the real program, through the relay. */
import { expect, onTestFinished, test } from 'vitest'
import { openLabFor } from '../../../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../../../lab/real-lab.ts'
import { describeWith } from '../../../../needs.ts'

describeWith('etcd', 'etcd mode', () => {
  test('the operations work, and a serializable read at an isolated member is stale', async () => {
    const lab = await openLabFor({ mode: 'etcd', seed: 7, baseDir: freshFolder(), patience: 4 })
    onTestFinished(() => lab.close())
    await must(lab, 'expect healthy within 10s', 'let lone = follower', 'let lead = leader', 'cas city none Oslo via=$lone')
    expect(await say(lab, 'cas city none Rome')).toBe('fail conflict: the value was Oslo')
    expect(await say(lab, 'add n 1.5')).toBe('ok 1.5')
    expect(await say(lab, 'add city 1')).toMatch(/^fail not-a-number/)
    await must(lab, 'del n', 'partition $lone c1 | rest c2')
    expect(await say(lab, 'append city ö as=c2 via=$lead')).toBe('ok Osloö')
    expect(await say(lab, 'get n as=c2 via=$lead')).toBe('none')
    expect(await say(lab, 'get city as=c1 reads=serializable')).toBe('Oslo')
    await must(lab, 'heal', 'expect not linearizable')
  })

  test('only the final check asks a watch for its last changes, and so finds a gap among them', async () => {
    const lab = await openLabFor({ mode: 'etcd', seed: 7, baseDir: freshFolder(), patience: 4 })
    onTestFinished(() => lab.close())
    await must(lab, 'expect healthy within 10s', 'let first = follower', 'watch app/ as=c1 via=$first', 'put app/a 1 as=c2')
    expect((await lab.check('watches')).verdict).toBe('unknown')
    expect((await lab.finalCheck('watches')).verdict).toBe('valid')
    await must(lab, 'watch app/ as=c1 via=$first for=1ms', 'set watch-resume=now', 'kill $first')
    await must(lab, 'put app/b 2 as=c2 via=leader', 'watch app/ as=c1 via=leader for=1ms')
    await must(lab, 'put app/c 3 as=c2 via=leader')
    expect((await lab.check('watches')).verdict).toBe('valid')
    expect(await lab.finalCheck('watches')).toMatchObject({ verdict: 'invalid', kind: 'not resumable' })
  })
})
