/** Tests Dynamo's inspection commands, on real node state machines where that matters and on a fake cluster otherwise. */
import { describe, expect, it } from 'vitest'
import { dynamoCommands } from '../../../../src/modes/dynamo/commands/command-specs.ts'
import { dynamoKeySubjects } from '../../../../src/modes/dynamo/view/cluster-summary.ts'
import { dynamoLiveChecks } from '../../../../src/modes/dynamo/view/live-convergence-checks.ts'
import { placementOf } from '../../../../src/modes/dynamo/view/ring-from-statuses.ts'
import type { ClusterInspector, ViewCommandResult } from '../../../../src/protocol/mode.ts'
import { portOf } from '../support/cluster-port.ts'
import { DynamoCluster } from '../support/dynamo-cluster.ts'
import { copyOf, FakeCluster } from '../support/fake-cluster.ts'

type Args = Readonly<Record<string, string | number | readonly string[]>>

function ask(port: ClusterInspector, name: string, args: Args = {}): Promise<ViewCommandResult> {
  const spec = dynamoCommands.find((command) => command.name === name)
  if (spec?.kind !== 'view') throw new Error(`no ${name}`)
  return spec.run(port, args)
}

/** Runs a command and returns its lines, asserting that each fits in 80 columns. */
async function lines(port: ClusterInspector, name: string, args: Args = {}): Promise<readonly string[]> {
  const answer = await ask(port, name, args)
  if (!answer.ok) throw new Error(answer.why)
  for (const line of answer.lines) expect(line.length, line).toBeLessThanOrEqual(80)
  return answer.lines
}

describe('ring', () => {
  it("shows the partitions and their owners, and each node's partition count, hints and down peers", async () => {
    const cluster = new FakeCluster(5)
    for (let i = 0; i < 300; i++) cluster.put(`key${i}`, copyOf('v'))
    cluster.node('n4').hints.n2 = 12
    cluster.node('n4').down = ['n2']
    cluster.node('n2').state = 'dead'
    const shown = await lines(cluster, 'ring')
    expect(shown[0]).toMatch(/^5 nodes, N = 3; 64 partitions, assigned to nodes \(strategy 3\); all on map [0-9a-f]{4}$/)
    expect(
      shown
        .slice(2, 6)
        .join(' ')
        .match(/n[1-5]/g),
    ).toHaveLength(64)
    const row = (id: string): string => shown.find((line) => line.startsWith(`${id} `)) ?? ''
    expect(row('n4')).toMatch(/ 12 {2}[0-9a-f]{4} {2}n2 down$/)
    expect(row('n2')).toMatch(/ - .*dead$/)
    const keeps = ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => Number(row(id).split(/ +/)[2]))
    expect(keeps.reduce((sum, count) => sum + count, 0)).toBe(3 * 64)
    expect(shown.at(-1)).toMatch(/^fullest node: 1\.\d\d times the mean load \(efficiency 0\.\d\d\); map size: 64 tokens$/)
  })

  it.each(['1', '2', '3'])('fits 80 columns with 3 and with 101 nodes (strategy %s)', async (strategy) => {
    for (const count of [3, 101]) {
      const cluster = new FakeCluster(count, { strategy, partitions: '128', tokens: '2' })
      cluster.node('n2').down = ['n1', 'n3']
      cluster.node('n3').down = ['n1', 'n2']
      expect((await lines(cluster, 'ring')).length).toBeGreaterThan(count)
    }
  })

  it('reports nodes with a different map, non-members, and transfers in progress', async () => {
    const cluster = new FakeCluster(5)
    cluster.node('n1').history += ' +n6.1.n1 -n5.2.n1'
    cluster.node('n1').outgoing = 7
    Object.assign(cluster.node('n3'), { incoming: 2, uncounted: 1 })
    const shown = await lines(cluster, 'ring')
    expect(shown[0]).toMatch(/^5 nodes/)
    expect(shown.slice(0, 2).join(' ')).toMatch(/2 +different +membership +maps, +shown +merged$/)
    expect(shown.find((line) => line.startsWith('n5 '))).toMatch(/not in the ring/)
    expect(shown.slice(-4)).toEqual([
      expect.stringMatching(/^n2 n3 n4 n5: map [0-9a-f]{4}, members n1 n2 n3 n4 n5$/),
      'n1 keeps 7 copies until their new replicas confirm them',
      'n3 waits for 2 partitions',
      'n3 does not count in reads of 1 partition until then',
    ])
  })

  it('is refused when all nodes are dead', async () => {
    const cluster = new FakeCluster(2)
    for (const node of cluster.all) node.state = 'dead'
    for (const name of ['ring', 'hints']) expect(await ask(cluster, name)).toMatchObject({ ok: false, code: null })
    expect(await ask(cluster, 'ring', { K: 'city' })).toMatchObject({ ok: false, code: null })
    expect(await ask(cluster, 'keyfor', { S: ['n1'] })).toMatchObject({ ok: false, code: null })
  })
})

