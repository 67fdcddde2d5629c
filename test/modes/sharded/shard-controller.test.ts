/** Tests the controller and client rules that matter only when a message is late or a controller is replaced. */
import { describe, expect, test } from 'vitest'
import { ShardClient } from '../../../src/modes/sharded/client.ts'
import type { GroupCommandSender, GroupCommandStep } from '../../../src/modes/sharded/controller/group-command-sender.ts'
import { ShardMapRecovery } from '../../../src/modes/sharded/controller/map-recovery.ts'
import {
  EMPTY_CONTROLLER_STATE,
  parseControllerState,
  type ShardControllerState,
  serializeControllerState,
} from '../../../src/modes/sharded/controller/persistent-state.ts'
import { addDirectoryKeys, mergeDirectoryEntries } from '../../../src/modes/sharded/shard-map/directory-placement.ts'
import { initialShardMap, type ShardMap } from '../../../src/modes/sharded/shard-map/shard-map.ts'
import { situations } from '../../../src/modes/sharded/situations.ts'
import { nodeIds } from '../../../src/protocol/endpoint-ids.ts'
import type { Input, Message, Output } from '../../../src/protocol/machine.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { observeSituations } from '../../../src/protocol/situations.ts'
import { LoneController } from './isolated-controller.ts'

const RANGES = initialShardMap('range', ['g1', 'g2'])
const ROWS = addDirectoryKeys(initialShardMap('directory', ['g1', 'g2']), ['city'], 'directory')
const MOVE = { type: 'change', request: 'c1.a.1', attempt: 1, version: 1, f: 'move', key: 'p0', value: 'g2' }
const SPLIT = { ...MOVE, request: 'c1.a.2', f: 'split', key: 'p2', value: 'ch' }

function controllerWith(map: ShardMap, kept: Partial<ShardControllerState> = {}): LoneController {
  return new LoneController(map === ROWS ? 'directory' : 'range', serializeControllerState({ ...EMPTY_CONTROLLER_STATE, map, ...kept }))
}

describe('the controller', () => {
  test.each([
    [MOVE, SPLIT],
    [SPLIT, MOVE],
    [MOVE, { ...MOVE, request: 'c1.a.2', key: 'p1' }],
  ])('runs one change at a time (%#)', (first, second) => {
    const lone = controllerWith(RANGES)
    expect(lone.answer(first)).toMatchObject([{ state: 'waiting' }])
    const { kept } = lone
    expect(lone.answer(second)).toMatchObject([{ state: 'waiting', why: 'this change must wait until other shards have moved' }])
    expect(lone.kept).toBe(kept)
  })

  test('starts a change only at the map version it names, so a late duplicate request does nothing', () => {
    const lone = controllerWith({ ...RANGES, version: 2 })
    expect(lone.answer(MOVE)).toMatchObject([{ state: 'ask-again', version: 2 }])
    expect(parseControllerState(lone.kept).moves).toEqual([])
  })

  test('persists request ids, and does not repeat a completed request', () => {
    const first = controllerWith(RANGES, { begun: ['c2.a.1'] })
    first.answer(MOVE)
    const { begun } = parseControllerState(first.kept)
    expect(begun).toEqual(['c2.a.1', MOVE.request])
    const successor = controllerWith(RANGES, { begun })
    expect(successor.answer(MOVE)).toMatchObject([{ state: 'done' }])
    expect(parseControllerState(successor.kept).moves).toEqual([])
  })

  test('does not publish a shard that its group has not opened', () => {
    const wantsMap = { type: 'map-wanted', version: 0 }
    const wantsRow = { type: 'row-wanted', request: 'c1.a.1', key: 'city', f: 'put' }
    const told = (kept: Partial<ShardControllerState>) => [
      controllerWith(RANGES, kept).answer(wantsMap),
      controllerWith(ROWS, kept).answer(wantsRow),
    ]
    expect(told({})).toMatchObject([[{ type: 'shard-map' }], [{ type: 'shard-map' }]])
    expect(told({ fresh: ['p0'] })).toEqual([[], []])
  })

  test('does not move a shard that its group has not opened, since the group would report it gone', () => {
    const beginsMove = (fresh: readonly string[]): boolean => {
      const seen: unknown[] = []
      observeSituations(
        (situation) => seen.push(situation),
        () => controllerWith(ROWS, { fresh, moves: [['p0', 'g2']] }),
      )
      return seen.includes(situations.moveBegun)
    }
    expect([beginsMove([]), beginsMove(['p0'])]).toEqual([true, false])
  })

  test.each<[string, Partial<ShardControllerState>]>([
    ['opening', { fresh: ['p0'] }],
    ['move', { moves: [['p0', 'g2']] }],
    ['split', { reshape: { f: 'part-split', id: 'p2', next: 'p26', to: 'ch' } }],
  ])('resends the commands of an unfinished %s when re-elected', (_, kept) => {
    const lone = controllerWith(RANGES, kept)
    const { ordered } = lone
    lone.controller.activate(lone.kept, false)
    lone.controller.decide()
    expect([ordered, lone.ordered]).toEqual([1, 2])
  })
})

