/** Judges a protocol's `guarantees` on a running cluster. */
import type { Judge, ModeCheck } from '../../protocol/mode.ts'
import type { Guarantee, Role, Run } from '../../protocol/public/types.ts'
import { messageOf } from '../../util/error-message.ts'
import { evaluateGuarantee } from '../guarantees.ts'
import type { Program } from '../resolved-definition.ts'
import { firstBrokenRule } from '../rules-and-workload.ts'
import { toEntry } from './history-rules.ts'
import { memoryOf } from './run-memory.ts'
import { initialWorld, sampleWorld } from './sampled-world.ts'

const DEFAULT_WITHIN_MS = 10_000
/** The base time of the simulator's recovery phase. */
const AT_END_WITHIN_MS = 30_000

export function guaranteesOf(program: Program): ModeCheck[] {
  return Object.entries(program.definition.guarantees ?? {}).map(([name, guarantee]) => ({
    name,
    help: guarantee.help,
    reads: 'states-and-history',
    withinMs: () => guarantee.withinMs ?? DEFAULT_WITHIN_MS,
    ...(guarantee.safety !== undefined && { safety: judgeOf(program, name, guarantee, 'safety') }),
    ...(guarantee.liveness !== undefined && { liveness: judgeOf(program, name, guarantee, 'liveness') }),
  }))
}

/** Returns the check `at-end` if the protocol has `atEnd` rules. It runs only by name, since a lab may end in any state that it likes. */
export function atEndChecksOf(program: Program): ModeCheck[] {
  const { atEnd = {}, guarantees = {}, subjects = {}, recovers } = program.definition
  const name = 'at-end'
  if (Object.keys(atEnd).length === 0 || name in guarantees || name in subjects) return []
  const guarantee: Guarantee = {
    help: 'the atEnd rules come true once the faults have ended',
    liveness({ world }) {
      let readsClients = false
      const all = (role?: Role): never[] => {
        readsClients ||= role === program.client
        return (role === undefined ? world.all() : world.all(role)) as never[]
      }
      const broken = firstBrokenRule(atEnd, { ...world, all })
      if (readsClients) return { unknown: 'an atEnd rule reads the clients, which only "splitbrain sim" can show it' }
      return broken === null || `${broken.name}: ${broken.why}`
    },
  }
  const withinMs = (typeof recovers === 'object' ? recovers.withinMs : undefined) ?? AT_END_WITHIN_MS
  const liveness = judgeOf(program, name, guarantee, 'liveness')
  return [{ name, help: guarantee.help, reads: 'states', appliesTo: async () => false, withinMs: () => withinMs, liveness }]
}

function judgeOf(program: Program, name: string, guarantee: Guarantee, part: 'safety' | 'liveness'): Judge {
  return async (cluster, history) => {
    const { world, tooLarge, uncertain } = await sampleWorld(program, cluster, 'check')
    const memory = memoryOf(cluster)
    const operations = await history()
    // Incomplete data makes the verdict unknown, but only if the guarantee reads that data.
    let gap: string | null = null
    // A guarantee that reads only the history has nothing to judge until an operation is acknowledged.
    const read = new Set<PropertyKey>()
    const run: Run = {
      history: operations.map((operation) => toEntry(operation, program)),
      world: {
        ...world,
        all: (role?: Role) => {
          gap ??= tooLarge ?? uncertain
          return (role === undefined ? world.all() : world.all(role)) as never[]
        },
        events: (type) => {
          gap ??= memory.whyIncomplete([type])
          return world.events(type)
        },
      },
      get initial() {
        const initial = initialWorld(program, cluster)
        gap ??= initial?.uncertain ?? null
        return initial?.world
      },
      trace: (...types) => {
        gap ??= memory.whyIncomplete(types)
        return memory.of(types)
      },
    }
    const watched = new Proxy(run, {
      get(target, name) {
        read.add(name)
        return Reflect.get(target, name)
      },
    })
    try {
      const { verdict, why } = evaluateGuarantee(name, guarantee, part, watched) ?? {
        verdict: 'unknown',
        why: `${name} has no ${part} part`,
      }
      const sawNothing = read.size === 1 && read.has('history') && !operations.some(({ outcome }) => outcome === 'ok')
      if (verdict === 'valid' && sawNothing) return { holds: null, why: `no operation was acknowledged, so ${name} cannot be decided` }
      if (gap === null && verdict === 'invalid' && memory.wiped.size > 0)
        return { holds: false, why: `${why}; a possible cause is that "wipe" erased the disk of ${[...memory.wiped].join(', ')}` }
      return gap === null
        ? { holds: verdict === 'unknown' ? null : verdict === 'valid', why }
        : { holds: null, why: gap, isRetryable: gap === uncertain }
    } catch (error) {
      // A guarantee that throws has found no violation, so it must not satisfy `expect not`.
      return { holds: null, why: gap ?? messageOf(error), isRetryable: gap !== null && gap === uncertain }
    }
  }
}
