import type { Verdict } from '../../../src/checkers/checker.ts'
import { checkers } from '../../../src/checkers/registry.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { sharded } from '../../../src/modes/sharded/mode.ts'
import type { OperationResult } from '../../../src/protocol/machine.ts'
import { DirectedCluster } from '../../../src/sim/directed/directed-cluster.ts'
import { createNoopChecker } from '../../../src/sim/invariants/invariant-checker.ts'

export function checkEvents(name: string, events: readonly HistoryEvent[]): Verdict {
  const verdict = checkers.get(name)?.check(events, { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 })
  if (verdict === undefined) throw new Error(`no checker ${name}`)
  return verdict
}

/** Runs commands on the clients and servers of sharded mode, in the simulator. There are two groups of one server. */
export class SimulatedSession extends DirectedCluster {
  constructor(settings: Record<string, string> = {}, seed = 1) {
    super({
      mode: sharded,
      seed,
      bug: 'none',
      nodes: ['n1', 'n2'],
      settings: { replicas: '1', ...settings },
      clockSpreadMs: 0,
      createChecker: () => ({ ...createNoopChecker(), needsStatus: false }),
    })
  }

  /** Runs a line like `c1 update artists 1 colour=red`, `c1 begin snapshot` or `c1 pay a b 5 snapshot`. */
  ask(line: string): OperationResult {
    const [client = '', f = '', key = '', ...rest] = line.split(' ')
    const at = (isolation?: string) => (isolation ? { options: { isolation } } : {})
    // A snapshot is ahead of the true time by the clocks' uncertainty, so the next command waits for that to pass.
    this.wait(20)
    if (f === 'begin') return this.sendAndWait(client, f, '', null, at(key))
    if (f === 'total') return this.sendAndWait(client, f, '', null, { data: { keys: [key, ...rest] } })
    if (f === 'pay')
      return this.sendAndWait(client, f, '', null, { data: { from: key, to: rest[0] ?? '', amount: Number(rest[1]) }, ...at(rest[2]) })
    return this.sendAndWait(client, f, key, f === 'cas' ? [rest[0] ?? '', rest[1] ?? ''] : rest.join(' ') || null)
  }

  /** Runs lines that are separated by semicolons. Every commit among them must succeed. */
  play(script: string): this {
    for (const line of script.split(';').map((part) => part.trim())) {
      const { outcome, why } = this.ask(line)
      if (line.endsWith(' commit') && outcome !== 'ok') throw new Error(`${line}: ${why}`)
    }
    return this
  }

  check(name: string): Verdict {
    return checkEvents(name, this.history)
  }
}
