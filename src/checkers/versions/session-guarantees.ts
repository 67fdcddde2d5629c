/**
 * Checks the four session guarantees (Terry et al., 1994) per client and key. Reports violation rates, as highly available stores promise
 * none.
 */

import type { HistoryEvent } from '../../history/event-types.ts'
import { isFinalRead } from '../../history/final-reads.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, CheckLimits, Verdict } from '../checker.ts'
import { eventsOfOperations, formatCountAndPercent } from '../explain/value-format.ts'
import {
  describeOperation,
  describeRead,
  operationTimeFormatter,
  type TitledViolation,
  titledViolation,
} from '../explain/violation-phrases.ts'
import { valid } from '../judgement.ts'
import { linearizabilityChecker } from '../linearizability/checker.ts'
import { clientOperations, dataOperations } from '../operation-helpers.ts'
import { withLeftOut } from '../scope.ts'
import { type SessionStep, sessionStepsOf } from './client-session-replay.ts'
import { MissedVersions } from './missed-versions.ts'
import { failedWritesOf, judgePhantoms } from './phantoms.ts'
import { checkByUniqueValues } from './session-order.ts'
import {
  findAncestors,
  hasLineage,
  mayHaveMade,
  pathBetween,
  type VersionGraph,
  type VersionRead,
  versionGraphs,
  type WrittenVersion,
} from './version-graph.ts'
import { withLogIndexLineage } from './versions-from-log-index.ts'

const GUARANTEES = ['read-your-writes', 'monotonic reads', 'monotonic writes', 'writes follow reads'] as const
type Guarantee = (typeof GUARANTEES)[number]

interface GuaranteeViolation {
  readonly guarantee: Guarantee
  readonly key: string
  readonly kind: string
  readonly why: string
  readonly witness: readonly HistoryOperation[]
}

interface GuaranteeCount {
  judged: number
  broken: number
}

export interface SessionReport {
  readonly counts: ReadonlyMap<Guarantee, Readonly<GuaranteeCount>>
  readonly breaches: readonly GuaranteeViolation[]
  /** The reads that may reflect a write whose past is unknown, since it recorded no versions or was purged. */
  readonly unclearReads: readonly HistoryOperation[]
}

/**
 * Checks the session guarantees. A read must reflect the client's previous read and its acknowledged writes since. A read that returns a
 * write must also reflect that writer's previous write and previous read.
 */
export const sessionsChecker: Checker = {
  name: 'sessions',
  help: 'each client reads its own writes and never older values than before; its writes follow its earlier reads and writes',
  check: checkSessions,
}

function checkSessions(history: readonly HistoryEvent[], limits: CheckLimits): Verdict {
  if (hasLineage(history)) {
    const { operations, counts } = dataOperations(history)
    const phantom = judgePhantoms(versionGraphs(operations).values(), failedWritesOf(operations))
    if (phantom.verdict === 'invalid') return { ...phantom, ...counts }
    return withLeftOut(checkWithLineage(history), phantom.verdict === 'unknown' ? [phantom.why] : [])
  }
  const verdict = checkViaLinearizability(history, limits)
  const withLineage = verdict.verdict === 'valid' ? history : withLogIndexLineage(history)
  if (hasLineage(withLineage)) return checkWithLineage(withLineage)
  return verdict.verdict === 'valid' ? verdict : checkByUniqueValues(history)
}

function checkWithLineage(history: readonly HistoryEvent[]): Verdict {
  const { operations, counts } = clientOperations(history)
  const report = sessionReportOf(operations)
  const rows = [...report.counts].map(([guarantee, { judged, broken }]) => [guarantee, `broken ${formatCountAndPercent(broken, judged)}`])
  const rates = (filter: (count: GuaranteeCount) => boolean) =>
    [...report.counts]
      .flatMap(([guarantee, count]) => (filter(count) ? [`${guarantee} broken ${formatCountAndPercent(count.broken, count.judged)}`] : []))
      .join(', ')
  const [first] = report.breaches
  if (first !== undefined) {
    const why = `${first.why}; ${rates(({ broken }) => broken > 0)}`
    return { verdict: 'invalid', kind: first.kind, why, witness: eventsOfOperations(first.witness), key: first.key, rows, ...counts }
  }
  if ([...report.counts.values()].every(({ judged }) => judged === 0))
    return { verdict: 'unknown', why: 'no client used a key again after reading or writing it', witness: [], ...counts }
  if (!operations.some(({ f, outcome, completion }) => outcome === 'ok' && (f === 'append' || completion?.lineage?.seen !== undefined)))
    return { verdict: 'unknown', why: 'no read was answered, so no write could be checked', witness: [], ...counts }
  const { length } = report.unclearReads
  const doubt =
    length === 0 ? undefined : `${plural(length, 'read')} may reflect a write whose past is unknown, so a violation there is not ruled out`
  return {
    ...valid(
      rates(() => true),
      doubt,
    ),
    rows,
    ...counts,
  }
}