describe('ring K, on real nodes', () => {
  it("shows replicas, fallback nodes, each node's siblings and hints, and nodes that are down", async () => {
    const cluster = new DynamoCluster()
    const port = portOf(cluster)
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    const after = cluster.ring().preferenceListOf(cluster.ring().partitionOf(key)).slice(3)
    cluster.put('n1', key, 'eggs')
    cluster.wait(500)
    cluster.kill('n2')
    cluster.put('n1', key, 'milk')
    cluster.eventually('n2 is seen to be down', () => cluster.live().every((id) => cluster.status(id).down.includes('n2')))
    cluster.put('n1', key, 'tea')
    cluster.wait(200)
    const shown = await lines(port, 'ring', { K: key })
    expect(shown[0]).toMatch(new RegExp(`^${key} lies at [0-9a-f]{12}, \\d+\\.\\d % around the ring, in partition p\\d+$`))
    expect(shown[1]).toBe(`replicas n1 n2 n3; next in line ${after.join(' ')}; ${after[0]} is the fallback for n2`)
    expect(shown.filter((line) => /\(n1,[123]\) .* (eggs|milk|tea)$/.test(line))).toHaveLength(9)
    expect(shown).toContainEqual(expect.stringMatching(/^n2 +replica 2 +dead$/))
    expect(shown).toContainEqual(expect.stringMatching(new RegExp(`^${after[0]} +for n2 +no copy$`)))
    expect(shown).toContainEqual(expect.stringMatching(/^ +its hint .*(eggs|milk|tea)$/))
    expect(placementOf(port, key)).toMatchObject({ homes: ['n1', 'n2', 'n3'], fallbacks: [after[0]] })
    expect(await lines(port, 'hints')).toContainEqual(
      expect.stringMatching(new RegExp(`^${after[0]} +n2 +1 +${after[0]} thinks n2 is down$`)),
    )
    const subject = (name: string) => dynamoKeySubjects.find((one) => one.name === name)?.read(port, key)
    expect(await subject('siblings')).toBe(3)
    expect(await subject('copies')).toBe(2)
  })

  it('prints no control characters from keys and values', async () => {
    const cluster = new FakeCluster(3)
    const key = `\u001b[2J${'長'.repeat(60)}`
    cluster.put(key, copyOf(`\u0007${'值'.repeat(90)}`))
    for (const line of await lines(cluster, 'ring', { K: key })) expect(line).not.toMatch(/\p{Cc}/u)
  })
})

describe('keyfor', () => {
  it('returns a key with the given replicas, in the given order if possible', async () => {
    const cluster = new FakeCluster(5, { partitions: '256' })
    const { ring } = cluster.node('n1')
    for (const wanted of [['n4'], ['n3', 'n1'], ['n1', 'n2', 'n3'], ['n5', 'n4', 'n3', 'n2', 'n1']]) {
      const [key = ''] = await lines(cluster, 'keyfor', { S: wanted })
      const found = ring.preferenceListOf(ring.partitionOf(key)).slice(0, wanted.length)
      expect([...found].sort()).toEqual([...wanted].sort())
      if (wanted.length < 4) expect(found).toEqual(wanted)
    }
  })

  it('reports when no key has the replicas in this order, and refuses impossible requests', async () => {
    const cluster = new FakeCluster(5, { partitions: '5' })
    const { ring } = cluster.node('n1')
    const homes = ring.replicasOf(0)
    const orders = [0, 1, 2, 3, 4].map((p) => ring.replicasOf(p).join())
    const turned = [...homes].reverse()
    expect(orders).not.toContain(turned.join())
    const shown = await lines(cluster, 'keyfor', { S: turned })
    expect(shown[1]).toMatch(/\(no key has them in the order asked\)/)
    const refused = async (wanted: readonly string[]) => (await ask(cluster, 'keyfor', { S: wanted })) as { readonly why: string }
    expect((await refused(['n1', 'n9'])).why).toBe('n9 is not in the ring, whose members are n1 n2 n3 n4 n5')
    expect((await refused(['n1', 'n1'])).why).toBe('name each node only once')
    const never = [
      ['n1', 'n2'],
      ['n1', 'n3'],
      ['n1', 'n4'],
      ['n1', 'n5'],
      ['n2', 'n3'],
      ['n2', 'n4'],
      ['n2', 'n5'],
      ['n3', 'n4'],
    ].find((pair) => ![0, 1, 2, 3, 4].some((p) => [...ring.preferenceListOf(p).slice(0, 2)].sort().join() === pair.join()))
    expect((await refused(never ?? [])).why).toMatch(/^none of the 5 partitions has n\d n\d first in its preference list$/)
  })
})

