/** Provokes each error of etcd's error table on the real program, and checks that a write that counts as `fail` had no effect. */

import { expect, onTestFinished, test } from 'vitest'
import { Gateway } from '../../../../src/drivers/servers/etcd/gateway.ts'
import type { Address } from '../../../../src/drivers/servers/types.ts'
import { classifyEtcdError } from '../../../../src/modes/etcd/error-table.ts'
import { PASSWORD, startDirectCluster, waitUntil } from '../../../drivers/servers/etcd/direct-cluster.ts'
import { describeWith } from '../../../needs.ts'

/** Posts to the gateway with headers that the lab's client never sends, and returns the reply. */
async function post({ host, port }: Address, path: string, body: object, headers = {}): Promise<Record<string, string>> {
  const response = await fetch(`http://${host}:${port}/v3/${path}`, { method: 'POST', body: JSON.stringify(body), headers })
  return (await response.json()) as Record<string, string>
}

async function logIn(address: Address): Promise<string> {
  return (await post(address, 'auth/authenticate', { name: 'root', password: PASSWORD })).token ?? ''
}

describeWith('etcd', 'the errors of a real etcd', () => {
  test('without a majority, an accepted write is unknown and a refused write has no effect', async () => {
    const { system, addressOf, pause, resume, kill, perform, byRole } = await startDirectCluster(['n1', 'n2', 'n3'])
    const [leader = '', ...followers] = await byRole()
    const address = addressOf(leader, 'client')
    const Authorization = await logIn(address)
    expect(await post(address, 'kv/put', { key: btoa('city'), value: btoa('Bergen') })).toMatchObject({
      message: 'etcdserver: user name is empty',
    })
    await perform(leader, 'put', 'city', 'Oslo')
    expect(await perform(leader, 'cas', 'city', ['Rome', 'Bergen'])).toMatchObject({ outcome: 'fail', code: 'conflict', was: 'Oslo' })
    expect(await perform(leader, 'put', 'city', 'x'.repeat(1_600_000))).toMatchObject({ outcome: 'fail', code: 'too-large' })

    await Promise.all(followers.map(pause))
    const accepted = perform(leader, 'put', 'late', 'yes')
    const { message = '' } = await post(address, 'kv/put', { key: btoa('late-too') }, { Authorization, 'Grpc-Timeout': '100m' })
    expect(message).toMatch(/context deadline exceeded|request timed out/)
    expect(classifyEtcdError(message)).toEqual({ outcome: 'info', code: 'timeout' })
    await waitUntil(async () => (await system.status(leader)).role === 'no-leader')
    expect(await perform(leader, 'put', 'city', 'Bergen')).toMatchObject({ outcome: 'fail', code: 'no-leader' })
    expect(await perform(leader, 'append', 'city', '!')).toMatchObject({ outcome: 'fail', code: 'no-leader' })
    expect(await perform(leader, 'get', 'city', null, 'serializable')).toEqual({ outcome: 'ok', value: 'Oslo' })
    expect(await accepted).toMatchObject({ outcome: 'info', code: 'timeout', why: expect.stringContaining('request timed out') })

    // With one follower awake, the next leader must have the old leader's whole log, so the writes that timed out are committed.
    const [follower = '', other = ''] = followers
    resume(follower)
    await waitUntil(async () => (await perform(leader, 'get', 'city')).outcome === 'ok')
    expect((await perform(leader, 'get', 'late')).value).toBe('yes')
    expect((await perform(leader, 'get', 'late-too')).value).toBe('')
    expect((await perform(leader, 'get', 'city')).value).toBe('Oslo')
    resume(other)

    const [next = '', survivor = ''] = await byRole()
    await kill(next)
    const interrupted = await perform(survivor, 'get', 'city')
    expect(interrupted).toMatchObject({ outcome: 'fail', code: 'leader-changed' })
    expect(classifyEtcdError(interrupted.why ?? '').outcome).toBe('info')
    await expect(perform(next, 'put', 'city', 'Bergen')).rejects.toMatchObject({ code: 'ECONNREFUSED' })
  }, 90_000)

  test('a write that is refused with "too many requests" has no effect', async ({ skip }) => {
    const { addressOf, start, kill, perform, byRole } = await startDirectCluster(['n1'])
    const address = addressOf('n1', 'client')
    const token = await logIn(address)
    const { version } = await post(address, 'maintenance/status', {}, { Authorization: token })
    expect(version).toMatch(/^\d+\./)
    if (!version?.startsWith('3.4.')) skip('only etcd 3.4 hashes a password while it applies the log')

    // etcd refuses writes when 5,000 committed entries wait to be applied. Hashing a password at the highest cost blocks them all.
    await kill('n1')
    start('n1', ['--bcrypt-cost=31'])
    await byRole()
    const status = () => post(address, 'maintenance/status', {})
    const before = Number((await status()).raftIndex)
    const blocker = await Gateway.open(address, AbortSignal.timeout(10_000))
    onTestFinished(() => blocker.close())
    blocker.call('auth/user/add', { name: 'slow', password: 'x' }, { token }).catch(() => {})
    await waitUntil(async () => Number((await status()).raftIndex) > before)
    const fillBacklog = async (): Promise<void> => {
      let message: string | undefined
      while (!message?.includes('too many requests'))
        ({ message } = await post(address, 'kv/put', { key: btoa('filler') }, { Authorization: token, 'Grpc-Timeout': '50m' }))
    }
    await Promise.all(Array.from({ length: 100 }, fillBacklog))
    expect(await perform('n1', 'put', 'city', 'Oslo')).toMatchObject({ outcome: 'fail', code: 'busy' })

    await kill('n1')
    start('n1')
    await byRole()
    // The new user has made the first token out of date, so this read also shows that the health probe renews it.
    expect(await perform('n1', 'get', 'city')).toEqual({ outcome: 'ok', value: null })
  }, 90_000)
})