test('a recovery that issues a new claim ignores replies to its earlier claim', () => {
  const steps: GroupCommandStep[] = []
  const orders = { submit: (step: GroupCommandStep) => steps.push(step) } as unknown as GroupCommandSender
  const terms = { placement: 'range', allGroups: ['g1', 'g2'], replicas: 3 } as const
  const recovery = new ShardMapRecovery({
    commandSender: orders,
    layout: terms,
    initialGroups: terms.allGroups,
    by: 'a',
    done: () => undefined,
  })
  steps[0]?.onDone(JSON.stringify({ newest: 1_000_007 }))
  steps[1]?.onDone(JSON.stringify({ open: [], frozen: [], coming: [] }))
  expect(steps.map(({ command: order }) => order.version)).toEqual([1_000_000, 1_000_000, 2_000_000, 2_000_000])
  expect(recovery.waitsFor).toEqual(['g1', 'g2'])
})

describe('a client', () => {
  function clientWith(placement: string) {
    const client = new ShardClient({ id: 'c1', nodes: nodeIds(6), settings: { placement }, random: seededRandom(1) })
    const step = (input: Input): Output => client.step({ nowUs: 0, wallMs: 0, inputs: [input] })
    step({ kind: 'start', log: [], bulk: [], lostDisk: false, incarnation: 1 })
    return { client, step, hear: (message: Message) => step({ kind: 'message', from: 'v0', message }) }
  }

  test('keeps its map and directory rows when older versions arrive late', () => {
    const { client, hear } = clientWith('range')
    for (const version of [3, 2]) hear({ type: 'shard-map', map: { ...RANGES, version } } as Message)
    expect(client.inspect({ what: 'status' })).toMatchObject({ version: 3 })
    const moved = { ...ROWS, version: 2, parts: ROWS.parts.map((row) => ({ ...row, group: 'g2' })) }
    expect([mergeDirectoryEntries(ROWS, moved), mergeDirectoryEntries(moved, ROWS)]).toEqual([moved, moved])
  })

  test('does not mistake the reply to an earlier read for the reply to the next', () => {
    const { step, hear } = clientWith('directory')
    const get = (id: number): Message => {
      const { send } = step({
        kind: 'control',
        control: { type: 'invoke', operation: { id, f: 'get', key: 'city', value: null, timeoutUs: 1e6 } },
      })
      return { ...send[0]?.message, type: 'no-row' }
    }
    const first = get(1)
    expect(hear(first).results).toMatchObject([{ id: 1, outcome: 'ok', value: null }])
    const second = get(2)
    expect(hear(first).results).toEqual([])
    expect(hear(second).results).toMatchObject([{ id: 2 }])
  })
})
