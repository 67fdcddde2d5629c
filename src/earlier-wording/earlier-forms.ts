/**
 * The wording of earlier versions, so that the labs and transcripts that quote it still pass. Callers import this file only after a
 * mismatch. The folder is frozen: a lab that names a status and a code needs no row here when a sentence changes.
 */

import { dataGuard, type Rewrite } from '../util/data-guard.ts'
import { rewritePhrases } from '../util/phrase-rewriter.ts'
import { withLegacyHelpLayout, withoutAddedTopics, withoutAdditions, withoutSettingOfCheck, withoutTimeLimitOption } from './help-layout.ts'
import { legacyCheckOutputs, rewrapped, toLegacyLine, withLegacyThemeList, withoutTermColumn, withoutTimers } from './layouts.ts'
import { ANSWER_PHRASES, legacyWordingsOf, TRANSCRIPT_PHRASES } from './line-rules.ts'
import { withLegacyTerms, withReportTermsOf030 } from './terms.ts'

/** One way in which an earlier version may have printed some output. */
export interface EarlierForm {
  /** For each line, its possible wordings. */
  readonly lines: readonly (readonly string[])[]
  /** Set if the widths of columns are not known, so that a run of spaces equals one space. */
  readonly ignoresSpacing: boolean
}

export interface Output {
  readonly kind: 'answer' | 'transcript'
  readonly lines: readonly string[]
  /** The user's keys, values and texts. Wherever one of them stands in a line, every form keeps it. */
  readonly data: readonly string[]
}

/** Yields the forms one by one, since the first usually matches. */
export function* earlierForms({ kind, lines: printed, data }: Output): Generator<EarlierForm> {
  const lines = kind === 'answer' ? withoutSettingOfCheck(withoutTimeLimitOption(withoutTimers(withoutAddedTopics(printed)))) : printed
  const sparingData = dataGuard(lines.join('\n'), data)
  if (kind === 'transcript') {
    yield { lines: lines.map(sparingData((row) => rewritePhrases(row, TRANSCRIPT_PHRASES))), ignoresSpacing: false }
    return
  }
  const wordingsOf = memoised(sparingData((line) => [line, ...legacyWordingsOf(line)]))
  const formOf = (layout: readonly string[], ignoresSpacing: boolean): EarlierForm => ({
    lines: layout.map((line) => wordingsOf(line.trim())),
    ignoresSpacing,
  })
  const guarded = (rewrite: (text: string) => string) => (text: string) => sparingData((masked) => [rewrite(masked)])(text)[0] ?? text
  const linesOf030 = lines.map(guarded(withReportTermsOf030))
  const layouts = [
    lines,
    linesOf030,
    linesOf030.map(guarded(toLegacyLine)),
    withoutAdditions(lines),
    withLegacyHelpLayout(lines),
    withLegacyThemeList(lines),
    withoutTermColumn(lines),
    ...legacyCheckOutputs(lines),
  ]
  for (const layout of new Map(layouts.map((rows) => [rows.join('\n'), rows])).values()) yield formOf(layout, false)
  // The row of `for=` may have widened the first column.
  if (lines !== printed) yield formOf(lines, true)
  for (const rewrite of [withLegacyTerms, withLegacyPhrases, (text: string) => withLegacyTerms(withLegacyPhrases(text))]) {
    const layout = rewrapped(lines, guarded(rewrite))
    if (layout !== null) yield formOf(layout, true)
  }
}

function withLegacyPhrases(text: string): string {
  return rewritePhrases(text, ANSWER_PHRASES).at(-1) ?? text
}

function memoised(rewrite: Rewrite): Rewrite {
  const known = new Map<string, readonly string[]>()
  return (text) => {
    const wordings = known.get(text) ?? rewrite(text)
    known.set(text, wordings)
    return wordings
  }
}
