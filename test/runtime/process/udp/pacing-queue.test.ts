import { expect, it } from 'vitest'
import { RECEIVER_PACE, socketBufferCost } from '../../../../src/runtime/node/wire/send-rate-limiter.ts'
import { PacingQueue } from '../../../../src/runtime/process/udp/pacing-queue.ts'

it("a burst from many links is paced to fit the receiver's buffer, in order", () => {
  const outflow = new PacingQueue<{ readonly length: number; readonly at: number }>()
  const left: number[] = []
  for (let at = 0; at < 1_000; at++) {
    if (outflow.tryPass(7800, 0)) left.push(at)
    else expect(outflow.enqueue({ length: 7800, at })).toBe(true)
  }
  expect(left.length * socketBufferCost(7800)).toBeLessThanOrEqual(RECEIVER_PACE.burstBytes)
  for (let nowMs = outflow.nextMs; nowMs !== Number.POSITIVE_INFINITY; nowMs = outflow.nextMs) {
    let bytes = 0
    for (let next = outflow.next(nowMs); next !== undefined; next = outflow.next(nowMs)) {
      left.push(next.at)
      bytes += socketBufferCost(next.length)
    }
    expect(bytes).toBeGreaterThan(0)
    expect(bytes).toBeLessThanOrEqual(RECEIVER_PACE.burstBytes)
  }
  expect(left).toEqual(Array.from({ length: 1_000 }, (_, at) => at))
})

it('a new datagram does not overtake queued ones', () => {
  const outflow = new PacingQueue<{ readonly length: number }>()
  while (outflow.tryPass(7800, 0));
  outflow.enqueue({ length: 7800 })
  expect(outflow.tryPass(1, 1_000)).toBe(false)
  expect(outflow.next(1_000)).toEqual({ length: 7800 })
  expect(outflow.tryPass(1, 1_000)).toBe(true)
})
