/** Tests etcd mode on the real program, through the relay. */
import { expect, onTestFinished, test } from 'vitest'
import { openLabFor } from '../../../../../src/lab/open-lab.ts'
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
})
