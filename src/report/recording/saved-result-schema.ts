/** Validates stored results, down to every field and list item that a page reads. The fields that a migration adds are optional here. */

import type { DependencyCycle, Verdict } from '../../checkers/checker.ts'
import type { Evidence } from '../../checkers/evidence.ts'
import type { LoadShortfall } from '../../events/load-shortfall-types.ts'
import type { AnswerFailure } from '../../util/answer-failure.ts'
import { asJsonObject } from '../../util/io/json-lines.ts'
import { LATENCIES } from '../../util/percentile.ts'
import { boolean, fields, isObject, list, nullable, number, oneOf, optional, recordOf, text } from '../../util/schema.ts'
import type { ActionCount, ChaosCoverage, ClusterExercise, Exercised, StruckFault } from '../exercised.ts'
import type { AnomalyCount, Figures, Latency, PeriodFigures, RunFigures, Service, Throughput } from '../figures.ts'
import type { OmittedRounds } from '../omitted-rounds.ts'
import type {
  Allowance,
  CaseResult,
  CheckResult,
  ClientError,
  CommandResult,
  Diagnosis,
  Dilation,
  ExplanationText,
  FailureCause,
  HealthSpan,
  HostLoss,
  Incident,
  NamedVerdict,
  RunResult,
  SearchCoverage,
  Stall,
  SuiteResult,
  UserOutage,
  WriteCounts,
} from '../result.ts'
import { SYMPTOMS } from '../result.ts'
import type { ShortLabCoverage } from '../short-lab-coverage.ts'
import type { Caveat, LabWarning } from '../warning.ts'
import type { SavedResult } from './model.ts'
import { parseHistoryEvent } from './operation-pairing.ts'
import type { StoredRequests } from './stored-figures.ts'

const verdict = oneOf('valid', 'invalid', 'unknown')
const namedVerdict = fields<NamedVerdict>({ name: text, verdict, notRuledOut: optional(text) })
const stall = fields<Stall>({ time: number, ms: number, where: text, stopped: optional(boolean), labMs: optional(number) })
const latencies = recordOf(fields<Latency>({ ms: number, leastMs: optional(number), isLowerBound: optional(boolean) }))
const anomalyCount = optional(fields<AnomalyCount>({ count: nullable(number), atLeast: number }))
const serviceFields = { due: nullable(number), sent: number, served: number, undecided: optional(number) }
const figureFields = {
  ...serviceFields,
  reads: optional(fields<Service>(serviceFields)),
  writes: optional(fields<Service>(serviceFields)),
  throughput: optional(fields<Throughput>({ answers: number, unsent: number, seconds: number })),
  latency: fields<Figures['latency']>({ read: latencies, write: latencies, all: latencies }),
  staleReads: anomalyCount,
  lostWrites: anomalyCount,
}
const periodFigures = fields<PeriodFigures>({
  ...figureFields,
  name: nullable(text),
  isPartial: boolean,
  zones: list(fields<PeriodFigures['zones'][number]>({ ...figureFields, zone: text })),
})
const answerFailure = fields<AnswerFailure>({
  status: oneOf('fail', 'unknown', 'refused'),
  code: optional(text),
  reason: text,
  isVerdict: optional(boolean),
})
const command = fields<CommandResult>({
  line: number,
  command: text,
  passed: boolean,
  expected: nullable(text),
  actual: text,
  failure: optional(nullable(answerFailure)),
  summary: optional(text),
  verdicts: optional(list(namedVerdict)),
  facts: optional(isObject),
  unprepared: optional(text),
  lateMs: number,
  ms: number,
})
const cause = fields<FailureCause>({
  errors: list(fields({ code: text, count: number })),
  requests: number,
  choice: oneOf('own', 'typical', 'slow'),
  reason: text,
  explanation: fields<ExplanationText>({ title: text, entries: list(fields({ label: text, text })) }),
})
const block = fields<CaseResult>({
  file: text,
  line: number,
  heading: text,
  status: oneOf('passed', 'failed', 'unknown', 'skipped', 'environment'),
  why: nullable(text),
  commands: list(command),
  failedIndex: optional(number),
  stalled: optional(boolean),
  cause: optional(cause),
  events: list(isObject),
  stalls: list(stall),
  ms: number,
})
const cycle = fields<DependencyCycle>({
  anomaly: text,
  everydayName: text,
  transactions: list(fields({ name: text, process: number, steps: list(text) })),
  edges: list(
    fields({ from: text, to: text, kind: oneOf('ww', 'wr', 'rw', 'process', 'realtime'), key: optional(text), explanation: text }),
  ),
})
const verdictFields = {
  verdict,
  why: text,
  witness: list((value) => parseHistoryEvent(asJsonObject(value)) !== null),
  operations: number,
  open: number,
  evidence: optional(fields<Evidence>({ observations: number, lastNs: (value) => value === null || number(value) })),
  kind: optional(text),
  notJudged: optional(text),
  notRuledOut: optional(text),
  missed: optional(boolean),
  lostValue: optional((value) => text(value) || number(value)),
  responsible: optional(fields({ name: text, effect: text })),
  key: optional(text),
  notes: optional(list(text)),
  leftOut: optional(list(text)),
  rows: optional(list(list(text))),
  cycle: optional(cycle),
  anomalies: optional(list(text)),
}
const check = fields<CheckResult>({
  ...verdictFields,
  name: text,
  passed: boolean,
  excused: optional(boolean),
  resetLine: optional(number),
  line: optional(number),
  cause: optional(cause),
})