/** A linearizable history meets all session guarantees. */
function checkViaLinearizability(history: readonly HistoryEvent[], limits: CheckLimits): Verdict {
  const verdict = linearizabilityChecker.check(
    history.filter((event) => !isFinalRead(event)),
    limits,
  )
  return { ...verdict, why: `${verdict.why}, so the session guarantees hold for every client` }
}

export function sessionReportOf(operations: readonly HistoryOperation[]): SessionReport {
  const counts = new Map(GUARANTEES.map((guarantee): [Guarantee, GuaranteeCount] => [guarantee, { judged: 0, broken: 0 }]))
  const breaches: GuaranteeViolation[] = []
  const unclearReads = [...versionGraphs(operations).values()].flatMap((graph) => new KeySessionChecker(graph, counts, breaches).check())
  breaches.sort((a, b) => GUARANTEES.indexOf(a.guarantee) - GUARANTEES.indexOf(b.guarantee))
  return { counts, breaches, unclearReads }
}

/** Versions that a client had written or read before one of its writes. */
interface Dependency {
  readonly guarantee: Guarantee
  readonly names: readonly string[]
  /** The earlier read or write that created the dependency. */
  readonly source: HistoryOperation
  readonly dependent: WrittenVersion
}

class KeySessionChecker {
  readonly #graph: VersionGraph
  readonly #counts: ReadonlyMap<Guarantee, GuaranteeCount>
  readonly #violations: GuaranteeViolation[]
  readonly #missedVersions: MissedVersions
  /** The versions that a read must also reflect if it returns a given write, by the write's name. */
  readonly #dependencies = new Map<string, readonly Dependency[]>()
  /** The versions that supersede one of unknown ancestry, whose dependencies are unknown too. */
  readonly #unclearWrites = new Set<string>()
  readonly #violatingWrites = new Set<string>()
  readonly #unclearReads = new Set<HistoryOperation>()

  constructor(graph: VersionGraph, counts: ReadonlyMap<Guarantee, GuaranteeCount>, breaches: GuaranteeViolation[]) {
    this.#graph = graph
    this.#counts = counts
    this.#violations = breaches
    this.#missedVersions = new MissedVersions(graph, 'whole')
  }

