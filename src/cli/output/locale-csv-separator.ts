/** Returns the CSV separator that spreadsheets expect in the user's locale: a semicolon where the decimal mark is a comma. */
export function localeCsvSeparator(env: Readonly<Record<string, string | undefined>>): ',' | ';' {
  const locale = [env.LC_ALL, env.LC_NUMERIC, env.LANG].find((name) => name !== undefined && name !== '') ?? ''
  const language = locale.replace(/[.@].*$/, '').replace('_', '-')
  try {
    return new Intl.NumberFormat(language).format(1.5).includes(',') ? ';' : ','
  } catch {
    // `Intl` rejects locale names such as C and POSIX.
    return ','
  }
}
