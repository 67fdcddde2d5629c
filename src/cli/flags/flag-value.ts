/** Reads a flag's last value before full parsing. This is needed because the mode determines which other flags exist. */
export function flagValue(flag: string, argv: readonly string[]): string | null {
  const at = argv.findLastIndex((word) => word === flag || word.startsWith(`${flag}=`))
  if (at < 0) return null
  const word = argv[at] ?? ''
  return word.includes('=') ? word.slice(flag.length + 1) : (argv[at + 1] ?? '')
}
