/** Warns of rows in one table whose points cannot be compared, or would be added up wrongly. */
import { LAB_COLUMN, type OwnColumn, SIMULATED_COLUMN, TITLE_COLUMN } from './writer.ts'

/** Returns the row's cell in a column. */
type Row = (column: OwnColumn) => string

export function mixtureWarnings(rows: readonly Row[]): readonly string[] {
  const valuesOf = (own: readonly Row[], column: OwnColumn): string[] => [...new Set(own.map((row) => row(column)))]
  // Different labs may be marked in different ways. A row that names no lab may belong to any of them.
  const labs = valuesOf(rows, LAB_COLUMN).map((lab) => rows.filter((row) => [lab, ''].includes(row(LAB_COLUMN))))
  const mixedIn = (column: OwnColumn): string[] | undefined => labs.map((own) => valuesOf(own, column)).find(({ length }) => length > 1)
  const versions = mixedIn('splitbrain_version')?.map((version) => version || 'not recorded')
  const mixtures = [
    ...(versions === undefined ? [] : [`different versions of Splitbrain (column splitbrain_version: ${versions.join(', ')})`]),
    ...(mixedIn(SIMULATED_COLUMN) === undefined ? [] : [`real processes and a simulated computer (column ${SIMULATED_COLUMN})`]),
  ]
  const titled = rows.filter((row) => row(TITLE_COLUMN) !== '')
  const ambiguous = (column: OwnColumn, other: OwnColumn): [string, string[]][] =>
    [...Map.groupBy(titled, (row) => row(column))].flatMap(([name, own]) =>
      valuesOf(own, other).length > 1 ? [[name, valuesOf(own, other)]] : [],
    )
  return [
    ...mixtures.map(
      (mixture) =>
        `the table mixes marks from ${mixture}, so equal work may have different points. Mark the whole class again, into a new file`,
    ),
    ...ambiguous(LAB_COLUMN, TITLE_COLUMN).map(
      ([lab, titles]) =>
        `the lab ${lab} has the titles "${titles.join('" and "')}", and only a student's latest hand-in counts. If these are two labs, give them different names in ${LAB_COLUMN}, and rename their keys`,
    ),
    ...ambiguous(TITLE_COLUMN, LAB_COLUMN).map(
      ([title, names]) =>
        `the labs ${names.join(' and ')} have the same title, "${title}", and both count. If they are one lab, give them one name in ${LAB_COLUMN}`,
    ),
  ]
}
