/** Tests that the numbers which `pending all` gives reach the scene, so that a dropped routine message is shown as lost. */
import { expect, it } from 'vitest'
import { validateEvent } from '../../../../src/events/event-schema.ts'
import type { MessageInFlight, SampleEvent } from '../../../../src/events/event-types.ts'
import { emptyScene } from '../../../../src/events/scene/scene.ts'
import { reduceScene } from '../../../../src/events/scene/scene-reducer.ts'
import { PendingMessages } from '../../../../src/lab/run/sampling/pending-messages.ts'

it('numbers each routine datagram once, also two that look the same', () => {
  const pending = new PendingMessages()
  const heartbeat: MessageInFlight = { from: 'n1', to: 'n2', label: 'heartbeat', sentNs: 0, dueNs: 25e6, isRoutine: true }
  const depart = (id: number) =>
    pending.add({ id, from: 'n1', to: 'n2', sentMs: 0, dueMs: 25, isDropped: false, bytes: new Uint8Array() }, [heartbeat])
  const samples: SampleEvent[] = [
    { type: 'speed', speed: 0 },
    { type: 'departures', messages: [...depart(1), ...depart(2)] },
    { type: 'numbered-in-flight', messages: pending.numberAll() },
    { type: 'lost-in-flight', numbers: pending.end([{ id: 2, isDropped: true }], []) },
  ]
  const scene = samples.flatMap((sample) => validateEvent({ time: 0, ...sample }) ?? []).reduce(reduceScene, emptyScene('raft', []))
  expect(scene.slowMotion?.messages).toEqual([
    { ...heartbeat, number: 1 },
    { ...heartbeat, number: 2, lostAt: 'link' },
  ])
  expect(pending.numberAll()).toEqual([])
})
