/** Compares what the page computes in place of Node's native code with Node. */
import { createHistogram } from 'node:perf_hooks'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { Histogram } from '../../src/browser-lab/runtime/histogram.ts'
import { Ed25519Signatures as PageSignatures } from '../../src/browser-lab/substitutes/ed25519-signatures.ts'
import { Ed25519Signatures } from '../../src/util/io/ed25519-signatures.ts'
import { codePoint } from '../code-point.ts'

it('gives the mean, the maximum and the percentiles of a native histogram', async () => {
  const latency = fc.oneof(fc.integer({ min: 1, max: 5_000 }), fc.integer({ min: 1, max: 60_000_000_000 }))
  const property = fc.property(fc.array(latency, { minLength: 1, maxLength: 200, size: 'max' }), (values) => {
    const [ours, native] = [new Histogram(), createHistogram({ lowest: 1, highest: 60_000_000_000, figures: 3 })].map((histogram) => {
      for (const value of values) histogram.record(value)
      return [histogram.count, histogram.mean, histogram.max, ...[50, 90, 99].map((percent) => histogram.percentile(percent))]
    })
    expect(ours).toEqual(native)
  })
  await fc.assert(property)
})

it('signs as node:crypto does, and rejects what another has signed', async () => {
  const [ours, native] = [new PageSignatures(7), new Ed25519Signatures(7)]
  const property = fc.property(fc.string({ unit: codePoint }), (text) => {
    expect(ours.sign('n1', text)).toBe(native.sign('n1', text))
    expect(ours.verify('n1', text, native.sign('n1', text))).toBe(true)
    expect(ours.verify('n1', text, native.sign('n2', text))).toBe(false)
    expect(ours.verify('n1', `${text}.`, native.sign('n1', text))).toBe(false)
  })
  await fc.assert(property, { numRuns: 15 })
})
