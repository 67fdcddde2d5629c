/** The check `actions-recover`, with actions that a file in the node's folder makes fail. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { operatedService } from './operated-service.ts'

const CHECK = 'check actions-recover'
const AT_EACH_NODE = ['act n1 tidy', 'act n2 tidy', 'act n3 tidy']
const verdictOf = ({ verdicts }) => verdicts.find(({ name }) => name === 'actions-recover')?.verdict
const serviceWith = (script, keys = {}) => operatedService({ actions: { tidy: { run: ['sh', '-c', script], recovers: '1s', ...keys } } })
const UNLESS_STUCK = 'test ! -e stuck-{name} || { echo locked; false; }'

describe.runIf(process.platform === 'linux')('actions-recover', () => {
  test('finds one node at which a reliable action stays stuck', async () => {
    const { code, err, suite } = await serviceWith(UNLESS_STUCK).run([...Array(6).fill(AT_EACH_NODE).flat(), 'exec touch stuck-n2', CHECK])
    expect([code, verdictOf(suite)], err).toEqual([1, 'invalid'])
  })

  test('passes an action that succeeds only later, and only with one second node', { tags: 'deep' }, async () => {
    const script = 'test ! -e moved || { echo >> tries; test {name}{other.name} = n3n2 && test $(wc -l < tries) -gt 6; }'
    const { code, err, suite } = await serviceWith(script, { recovers: '1m' }).run(['act n1 tidy', 'exec touch moved', CHECK])
    expect([code, verdictOf(suite)], err).toEqual([0, 'valid'])
  })

  test('passes an action that needs a new write for each success', { tags: 'deep' }, async () => {
    const script = 'mkdir "size-$(wc -c < "{n1.dir}/log")"'
    const { code, err, suite } = await serviceWith(script, { recovers: '1m' }).run(['put a 1 timeout=30s', 'act n1 tidy', CHECK])
    expect([code, verdictOf(suite)], err).toEqual([0, 'valid'])
  })

  test('passes a stuck action that need not recover', { tags: 'deep' }, async () => {
    const { code, err } = await serviceWith('mkdir once', { recovers: false }).run(['act n1 tidy', CHECK])
    expect(code, err).toBe(0)
  })

  test('leaves out of a round the actions that succeed only once, also once at each node', { tags: 'deep', timeout: 900_000 }, async () => {
    const once = (folder) => ({ run: ['mkdir', folder], within: '5s' })
    const actions = { upgrade: once('{dir}/upgraded'), migrate: once('{n1.dir}/migrated'), tidy: ['true'] }
    const { dir, splitbrain } = operatedService({ actions })
    const { code, err, suite } = await splitbrain('chaos --mode ./service.yaml --seed 1 --rounds 1 --short-labs 0 --faults kill')
    expect([code, verdictOf(suite)], err).toEqual([0, 'valid'])
    expect(readFileSync(resolve(dir, suite.file), 'utf8')).toContain(`${CHECK} except=upgrade,migrate\n`)
    expect(suite.notes.filter((note) => note.code === 'one-time-action')).toHaveLength(2)
  })

  test('has no verdict during a fault', async () => {
    const { code, err, suite } = await serviceWith('true').run(['act n1 tidy', 'isolate n2', CHECK])
    expect([code, verdictOf(suite)], err).toEqual([4, 'unknown'])
  })

  test('has no verdict on an action that rarely succeeded', { tags: 'deep' }, async () => {
    const { code, err, suite } = await serviceWith('test {number} = 1000').run([
      ...Array(30).fill('act n1 tidy number=1\nfail exit'),
      'act n1 tidy number=1000',
      CHECK,
    ])
    expect([code, verdictOf(suite), suite.warnings], err).toEqual([4, 'unknown', undefined])
  })

  test('ends a round with a finding, whose report has the answer of the action', { tags: 'deep' }, async () => {
    const start = ['sh', '-c', 'mkdir "$2/started" || touch "$2/stuck"; exec node ./server.mjs "$0" "$1" "$2" "$3" none']
    const { dir, splitbrain } = operatedService({
      chaos: { clients: 2, length: '5s' },
      start: [...start, '{name}', '{real}:{port.client}', '{dir}', '{members}'],
      actions: { tidy: { run: ['sh', '-c', 'test ! -e "{dir}/stuck" || { echo locked; false; }'], recovers: '5s' } },
    })
    const { code, err, suite } = await splitbrain('chaos --mode ./service.yaml --seed 1 --rounds 1 --faults kill')
    const failed = suite.checks.filter(({ passed }) => !passed).map(({ name, kind }) => [name, kind])
    expect([code, failed], err).toEqual([1, [['actions-recover', 'tidy']]])
    expect(readFileSync(resolve(dir, suite.folder, 'bug-report.md'), 'utf8')).toContain('code 1: ‹locked›')
  })
})
