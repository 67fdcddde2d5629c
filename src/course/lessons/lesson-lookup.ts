/** Finds the lessons of a week or a theme, for `learn` and for the page's search. It reads no files, so that a browser can run it. */

/** Whether the query is the number of the lesson's week. */
export function isOfWeek({ week }: { readonly week: string }, query: string): boolean {
  return /^\d+$/.test(query) && week.startsWith(`Week ${Number(query)}:`)
}

/** Whether the query names the lesson's theme: `Elections` names `election`. */
export function isOfTheme({ theme }: { readonly theme: string }, query: string): boolean {
  const word = query.toLowerCase()
  return theme !== '' && (theme === word || `${theme}s` === word)
}
