/** Finds what a broken rule of a protocol rests on, by hiding parts of the run from it for as long as its message stays the same. */

import type { Definition, Run, World } from '../protocol/public/types.ts'
import type { RuleWitness } from '../protocol/rule-witness.ts'
import { childPath } from '../util/field-path.ts'
import { evaluateGuarantee, GUARANTEE_PARTS } from './guarantees.ts'
import { evaluateHistoryRule, evaluateRule, type ObservedProcess } from './rules-and-workload.ts'

/** The limit on evaluations of the rule. When it is reached, the witness is larger than it need be. */
const MAX_EVALUATIONS = 1_000
/** The limit on the items that all evaluations are shown. A live run has up to 200,000 events. */
const MAX_SHOWN_ITEMS = 2_000_000
/** Up to so many items are removed one at a time. */
const FIRST_PIECES = 200

/** What a rule is shown of an operation, an event or a process: the item, a stand-in, or nothing. */
type Filter = <T extends object>(kind: 'operation' | 'event' | 'process', item: T) => T[]

/** The paths that a rule has read in one process. */
interface Reads {
  readonly innermost: Map<string, Pick<RuleWitness['fields'][number], 'name' | 'value'>>
  /** The paths of the objects and lists in which the rule has read a member. */
  readonly outer: Set<string>
}

/** Returns null unless the protocol has a rule of this name, which the run breaks now. */
export function witnessOfRule(definition: Definition, name: string, run: Run): RuleWitness | null {
  const complaint = (filter: Filter): string | null => complaintOf(definition, name, filtered(run, filter))
  const kinds = new Map<object, string>()
  const why = complaint((kind, item) => {
    kinds.set(item, kind)
    return [item]
  })
  if (why === null) return null
  const needed = minimise([...kinds.keys()], (kept) => complaint((_, item) => (kept.has(item) ? [item] : [])) === why)
  // A rule that misses something in the processes also fails without any process. All of them are then its witness.
  const needsAllProcesses = ![...needed].some((item) => kinds.get(item) === 'process')
  const fields = new Map<string, Reads>()
  const copies = new Map<object, object>()
  complaint((kind, item) => {
    if (kind !== 'process') return needed.has(item) ? [item] : []
    if (!needed.has(item) && !needsAllProcesses) return []
    const { id } = item as ObservedProcess
    if (copies.has(item)) return [copies.get(item) as typeof item]
    const reads = fields.getOrInsertComputed(id, () => ({ innermost: new Map(), outer: new Set() }))
    const copy = recordingReads(item, '', reads)
    copies.set(item, copy)
    return [copy]
  })
  const events = [...needed].filter((item) => kinds.get(item) === 'event') as RuleWitness['events']
  return {
    operations: run.history.flatMap((entry, at) => (needed.has(entry) ? [at] : [])),
    events: events.flatMap((event) => ('atMs' in event ? [event] : firstTraced(run, event))),
    fields: [...fields].flatMap(([process, { innermost }]) => [...innermost].map(([path, read]) => ({ process, path, ...read }))),
  }
}

/** A rule that throws on a part of the run has no complaint about that part. */
function complaintOf({ always, atEnd, history, guarantees }: Definition, name: string, run: Run): string | null {
  const [ofWorld, ofHistory, guarantee] = [always?.[name] ?? atEnd?.[name], history?.[name], guarantees?.[name]]
  try {
    if (ofWorld !== undefined) return evaluateRule(name, ofWorld, run.world)
    if (ofHistory !== undefined) return evaluateHistoryRule(name, ofHistory, run.history)
    for (const part of GUARANTEE_PARTS) {
      const judgement = guarantee && evaluateGuarantee(name, guarantee, part, run)
      if (judgement?.verdict === 'invalid') return judgement.why
    }
  } catch {}
  return null
}

function filtered({ history, world, trace }: Run, filter: Filter): Run {
  const all = (...role: Parameters<World['all']>) => world.all(...role).flatMap((process) => filter('process', process))
  return {
    history: history.flatMap((entry) => filter('operation', entry)),
    world: { ...world, all: all as World['all'], events: (type) => world.events(type).flatMap((event) => filter('event', event)) },
    trace: (...types) => trace(...types).flatMap((event) => filter('event', event)),
  }
}

/** Removes ever smaller runs of items. It begins at the end, so that the first of several equal items stays. */
function minimise(items: readonly object[], suffices: (kept: ReadonlySet<object>) => boolean): Set<object> {
  let kept = items
  let evaluationsLeft = Math.min(MAX_EVALUATIONS, MAX_SHOWN_ITEMS / items.length)
  for (let size = Math.ceil(items.length / FIRST_PIECES); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = kept.length; end > 0 && evaluationsLeft-- > 0; end -= size) {
      const fewer = [...kept.slice(0, Math.max(0, end - size)), ...kept.slice(end)]
      if (suffices(new Set(fewer))) kept = fewer
    }
  }
  return new Set(kept)
}

/** Returns a copy that records in `reads` what is read of it. A copy is needed because a proxy cannot wrap frozen data. */
function recordingReads<T>(value: T, path: string, reads: Reads): T {
  const isPlain = Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]'
  if (!isPlain) return value
  // A rule may read a large table once for each of its entries, so each part is copied only once.
  const parts = new Map<string, unknown>()
  return new Proxy((Array.isArray(value) ? [...value] : { ...value }) as T & object, {
    get(target, name) {
      // The copy lacks what is inherited, such as the clocks of a process.
      const item = Reflect.get(name in target ? target : (value as object), name)
      if (typeof name === 'symbol' || typeof item === 'function' || (Array.isArray(target) && name === 'length')) return item
      const child = childPath(path, name)
      reads.innermost.delete(path)
      reads.outer.add(path)
      if (!reads.outer.has(child)) reads.innermost.set(child, { name, value: item })
      if (!parts.has(name)) parts.set(name, recordingReads(item, child, reads))
      return parts.get(name)
    },
  })
}

/** `World.events` gives an event without its time, and only the first of equal ones. */
function firstTraced(run: Run, event: RuleWitness['events'][number]): RuleWitness['events'] {
  const text = JSON.stringify(event)
  const traced = run.trace(event.type).find(({ incarnation: _, atMs: _at, ...emitted }) => JSON.stringify(emitted) === text)
  return traced === undefined ? [] : [traced]
}
