/** Starts each service file of `examples/`, writes and reads through it, and runs each of its actions once. */
import { basename, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { ROOT } from '../../built-cli-runner.ts'
import { compiledZooKeeper, exampleServices, runExampleLab } from './example-folders.ts'

/** The program that each service file needs. One that is not listed is never skipped. */
const PROGRAMS = {
  'etcd.yaml': 'etcd',
  'galera.yaml': 'galera',
  'mongodb.yaml': 'mongodb',
  'nats-kv.yaml': 'nats',
  'nats.yaml': 'nats',
  'nomad.yaml': 'nomad',
  'rabbitmq.yaml': 'rabbitmq',
  'redis-cluster.yaml': 'redis',
  'redis8.yaml': 'redis8',
  'valkey.yaml': 'valkey',
  'vault.yaml': 'vault',
  'zookeeper.yaml': 'zookeeper',
}

function writeAndRead({ check }) {
  if (check === 'at-least-once') return ['push jobs Oslo timeout=30s', 'take jobs timeout=30s\n*Oslo*']
  // The comma separates the elements of a set.
  const write = check === 'set' ? 'append city Oslo,' : 'put city Oslo'
  return [`${write} via=n1 timeout=30s`, 'get city via=n1 timeout=30s\n*Oslo*']
}

function operatorCommands({ actions = {}, leave }) {
  // An action may cause an election, during which the next one would fail.
  const acts = Object.keys(actions).flatMap((name) => [`act n1 ${name} other=n2 number=1 key=city`, 'expect healthy within 60s for 2s'])
  return leave === undefined ? acts : [...acts, 'leave n3', 'join n3']
}

const EXAMPLES = exampleServices()

test('the search finds each service file that is listed', () => {
  expect(EXAMPLES.map(({ path }) => basename(path))).toEqual(expect.arrayContaining(Object.keys(PROGRAMS)))
})

for (const { path, service } of EXAMPLES) {
  const program = PROGRAMS[basename(path)]
  const declare = () =>
    test('serves a write and a read, and each action succeeds', { timeout: 900_000 }, async () => {
      const file = program === 'zookeeper' ? join(await compiledZooKeeper(), basename(path)) : join(ROOT, path)
      const commands = [...writeAndRead(service), ...operatorCommands(service), 'expect healthy within 60s']
      const lab = `---\nmode: ${file}\nlimit: 5m\n---\n~~~lab\n> ${commands.join('\n> ')}\n~~~\n`
      const { code, err } = await runExampleLab(program, '-', lab)
      expect(code, err).toBe(0)
    })
  if (program === undefined) describe.runIf(process.platform === 'linux')(path, declare)
  else describeWith(program, path, declare)
}
