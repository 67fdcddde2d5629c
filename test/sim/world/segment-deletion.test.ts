/** A stream that loses its oldest part, on a simulated disk: whatever step a crash comes after, a later life finds the rest without a gap. */

import { expect, test } from 'vitest'
import { decode, encode } from '../../../src/protocol/codec.ts'
import { emptyOutput, type Machine, type Output, STREAMS, type StepInput, type Stream } from '../../../src/protocol/machine.ts'
import { type Random, seededRandom } from '../../../src/protocol/random.ts'
import type { NodeCore } from '../../../src/runtime/node/node-core.ts'
import { SimDisk } from '../../../src/sim/world/disk.ts'
import { makeCore } from '../../runtime/node/support.ts'

/** What a stream must give back: its records are numbered over all lives. */
class Ledger {
  /** Of the newest record. */
  stored = 0
  synced = 0
  /** Of the newest record that is needed no more. */
  unneeded = 0
  /** Of the record before the first of this life. */
  before = 0
}

type Ledgers = Readonly<Record<Stream, Ledger>>

/** Stores numbers, and sometimes needs the older ones no more. */
class Numbers implements Machine {
  readonly #ledgers: Ledgers
  readonly #random: Random

  constructor(ledgers: Ledgers, random: Random) {
    this.#ledgers = ledgers
    this.#random = random
  }

  step({ inputs }: StepInput): Output {
    const output = emptyOutput()
    for (const input of inputs) {
      if (input.kind === 'start') for (const stream of STREAMS) this.#found(this.#ledgers[stream], input[stream])
      if (input.kind === 'stored') this.#ledgers[input.stream].synced = this.#ledgers[input.stream].before + input.upTo
      if (input.kind === 'control') this.#work(this.#random.pick(STREAMS), output)
    }
    return output
  }

  inspect(): null {
    return null
  }

  #found(ledger: Ledger, records: readonly Uint8Array[]): void {
    const numbers = records.map((record) => (decode(record) as { n: number }).n)
    const first = numbers[0] ?? ledger.synced + 1
    expect(numbers).toEqual(numbers.map((_, i) => first + i))
    expect(first).toBeLessThanOrEqual(ledger.unneeded + 1)
    expect(first + numbers.length - 1).toBeGreaterThanOrEqual(ledger.synced)
    ledger.before = first - 1
    ledger.stored = ledger.before + numbers.length
    ledger.synced = ledger.stored
  }

  #work(stream: Stream, output: Output): void {
    const ledger = this.#ledgers[stream]
    for (let i = this.#random.between(1, 5); i > 0; i--) {
      output.store.push({ stream, bytes: encode({ n: ++ledger.stored, filling: 'x'.repeat(this.#random.between(0, 60)) }) })
    }
    if (!this.#random.chance(0.3) || ledger.synced <= ledger.unneeded) return
    ledger.unneeded = this.#random.between(Math.max(ledger.unneeded, ledger.before) + 1, ledger.synced)
    output.compact.push({ stream, upTo: ledger.unneeded - ledger.before })
  }
}

function live(seed: number): { readonly dropped: number; readonly halfWay: number } {
  const random = seededRandom(seed)
  const disk = new SimDisk(seededRandom(`${seed}/disk`), seededRandom(`${seed}/drops`))
  const ledgers: Ledgers = { log: new Ledger(), bulk: new Ledger() }
  let [incarnation, nowUs, halfWay] = [0, 0, 0]
  let writes: Stream[] = []
  let drops: Stream[] = []
  let core: NodeCore | null = null
  const boot = (): NodeCore => {
    const born = makeCore('n1', new Numbers(ledgers, random), { incarnation: ++incarnation, segmentBytes: 300 })
    const { keep, marks } = born.recover(disk.read(), false)
    disk.finishRecovery(keep, marks)
    ;[writes, drops, nowUs] = [[], [], 0]
    return born
  }
  for (let i = 0; i < 600; i++) {
    core ??= boot()
    const luck = random.next()
    if (luck < 0.4) {
      core.control({ type: 'set', name: 'x', value: 'y' })
    } else if (luck < 0.7) {
      const stream = writes.shift()
      if (stream !== undefined) core.stored(stream, disk.complete(stream).upTo)
    } else if (luck < 0.97) {
      const stream = drops.shift()
      if (stream !== undefined && disk.dropStep(stream)) drops.push(stream)
    } else {
      if (drops.length > 0) halfWay++
      if (random.chance(0.5)) disk.powerCut()
      else disk.kill()
      core = null
      continue
    }
    const turn = core.turn(++nowUs, 0)
    for (const drop of turn.drops) {
      disk.drop(drop)
      drops.push(drop.stream)
    }
    for (const write of turn.writes) {
      disk.begin(write)
      writes.push(write.stream)
    }
  }
  const { log, bulk } = disk.read()
  return { dropped: (log.segments[0]?.offset ?? 0) + (bulk.segments[0]?.offset ?? 0), halfWay }
}

test('whatever is dropped, and wherever a crash comes in between, the rest is found', () => {
  const lives = Array.from({ length: 100 }, (_, seed) => live(seed))
  // Or nothing was tried.
  expect(lives.filter(({ dropped }) => dropped > 1000).length).toBeGreaterThan(80)
  expect(lives.reduce((sum, { halfWay }) => sum + halfWay, 0)).toBeGreaterThan(30)
})
