import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { linesOf } from '../../../src/chaos/minimise/printing/script-lines.ts'
import { recordedSteps } from '../../../src/chaos/minimise/recording/recorded-steps.ts'
import { withConnectedClients } from '../../../src/chaos/minimise/search/connected-clients.ts'
import { scriptsWithLaggingReplica } from '../../../src/chaos/minimise/search/lagging-replica.ts'
import { removableSteps } from '../../../src/chaos/minimise/search/reducing-edits.ts'
import { scriptsAsRecorded, scriptsWithoutFaults, withEarlyWrites } from '../../../src/chaos/minimise/search/starting-scripts.ts'
import { optionsFromSettings } from '../../../src/lab/run/options-from-settings.ts'
import { commandParts, printCommand } from '../../../src/language/command-parts.ts'
import { findMode } from '../../../src/modes/core-modes.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'

it('begins with the episode of the violation, and the join of a node that it names', () => {
  const cluster = optionsFromSettings(findMode('raft'), [])
  const answer = (command, status) => ({ type: 'answer', command, answer: { status } })
  const change = (type, command, id) => ({ type, command, sides: [[id]] })
  const events = [
    ...[answer('join n6', 'ok'), answer('leave n6', 'fail')],
    ...[change('fault', 'kill n1', 'n1'), change('undone', 'restart n1', 'n1')],
    ...[change('fault', 'sleep n6', 'n6'), change('undone', 'wake n6', 'n6')],
  ].map((event, at) => ({ ...event, author: 'chaos', time: at * 1e9, sinceNs: at * 1e9 }))
  const recording = { ...cluster, steps: recordedSteps(events, cluster.mode, () => 'n2'), requests: [], elections: [] }
  const [script] = scriptsAsRecorded(recording, { check: 'invariants', witness: [], noticedMs: 5_000 })
  const commands = linesOf(script, cluster).flatMap(({ text }) => (text.startsWith('wait') ? [] : text))
  expect(commands).toEqual(['join n6', 'sleep n6', 'wake asleep'])
})

it.each([
  [2_500, 2_900, ['load start']],
  [500, 2_900, undefined],
  [1_200, 1_400, undefined],
])('tries the load alone for a proof from %i to %i ms only if no fault was in force', (fromMs, toMs, commands) => {
  const cluster = optionsFromSettings(findMode('raft'), [])
  const events = [
    { type: 'answer', command: 'load start', answer: { status: 'ok' }, author: 'person' },
    { type: 'fault', command: 'kill n1', sides: [['n1']], author: 'chaos' },
    { type: 'undone', command: 'restart n1', sides: [['n1']], author: 'chaos' },
  ].map((event, at) => ({ ...event, time: at * 1e9, sinceNs: at * 1e9 }))
  const requests = [{ invokedNs: fromMs * 1e6, beginMs: fromMs }]
  const recording = { ...cluster, steps: recordedSteps(events, cluster.mode, () => 'n2'), requests, elections: [] }
  const witness = [fromMs, toMs].map((ms, at) => ({ type: at === 0 ? 'invoke' : 'ok', time: ms * 1e6 }))
  const [script] = scriptsWithoutFaults(recording, { check: 'linearizable', witness })
  expect(script && linesOf(script, cluster).map(({ text }) => text)).toEqual(commands)
})

it('keeps the last sync before a power cut', async () => {
  const sync = { type: 'answer', command: 'disk all sync', answer: { status: 'ok' } }
  const events = [sync, sync, { type: 'fault', command: 'powercut n1', sides: [['n1']] }, sync]
  const timed = events.map((event, at) => ({ ...event, author: 'person', time: at * 1e9, sinceNs: at * 1e9 }))
  const steps = recordedSteps(timed, await loadMode('etcd'), () => null)
  expect(removableSteps({ steps }).map(({ id }) => id)).toEqual([0, 2, 3])
})

it.each([
  [
    'partition n1 | n2 n3',
    'stale',
    [],
    ['put k1 v1', 'let other = follower', 'cut $other | rest', 'put k1 v2 via=leader', 'every', 'wait'],
  ],
  ['partition n1 | n2 n3', 'stale', [{ check: 'nothing-lost' }], undefined],
  ['partition n1 | n2 n3', 'lost', [], undefined],
  ['kill n1', 'stale', [], undefined],
])('reads from a replica that is cut off only if that fits "%s", the kind %s and %j', async (command, kind, violations, commands) => {
  const cluster = optionsFromSettings(await loadMode('etcd'), [])
  const steps = recordedSteps([{ type: 'fault', command, author: 'chaos', time: 0 }], cluster.mode, () => 'n2')
  const [script] = scriptsWithLaggingReplica({ ...cluster, steps, violations }, { check: 'linearizable', kind })
  expect(script && linesOf(script, cluster).map(({ text }) => text.replace(/^(every|wait) .*/, '$1'))).toEqual(commands)
})

it('a write that came long after its fault moves to its beginning, and the later steps keep their times', () => {
  const scriptOf = (...pauses) => ({
    tailMs: 0,
    steps: ['fault', 'request', 'request'].map((role, id) => ({ id, role, pauseMs: pauses[id] })),
  })
  expect(withEarlyWrites(scriptOf(0, 16_000, 18_000), new Set([1]))).toEqual([scriptOf(0, 500, 33_500)])
  expect(withEarlyWrites(scriptOf(0, 16_000, 10), new Set([1, 2]))).toEqual([{ ...scriptOf(0, 500, 10), tailMs: 15_500 }])
  expect(withEarlyWrites(scriptOf(0, 2_000, 18_000), new Set([1]))).toEqual([])
})

it.each([
  ['"{addresses}"', ['put k as=c1', 'get k as=c2', 'kill', 'put k as=c2', 'put k as=c1', 'put k as=c2']],
  ['plain', ['put k as=c1', 'kill', 'put k as=c2', 'put k as=c1', 'put k as=c2']],
])('a client with the argument %s connects before the first fault only if it chooses its nodes', async (argument, commands) => {
  const file = join(mkdtempSync(join(tmpdir(), 'service-')), 'store.yaml')
  writeFileSync(file, `ports: { client: 7001 }\nstart: [store]\nclient: [client, ${argument}]\n`)
  const put = (as) => ({ role: 'request', command: commandParts('put', { words: ['k'], options: { as } }) })
  const steps = [put('c1'), { role: 'fault', command: commandParts('kill') }, put('c2'), put('c1'), put('c2')]
  expect(withConnectedClients({ steps }, await loadMode(file)).steps.map(({ command }) => printCommand(command))).toEqual(commands)
})
