/** Makes a command line such as `node worker.js & node server.js` report the failure of its background job, which a shell ignores. */

/** Matches what the shell does not read as an operator (an escape, quotes, `${…}`), or else an operator that joins commands. */
const TOKEN = /\\.|'[^']*'|"(?:\\.|[^"\\])*"|\$\{[^}]*\}|&&|\|\||[<>|;]&|&>|[&|;\n]/gs
/**
 * Syntax beside which nothing is inserted. TOKEN cannot follow substitutions, here-documents and comments. `$!` would name a subshell
 * instead of the job, and `exec` in a job would replace that subshell.
 */
const UNSUPPORTED = /\$[(!]|\$\{!|`|<<|(?:^|\s)#|(?:^|[;&|({\n])\s*exec\s(?:&&|[<>]&|[^;&\n])*(?<![<>&])&(?!&)/
/** `||` binds more tightly than `&`, so this joins the job before it. `$$` is the line's own shell, also in a subshell. */
const REPORT = ' || { echo "[splitbrain: background-exit $?]" >&2; kill -s KILL $$; } &'
const REPORTED = /\[splitbrain: background-exit (\d+)\]\n?/

/** Returns a line that does the same, but ends as a whole when one of its background jobs fails. */
export function withWatchedJobs(line: string): string {
  return UNSUPPORTED.test(line) ? line : line.replace(TOKEN, (token) => (token === '&' ? REPORT : token))
}

/** Whether the line seems to start a background job that is left as it is, or a pipeline, whose exit code is that of its last command. */
export function hasUnwatchedJob(line: string): boolean {
  const operators =
    line
      .match(TOKEN)
      ?.filter((token) => /^[&|;\n]$/.test(token))
      .join('') ?? ''
  return operators.includes(UNSUPPORTED.test(line) ? '&' : '|&')
}

/** Returns the shell's exit code of the job that has ended a watched line, and the output without that report; null if no job has. */
export function failedJobIn(output: string): { readonly code: number; readonly output: string } | null {
  const code = REPORTED.exec(output)?.[1]
  return code === undefined ? null : { code: Number(code), output: output.replace(REPORTED, '') }
}