const allowance = fields<Allowance>({ cause: oneOf('warm-up', 'usual', 'slow-link'), fromNs: number, toNs: number, ns: number })

const isChaosCoverage = fields<ChaosCoverage>({
  struck: recordOf(number),
  excluded: recordOf(text),
  onRequest: optional(list(text)),
  idle: optional(recordOf(number)),
  longestMs: optional(recordOf(number)),
  failovers: optional(number),
  turns: optional(number),
  actions: optional(recordOf(fields<ActionCount>({ runs: number, successes: number, lastError: optional(text) }))),
})

const clusterExercise = {
  chaos: optional(isChaosCoverage),
  faults: list(fields<StruckFault>({ command: text, count: number, byChaos: optional(boolean) })),
  succeeded: fields<Exercised['succeeded']>({ before: number, during: number, after: number }),
}
const exercised = fields<Exercised>({ ...clusterExercise, lastCluster: optional(fields<ClusterExercise>(clusterExercise)) })

/** Accepts any code, so that the result of a later version opens. */
const isWarning = fields<LabWarning>({ code: text, message: text, file: optional(text), line: optional(number) })

/** Validates a checker's verdict, as a `check` event holds it. */
export const isVerdict = fields<Verdict>(verdictFields) as (value: unknown) => value is Verdict

