/** The earlier wordings of one line of an answer. */

import { REPLY_PHRASES } from '../protocol/reply-reasons.ts'
import { type PhraseChange, rewritePhrases } from '../util/phrase-rewriter.ts'
import phrases from './phrases.json' with { type: 'json' }
import {
  withHealthReasonsOf040,
  withHealthReasonsOf050,
  withHealthReasonsOf060,
  withHealthReasonsOf070,
  withHealthTermsOf020,
  withLegacyTerms,
} from './terms.ts'

const toChange = ([today = '', before = '']: readonly string[]): PhraseChange => [today, before]

/** Dynamo's event `hints-kept`, as version 0.7.0 worded it. */
const FIRST_HINT: PhraseChange = ['keeps a copy of key {1} as a hint, until it reaches {2}', 'keeps hints for {2}, first for key {1}']

/** Each table also applies to the results of those before it. */
export const ANSWER_PHRASES: readonly PhraseChange[] = [
  FIRST_HINT,
  ...[phrases.help, phrases.checkers, phrases.commands, phrases.drivers, phrases.modes].flat().map(toChange),
  ...REPLY_PHRASES,
]
export const TRANSCRIPT_PHRASES: readonly PhraseChange[] = [FIRST_HINT, ...[...phrases.transcripts, ...phrases.modes].map(toChange)]

/** Rewrite rules, newest change first. They are chained: each applies to the result of the previous one. */
const WORDING_CHANGES: readonly (readonly [now: RegExp, before: string])[] = [
  // `load start` did not say that `rate=0` and `rate=max` mean no limit.
  [/^(ok \d+ clients(?: on \d+ keys)?), with no limit on the rate/, '$1'],
  // `load stop` did not say how far the load had fallen behind.
  [/; (?:p99 [\d.]+ ms from when each request was due, )?[\d.]+ of [\d.]+ a second sent(?:, \d+ never)?$/, ''],
  // Dynamo's `converged` and `placement` named no cause.
  [/; cause: [^;]*?(?=;| after \d|$)| in another version(?= \()/g, ''],
  [/(?<=; )no request succeeded$/, 'p50 0.0 ms, p99 0.0 ms'],
  // Postgres mode had its own texts for the refusals of `pay` and `total`.
  [/^(fail no-account: there is no account (.*))$/, '$1; put $2 0 opens one'],
  [/^(fail too-large: )the balance of (.*) would be too large$/, '$1$2 would have too much'],
  [/(?<= does not hold a whole number) of at most 15 digits/, ''],
  [/^(fail not-a-number: )the stored value is text, not a number$/, '$1refused'],
  [/\b1 fault made/, '1 faults made'],
  [/(?<=\d runs? for )1 task\b/, '1 tasks'],
  [/(?<=done[,:] )1 run for/, '1 runs for'],
  [/\bno answer yet through/, 'no answer through'],
  [/( takes one node, )not \d+: (.*)$/, '$1and $2 is $2'],
  [/; to start it with an empty disk: wipe \w+/g, ''],
  [/\bpartitions unreachable only via/, 'partitions unreachable via'],
  [/it stays, unless the request still reaches it; ask again later, or:/, 'it stays, and leaves if it still hears; or:'],
  [/( as up again: )they answered/, '$1it answered'],
  [/( as up again: others hear )them/, '$1it'],
  [/; they changed (\d+ times within a minute)/, '; it changed $1'],
  [/; it looks the same, but its accents are stored in another way/, ''],
  // In earlier versions these errors described the whole cluster, even if `via=` named one server.
  [/^(fail no-(?:leader|primary): )\w+ cannot answer yet; (\w+ leads|\w+ is the primary)/, '$1$2, but does not answer'],
  [/^(fail no-(?:leader|primary): )\w+ knows no (leader|primary)/, '$1none of the servers that this client reaches knows a $2'],
  [/^(fail refused: there is no group .*); for servers that make one group more, type: .*$/, '$1'],
  [/; (faults are in force: .*|a load is running|chaos is running); type [a-z ]+, then check again/, '; it need not be so while $1'],
  [/(?<=never read after the last acknowledged write); it need not be so while .*$/, ''],
  [/^(n\d+) does not answer, so its jobs cannot be counted/, '$1 does not say what it has to do'],
  [/^(b\d+) does not answer, so its jobs cannot be counted/, '$1 does not say what it counts'],
  [/^(unknown timeout: no answer in \w+); the value is not known$/, '$1'],
  [/^(unknown stopped: )you stopped waiting;/, '$1no longer waited for;'],
  [/^(unknown timeout: .*); the write may still happen$/, '$1; it may still happen'],
  [/^(fail file: cannot write .*: E[A-Z0-9]+) \([^()]*\)$/, '$1'],
  [/^fail no-leader: (?!\w+ does not lead; ).*$/, 'fail no-leader: no answer in time'],
  // Earlier versions answered `add g3` with a bare `ok`.
  [/^ok g\d+ has its share$/, 'ok'],
  [/\b1 operation on 1 key fits one order/, '1 operations on 1 key fit one order'],
  [/\b1 read lies within/, '1 reads lie within'],
  [/\bwhat 1 add allows/, 'what 1 adds allow'],
  [/\b1 version behind/, '1 versions behind'],
  // Earlier versions listed the load balancer before all other endpoints.
  [/(?<!\d )\b([cln]\d+(?: [cln]\d+)*) (b\d+)\b/g, '$2 $1'],
]

/** A list of choices in a refusal. Earlier versions separated them by spaces. */
const CHOICES = /(?<=[aA]vailable(?: \w+)?: |one of: |these options: |one or more of |the themes |\d columns \()[^\s,)]+(?:, [^\s,)]+)+/g

/** Returns every earlier wording of an answer line, newest first; empty if its wording never changed. */
export function legacyWordingsOf(line: string): readonly string[] {
  const spaced = line.replace(CHOICES, (list) => list.replaceAll(', ', ' '))
  const reasons = [line, withHealthReasonsOf070(line)]
    .flatMap((text) => [text, withHealthReasonsOf060(text)])
    .flatMap((text) => [text, ...withHealthReasonsOf050(text)])
    .flatMap((text) => [text, ...withHealthReasonsOf040(text)])
    .flatMap((text) => [text, withHealthTermsOf020(text)])
  const variants = new Set([line, spaced, ...reasons, withConflictsAsFailures(line)])
  const wordings = [...variants].flatMap((text) => rewritePhrases(text, ANSWER_PHRASES))
  return [...wordings.slice(1), ...wordings.flatMap(applyRules)]
}

/** `load stop` counted conflicts among the failures. */
function withConflictsAsFailures(line: string): string {
  return line.replace(
    /(?<=\d ok, )(\d+)( fail, \d+ unknown), (\d+) conflicts?/,
    (_, failed, between, conflicts) => `${Number(failed) + Number(conflicts)}${between}`,
  )
}

function applyRules(line: string): readonly string[] {
  let text = withLegacyTerms(line)
  const wordings = text === line ? [] : [text]
  for (const [now, before] of WORDING_CHANGES) {
    const older = text.replace(now, before)
    if (older !== text) wordings.push(older)
    text = older
  }
  return wordings
}
