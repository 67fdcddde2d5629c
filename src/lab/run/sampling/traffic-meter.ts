/** Counts datagrams per link between relay reports. Health probe traffic is excluded: faults do not apply to it. */
import type { SampleEvent } from '../../../events/event-types.ts'
import type { NetworkReport } from '../../../network/types.ts'
import { PROBE } from '../../../protocol/endpoint-ids.ts'

type LinkTraffic = Pick<Extract<SampleEvent, { type: 'traffic' }>, 'links' | 'left'>

/** Only the busiest links are emitted: thousands of links every second would add hundreds of megabytes an hour to the event file. */
const MAX_LINKS = 400

interface DatagramCounts {
  readonly passed: number
  readonly dropped: number
}

export class TrafficMeter {
  /** Totals since the run began, keyed by `from>to`. */
  #total: ReadonlyMap<string, DatagramCounts> = new Map()
  readonly #unreported = new Map<string, DatagramCounts>()

  update({ links }: Pick<NetworkReport, 'links'>): void {
    const total = new Map<string, DatagramCounts>()
    for (const [name, { passed, dropped }] of Object.entries(links)) {
      if (name.split('>').includes(PROBE)) continue
      const current = { passed, dropped: Object.values(dropped).reduce((sum, count) => sum + count, 0) }
      total.set(name, current)
      this.#add(name, deltaSince(this.#total.get(name), current))
    }
    this.#total = total
  }

  /** Returns the counts per link since the last call, and resets them. */
  takeLinks(): LinkTraffic {
    const links = [...this.#unreported].map(([name, { passed, dropped }]) => {
      const [from = '', to = ''] = name.split('>')
      return [from, to, passed, dropped] as const
    })
    this.#unreported.clear()
    if (links.length <= MAX_LINKS) return { links }
    const busiest = links.sort((a, b) => b[2] + b[3] - (a[2] + a[3])).slice(0, MAX_LINKS)
    return { links: busiest, left: links.length - MAX_LINKS }
  }

  #add(name: string, { passed, dropped }: DatagramCounts): void {
    if (passed + dropped === 0) return
    const previous = this.#unreported.get(name) ?? { passed: 0, dropped: 0 }
    this.#unreported.set(name, { passed: previous.passed + passed, dropped: previous.dropped + dropped })
  }
}

/** Returns how much the counts have grown. If they fell, an endpoint rejoined under the same name and they restarted at zero. */
function deltaSince(before: DatagramCounts | undefined, current: DatagramCounts): DatagramCounts {
  if (before === undefined || current.passed < before.passed || current.dropped < before.dropped) return current
  return { passed: current.passed - before.passed, dropped: current.dropped - before.dropped }
}