describe('merkle', () => {
  it('finds the keys on which two nodes differ, comparing only tens of hashes', async () => {
    const cluster = new FakeCluster(3, { partitions: '4' })
    for (let i = 0; i < 300; i++) cluster.put(`key${i}`, copyOf('v'))
    expect(await lines(cluster, 'merkle', { A: ['n1'], B: ['n2'] })).toEqual([
      'n1 and n2 share 4 key ranges: 4 equal, 0 different',
      '4 tree hashes compared, for 300 keys',
    ])
    cluster.node('n2').copies.delete('key7')
    cluster.node('n1').copies.set('key8', copyOf('w'))
    const shown = await lines(cluster, 'merkle', { A: ['n1'], B: ['n2'] })
    expect(shown[0]).toMatch(/^n1 and n2 share 4 key ranges: [23] equal, [12] different$/)
    const listed = shown.join(' ')
    expect(listed).toMatch(/key7/)
    expect(listed).toMatch(/key8/)
    const [, hashes] = /^([\d,]+) tree hashes and \d+ key hash(?:es)? compared/.exec(shown.at(-1) ?? '') ?? []
    expect(Number(hashes)).toBeLessThan(100)
  })

  it('refuses invalid node pairs, and fails when a node does not answer', async () => {
    const cluster = new FakeCluster(3)
    expect(await ask(cluster, 'merkle', { A: ['n1'], B: ['n1'] })).toMatchObject({ ok: false, code: null })
    expect(await ask(cluster, 'merkle', { A: ['n1', 'n2'], B: ['n3'] })).toMatchObject({ ok: false, code: null })
    cluster.node('n2').history += ' +n4.1.n2'
    expect(await ask(cluster, 'merkle', { A: ['n1'], B: ['n2'] })).toMatchObject({
      ok: false,
      why: 'n1 and n2 have different membership maps: wait until they agree',
    })
    cluster.node('n3').state = 'asleep'
    expect(await ask(cluster, 'merkle', { A: ['n1'], B: ['n3'] })).toEqual({ ok: false, code: 'timeout', why: 'n3 does not answer' })
  })
})