  /** Returns the unclear reads. */
  check(): HistoryOperation[] {
    for (const step of sessionStepsOf(this.#graph, this.#missedVersions)) {
      if (step.kind === 'read') this.#checkRead(step)
      else this.#recordDependencies(step)
    }
    for (const read of [...this.#graph.reads, ...this.#graph.readToWrite]) this.#checkDependencies(read)
    return [...this.#unclearReads]
  }

  #checkRead({ read, own, previous, purged }: SessionStep & { readonly kind: 'read' }): void {
    if (own.length > 0) this.#tally('read-your-writes', this.#missing(read, own), read, [])
    if (previous !== null) this.#tally('monotonic reads', this.#missing(read, previous.seen), read, [previous.operation])
    for (const { name, lackedBy, source } of purged) {
      const guarantee = source === null ? 'read-your-writes' : 'monotonic reads'
      const related = source === null ? [] : [source]
      // If the version is back, no delete had been purged, and the earlier read should have shown it.
      if (this.#missedVersions.showsUndeleted(name, read)) this.#tally(guarantee, [name], lackedBy, related)
      else this.#tally(guarantee, this.#missing(read, [name]), read, related)
    }
  }

  #recordDependencies({ version, after, previous }: SessionStep & { readonly kind: 'write' }): void {
    const { name, over } = version
    const unseen = (names: readonly string[]) => {
      const concurrent = names.filter((item) => item !== name && !over.includes(item))
      if (concurrent.length === 0) return concurrent
      const older = findAncestors(this.#graph, over, concurrent)
      return concurrent.filter((item) => !older.has(item))
    }
    const dependencies: Dependency[] = []
    if (after !== null) {
      this.#count('monotonic writes').judged += 1
      dependencies.push({ guarantee: 'monotonic writes', names: unseen([after.name]), source: after.write, dependent: version })
    }
    if (previous !== null) {
      this.#count('writes follow reads').judged += 1
      dependencies.push({ guarantee: 'writes follow reads', names: unseen(previous.seen), source: previous.operation, dependent: version })
    }
    // A read that reflects this version also reflects those that it replaced, and so owes what they depend on.
    for (const inherited of new Set(over.flatMap((older) => this.#dependencies.get(older) ?? []))) {
      const names = unseen(inherited.names)
      dependencies.push(names.length === inherited.names.length ? inherited : { ...inherited, names })
    }
    if (over.some((older) => this.#isUnclear(older))) this.#unclearWrites.add(name)
    const open = dependencies.filter(({ names }) => names.length > 0)
    if (open.length > 0) this.#dependencies.set(name, open)
  }

  #isUnclear(name: string): boolean {
    return this.#graph.versions.has(name) ? this.#unclearWrites.has(name) : mayHaveMade(this.#graph, name)
  }

  #checkDependencies(read: VersionRead): void {
    /** The versions that the read shows or has lost to a purge, each with the operations that prove the latter. */
    const reflected = new Map(read.seen.map((name): [string, HistoryOperation[]] => [name, []]))
    for (const [name, proof] of reflected) {
      if (this.#isUnclear(name)) this.#unclearReads.add(read.operation)
      for (const { guarantee, names, source, dependent } of this.#dependencies.get(name) ?? []) {
        const related = (): HistoryOperation[] => {
          const successors = pathBetween(this.#graph, [name], dependent.name).map(({ write }) => write)
          return [dependent.write, source, ...successors, ...proof]
        }
        for (const purged of this.#missedVersions.purgedAmong(names, read)) if (!reflected.has(purged)) reflected.set(purged, related())
        const [missing] = this.#missing(read, names)
        if (missing === undefined || this.#violatingWrites.has(`${guarantee} ${dependent.name}`)) continue
        this.#count(guarantee).broken += 1
        this.#violatingWrites.add(`${guarantee} ${dependent.name}`)
        this.#recordViolation(guarantee, missing, read, related())
      }
    }
  }

  #tally(guarantee: Guarantee, [missing]: readonly string[], read: VersionRead, related: readonly HistoryOperation[]): void {
    const count = this.#count(guarantee)
    count.judged += 1
    if (missing === undefined) return
    count.broken += 1
    this.#recordViolation(guarantee, missing, read, related)
  }

  #count(guarantee: Guarantee): GuaranteeCount {
    return this.#counts.get(guarantee) ?? { judged: 0, broken: 0 }
  }

  /** Returns those of `names` that the read neither returns nor supersedes. */
  #missing(read: VersionRead, names: readonly string[]): string[] {
    const missed = this.#missedVersions.among(names, read)
    // The read reflects the delete of a purged value, but the history does not tell which delete, nor therefore what that depends on.
    const lacksValue = () => this.#missedVersions.purgedAmong(names, read).some((name) => this.#graph.versions.get(name)?.deletes !== true)
    if (missed === null || lacksValue()) this.#unclearReads.add(read.operation)
    return missed ?? []
  }

  #recordViolation(guarantee: Guarantee, name: string, read: VersionRead, related: readonly HistoryOperation[]): void {
    if (this.#violations.some((violation) => violation.guarantee === guarantee)) return
    const missed = this.#graph.versions.get(name)?.write
    const explanation = explainViolation(guarantee, this.#graph.key, read.operation, missed, related[0] ?? null)
    const witness = [...this.#missedVersions.witnessOf(name, read), ...related, read.operation]
    this.#violations.push({ guarantee, key: this.#graph.key, ...explanation, witness })
  }
}

/**
 * Describes a violation. `missed` is the write that the read should reflect; `other` is the previous read, or a write that depends on it.
 */
function explainViolation(
  guarantee: Guarantee,
  key: string,
  read: HistoryOperation,
  missed: HistoryOperation | undefined,
  other: HistoryOperation | null,
): TitledViolation {
  const at = operationTimeFormatter([read, missed, other].filter((item) => item != null))
  const what = missed === undefined ? 'a write' : describeOperation(missed)
  const now = `${describeRead(read)} at ${at(read)}`
  if (guarantee === 'read-your-writes') {
    const confirmed = missed === undefined ? '' : `, confirmed at ${at(missed)}`
    return titledViolation('own', key, `${now}, without its own write: ${what}${confirmed}`)
  }
  if (guarantee === 'monotonic reads')
    return titledViolation('older', key, `${now}, without ${what}, which it had already read${other === null ? '' : ` at ${at(other)}`}`)
  const later = other === null ? 'a write' : describeOperation(other)
  const did = guarantee === 'monotonic writes' ? 'written' : 'read'
  return titledViolation('order', key, `${now}, with ${later}, but without what that client had ${did} before: ${what}`)
}
