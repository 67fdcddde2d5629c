/** Rewords a command's answer for a reader. Scripts and lab files still get the original. */

/** Users misread `fail expected:` as "a failure was expected", and `fail failed:` repeats itself. */
export function rephraseForDisplay(line: string): string {
  return line.replace(/^(fail|unknown) expected: /, '$1: expected ').replace(/^fail failed: /, 'fail: ')
}

/** If the lab expects a failure, the answer keeps its code, so that the reader can compare the two. */
export function shownAnswer({ expected, actual }: { readonly expected: string | null; readonly actual: string }): string {
  return /^(?:fail|unknown)\b/.test(expected ?? '') ? actual : rephraseForDisplay(actual)
}