describe('repairs', () => {
  const quiet = { 'anti-entropy': 'off', 'read-repair': 'off' }

  it('shows how and when each copy was repaired, for one key and for all, as does the subject healed(K)', async () => {
    const cluster = new DynamoCluster({ settings: quiet })
    const port = portOf(cluster)
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    const healed = () => dynamoKeySubjects.find((one) => one.name === 'healed')?.read(port, key)
    expect(await lines(port, 'repairs')).toEqual(['no repairs since the nodes started'])
    cluster.put('n1', key, 'one')
    cluster.wait(500)
    expect(await lines(port, 'repairs', { K: key })).toEqual([`no repair of key ${key} is recorded`])
    expect(await healed()).toBeNull()
    cluster.kill('n2')
    cluster.eventually('n1 notices', () => {
      cluster.put('n1', key, 'two')
      return cluster.status('n1').down.includes('n2')
    })
    cluster.put('n1', key, 'three')
    cluster.wait(500)
    cluster.restart('n2')
    cluster.eventually('the hint is delivered', () => cluster.status('n2').repairs.hint !== undefined)
    cluster.wait(3_000)
    expect(await healed()).toBe('hint')
    expect(await lines(port, 'repairs', { K: key })).toEqual([
      expect.stringMatching(/^node {2}got .* by +when$/),
      expect.stringMatching(/^n2 +a hinted handoff +[34] s ago$/),
      '1 repair',
    ])
    const all = await lines(port, 'repairs')
    expect(all).toContainEqual(expect.stringMatching(/^n2 +1 +0 +0 +0$/))
    expect(all).toContain('1 copy repaired since the nodes started; the newest:')
    expect(all.at(-1)).toMatch(new RegExp(`^[34] s ago +n2 +a hinted handoff +${key}$`))
  })

  it('lists each repair mechanism once, and the newest repair first', async () => {
    const cluster = new DynamoCluster({ settings: { ...quiet, 'hinted-handoff': 'off' } })
    const port = portOf(cluster)
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    for (const [cause, node] of [
      ['read-repair', 'n2'],
      ['merkle', 'n3'],
    ] as const) {
      cluster.kill(node)
      cluster.put('n1', key, cause)
      cluster.wait(500)
      cluster.restart(node)
      cluster.wait(500)
      if (cause === 'merkle') cluster.set('anti-entropy', 'on')
      else {
        cluster.set('read-repair', 'async')
        cluster.get('n1', key, { r: 3 })
      }
      cluster.eventually(`${node} is healed`, () => cluster.status(node).repairs[cause] !== undefined)
      cluster.set('read-repair', 'off')
    }
    expect(await dynamoKeySubjects.find((one) => one.name === 'healed')?.read(port, key)).toBe('read-repair,merkle')
    const shown = await lines(port, 'repairs', { K: key })
    expect(shown.slice(1, 3)).toEqual([expect.stringMatching(/^n3 .*compared trees/), expect.stringMatching(/^n2 .*stale/)])
  })
})

describe('strategies', () => {
  it("reproduces the paper's Figure 8, and shows what a join would move on the current ring", async () => {
    const shown = await lines(new FakeCluster(5), 'strategies')
    expect(shown).toContain("all 30 within 0.03 of the paper's figure")
    expect(shown.filter((line) => /^ *[\d,]+( +0\.\d\d){6}$/.test(line))).toHaveLength(10)
    const rows = [1, 2, 3].map(
      (strategy) =>
        shown
          .at(strategy - 5)
          ?.split(/ +/)
          .map(Number) ?? [],
    )
    // Strategy 1 has one partition per token (5 nodes with T = 16 make 80); the other strategies keep Q = 64 partitions.
    expect(rows.map(([, , parts, tokens]) => [parts, tokens])).toEqual([
      [80, 80],
      [64, 80],
      [64, 64],
    ])
    const anew = shown.slice(-4, -1).map((line) => Number(line.split(/ +/).at(-1)))
    expect(anew[0]).toBeGreaterThanOrEqual(17)
    expect(anew.slice(1)).toEqual([0, 0])
    for (const line of shown.slice(-4, -1)) expect(Number(/([\d.]+) %/.exec(line)?.[1])).toBeGreaterThan(8)
  })
})

describe('live checks on real nodes', () => {
  const look = (name: string, cluster: DynamoCluster) =>
    dynamoLiveChecks.find((one) => one.name === name)?.liveness?.(portOf(cluster), async () => [])

  it('a healthy cluster converges and every key is on its replicas', async () => {
    const cluster = new DynamoCluster()
    for (let i = 0; i < 30; i++) cluster.put('n1', `key${i}`, `v${i}`)
    cluster.wait(2_000)
    expect(await look('converged', cluster)).toEqual({ holds: true, why: '30 keys: all replicas on 5 nodes are equal' })
    expect(await look('placement', cluster)).toEqual({ holds: true, why: '30 keys, each on its replicas and nowhere else' })
  })

  it('bug same-node-replicas: placement detects the missing copy', async () => {
    const cluster = new DynamoCluster({ bug: 'same-node-replicas' })
    for (let i = 0; i < 30; i++) cluster.put('n1', `key${i}`, `v${i}`)
    cluster.wait(5_000)
    expect(await look('placement', cluster)).toMatchObject({
      holds: false,
      why: expect.stringMatching(/^key key\d+ is not on its replicas? n\d/),
    })
  })
})
