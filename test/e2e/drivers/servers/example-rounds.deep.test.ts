/** Runs the example service files of RabbitMQ and ZooKeeper through a fault that outlasts their timeouts. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'
import { compiledZooKeeper } from './example-folders.ts'

const LONG = { timeout: 900_000 }

async function outcomeOf(args, dir, input = '') {
  const { code, out, err } = await runBuilt([...args.split(' '), '--json', '-', '--patience', '3'], input, dir)
  expect(out, err).not.toBe('')
  const [{ checks, exercised }] = JSON.parse(out).suites
  return { code, err, coverage: exercised.chaos, violated: checks.flatMap(({ name, verdict }) => (verdict === 'invalid' ? name : [])) }
}

const ROUND = 'chaos --rounds 1 --seed 1 --faults partition --length 3s'
const labOf = (front, commands) => `---\n${front.join('\n')}\n---\n~~~lab\n> ${commands.join('\n> ')}\n~~~\n`

describeWith('rabbitmq', 'RabbitMQ', () => {
  const LONG_PARTITION = [
    'load start clients=6 keys=1 rate=20/s mix=push:4,take:1',
    'expect acked >= 50 within 60s',
    'chaos start faults=auto kinds=partition hold=10m',
    'expect faults >= 1 within 30s',
    'wait 30s',
    'chaos stop',
    'expect recovered within 60s',
    'load stop',
    'expect healthy within 60s',
  ]
  const FRONT = [`mode: ${join(ROOT, 'examples/rabbitmq/rabbitmq.yaml')}`, 'ticktime: 4', 'limit: 5m']
  const play = (...front) => outcomeOf('run -', freshFolder(), labOf([...FRONT, ...front], LONG_PARTITION))

  test('loses confirmed messages of a mirrored queue', LONG, async () => {
    const { code, err, violated } = await play('queue: mirrored', 'partitions: autoheal')
    expect([code, violated], err).toEqual([1, expect.arrayContaining(['at-least-once'])])
  })

  test('keeps those of a quorum queue', LONG, async () => {
    const { code, err } = await play('queue: quorum')
    expect(code, err).toBe(0)
  })
})

describeWith('zookeeper', 'ZooKeeper', () => {
  test('replaces its leader in a long partition, and stays linearizable', LONG, async () => {
    const { code, err, coverage } = await outcomeOf(`${ROUND} --mode ./zookeeper.yaml`, await compiledZooKeeper())
    expect([code, coverage.failovers >= 1], err).toEqual([0, true])
  })

  test('has stale plain reads, which keep the session guarantees', LONG, async () => {
    const dir = await compiledZooKeeper()
    const file = join(dir, 'zookeeper.yaml')
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^check: .*/m, 'check: [sessions, linearizable]'))
    const [write, read] = ['as=c1 via=leader timeout=30s', 'as=c2 via=$behind timeout=30s']
    const commands = ['let behind = follower', `put k a ${write}`, `get k ${read}\na`, 'link leader -> $behind delay=3s']
    const lab = labOf(['mode: ./zookeeper.yaml', 'reads: plain'], [...commands, `put k b ${write}`, `get k ${read}\na`])
    const { code, err, violated } = await outcomeOf('run -', dir, lab)
    expect([code, violated], err).toEqual([1, ['linearizable']])
  })
})
