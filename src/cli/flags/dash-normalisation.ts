/** Repairs flags pasted from a word processor, so that `—check` becomes `--check`. Arguments after `--` are unchanged. */
export function normaliseDashes(argv: readonly string[]): readonly string[] {
  const end = argv.indexOf('--')
  return argv.map((arg, at) => {
    const [, name, value = ''] = (end >= 0 && at >= end ? null : /^-?[‐-―−][‐-―−-]?([a-zA-Z][a-z-]*)(=.*)?$/s.exec(arg)) ?? []
    if (name === undefined) return arg
    return `${name.length === 1 ? '-' : '--'}${name}${value}`
  })
}
