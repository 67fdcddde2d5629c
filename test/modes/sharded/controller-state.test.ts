/** Tests the shard controller's persistent state: a successor must read back exactly what its predecessor stored. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  EMPTY_CONTROLLER_STATE,
  keySuccessor,
  parseControllerState,
  type ShardControllerState,
  serializeControllerState,
} from '../../../src/modes/sharded/controller/persistent-state.ts'
import { PLACEMENTS } from '../../../src/modes/sharded/shard-map/placement.ts'
import { initialShardMap } from '../../../src/modes/sharded/shard-map/shard-map.ts'
import { quickOr } from '../../quick-tier.ts'
import { LoneController } from './isolated-controller.ts'

const id = fc.nat(14).map((n) => `p${n}`)
const group = fc.constantFrom('g1', 'g2', 'g3')

test('any controller state round-trips through serialization', async () => {
  const place = fc.string({ unit: fc.constantFrom('a', '0', '\0', '"', 'ë'), maxLength: 3 })
  const range = fc.record({ id, group, from: place, to: fc.option(place) })
  const row = range.map((part) => ({ ...part, to: keySuccessor(part.from) }))
  const kept: fc.Arbitrary<ShardControllerState> = fc.record({
    map: fc.record({ version: fc.nat(), groups: fc.array(group), parts: fc.array(fc.oneof(range, row)) }),
    fresh: fc.array(id),
    moves: fc.array(fc.tuple(id, group)),
    reshape: fc.option(fc.record({ f: fc.constantFrom('part-split', 'part-merge'), id, next: id, to: fc.option(place) })),
    begun: fc.array(fc.string()),
  })
  await fc.assert(
    fc.property(kept, (state) => {
      expect(parseControllerState(serializeControllerState(state))).toEqual(state)
    }),
    { numRuns: 200 },
  )
})

test('a controller restored from stored state answers later requests like the original', async () => {
  const request = fc.nat(5).map((n) => `c1.a.${n}`)
  const order = fc.oneof(
    fc.record({ f: fc.constant('move'), key: id, value: group }),
    fc.record({ f: fc.constantFrom('grow', 'drain'), key: group }),
    fc.record({ f: fc.constant('split'), key: fc.constant('p2'), value: fc.constant('ch') }),
    fc.record({ f: fc.constant('merge'), key: fc.constant('p2'), value: fc.constantFrom('p1', 'p3', 'p4') }),
  )
  const version = fc.constantFrom(0, 1, 1, 1, 2)
  const message = fc.oneof(
    fc.tuple(order, request, version).map(([asked, name, v]) => ({ type: 'change', request: name, attempt: 1, version: v, ...asked })),
    fc.record({ type: fc.constant('map-wanted'), version }),
    fc.record({ type: fc.constant('row-wanted'), request, key: fc.constantFrom('a', 'b'), f: fc.constantFrom('get', 'put') }),
  )
  const messages = fc.array(message, { maxLength: 6 })
  const property = fc.property(fc.constantFrom(...PLACEMENTS), messages, messages, (placement, before, after) => {
    const original = new LoneController(
      placement,
      serializeControllerState({ ...EMPTY_CONTROLLER_STATE, map: initialShardMap(placement, ['g1', 'g2']) }),
    )
    for (const one of before) original.answer(one)
    const successor = new LoneController(placement, original.kept)
    const answers = (lone: LoneController): unknown[] => after.map((one) => [lone.answer(one), lone.controller.status])
    expect(answers(successor)).toEqual(answers(original))
  })
  await fc.assert(property, { numRuns: quickOr(30, 200) })
})