/** Validates `result.json`. Each suite in the output of `--json` and `--report` has this shape too. */
export const isSavedResult = fields<SavedResult>({
  file: text,
  title: text,
  testName: optional(text),
  search: optional(
    fields<SearchCoverage>({
      seeds: number,
      faults: number,
      guidedRuns: optional(number),
      longer: optional(text),
      finding: optional(fields({ seed: number, rule: text, report: optional(text) })),
    }),
  ),
  mode: text,
  driver: optional(text),
  omitsLogs: optional(boolean),
  configuration: optional(text),
  configurationIndex: optional(number),
  configurationChanges: optional(list(text)),
  serverVersion: optional(text),
  nodes: number,
  seed: text,
  settings: recordOf(text),
  round: number,
  cases: list(block),
  checks: list(check),
  verdicts: list(namedVerdict),
  historyVerdicts: optional(list(namedVerdict)),
  operations: fields<SavedResult['operations']>({ ok: number, fail: number, info: number, conflicts: optional(number) }),
  clientErrors: optional(list(fields<ClientError>({ text, count: number }))),
  requests: optional(
    fields<StoredRequests>({
      total: number,
      served: number,
      p50Ms: nullable(number),
      p99Ms: nullable(number),
      measuredMs: optional(number),
    }),
  ),
  figures: optional(
    fields<RunFigures>({
      whole: periodFigures,
      periods: list(periodFigures),
      latencies: list(oneOf(...LATENCIES)),
      deadlinesMs: optional(list(number)),
    }),
  ),
  shortfall: optional(
    fields<LoadShortfall>({
      p99Ms: nullable(number),
      dueP99Ms: nullable(number),
      isDueP99LowerBound: optional(boolean),
      unsent: number,
      wantedRate: number,
      reachedRate: number,
    }),
  ),
  outage: optional(
    fields<UserOutage>({
      ms: number,
      writes: number,
      failed: number,
      slow: number,
      hasEnded: boolean,
      unclear: optional(number),
      allowances: optional(list(allowance)),
      databaseMs: optional(number),
    }),
  ),
  writeCounts: optional(fields<WriteCounts>({ lost: number, doubled: number, hung: number, withinRpo: optional(number) })),
  crashes: optional(number),
  recovered: optional(oneOf('yes', 'no', 'unknown')),
  cure: optional(text),
  diagnoses: optional(
    list(fields<Diagnosis>({ symptom: oneOf(...SYMPTOMS), cause: text, seen: text, request: optional(text), log: list(text), cure: text })),
  ),
  prerequisite: optional(boolean),
  ribbon: list(fields<HealthSpan>({ state: oneOf('healthy', 'degraded', 'unhealthy'), ms: number })),
  stalls: list(stall),
  incidents: list(
    fields<Incident>({
      time: number,
      kind: oneOf('death', 'log', 'finding'),
      signature: optional(text),
      text,
      explained: nullable(text),
      lastFault: optional(text),
    }),
  ),
  dilation: optional(fields<Dilation>({ waitedMs: number, pace: number, reachedFloor: optional(boolean) })),
  hostLoss: list(fields<HostLoss>({ where: text, datagrams: number })),
  cut: oneOf('none', 'time-limit', 'interrupted'),
  skipped: optional(text),
  outOfScope: optional(list(text)),
  departure: optional(list(text)),
  warnings: optional(list(isWarning)),
  notes: optional(list(isWarning)),
  strict: optional(boolean),
  lacksProgram: optional(boolean),
  exercised: optional(exercised),
  simulated: optional(fields({ timing: number, hash: optional(text) })),
  canBeSimulated: optional(boolean),
  reproduce: text,
  folder: nullable(text),
  earlier: optional(list(text)),
  page: optional(text),
  ms: number,
  kind: optional(oneOf('lab', 'session')),
  status: text,
  version: optional(text),
  node: optional(text),
  platform: optional(text),
})

export type StoredRun = RunResult & { readonly searches?: readonly SuiteResult[] }

/** Validates the output of `--json`, which is also the `result.json` of a report folder. */
export const isStoredRun = fields<StoredRun>({
  version: text,
  node: text,
  platform: text,
  startedAt: text,
  patience: number,
  suites: list(isSavedResult),
  searches: optional(list(isSavedResult)),
  warnings: optional(list(isWarning)),
  strict: optional(boolean),
  unwritten: optional(list(text)),
  shards: optional(list(text)),
  missing: optional(list(text)),
  omitted: optional(
    fields<OmittedRounds>({
      passed: number,
      chaos: optional(isChaosCoverage),
      caveats: optional(list(fields<Caveat>({ name: text, notRuledOut: text }))),
    }),
  ),
  shortLabs: optional(
    list(
      fields<ShortLabCoverage>({
        name: text,
        actions: list(text),
        steps: list(text),
        combinations: number,
        covered: number,
        missed: number,
        undecided: number,
      }),
    ),
  ),
  ms: number,
})
