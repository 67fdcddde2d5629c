/** Tests deleting old log segments on a simulated disk: after a crash at any step, recovery finds the remaining records without a gap. */

import { expect, test } from 'vitest'
import { decode, encode } from '../../../src/protocol/codec.ts'
import { emptyOutput, type Machine, type Output, STREAMS, type StepInput, type Stream } from '../../../src/protocol/machine.ts'
import { type Random, seededRandom } from '../../../src/protocol/random.ts'
import type { NodeCore } from '../../../src/runtime/node/node-core.ts'
import { SimDisk } from '../../../src/sim/world/disk.ts'
import { makeCore } from '../../runtime/node/support.ts'

/** Tracks which records a stream must recover. Records are numbered consecutively across incarnations. */
class Ledger {
  /** The number of the newest stored record. */
  stored = 0
  synced = 0
  /** The number of the newest record that may be deleted. */
  unneeded = 0
  /** The number of the record just before this incarnation's first record. */
  before = 0
}

type Ledgers = Readonly<Record<Stream, Ledger>>

/** A machine that stores consecutive numbers and occasionally requests compaction of the older ones. */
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

test('the remaining records are recovered after a crash at any point of segment deletion', () => {
  const lives = Array.from({ length: 100 }, (_, seed) => live(seed))
  // Guard against a vacuous pass: the runs must really have deleted records and crashed during deletions.
  expect(lives.filter(({ dropped }) => dropped > 1000).length).toBeGreaterThan(80)
  expect(lives.reduce((sum, { halfWay }) => sum + halfWay, 0)).toBeGreaterThan(30)
})
